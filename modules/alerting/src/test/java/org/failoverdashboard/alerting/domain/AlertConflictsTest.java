package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.domain.AlertEvaluator.AlertChange;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.junit.jupiter.api.Test;

class AlertConflictsTest {
  @Test
  void blockedCommitsAreNotReportedAsAcknowledged() {
    Finding unmet =
        new Finding(
            "synchronous-goal-unmet", Finding.Severity.WORTH_KNOWING, "orders-1", "", "", null);
    Readiness readiness =
        new Readiness(Fleets.SINCE, 0, "orders-1", false, List.of(unmet), List.of());

    assertThat(
            matching(
                new ClusterAlertFacts(cluster(Kind.COMMITS_STALLED).view(), readiness, List.of())))
        .containsExactly("writes-stalled");
  }

  @Test
  void splitBrainIsNotReportedAsAnOutage() {
    Incident blocked =
        Fleets.incident("orders", Incident.State.BLOCKED, null, IncidentPhase.CONFIRMED);

    assertThat(matching(Fleets.with(cluster(Kind.TWO_PRIMARIES), blocked)))
        .containsExactly("two-primaries");
  }

  @Test
  void outageAlertEndsWhenBlockedCommitsResume() {
    Incident waiting =
        Fleets.incident(
            "orders",
            Incident.State.RUNNING,
            null,
            IncidentPhase.CONFIRMED,
            IncidentPhase.AWAITING_STANDBY);

    assertThat(matching(Fleets.with(cluster(Kind.COMMITS_STALLED), waiting)))
        .contains("primary-lost");
    assertThat(matching(Fleets.with(cluster(Kind.DEGRADED), waiting))).isEmpty();
  }

  @Test
  void supersededAlertStaysOpenAndIsMarkedAsPast() {
    Alert slow = Fleets.alert("orders", "slow-commits", Severity.WARNING, 0);
    AlertFacts stalled = Fleets.seen(cluster(Kind.COMMITS_STALLED));

    assertThat(new AlertEvaluator(AlertRules.ROWS).evaluate(stalled, List.of(slow), 0))
        .containsExactly(new AlertChange.SummaryChanged(slow, "Previously: " + slow.summary()));
  }

  private static ClusterAlertFacts cluster(Kind diagnosis) {
    return Fleets.cluster("orders", diagnosis, NodeState.PRIMARY, NodeState.STREAMING);
  }

  private static List<String> matching(ClusterAlertFacts cluster) {
    return AlertRules.ROWS.stream()
        .filter(rule -> rule.hits().apply(Fleets.seen(cluster)).findAny().isPresent())
        .map(AlertRule::id)
        .toList();
  }
}
