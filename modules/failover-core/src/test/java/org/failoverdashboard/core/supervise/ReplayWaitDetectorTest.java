package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.plan.NodeOperations.WaitingCommits;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.junit.jupiter.api.Test;

class ReplayWaitDetectorTest {
  private static final Set<String> BETA = Set.of("beta");
  private static final SynchronousSetting LISTED = SynchronousSetting.of("ANY 1 (beta, gamma)");

  private final ReplayWaitDetector detector = new ReplayWaitDetector();

  @Test
  void excludesTheStandbyUntilReplayResumesIfAFlushedCommitKeepsWaiting() {
    assertThat(afterSample("7", 100)).isEqualTo(BETA);
    assertThat(afterSample("7", 100)).isEmpty();
    assertThat(detector.available(BETA, Set.of(), SynchronousSetting.of(""))).isEmpty();
    assertThat(detector.available(BETA, BETA, LISTED)).isEqualTo(BETA);
    assertThat(detector.available(BETA, Set.of(), LISTED)).isEqualTo(BETA);
  }

  @Test
  void keepsTheStandbyWhileCommitsOnlyWaitForItsFlush() {
    assertThat(afterSample("7", 99)).isEqualTo(BETA);
    assertThat(afterSample("7", 99)).isEqualTo(BETA);
    assertThat(afterSample("7", 100)).isEqualTo(BETA);
    assertThat(afterSample("8", 100)).isEqualTo(BETA);
  }

  @Test
  void samplesOncePerSecondWhileNoListedStandbyReplays() {
    detector.available(Set.of("beta", "gamma"), BETA, LISTED);
    assertThat(detector.needsSample(0)).isFalse();

    afterSample("7", 99);
    assertThat(detector.needsSample(999_999_999)).isFalse();
    assertThat(detector.needsSample(1_000_000_000)).isTrue();
  }

  private Set<String> afterSample(String transaction, long flushed) {
    detector.record(new WaitingCommits(Set.of(transaction), new Lsn(100)), new Lsn(flushed), 0);
    return detector.available(BETA, Set.of(), LISTED);
  }
}
