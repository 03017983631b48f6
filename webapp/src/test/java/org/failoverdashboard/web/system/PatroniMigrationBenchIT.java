package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Measures what a client sees in both directions of a move, and in a power cut after each. */
@Tag("bench")
final class PatroniMigrationBenchIT {
  private static final long MAX_GAP_MILLIS = 1_000;

  @TempDir private Path directory;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void measuresBothDirections() throws IOException {
    try (PatroniDeployment deployment = new PatroniDeployment(directory, "upstream")) {
      deployment.start();
      deployment.takeOver();
      long takeover = report("takeover", deployment.assertUndisturbed());
      deployment.reconnectClient();
      report("power cut under Failover Dashboard", deployment.losePrimary());
      deployment.hosts.awaitOutput("./failover show billing", "", "all standbys are streaming");
      deployment.reconnectClient();
      deployment.handBack();
      long handBack = report("hand-back", deployment.assertUndisturbed());
      deployment.reconnectClient();
      report("power cut under Patroni", deployment.losePrimary());

      assertThat(Math.max(takeover, handBack)).isLessThanOrEqualTo(MAX_GAP_MILLIS);
    }
  }

  private static long report(String stage, PatroniDeployment.Writes writes) {
    System.out.printf(
        "Result: %s: longest gap between commits %d ms, %d rows lost%n",
        stage, writes.longestGapMillis(), writes.lost());
    assertThat(writes.lost()).isZero();
    return writes.longestGapMillis();
  }
}
