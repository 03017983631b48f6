package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.api.views.NodeState.LAGGING;
import static org.failoverdashboard.monitoring.api.views.NodeState.STREAMING;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.junit.jupiter.api.Test;

class LagHysteresisTest {
  @Test
  void singlePeriodOfLagEndsAtOnce() {
    assertThat(states(0, 11, 16, 0, 0))
        .containsExactly(STREAMING, LAGGING, LAGGING, STREAMING, STREAMING);
  }

  @Test
  void repeatedLagEndsAfterThirtySecondsWithinLimit() {
    List<NodeState> states = states(11, 9, 11, 9, 11, 1, 6, 11, 0, 0, 0, 0, 0, 0);

    assertThat(states.subList(2, 13)).containsOnly(LAGGING);
    assertThat(states.getLast()).isEqualTo(STREAMING);
  }

  @Test
  void lagAfterLastingRecoveryCountsAsSinglePeriod() {
    assertThat(states(11, 0, 0, 0, 0, 1, 6, 11, 0)).endsWith(LAGGING, STREAMING);
  }

  /** Returns a standby's states for probes that are five seconds apart. */
  private static List<NodeState> states(int... lagSeconds) {
    ObservationScenario scenario = ObservationScenario.healthy("eu", "us");
    LagHysteresis hysteresis = new LagHysteresis();
    List<NodeState> states = new ArrayList<>();
    NodeView view = null;
    for (int lag : lagSeconds) {
      scenario.at(5_000L * states.size()).responds("us", ServerStates.standbyOf("eu", "0/1000"));
      long now = scenario.nowNanos();
      ReplicationLagTracker tracker = new ReplicationLagTracker();
      tracker.record(Lsn.parse("0/2000"), now - Duration.ofSeconds(lag).toNanos());
      NodeView measured =
          NodeViewFactory.view(
              scenario.observations(),
              scenario.observations("us"),
              tracker,
              view,
              now,
              scenario.now());
      view = hysteresis.apply(measured, view, Duration.ofSeconds(10), now);
      states.add(view.state());
    }
    return states;
  }
}
