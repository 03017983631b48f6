package org.failoverdashboard.history.domain.charts;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReplicaLagEstimatorTest {
  private static final long SECOND_NANOS = 1_000_000_000L;

  private final ReplicaLagEstimator replicaLagEstimator = new ReplicaLagEstimator(3);

  @Test
  void lagIsUnknownBeforePrimaryIsProbed() {
    assertThat(replicaLagEstimator.behind(100, SECOND_NANOS)).isEmpty();
  }

  @Test
  void caughtUpReplicaLagIsTimeSinceLastProbe() {
    replicaLagEstimator.primaryAt(1 * SECOND_NANOS, 100);
    replicaLagEstimator.primaryAt(9 * SECOND_NANOS, 100);

    assertThat(replicaLagEstimator.behind(100, 9 * SECOND_NANOS + 5)).contains(Duration.ofNanos(5));
    assertThat(replicaLagEstimator.behind(120, 9 * SECOND_NANOS + 5)).contains(Duration.ofNanos(5));
  }

  @Test
  void laggingReplicaLagIsAgeOfReplayedPosition() {
    replicaLagEstimator.primaryAt(1 * SECOND_NANOS, 100);
    replicaLagEstimator.primaryAt(2 * SECOND_NANOS, 200);
    replicaLagEstimator.primaryAt(3 * SECOND_NANOS, 300);

    assertThat(replicaLagEstimator.behind(250, 4 * SECOND_NANOS)).contains(Duration.ofSeconds(2));
    assertThat(replicaLagEstimator.behind(100, 4 * SECOND_NANOS)).contains(Duration.ofSeconds(3));
    assertThat(replicaLagEstimator.behind(99, 4 * SECOND_NANOS)).isEmpty();
  }

  @Test
  void lagGrowsWhilePrimaryIsUnreachable() {
    replicaLagEstimator.primaryAt(1 * SECOND_NANOS, 100);

    assertThat(replicaLagEstimator.behind(100, 61 * SECOND_NANOS)).contains(Duration.ofMinutes(1));
  }

  @Test
  void evictsOldestPrimaryWalPositions() {
    for (int i = 1; i <= 4; i++) {
      replicaLagEstimator.primaryAt(i * SECOND_NANOS, 100 * i);
    }
    assertThat(replicaLagEstimator.behind(100, 5 * SECOND_NANOS)).isEmpty();
    assertThat(replicaLagEstimator.behind(200, 5 * SECOND_NANOS)).contains(Duration.ofSeconds(3));
  }
}
