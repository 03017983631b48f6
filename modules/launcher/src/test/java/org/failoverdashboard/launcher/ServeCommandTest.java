package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ServeCommandTest {
  @Test
  void requiresSettingsSharedBetweenInstances() {
    Map<String, String> variables = new HashMap<>();

    assertRejected(variables, "Set FAILOVER_DB_HOST to the host of the control database");
    variables.put("FAILOVER_DB_HOST", "control");
    assertRejected(variables, "Set FAILOVER_REDIS_URL to the Redis URL");
    variables.put("FAILOVER_REDIS_URL", "redis://redis");
    assertRejected(variables, "Set FAILOVER_SECRET_KEY to the key that all instances share");
    variables.put("FAILOVER_SECRET_KEY", "short");
    assertRejected(variables, "FAILOVER_SECRET_KEY must be 32 bytes in Base64");
  }

  private static void assertRejected(Map<String, String> variables, String message) {
    assertThatThrownBy(() ->
            TestEnvironment.run(
                ServeCommand.class, List.of(), TestEnvironment.contextWith(variables)))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining(message);
  }
}
