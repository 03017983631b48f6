package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;
import static org.failoverdashboard.monitoring.api.views.NodeState.PRIMARY;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.domain.AlertEvaluator.AlertChange;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incident.Assignee;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AlertEvaluatorTest {
  private final List<AlertMatch> matches = new ArrayList<>();
  private final List<Alert> openAlerts = new ArrayList<>();
  private final AlertEvaluator evaluator =
      new AlertEvaluator(
          List.of(AlertRule.warning("slow", Duration.ofSeconds(60)).detect(_ -> matches.stream())));

  @Test
  void briefRecoveryJustAfterOpeningDoesNotResolve() {
    matches.add(AlertMatch.withoutCluster("orders", null, "slow"));
    evaluateAt(0);
    assertThat(evaluateAt(60)).hasSize(1);
    openAlerts.add(alert("slow"));
    matches.clear();

    assertThat(evaluateAt(61)).isEmpty();
    assertThat(evaluateAt(71)).containsExactly(new AlertChange.Resolved(openAlerts.getFirst()));
  }

  @Test
  void delayFromAnEarlierLeadershipDoesNotCount() {
    matches.add(AlertMatch.withoutCluster("orders", null, "slow"));
    evaluateAt(0);
    evaluator.resetDelays();

    assertThat(evaluateAt(600)).isEmpty();
    assertThat(evaluateAt(660)).hasSize(1);
  }

  @Test
  void opensOneAlertAfterConditionLastsLongEnough() {
    matches.add(AlertMatch.withoutCluster("orders", null, "slow"));

    assertThat(evaluateAt(0)).isEmpty();
    assertThat(evaluateAt(59)).isEmpty();
    assertThat(evaluateAt(60)).hasSize(1).allMatch(AlertChange.Opened.class::isInstance);
    openAlerts.add(alert("slow").withRemedy(""));
    assertThat(evaluateAt(61)).isEmpty();
  }

  @Test
  void alertDelayCountsFromConditionStartOnceMatchedTwice() {
    Incident incident =
        Fleets.incident("orders", Incident.State.RUNNING, null, IncidentPhase.CONFIRMED);
    AlertFacts facts =
        Fleets.facts(
            Fleets.START_TIME.plusMillis(500),
            Set.of(),
            Fleets.withIncidents(
                Fleets.cluster(
                    "orders", Diagnosis.Kind.PRIMARY_DEAD, NodeState.DOWN, NodeState.STREAMING),
                incident));
    AlertEvaluator newEvaluator = new AlertEvaluator(AlertRules.RULES);

    assertThat(newEvaluator.evaluate(facts, List.of(), 0)).isEmpty();
    assertThat(newEvaluator.evaluate(facts, List.of(), 1)).hasSize(1);
  }

  /**
   * A primary that rejects most connections is diagnosed as healthy after each one that succeeds.
   */
  @Test
  void briefRecoveriesDoNotPreventAnAlert() {
    int second = 0;
    do {
      matches.clear();
      if (second % 48 < 36) {
        matches.add(AlertMatch.withoutCluster("orders", null, "slow"));
      }
    } while (evaluateAt(second++).isEmpty() && second < 600);

    assertThat(second).isBetween(100, 120);
  }

  @Test
  void flappingConditionOpensNoAlert() {
    for (int second = 0; second < 300; second += 30) {
      matches.clear();
      assertThat(evaluateAt(second)).isEmpty();
      matches.add(AlertMatch.withoutCluster("orders", null, "slow"));
      assertThat(evaluateAt(second + 15)).isEmpty();
    }
  }

  @Test
  void resolvesAlertAfterConditionStaysClear() {
    openAlerts.add(alert("slow").withRemedy(""));

    assertThat(evaluateAt(0)).isEmpty();
    assertThat(evaluateAt(30)).isEmpty();
    matches.add(AlertMatch.withoutCluster("orders", null, "slow"));
    assertThat(evaluateAt(39)).isEmpty();
    matches.clear();
    assertThat(evaluateAt(40)).isEmpty();
    assertThat(evaluateAt(50)).containsExactly(new AlertChange.Resolved(alert("slow")));
  }

  /** Incidents are not read yet, and the alert would only begin again. */
  @Test
  void resolvesNoAlertDuringEvaluatorWarmUp() {
    AlertEvaluator newEvaluator = new AlertEvaluator(AlertRules.RULES);
    Alert refusedAlert = Fleets.alert("orders", "failover-refused", Severity.CRITICAL, 0);

    assertThat(evaluateChanges(newEvaluator, factsWithReadiness(null), refusedAlert, 0)).isEmpty();
    assertThat(evaluateChanges(newEvaluator, factsWithReadiness(null), refusedAlert, 29)).isEmpty();
    assertThat(evaluateChanges(newEvaluator, factsWithReadiness(null), refusedAlert, 30)).isEmpty();
    assertThat(evaluateChanges(newEvaluator, factsWithReadiness(null), refusedAlert, 31))
        .hasSize(1);
  }

  @Test
  void keepsAlertOpenUntilReadinessIsChecked() {
    AlertEvaluator newEvaluator = new AlertEvaluator(AlertRules.RULES);
    Alert certificateAlert = Fleets.alert("orders", "certificate-ends", Severity.WARNING, 0);

    assertThat(evaluateChanges(newEvaluator, factsWithReadiness(null), certificateAlert, 0))
        .isEmpty();
    assertThat(evaluateChanges(newEvaluator, factsWithReadiness(null), certificateAlert, 300))
        .isEmpty();
    assertThat(
            evaluateChanges(
                newEvaluator, factsWithReadiness(Readiness.NO_FINDINGS), certificateAlert, 301))
        .containsExactly(new AlertChange.Resolved(certificateAlert));
  }

  /** Readiness is not checked while the cluster is paused, so the problem may still exist. */
  @Test
  void pausingClusterDoesNotResolveNotReadyAlert() {
    AlertEvaluator evaluator = new AlertEvaluator(AlertRules.RULES);
    Alert openAlert = Fleets.alert("orders", "not-ready", Severity.WARNING, 0);
    ClusterView orders = Fleets.view("orders");
    AlertFacts pausedFacts =
        Fleets.facts(Fleets.clusterFacts(Fleets.pausedView(orders), Readiness.NO_FINDINGS));

    assertThat(resolvedAlerts(evaluator, pausedFacts, openAlert, 0)).isEmpty();
    assertThat(resolvedAlerts(evaluator, pausedFacts, openAlert, 300)).isEmpty();
    assertThat(resolvedAlerts(evaluator, factsWithReadiness(Readiness.NO_FINDINGS), openAlert, 301))
        .isEmpty();
    assertThat(resolvedAlerts(evaluator, factsWithReadiness(Readiness.NO_FINDINGS), openAlert, 311))
        .containsExactly(openAlert);
  }

  /** Resolving the alert would silence the pager although the situation has become worse. */
  @ParameterizedTest
  @CsvSource({
    "no-primary, UNKNOWN",
    "no-standby, PRIMARY_DEAD",
    "standby-away, PRIMARY_DEAD",
    "writes-stalled, PRIMARY_REJECTING",
    "slow, PRIMARY_DEAD",
    "slower-than-usual, PRIMARY_SUSPECTED"
  })
  void keepsAlertOpenWhilePrimaryIsUnresponsive(String kind, Diagnosis.Kind diagnosis) {
    Alert openAlert = Fleets.alert("orders", kind, Severity.CRITICAL, 0);
    AlertFacts primaryDownFacts =
        Fleets.facts(Fleets.cluster("orders", diagnosis, NodeState.DOWN, NodeState.DOWN));

    assertResolvesOnlyAfterRecovery(openAlert, primaryDownFacts);
  }

  /** As a standby cluster does for years. */
  @ParameterizedTest
  @ValueSource(strings = {"no-primary", "no-standby", "standby-away", "slow-commits"})
  void resolvesAlertWhenClusterBecomesStandbyCluster(String kind) {
    AlertEvaluator evaluator = new AlertEvaluator(AlertRules.RULES);
    Alert openAlert = Fleets.alert("orders", kind, Severity.CRITICAL, 0);
    AlertFacts followerFacts =
        Fleets.facts(
            Fleets.cluster(
                "orders", Diagnosis.Kind.FOLLOWING, NodeState.STREAMING, NodeState.STREAMING));

    assertThat(resolvedAlerts(evaluator, followerFacts, openAlert, 0)).isEmpty();
    assertThat(resolvedAlerts(evaluator, followerFacts, openAlert, 31)).isEmpty();
    assertThat(resolvedAlerts(evaluator, followerFacts, openAlert, 41)).containsExactly(openAlert);
  }

  @Test
  void keepsLagAlertOpenWhileStandbyIsDown() {
    Alert lag =
        withSummary(
            Fleets.alert("orders", "lag", Severity.WARNING, 0),
            "The standby orders-2 is 7 min behind");
    AlertFacts standbyDownFacts =
        Fleets.facts(Fleets.cluster("orders", Diagnosis.Kind.DEGRADED, PRIMARY, NodeState.DOWN));

    assertResolvesOnlyAfterRecovery(lag, standbyDownFacts);
  }

  /** This instance can no longer reach any region. That is no evidence of a recovery. */
  @Test
  void keepsRegionAlertOpenWhenAllRegionsAreLost() {
    Alert regionAlert = Fleets.alert("region a", "region-lost", Severity.CRITICAL, 0);
    AlertFacts isolatedFacts =
        Fleets.facts(
            Fleets.cluster("orders", Diagnosis.Kind.UNKNOWN, NodeState.DOWN, NodeState.DOWN),
            Fleets.cluster("billing", Diagnosis.Kind.UNKNOWN, NodeState.DOWN, NodeState.DOWN));

    assertResolvesOnlyAfterRecovery(regionAlert, isolatedFacts);
  }

  @Test
  void maintenanceDoesNotResolveRegionAlert() {
    Alert regionAlert = Fleets.alert("region a", "region-lost", Severity.CRITICAL, 0);
    AlertFacts maintenanceFacts =
        Fleets.facts(
            Fleets.cluster(
                "orders",
                Diagnosis.Kind.PRIMARY_DEAD,
                Fleets.stoppedMaintenanceNode("orders", 1, "a"),
                Fleets.node("orders", 2, "b", NodeState.STREAMING, null)));

    assertResolvesOnlyAfterRecovery(regionAlert, maintenanceFacts);
  }

  /** Also what comes of it later; a second primary, and what was open before, is not theirs. */
  @ParameterizedTest
  @CsvSource({
    "failover-refused, 1, true",
    "no-standby, 60, true",
    "failover-refused, 390, true",
    "failover-refused, 391, false",
    "two-primaries, 1, false",
    "approval-waits, 1, false",
    "standby-away, -60, false"
  })
  void incidentAssigneeAcknowledgesItsAlerts(
      String kind, int openedAfterSeconds, boolean acknowledged) {
    Assignee ann = new Assignee(Actor.user("ann"), Fleets.START_TIME.plusSeconds(90));
    AlertFacts facts = factsWithAssignee(ann);
    Alert openAlert = Fleets.alert("orders", kind, Severity.CRITICAL, openedAfterSeconds);

    List<AlertChange> changes =
        evaluateChanges(new AlertEvaluator(AlertRules.RULES), facts, openAlert, 0);

    assertThat(changes.contains(new AlertChange.IncidentAssigned(openAlert, ann)))
        .isEqualTo(acknowledged);
  }

  @Test
  void followUpAlertsGoToIncidentAssignee() {
    Assignee ann = new Assignee(Actor.user("ann"), Fleets.START_TIME);

    AlertEvaluator evaluator = new AlertEvaluator(AlertRules.RULES);
    evaluator.evaluate(factsWithAssignee(ann), List.of(), 0);
    assertThat(
            evaluator.evaluate(factsWithAssignee(ann), List.of(), Duration.ofSeconds(1).toNanos()))
        .filteredOn(AlertChange.Opened.class::isInstance)
        .hasSize(2)
        .allMatch(change -> ann.equals(((AlertChange.Opened) change).holder()));
  }

  /** A cluster whose failover waits for an operator. */
  private static AlertFacts factsWithAssignee(Assignee assignee) {
    Incident incident =
        Fleets.incident("orders", Incident.State.BLOCKED, null, IncidentPhase.CONFIRMED);
    return Fleets.facts(
        Fleets.withIncidents(
            Fleets.cluster("orders", Diagnosis.Kind.PRIMARY_DEAD, NodeState.DOWN, NodeState.DOWN),
            with(incident, Incident::holder, assignee)));
  }

  private static void assertResolvesOnlyAfterRecovery(Alert alert, AlertFacts outage) {
    AlertEvaluator evaluator = new AlertEvaluator(AlertRules.RULES);
    for (int second : List.of(0, 60, 300, 600)) {
      assertThat(resolvedAlerts(evaluator, outage, alert, second)).isEmpty();
    }
    AlertFacts recovered = factsWithReadiness(null);
    assertThat(resolvedAlerts(evaluator, recovered, alert, 601)).isEmpty();
    assertThat(resolvedAlerts(evaluator, recovered, alert, 611)).containsExactly(alert);
  }

  private static List<Alert> resolvedAlerts(
      AlertEvaluator evaluator, AlertFacts facts, Alert openAlert, long second) {
    return evaluateChanges(evaluator, facts, openAlert, second).stream()
        .filter(AlertChange.Resolved.class::isInstance)
        .map(change -> ((AlertChange.Resolved) change).alert())
        .toList();
  }

  private static AlertFacts factsWithReadiness(@Nullable Readiness readiness) {
    return Fleets.facts(Fleets.clusterFacts(Fleets.view("orders"), readiness));
  }

  private static List<AlertChange> evaluateChanges(
      AlertEvaluator evaluator, AlertFacts facts, Alert openAlert, long second) {
    return withoutOutcomes(
        evaluator.evaluate(facts, List.of(openAlert), Duration.ofSeconds(second).toNanos()));
  }

  @Test
  void reportsSummaryChangeOfOpenAlert() {
    openAlerts.add(alert("slow"));
    matches.add(AlertMatch.withoutCluster("orders", null, "slower"));

    assertThat(evaluateAt(0))
        .containsExactly(new AlertChange.Updated(alert("slower").withRemedy("")));
  }

  private List<AlertChange> evaluateAt(long second) {
    return withoutOutcomes(
        evaluator.evaluate(Fleets.facts(), openAlerts, Duration.ofSeconds(second).toNanos()));
  }

  private static Alert alert(String summary) {
    return withSummary(Fleets.alert("orders", "slow", Severity.WARNING, 0), summary);
  }

  private static Alert withSummary(Alert alert, String summary) {
    return alert.withState(summary, List.of(), null, null);
  }

  /** {@link AlertRecoveryTest} checks the outcomes. */
  private static List<AlertChange> withoutOutcomes(List<AlertChange> changes) {
    return changes.stream()
        .filter(it -> !(it instanceof AlertChange.Updated(Alert alert) && alert.outcome() != null))
        .map(it ->
            it instanceof AlertChange.Resolved(Alert alert)
                ? new AlertChange.Resolved(withSummary(alert, alert.summary()))
                : it)
        .toList();
  }
}
