package org.failoverdashboard.history.domain.charts;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReplicaLagEstimatorTest {
  private static final long SECOND = 1_000_000_000L;

  private final ReplicaLagEstimator replicaLagEstimator = new ReplicaLagEstimator(3);

  @Test
  void nothingIsKnownBeforeThePrimaryWasAsked() {
    assertThat(replicaLagEstimator.behind(100, SECOND)).isEmpty();
  }

  @Test
  void aReplicaThatHasAllIsAsOldAsTheQuestionWhateverNobodyWrites() {
    replicaLagEstimator.primaryAt(1 * SECOND, 100);
    replicaLagEstimator.primaryAt(9 * SECOND, 100);

    assertThat(replicaLagEstimator.behind(100, 9 * SECOND + 5)).contains(Duration.ofNanos(5));
    assertThat(replicaLagEstimator.behind(120, 9 * SECOND + 5)).contains(Duration.ofNanos(5));
  }

  @Test
  void aReplicaThatIsBehindIsAsOldAsWhatItHas() {
    replicaLagEstimator.primaryAt(1 * SECOND, 100);
    replicaLagEstimator.primaryAt(2 * SECOND, 200);
    replicaLagEstimator.primaryAt(3 * SECOND, 300);

    assertThat(replicaLagEstimator.behind(250, 4 * SECOND)).contains(Duration.ofSeconds(2));
    assertThat(replicaLagEstimator.behind(100, 4 * SECOND)).contains(Duration.ofSeconds(3));
    assertThat(replicaLagEstimator.behind(99, 4 * SECOND)).isEmpty();
  }

  @Test
  void aPrimaryThatCannotBeAskedMakesItOld() {
    replicaLagEstimator.primaryAt(1 * SECOND, 100);

    assertThat(replicaLagEstimator.behind(100, 61 * SECOND)).contains(Duration.ofMinutes(1));
  }

  @Test
  void theOldestAreForgotten() {
    for (int i = 1; i <= 4; i++) {
      replicaLagEstimator.primaryAt(i * SECOND, 100 * i);
    }
    assertThat(replicaLagEstimator.behind(100, 5 * SECOND)).isEmpty();
    assertThat(replicaLagEstimator.behind(200, 5 * SECOND)).contains(Duration.ofSeconds(3));
  }
}
