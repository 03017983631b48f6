package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.plan.NodeOperations.WaitingCommits;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.junit.jupiter.api.Test;

class ReplayWaitDetectorTest {
  private static final Set<String> BETA = Set.of("beta");
  private static final SynchronousSetting SETTING = SynchronousSetting.of("ANY 1 (beta, gamma)");

  private final ReplayWaitDetector detector = new ReplayWaitDetector();

  @Test
  void standbyIsUnavailableWhileFlushedCommitWaitsForReplay() {
    assertThat(availableAfterSample("7", 100)).isEqualTo(BETA);
    assertThat(availableAfterSample("7", 100)).isEmpty();
    assertThat(detector.availableStandbys(BETA, Set.of(), SynchronousSetting.of(""))).isEmpty();
    assertThat(detector.availableStandbys(BETA, BETA, SETTING)).isEqualTo(BETA);
    assertThat(detector.availableStandbys(BETA, Set.of(), SETTING)).isEqualTo(BETA);
  }

  @Test
  void standbyStaysAvailableWhileCommitsOnlyWaitForFlush() {
    assertThat(availableAfterSample("7", 99)).isEqualTo(BETA);
    assertThat(availableAfterSample("7", 99)).isEqualTo(BETA);
    assertThat(availableAfterSample("7", 100)).isEqualTo(BETA);
    assertThat(availableAfterSample("8", 100)).isEqualTo(BETA);
  }

  @Test
  void samplesCommitsOncePerSecondWhileNoSynchronousStandbyReplays() {
    detector.availableStandbys(Set.of("beta", "gamma"), BETA, SETTING);
    assertThat(detector.needsSample(0)).isFalse();

    availableAfterSample("7", 99);
    assertThat(detector.needsSample(999_999_999)).isFalse();
    assertThat(detector.needsSample(1_000_000_000)).isTrue();
  }

  @Test
  void samplesCommitsWhileOneStandbyOfAGatedListDoesNotReplay() {
    SynchronousSetting gated =
        SynchronousSetting.of(new GatedList("beta", List.of("gamma"), 1024).setting());

    detector.availableStandbys(Set.of("beta", "gamma"), BETA, gated);
    assertThat(detector.needsSample(0)).isTrue();

    detector.availableStandbys(BETA, BETA, gated);
    assertThat(detector.needsSample(0)).isFalse();
  }

  private Set<String> availableAfterSample(String transactionId, long flushLsn) {
    detector.recordSample(
        new WaitingCommits(Set.of(transactionId), new Lsn(100)), new Lsn(flushLsn), 0);
    return detector.availableStandbys(BETA, Set.of(), SETTING);
  }
}
