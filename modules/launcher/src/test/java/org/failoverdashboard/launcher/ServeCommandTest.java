package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ServeCommandTest {
  @Test
  void requiresSettingsSharedBetweenInstances() {
    Map<String, String> given = new HashMap<>();

    refuses(given, "Set FAILOVER_DB_HOST to the host of the control database");
    given.put("FAILOVER_DB_HOST", "control");
    refuses(given, "Set FAILOVER_REDIS_URL to the Redis URL");
    given.put("FAILOVER_REDIS_URL", "redis://redis");
    refuses(given, "Set FAILOVER_SECRET_KEY to the key that all instances share");
    given.put("FAILOVER_SECRET_KEY", "short");
    refuses(given, "FAILOVER_SECRET_KEY must be 32 bytes in Base64");
  }

  private static void refuses(Map<String, String> given, String sentence) {
    assertThatThrownBy(
            () -> TestEnvironment.run(ServeCommand.class, List.of(), TestEnvironment.with(given)))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining(sentence);
  }
}
