package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.ServerStates.primary;
import static org.failoverdashboard.monitoring.ServerStates.sender;
import static org.failoverdashboard.monitoring.ServerStates.synchronousPrimary;

import java.time.Duration;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.junit.jupiter.api.Test;

class ClusterMonitorAgeTest {
  private final ObservationScenario observationScenario =
      ObservationScenario.healthy("eu", "us", "ap");

  @Test
  void freshHealthyClusterNeedsNoReevaluation() {
    observationScenario.withWriteCheck("eu", new WriteCheck.Accepted(Duration.ofMillis(2)));

    assertThat(needsReevaluationAt(0)).isFalse();
    assertThat(needsReevaluationAt(1_500)).isFalse();
  }

  @Test
  void oldObservationNeedsReevaluation() {
    observationScenario.at(1_000).responds("eu", primary("0/1000"));

    assertThat(needsReevaluationAt(1_501)).isTrue();
  }

  @Test
  void unresponsiveNodeNeedsReevaluation() {
    observationScenario.at(100).fails("us", FailureKind.TIMED_OUT);

    assertThat(needsReevaluationAt(100)).isTrue();
  }

  @Test
  void unprobedNodeNeedsReevaluation() {
    assertThat(
            ClusterMonitor.needsReevaluation(ObservationScenario.withNodes("eu").observations(), 0))
        .isTrue();
  }

  @Test
  void stuckWriteNeedsReevaluation() {
    observationScenario.withWriteCheck("eu", new WriteCheck.Stuck("IO/WALSync"));

    assertThat(needsReevaluationAt(100)).isTrue();
  }

  @Test
  void waitingCommitsNeedReevaluation() {
    observationScenario
        .at(100)
        .responds("eu", synchronousPrimary("0/1000", "ANY 1 (us)", sender("us", "async", null)));

    assertThat(needsReevaluationAt(100)).isTrue();
  }

  private boolean needsReevaluationAt(long ms) {
    observationScenario.at(ms);
    return ClusterMonitor.needsReevaluation(
        observationScenario.observations(), observationScenario.nowNanos());
  }
}
