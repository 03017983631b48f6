package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.Servers.primary;
import static org.failoverdashboard.monitoring.Servers.sender;
import static org.failoverdashboard.monitoring.Servers.synchronousPrimary;

import java.time.Duration;
import org.failoverdashboard.monitoring.Scene;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.junit.jupiter.api.Test;

class ClusterWatchAgeTest {
  private final Scene scene = Scene.healthy("eu", "us", "ap");

  @Test
  void freshHealthyClusterNeedsNoReevaluation() {
    scene.checked("eu", new WriteCheck.Accepted(Duration.ofMillis(2)));

    assertThat(ages(0)).isFalse();
    assertThat(ages(1_500)).isFalse();
  }

  @Test
  void oldObservationNeedsReevaluation() {
    scene.at(1_000).answers("eu", primary("0/1000"));

    assertThat(ages(1_501)).isTrue();
  }

  @Test
  void unresponsiveNodeNeedsReevaluation() {
    scene.at(100).fails("us", FailureKind.TIMED_OUT);

    assertThat(ages(100)).isTrue();
  }

  @Test
  void unprobedNodeNeedsReevaluation() {
    assertThat(ClusterWatch.ages(Scene.of("eu").seen(), 0)).isTrue();
  }

  @Test
  void stuckWriteNeedsReevaluation() {
    scene.checked("eu", new WriteCheck.Stuck("IO/WALSync"));

    assertThat(ages(100)).isTrue();
  }

  @Test
  void waitingCommitsNeedReevaluation() {
    scene
        .at(100)
        .answers("eu", synchronousPrimary("0/1000", "ANY 1 (us)", sender("us", "async", null)));

    assertThat(ages(100)).isTrue();
  }

  private boolean ages(long ms) {
    scene.at(ms);
    return ClusterWatch.ages(scene.seen(), scene.nowNanos());
  }
}
