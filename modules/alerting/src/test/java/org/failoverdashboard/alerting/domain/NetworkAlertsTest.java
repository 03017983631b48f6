package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.failover.api.RecordedDegradation;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.sharing.PeerView;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.junit.jupiter.api.Test;

class NetworkAlertsTest {
  @Test
  void degradedRegionKeepsTheAlertsOfItsClusters() {
    Degradation degradation =
        new Degradation(FaultLocation.region("a"), "Slow.", "Slow commits.", "Evacuate a.");
    var network =
        new NetworkFacts(
            List.of(
                new RecordedDegradation(
                    new UUID(0, 1), degradation, List.of("mail", "orders"), Duration.ZERO)),
            List.of(),
            List.of(),
            Optional.empty());

    assertThat(keys(NetworkFacts.NONE, "c", Fleets.view("mail")))
        .containsExactly("mail/slow-commits");
    assertThat(
            keys(
                network,
                "c",
                Fleets.view("mail").with(degradation),
                Fleets.view("orders").with(degradation)))
        .containsExactly("mail/slow-commits", "orders/slow-commits", "region a/region-degraded");
  }

  @Test
  void regionIsNotLostWhileAnInstanceOutsideItReachesIt() {
    ClusterView[] views =
        Stream.of("mail", "orders")
            .map(name ->
                Fleets.cluster(
                        name, Diagnosis.Kind.DEGRADED, NodeState.PRIMARY, NodeState.UNREACHABLE)
                    .view())
            .toArray(ClusterView[]::new);
    var unusable = new PeerView.Unusable("mail-2", FailureKind.TIMED_OUT, Fleets.START_TIME);
    String lost = "region b/region-lost";

    assertThat(keys(peerView(views[0], 1), "c", views)).doesNotContain(lost);
    assertThat(keys(peerView(views[0], 1), "b", views)).contains(lost);
    assertThat(keys(peerView(views[0], 10), "c", views)).contains(lost);
    assertThat(keys(peerView(views[0], 1, unusable), "c", views)).contains(lost);
  }

  @Test
  void lostRegionExplainsItsLinks() {
    var link = new Degradation(FaultLocation.link("a", "b"), "Down.", "", "");
    var recorded = new RecordedDegradation(new UUID(0, 1), link, List.of("mail"), Duration.ZERO);
    var network = new NetworkFacts(List.of(recorded), List.of(), List.of(), Optional.empty());
    ClusterView[] views =
        Stream.of("mail", "orders")
            .map(it ->
                Fleets.cluster(it, Diagnosis.Kind.DEGRADED, NodeState.PRIMARY, NodeState.DOWN)
                    .view())
            .toArray(ClusterView[]::new);

    assertThat(keys(network, "c", views[0])).anyMatch(it -> it.endsWith("/link-degraded"));
    assertThat(keys(network, "c", views)).noneMatch(it -> it.endsWith("/link-degraded"));
  }

  @Test
  void groupIsAtRiskWithoutProtectionOrWithAWarning() {
    assertThat(keys(group(true), "c")).isEmpty();
    assertThat(keys(group(false), "c")).containsExactly("fleet/group-at-risk");
    assertThat(keys(group(true, "A setting differs."), "c")).containsExactly("fleet/group-at-risk");
  }

  private static NetworkFacts group(boolean tolerant, String... warnings) {
    return new NetworkFacts(
        List.of(),
        List.of(),
        List.of(),
        Optional.of(
            new GroupStatus(
                Fleets.START_TIME, tolerant, "", List.of(warnings), 1, 15, List.of(), true)));
  }

  private static NetworkFacts peerView(
      ClusterView view, int ageSeconds, PeerView.Unusable... unusable) {
    return new NetworkFacts(
        List.of(),
        List.of(
            new PeerView(
                "peer",
                view.id(),
                view.name(),
                1,
                Diagnosis.Kind.HEALTHY,
                "",
                List.of(unusable),
                Duration.ofSeconds(ageSeconds))),
        List.of(),
        Optional.empty());
  }

  private static List<String> keys(NetworkFacts network, String peerRegion, ClusterView... views) {
    var peer = Fleets.follower("peer", Duration.ZERO, peerRegion);
    var clusters =
        Stream.of(views)
            .map(view -> Fleets.withLatency(view, null, Duration.ofSeconds(1)))
            .toList();
    var facts = Fleets.facts(Fleets.START_TIME, Set.of(), clusters, List.of(peer), network);
    return AlertRules.RULES.stream()
        .flatMap(rule -> rule.matches(facts).map(it -> it.subject() + "/" + rule.id()))
        .toList();
  }
}
