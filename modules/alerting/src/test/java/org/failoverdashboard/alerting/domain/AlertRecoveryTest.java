package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class AlertRecoveryTest {
  /** Their subject is not a cluster or a region, or a user's action ends them. */
  private static final Set<String> INDEPENDENT_KINDS =
      Set.of(
          "task-stalled", "redis-away", "history-not-written", "deleted-cluster-polled", "paused");

  private final ScriptedCluster orders = new ScriptedCluster("orders", () -> Fleets.START_TIME);

  static Stream<String> storedKinds() {
    return AlertRules.RULES.stream()
        .filter(it -> !it.has(AlertRule.Trait.UNSTORED))
        .map(AlertRule::id);
  }

  @ParameterizedTest
  @MethodSource("storedKinds")
  void everyKindCanEndButAnOutageIsNoRecovery(String kind) {
    assertThat(assess(kind)).isNotEqualTo(AlertRecovery.UNKNOWN_KIND);
    orders.losePrimary();
    assertThat(assess(kind).outcome().recovered()).isEqualTo(INDEPENDENT_KINDS.contains(kind));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "failover",
        "standby-away",
        "rejoin-failed",
        "rebuild-needed",
        "lag",
        "wal-lost",
        "setup-broken",
        "certificate-ends",
        "archiving-fails",
        "slot-retains-wal"
      })
  void alertAboutANodeNeedsEvidenceFromThatNode(String kind) {
    assertThat(assess(kind).outcome().recovered()).isTrue();
    orders.set(2, NodeState.DOWN);
    assertThat(assess(kind).ends()).isFalse();
    orders.set(2, NodeState.MAINTENANCE);
    assertThat(assess(kind)).isEqualTo(RecoveryVerdict.closed("orders-2 is in maintenance"));
    assertThat(new AlertRecovery(Fleets.facts()).assess(alert(kind)))
        .isEqualTo(RecoveryVerdict.closed("The cluster is no longer monitored"));
  }

  @Test
  void routeThatCannotBeTestedHasNotRecovered() {
    assertThat(assess("clients-misrouted").outcome().recovered()).isTrue();
    orders.findings.add(
        new Finding(
            ReadinessTable.find("load-balancer-lost").orElseThrow(),
            Finding.Severity.HOLDS_WRITES_UP,
            null,
            null,
            "Polls have stopped.",
            "",
            null,
            List.of(),
            Set.of(Condition.Input.POLLS)));
    assertThat(assess("clients-misrouted"))
        .isEqualTo(RecoveryVerdict.closed("No recovery can be confirmed. Polls have stopped."));
  }

  @Test
  void dismissedLoadBalancerHasNotRecovered() {
    Instant later = Fleets.START_TIME.plusSeconds(60);
    Dependent proxy = Dependent.loadBalancer("192.0.2.1");
    var active =
        new TrackedDependent(
            new TrackedDependent.Sighting(proxy, "", 1, later, later, Duration.ZERO, Duration.ZERO),
            TrackedDependent.DependentStatus.ACTIVE,
            later,
            Instant.EPOCH);
    Alert alert = with(alert("load-balancer-lost"), Alert::subject, "orders/" + proxy.name());
    var checked = Fleets.clusterFacts(orders.facts().view(), Readiness.NO_FINDINGS);
    var returned = with(checked, ClusterAlertFacts::dependents, List.of(active));

    assertThat(new AlertRecovery(Fleets.facts(returned)).assess(alert))
        .isEqualTo(RecoveryVerdict.recovered("The load balancer polls again"));
    assertThat(new AlertRecovery(Fleets.facts(orders.facts())).assess(alert))
        .isEqualTo(RecoveryVerdict.closed("The client was dismissed or replaced, or has expired"));
  }

  private RecoveryVerdict assess(String kind) {
    return new AlertRecovery(Fleets.facts(orders.facts())).assess(alert(kind));
  }

  private Alert alert(String kind) {
    return Fleets.alert("orders", kind, Severity.WARNING, 0)
        .withClusters(
            List.of(ClusterImpact.of(orders.facts(), List.of("orders-2"), Optional.empty())));
  }
}
