package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Some of the clusters that {@code ./failover bench servers} makes (docs/development/testing.md).
 */
@Tag("failover")
@Tag("fault")
class RandomClustersIT {
  private static final int POSTGRES_VERSION = 18;
  private static final int MAX_CONCURRENT = 2;

  @TempDir private Path directory;

  /** Three switchovers, one of them past a paused standby, and a crash. */
  @Test
  @Timeout(240)
  void failoverGuaranteesHoldOnRandomClustersForSelectedSeeds() throws Exception {
    assertThat(
            ServersBench.run(
                List.of(61L, 123L, 148L, 181L), POSTGRES_VERSION, MAX_CONCURRENT, directory))
        .isEmpty();
  }
}
