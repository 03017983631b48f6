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
    observationScenario.checked("eu", new WriteCheck.Accepted(Duration.ofMillis(2)));

    assertThat(ages(0)).isFalse();
    assertThat(ages(1_500)).isFalse();
  }

  @Test
  void oldObservationNeedsReevaluation() {
    observationScenario.at(1_000).answers("eu", primary("0/1000"));

    assertThat(ages(1_501)).isTrue();
  }

  @Test
  void unresponsiveNodeNeedsReevaluation() {
    observationScenario.at(100).fails("us", FailureKind.TIMED_OUT);

    assertThat(ages(100)).isTrue();
  }

  @Test
  void unprobedNodeNeedsReevaluation() {
    assertThat(ClusterMonitor.needsReevaluation(ObservationScenario.of("eu").seen(), 0)).isTrue();
  }

  @Test
  void stuckWriteNeedsReevaluation() {
    observationScenario.checked("eu", new WriteCheck.Stuck("IO/WALSync"));

    assertThat(ages(100)).isTrue();
  }

  @Test
  void waitingCommitsNeedReevaluation() {
    observationScenario
        .at(100)
        .answers("eu", synchronousPrimary("0/1000", "ANY 1 (us)", sender("us", "async", null)));

    assertThat(ages(100)).isTrue();
  }

  private boolean ages(long ms) {
    observationScenario.at(ms);
    return ClusterMonitor.needsReevaluation(
        observationScenario.seen(), observationScenario.nowNanos());
  }
}
