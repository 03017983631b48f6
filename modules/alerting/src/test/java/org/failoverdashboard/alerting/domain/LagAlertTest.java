package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.LagAnalysis;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.LagForecast;
import org.failoverdashboard.monitoring.api.views.LagForecast.Trend;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.junit.jupiter.api.Test;

class LagAlertTest {
  @Test
  void lagAlertGivesCauseAndForecastOfNonDelayedStandby() {
    AlertFacts facts =
        Fleets.facts(
            Fleets.cluster(
                "orders",
                Diagnosis.Kind.HEALTHY,
                Fleets.node("orders", 1, "a", NodeState.PRIMARY, null),
                laggingNode(2, LagCause.REPLAY_DELAYED),
                laggingNode(3, LagCause.NETWORK)));

    assertThat(AlertScopeValidator.kind("lag").matches(facts).map(AlertRule.AlertMatch::summary))
        .containsExactly(
            "orders-3 is 7 min behind. Cause: Network. Evidence. Catches up in about 1 min 30 s.");
  }

  private static NodeView laggingNode(int number, LagCause cause) {
    var forecast = new LagForecast(Trend.CATCHING_UP, Duration.ofSeconds(93), Duration.ZERO);
    return Fleets.node("orders", number, "b", NodeState.LAGGING, Duration.ofMinutes(7))
        .withTrends(new LagAnalysis(cause, "Evidence.", List.of(), forecast), null);
  }
}
