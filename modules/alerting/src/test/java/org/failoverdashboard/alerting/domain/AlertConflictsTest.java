package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.junit.jupiter.api.Test;

class AlertConflictsTest {
  @Test
  void blockedCommitsAreNotReportedAsAcknowledged() {
    Finding unmetGoal =
        new Finding(
            ReadinessTable.find("synchronous-goal-unmet").orElseThrow(),
            Finding.Severity.WORTH_KNOWING,
            "orders-1",
            "");
    Readiness readiness =
        new Readiness(Fleets.START_TIME, 0, "orders-1", false, List.of(unmetGoal));

    ClusterAlertFacts stalled =
        Fleets.clusterFacts(cluster(Kind.COMMITS_STALLED).view(), readiness);
    assertThat(matchingRuleIds(stalled)).containsExactly("writes-stalled");
  }

  @Test
  void splitBrainIsNotReportedAsAnOutage() {
    Incident blockedIncident =
        Fleets.incident("orders", Incident.State.BLOCKED, null, IncidentPhase.CONFIRMED);

    assertThat(matchingRuleIds(Fleets.withIncidents(cluster(Kind.TWO_PRIMARIES), blockedIncident)))
        .containsExactly("two-primaries");
  }

  @Test
  void outageAlertEndsWhenBlockedCommitsResume() {
    Incident waitingIncident =
        Fleets.incident(
            "orders",
            Incident.State.RUNNING,
            null,
            IncidentPhase.CONFIRMED,
            IncidentPhase.AWAITING_STANDBY);

    assertThat(
            matchingRuleIds(Fleets.withIncidents(cluster(Kind.COMMITS_STALLED), waitingIncident)))
        .contains("primary-lost");
    assertThat(matchingRuleIds(Fleets.withIncidents(cluster(Kind.DEGRADED), waitingIncident)))
        .isEmpty();
  }

  @Test
  void supersededAlertStaysOpenWithSummaryMarkedAsPast() {
    Alert slowCommitsAlert = Fleets.alert("orders", "slow-commits", Severity.WARNING, 0);
    AlertFacts stalledFacts = Fleets.facts(cluster(Kind.COMMITS_STALLED));

    RecoveryVerdict verdict = new AlertRecovery(stalledFacts).assess(slowCommitsAlert);
    assertThat(verdict.ends()).isFalse();
    assertThat(slowCommitsAlert.withOutcome(verdict.outcome()).description())
        .isEqualTo("The cluster has not recovered. Previously: It is so.");
  }

  private static ClusterAlertFacts cluster(Kind diagnosis) {
    return Fleets.cluster("orders", diagnosis, NodeState.PRIMARY, NodeState.STREAMING);
  }

  private static List<String> matchingRuleIds(ClusterAlertFacts cluster) {
    return AlertRules.RULES.stream()
        .filter(rule -> rule.matches(Fleets.facts(cluster)).findAny().isPresent())
        .map(AlertRule::id)
        .toList();
  }
}
