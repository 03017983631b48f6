package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.alerting.domain.Fleets.cluster;
import static org.failoverdashboard.alerting.domain.Fleets.facts;
import static org.failoverdashboard.alerting.domain.Fleets.incident;
import static org.failoverdashboard.alerting.domain.Fleets.node;
import static org.failoverdashboard.alerting.domain.Fleets.withIncidents;
import static org.failoverdashboard.core.api.IncidentPhase.BLOCKED;
import static org.failoverdashboard.core.api.IncidentPhase.CONFIRMED;
import static org.failoverdashboard.core.api.IncidentPhase.SUSPECTED;
import static org.failoverdashboard.core.api.IncidentPhase.WRITABLE;
import static org.failoverdashboard.fixtures.Records.with;
import static org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind.DEGRADED;
import static org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind.FOLLOWING;
import static org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind.HEALTHY;
import static org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind.PRIMARY_DEAD;
import static org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind.PRIMARY_SUSPECTED;
import static org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind.TWO_PRIMARIES;
import static org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind.WRITES_STALLED;
import static org.failoverdashboard.monitoring.api.views.NodeState.DOWN;
import static org.failoverdashboard.monitoring.api.views.NodeState.MAINTENANCE;
import static org.failoverdashboard.monitoring.api.views.NodeState.PRIMARY;
import static org.failoverdashboard.monitoring.api.views.NodeState.STREAMING;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.RunningInstance;
import org.failoverdashboard.failover.api.ScheduledSwitchover;
import org.failoverdashboard.history.api.charts.ChartService.LatencyBaseline;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.ReplayWait;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class AlertRulesTest {
  private static final ClusterAlertFacts HEALTHY_CLUSTER =
      cluster("orders", HEALTHY, PRIMARY, STREAMING);

  private static final NotificationChannel PAGER =
      new NotificationChannel(
          new UUID(0, 9),
          "pager",
          ChannelType.WEBHOOK,
          "https://example.com",
          Fleets.START_TIME,
          null,
          2,
          "The receiver returned HTTP 401",
          Fleets.START_TIME);

  /** The observed facts and the exact set of alerts that they must raise. */
  record Case(String name, AlertFacts seen, Map<String, String> reported) {
    @Override
    public String toString() {
      return name;
    }
  }

  static Stream<Case> cases() {
    ClusterAlertFacts deadCluster = cluster("orders", PRIMARY_DEAD, DOWN, STREAMING);
    return Stream.of(
        new Case("all is well", facts(HEALTHY_CLUSTER), Map.of()),
        new Case("nothing is watched", facts(), Map.of()),
        new Case(
            "the grace period of a restart",
            facts(withIncidents(deadCluster, incidentActingAt(Fleets.START_TIME.plusSeconds(29)))),
            Map.of()),
        new Case(
            "the primary returned without its data",
            facts(cluster("orders", PRIMARY_DEAD, NodeState.REJECTING, STREAMING)),
            Map.of("orders/primary-lacks-data", "What was seen")),
        new Case(
            "an old copy of the primary has written past its standbys",
            facts(cluster("orders", Diagnosis.Kind.NO_PRIMARY, NodeState.REJECTING, STREAMING)),
            Map.of(
                "orders/primary-lacks-data",
                "What was seen",
                "orders/no-primary",
                "What was seen")),
        new Case(
            "the primary is not probed",
            facts(cluster("orders", Diagnosis.Kind.UNKNOWN, NodeState.STALE, STREAMING)),
            Map.of("orders/not-monitored", "What was seen")),
        new Case(
            "suspected only",
            facts(
                withIncidents(
                    deadCluster, incident("orders", Incident.State.RUNNING, null, SUSPECTED))),
            Map.of()),
        new Case(
            "no node accepts writes",
            facts(
                withIncidents(
                    deadCluster, incident("orders", Incident.State.RUNNING, null, CONFIRMED))),
            Map.of("orders/primary-lost", "Primary orders-1 has failed")),
        new Case(
            "the failover waits for the replay of detached standbys",
            facts(
                withIncidents(
                    cluster(
                        "orders", Diagnosis.Kind.PRIMARY_SUSPECTED, DOWN, NodeState.DISCONNECTED),
                    incidentAwaitingReplay())),
            Map.of(
                "orders/primary-lost",
                "Primary orders-1 has failed. The failover is in progress: orders-2 has 2 GB left")),
        new Case(
            "no standby can be promoted",
            facts(
                withIncidents(
                    deadCluster,
                    incident("orders", Incident.State.BLOCKED, null, CONFIRMED, BLOCKED))),
            Map.of(
                "orders/primary-lost",
                "Primary orders-1 has failed",
                "orders/failover-refused",
                "Failover is blocked (operator action required): loss is not allowed")),
        new Case(
            "the program waits before it replaces it",
            facts(withIncidents(deadCluster, incidentActingAt(Fleets.START_TIME.plusSeconds(31)))),
            Map.of(
                "orders/failover-refused",
                "Failover is blocked (automatic failover starts at 03:00:31 UTC): loss is not allowed")),
        new Case(
            "another program is to replace it",
            facts(
                withIncidents(
                    Fleets.clusterFacts(
                        deadCluster.view(),
                        new Readiness(Fleets.START_TIME, 0, null, true, List.of())),
                    incident("orders", Incident.State.BLOCKED, null, BLOCKED))),
            Map.of(
                "orders/not-replaced",
                "Primary orders-1 has failed and the external failover manager has not promoted a standby")),
        new Case(
            "a standby took over",
            facts(
                withIncidents(
                    HEALTHY_CLUSTER,
                    incident("orders", Incident.State.RESOLVED, 870L, CONFIRMED, WRITABLE))),
            Map.of(
                "orders/failover",
                "orders-2 replaced orders-1 as primary: 870 ms without writes, no data lost")),
        new Case(
            "a standby took over that lacked something",
            facts(
                withIncidents(
                    HEALTHY_CLUSTER,
                    withKindAndLoss(
                        Incident.Kind.FAILOVER,
                        20L << 10,
                        incident("orders", Incident.State.RESOLVED, 870L, CONFIRMED, WRITABLE)))),
            Map.of(
                "orders/failover",
                "orders-2 replaced orders-1 as primary: 870 ms without writes, at least 20.0 kB may be lost")),
        new Case(
            "a drill has stopped the primary",
            facts(
                withIncidents(
                    deadCluster,
                    withKindAndLoss(
                        Incident.Kind.DRILL,
                        null,
                        incident("orders", Incident.State.RUNNING, null, CONFIRMED)))),
            Map.of()),
        new Case(
            "a switchover took place",
            facts(
                withIncidents(
                    HEALTHY_CLUSTER,
                    withKindAndLoss(
                        Incident.Kind.SWITCHOVER,
                        0L,
                        incident("orders", Incident.State.RESOLVED, 130L, WRITABLE)))),
            Map.of()),
        new Case(
            "no witness is left to confirm the primary's failure",
            facts(cluster("orders", PRIMARY_SUSPECTED, DOWN, DOWN)),
            Map.of("orders/no-primary", "What was seen")),
        new Case(
            "it is the copy of another cluster",
            facts(cluster("orders", FOLLOWING, STREAMING, STREAMING)),
            Map.of()),
        new Case(
            "two write",
            facts(cluster("orders", TWO_PRIMARIES, PRIMARY, PRIMARY)),
            Map.of("orders/two-primaries", "What was seen")),
        new Case(
            "writes stall",
            facts(cluster("orders", WRITES_STALLED, PRIMARY, STREAMING)),
            Map.of("orders/writes-stalled", "What was seen")),
        new Case(
            "the only standby is gone",
            facts(cluster("orders", DEGRADED, PRIMARY, DOWN)),
            Map.of("orders/no-standby", "No standby is streaming: orders-2 unavailable")),
        new Case(
            "an operator works on the only standby",
            facts(cluster("orders", DEGRADED, PRIMARY, MAINTENANCE)),
            Map.of()),
        new Case(
            "one of two standbys is gone",
            facts(threeNodeCluster(DOWN, Duration.ZERO)),
            Map.of("orders/standby-away", "Standby unavailable: orders-2")),
        new Case(
            "a standby is behind",
            facts(threeNodeCluster(STREAMING, Duration.ofHours(24))),
            Map.of("orders/lag", "orders-3 is 24 h behind")),
        new Case(
            "a standby catches up in a region that was emptied",
            facts(Set.of("c"), threeNodeCluster(STREAMING, Duration.ofHours(24))),
            Map.of()),
        new Case(
            "commits would be held up, which is less than what bars one of the standbys",
            facts(
                withFindings(
                    finding("replay-paused", Severity.FORBIDS_BOTH, "orders-2"),
                    finding("commits-would-wait", Severity.HOLDS_WRITES_UP, null))),
            Map.of("orders/not-ready", "Not ready for failover. It is commits-would-wait.")),
        new Case(
            "only one of the standbys is barred, and a certificate ends",
            facts(
                withFindings(
                    finding("replay-paused", Severity.FORBIDS_BOTH, "orders-2"),
                    finding("certificate-ends", Severity.WORTH_KNOWING, "orders-2"))),
            Map.of("orders/certificate-ends", "It is certificate-ends.")),
        new Case(
            "automatic failover is paused",
            facts(
                withFindings(
                    Fleets.clusterFacts(Fleets.pausedView(HEALTHY_CLUSTER.view()), null),
                    finding("refused-by-rule", Severity.FORBIDS_BOTH, null))),
            Map.of("orders/paused", "Automatic failover is paused")),
        new Case(
            "a region is lost",
            facts(
                cluster("billing", DEGRADED, PRIMARY, DOWN),
                cluster("orders", DEGRADED, PRIMARY, DOWN)),
            Map.of(
                "billing/no-standby",
                "No standby is streaming: billing-2 unavailable",
                "orders/no-standby",
                "No standby is streaming: orders-2 unavailable",
                "region b/region-lost",
                "Region b is unavailable")),
        new Case(
            "a region is lost while one of its servers is in maintenance",
            facts(
                cluster("billing", DEGRADED, PRIMARY, DOWN),
                cluster("orders", DEGRADED, PRIMARY, DOWN),
                clusterInMaintenance("mail")),
            Map.of(
                "billing/no-standby",
                "No standby is streaming: billing-2 unavailable",
                "orders/no-standby",
                "No standby is streaming: orders-2 unavailable",
                "region b/region-lost",
                "Region b is unavailable")),
        new Case(
            "all but one server of a region are in maintenance",
            facts(
                cluster("billing", DEGRADED, PRIMARY, DOWN),
                clusterInMaintenance("mail"),
                clusterInMaintenance("orders")),
            Map.of("billing/no-standby", "No standby is streaming: billing-2 unavailable")),
        new Case(
            "a region was emptied and switched off",
            facts(
                Set.of("b"),
                threeNodeCluster(DOWN, Duration.ZERO),
                cluster("billing", DEGRADED, PRIMARY, DOWN)),
            Map.of("billing/no-standby", "No standby is streaming: billing-2 unavailable")),
        new Case(
            "an instance that reaches no node reports no region loss",
            facts(
                cluster("billing", PRIMARY_DEAD, DOWN, DOWN),
                cluster("orders", PRIMARY_DEAD, DOWN, DOWN)),
            Map.of()),
        new Case(
            "the program itself",
            new AlertFacts(
                Fleets.START_TIME,
                List.of(),
                List.of(
                    with(
                        Fleets.follower("two", Duration.ofMinutes(1), null),
                        RunningInstance::stallReason,
                        "probing stopped")),
                new MassFailure(4, 5, Duration.ZERO, "everywhere"),
                false,
                false,
                List.of(PAGER),
                List.of(),
                List.of(),
                Set.of(),
                Map.of(),
                List.of("rejoin-nodes is stuck"),
                NetworkFacts.NONE),
            Map.of(
                "fleet/task-stalled",
                "Periodic work has stalled on the leader instance: rejoin-nodes is stuck",
                "observer two/instance-stalled",
                "Failover Dashboard instance two stalled: probing stopped",
                "observer two/observer-lost",
                "Failover Dashboard instance two is unresponsive",
                "fleet/storm-brake",
                "The mass-failover circuit breaker has suspended automatic failover: 4 of 5 clusters are failing at once, everywhere",
                "channel pager/not-told",
                "Delivery to channel pager is failing. The receiver returned HTTP 401",
                "fleet/redis-away",
                "Redis is unavailable",
                "fleet/history-not-written",
                "History cannot be written to the control database")));
  }

  @ParameterizedTest
  @MethodSource("conditionsWithAlert")
  void findingOpensTheAlertOfItsCondition(Condition condition) {
    Finding finding = finding(condition.id(), Severity.WORTH_KNOWING, null);

    assertThat(summaries(facts(withFindings(finding))))
        .isEqualTo(Map.of("orders/" + condition.alert().id(), finding.consequence()));
  }

  static Stream<Condition> conditionsWithAlert() {
    return ReadinessTable.conditions().stream().filter(it -> it.alert() != null);
  }

  @Test
  void pendingApprovalNotifiesImmediatelyDespiteLostRegion() {
    Operation operation =
        new Operation(
            new UUID(0, 3),
            "orders",
            Operation.Kind.FAILOVER,
            Operation.State.AWAITS_APPROVAL,
            null,
            List.of("loss"),
            "shops have to sell",
            Actor.user("ann"),
            Fleets.START_TIME,
            Fleets.START_TIME,
            null,
            null,
            null,
            null,
            null,
            null,
            List.of(),
            new Operation.Approval(
                Fleets.START_TIME.plusSeconds(600), 2048L, "2.0 kB may be lost", null, null, null),
            null,
            null,
            null);
    AlertFacts facts = with(facts(HEALTHY_CLUSTER), AlertFacts::unapproved, List.of(operation));

    assertThat(AlertScopeValidator.kind("approval-waits").matches(facts))
        .containsExactly(
            new AlertMatch(
                    "orders",
                    "orders",
                    null,
                    List.of("team:shop"),
                    "ann requested a failover that can lose data. A second user must approve it by 20 Dec 03:10 UTC: 2.0 kB may be lost")
                .affecting(
                    List.of(
                        ClusterImpact.of(
                            facts.clusters().getFirst(), List.of(), Optional.empty()))));
    assertThat(AlertRules.RULES)
        .filteredOn(it -> it.has(AlertRule.Trait.URGENT))
        .extracting(AlertRule::id)
        .contains("approval-waits");
  }

  @Test
  void alertsOnMissedSwitchover() {
    ScheduledSwitchover missedSwitchover =
        scheduledSwitchover(ScheduledSwitchover.State.CALLED_OFF, 900);
    Instant now = Fleets.START_TIME.plusSeconds(1_000);
    var calledOff = AlertFacts.calledOff(List.of(missedSwitchover), now);
    AlertFacts facts = with(facts(HEALTHY_CLUSTER), AlertFacts::calledOff, calledOff);

    assertThat(AlertScopeValidator.kind("switchover-called-off").matches(facts))
        .extracting(AlertMatch::summary)
        .containsExactly(
            "The switchover scheduled for 20 Dec 03:00 UTC did not run: its window is over: orders-2 lags");
    assertThat(AlertFacts.calledOff(List.of(missedSwitchover), now.plusSeconds(3_600))).isEmpty();
    assertThat(
            AlertFacts.calledOff(
                List.of(
                    scheduledSwitchover(ScheduledSwitchover.State.TO_COME, null), missedSwitchover),
                now))
        .isEmpty();
    assertThat(
            AlertFacts.calledOff(
                List.of(scheduledSwitchover(ScheduledSwitchover.State.CALLED_OFF, -60)), now))
        .as("canceled by a user before its time")
        .isEmpty();
  }

  private static ScheduledSwitchover scheduledSwitchover(
      ScheduledSwitchover.State state, @Nullable Integer endedAfterSeconds) {
    return new ScheduledSwitchover(
        new UUID(0, 4),
        "orders",
        state,
        null,
        "a new kernel",
        Actor.user("ann"),
        Fleets.START_TIME.minusSeconds(3_600),
        Fleets.START_TIME,
        Fleets.START_TIME.plusSeconds(900),
        endedAfterSeconds == null ? null : Fleets.START_TIME.plusSeconds(endedAfterSeconds),
        "its window is over: orders-2 lags",
        null,
        null);
  }

  /** After the loss of its region: that message says enough. */
  @Test
  void notReadyAlertIsAttributedToStandbysLostRegion() {
    Finding blockingFinding = finding("replay-paused", Severity.FORBIDS_BOTH, null);
    ClusterAlertFacts orders =
        withFindings(cluster("orders", DEGRADED, PRIMARY, DOWN), blockingFinding);
    ClusterAlertFacts billing =
        withFindings(cluster("billing", DEGRADED, PRIMARY, DOWN), blockingFinding);
    AlertRule notReady = AlertScopeValidator.kind("not-ready");

    assertThat(notReady.matches(facts(orders, billing)))
        .extracting(AlertMatch::region)
        .containsOnly("b");
    assertThat(notReady.matches(facts(orders, withFindings(blockingFinding))))
        .as("routes for the primary's region receive the alert")
        .extracting(AlertMatch::region)
        .containsOnly("a");
  }

  private static Incident incidentAwaitingReplay() {
    Incident running = incident("orders", Incident.State.RUNNING, null, CONFIRMED);
    ReplayWait wait =
        new ReplayWait(
            true, "orders-2", 1, null, "orders-2 has 2 GB left", Fleets.START_TIME, 1, 1_000);
    return with(running, Incident::replayWait, wait);
  }

  private static Incident incidentActingAt(Instant actsAt) {
    Incident blockedIncident = incident("orders", Incident.State.BLOCKED, null, BLOCKED);
    return with(blockedIncident, Incident::actsAt, actsAt);
  }

  @ParameterizedTest
  @ValueSource(strings = {"protection-lost", "archiving-stopped"})
  void lostSafeguardResolvesOnlyAfterThePrimaryWasChecked(String kind) {
    Alert alert =
        Fleets.alert("orders", kind, org.failoverdashboard.alerting.api.Severity.WARNING, 0);
    ClusterAlertFacts failed =
        cluster("orders", Diagnosis.Kind.PRIMARY_DEAD, NodeState.DOWN, NodeState.STREAMING);

    assertThat(new AlertRecovery(facts(HEALTHY_CLUSTER)).assess(alert).ends()).isFalse();
    assertThat(new AlertRecovery(facts(withFindings(failed))).assess(alert).ends()).isFalse();
    assertThat(new AlertRecovery(facts(withFindings())).assess(alert).ends()).isTrue();
  }

  private static ClusterAlertFacts withFindings(Finding... findings) {
    return withFindings(HEALTHY_CLUSTER, findings);
  }

  private static ClusterAlertFacts withFindings(ClusterAlertFacts cluster, Finding... findings) {
    return Fleets.clusterFacts(
        cluster.view(), new Readiness(Fleets.START_TIME, 0, "orders-1", false, List.of(findings)));
  }

  /** Its standby is switched off for that. */
  private static ClusterAlertFacts clusterInMaintenance(String name) {
    return cluster(
        name,
        DEGRADED,
        node(name, 1, "a", PRIMARY, null),
        Fleets.stoppedMaintenanceNode(name, 2, "b"));
  }

  @Test
  void regionIsSuspectWhenMostInServiceNodesAreUnresponsive() {
    ClusterView billing = cluster("billing", DEGRADED, PRIMARY, DOWN).view();
    ClusterView orders = cluster("orders", DEGRADED, PRIMARY, DOWN).view();
    ClusterView mail = clusterInMaintenance("mail").view();
    ClusterView shop = clusterInMaintenance("shop").view();

    assertThat(RegionAlerts.failingRegions(List.of(billing, mail))).isEmpty();
    assertThat(RegionAlerts.failingRegions(List.of(billing, orders, mail, shop)))
        .containsExactly("b");
  }

  private static Finding finding(String check, Severity severity, @Nullable String node) {
    return new Finding(
        ReadinessTable.find(check).orElseThrow(), severity, node, "It is " + check + ".");
  }

  private static Incident withKindAndLoss(
      Incident.Kind kind, @Nullable Long lostBytes, Incident incident) {
    return with(with(incident, Incident::kind, kind), Incident::rpoBytes, lostBytes);
  }

  private static ClusterAlertFacts threeNodeCluster(
      org.failoverdashboard.monitoring.api.views.NodeState second, Duration lag) {
    NodeView[] nodes = {
      node("orders", 1, "a", PRIMARY, null),
      node("orders", 2, "b", second, Duration.ZERO),
      node("orders", 3, "c", STREAMING, lag)
    };
    return cluster("orders", DEGRADED, nodes);
  }

  @ParameterizedTest
  @MethodSource("cases")
  void eachRuleProducesExpectedAlertSummaries(Case testCase) {
    assertThat(summaries(testCase.seen())).isEqualTo(testCase.reported());
  }

  private static Map<String, String> summaries(AlertFacts facts) {
    Map<String, String> summaries = new TreeMap<>();
    for (AlertRule kind : AlertRules.RULES) {
      kind.matches(facts)
          .forEach(match -> summaries.put(match.subject() + "/" + kind.id(), match.summary()));
    }
    return summaries;
  }

  @ParameterizedTest
  @CsvSource({"90, 30, false", "91, 30, true", "20, 1, false", "22, 1, true"})
  void latencyAlertRequiresTripleBaselineAndMinimumIncrease(
      long now, long baselineMs, boolean alertExpected) {
    NodeView slowNode =
        Fleets.withRoundTrip(HEALTHY_CLUSTER.view().nodes().getFirst(), Duration.ofMillis(now));
    ClusterAlertFacts facts =
        Fleets.withLatency(
            HEALTHY_CLUSTER.view().with(List.of(slowNode)),
            new LatencyBaseline(Duration.ofMillis(baselineMs), null),
            Duration.ofMillis(400));

    assertThat(AlertScopeValidator.kind("slower-than-usual").matches(facts(facts)).toList())
        .hasSize(alertExpected ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource({
    "HEALTHY, 90, 30, false",
    "HEALTHY, 91, 30, true",
    "HEALTHY, 20, 1, false",
    "COMMITS_STALLED, 3000, 30, false",
    "HEALTHY, , 30, false"
  })
  void alertsWhenCommitsAreSlowerThanBaseline(
      Diagnosis.Kind kind, @Nullable Long now, long baselineMs, boolean alertExpected) {
    ClusterAlertFacts facts =
        Fleets.withLatency(
            clusterDiagnosedSince(Fleets.START_TIME.minusSeconds(60), kind),
            new LatencyBaseline(Duration.ofSeconds(1), Duration.ofMillis(baselineMs)),
            now == null ? null : Duration.ofMillis(now));

    assertThat(
            AlertScopeValidator.kind("slower-than-usual")
                .matches(facts(facts))
                .map(AlertMatch::summary))
        .isEqualTo(
            alertExpected
                ? List.of("Commits take more than three times their usual 30 ms")
                : List.of());
  }

  /** A lasting stall has its own alert. Until then, it counts as a slow commit. */
  @ParameterizedTest
  @CsvSource({
    "HEALTHY, 300, 0, false",
    "DEGRADED, 501, 0, true",
    "COMMITS_STALLED, 3000, 9, true",
    "COMMITS_STALLED, 3000, 10, false"
  })
  void slowCommitThresholdExceedsCrossRegionLatency(
      Diagnosis.Kind kind, long commitMs, int stalledSeconds, boolean alertExpected) {
    ClusterView view = clusterDiagnosedSince(Fleets.START_TIME.minusSeconds(stalledSeconds), kind);
    ClusterAlertFacts facts = Fleets.withLatency(view, null, Duration.ofMillis(commitMs));

    assertThat(
            AlertScopeValidator.kind("slow-commits").matches(facts(facts)).map(AlertMatch::summary))
        .isEqualTo(alertExpected ? List.of("Commits take more than 500 ms") : List.of());
  }

  private static ClusterView clusterDiagnosedSince(Instant since, Diagnosis.Kind kind) {
    ClusterView view = cluster("orders", kind, node("orders", 1, "a", PRIMARY, null)).view();
    return with(view, ClusterView::since, since);
  }
}
