package org.failoverdashboard.history.domain.incidents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.history.TestEvents.START_TIME;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;

class IncidentClosureTest {
  private static final Instant LATER = START_TIME.plusSeconds(60);

  private final TestEvents events = new TestEvents();
  private final UUID id = events.nextId();
  private final NodeView rejoinedNode = node("old", NodeState.STREAMING);

  @Test
  void failoverNeedsReviewUnlessProvedLossless() {
    assertThat(failover(Map.of("loss_bytes", 0, "loss_excluded", true)).lossUnreviewed()).isFalse();
    assertThat(failover(Map.of("loss_bytes", 0, "loss_excluded", false)).lossUnreviewed()).isTrue();
    assertThat(failover(Map.of("loss_bytes", 512, "loss_excluded", true)).lossUnreviewed())
        .isTrue();
    assertThat(failover(Map.of()).lossUnreviewed()).isTrue();
  }

  @Test
  void unverifiedLossAwaitsTheWalReportAndNeedsNoReview() {
    Incident incident = unverifiedFailover();

    assertThat(incident.lossUnverified()).isTrue();
    assertThat(incident.lossExcluded()).isFalse();
    assertThat(incident.lossUnreviewed()).isFalse();
    assertThat(unverifiedFailover(report("third", 0, false)).lossUnverified()).isTrue();
  }

  @Test
  void walWithoutCommitsAfterTheForkRulesOutALoss() {
    Incident incident = unverifiedFailover(report("old", 0, false), waitEndedEvent());

    assertThat(incident.lossExcluded()).isTrue();
    assertThat(incident.rpoBytes()).isZero();
    assertThat(incident.open()).isFalse();
  }

  @Test
  void commitsAfterTheForkNeedAReview() {
    Incident incident = unverifiedFailover(report("old", 100, true), report("old", 112, true));

    assertThat(incident.lossUnverified()).isFalse();
    assertThat(incident.lossUnreviewed()).isTrue();
    assertThat(incident.lostTransactions()).isEqualTo(112);
  }

  @Test
  void transactionsThatAStandbyAlsoReportsCountOnce() {
    DomainEvent standby =
        event(
            WalReportEvents.TYPE,
            Map.of("node", "near", "standby", true, "transactions", 90, "loss_unreviewed", true));

    assertThat(unverifiedFailover(standby).lostTransactions()).isEqualTo(90);
    assertThat(unverifiedFailover(standby, report("old", 100, true)).lostTransactions())
        .isEqualTo(100);
  }

  @Test
  void lossNeedsAReviewOnceNoReportCanFollow() {
    DomainEvent rejoined = events.phaseEvent(id, IncidentPhase.REJOINED, 50, Map.of());

    assertThat(List.of(unverifiedFailover(rejoined), unverifiedFailover(waitEndedEvent())))
        .allMatch(incident -> incident.lossUnreviewed() && !incident.lossUnverified());
  }

  @Test
  void reportedLossOverridesAnEarlierProofAndAnEarlierReview() {
    Incident incident =
        failover(
            Map.of("loss_bytes", 0, "loss_excluded", true),
            report("old", 1, true),
            event(ClosureEvents.LOSS_REVIEWED, Map.of()),
            report("old", 3, true));

    assertThat(incident.lossExcluded()).isFalse();
    assertThat(incident.rpoBytes()).isNull();
    assertThat(incident.lossUnreviewed()).isTrue();
  }

  @Test
  void switchoverWithoutLossEstimateNeedsNoDataLossReview() {
    Incident incident =
        project(
            events.phaseEvent(id, IncidentPhase.REQUESTED, 0, Map.of("kind", "SWITCHOVER")),
            promotedEvent(Map.of()));

    assertThat(incident.awaitingProtection()).isTrue();
    assertThat(incident.lossUnreviewed()).isFalse();
  }

  @Test
  void incidentOfEarlierReleaseStaysClosed() {
    DomainEvent promotedEvent =
        events.phaseEvent(
            id,
            IncidentPhase.PROMOTED,
            5,
            Map.of("node", "new", "loss_bytes", 512, "loss_excluded", false));

    assertThat(project(suspectedEvent(), promotedEvent, streamingEvent()).open()).isFalse();
  }

  @Test
  void externalPromotionKeepsIncidentOpen() {
    Incident incident =
        project(
            suspectedEvent(),
            event("cluster.primary_adopted", Map.of("node", "new", "awaits_protection", true)),
            events.phaseEvent(id, IncidentPhase.RECOVERED, 9, Map.of()));

    assertThat(incident.newPrimary()).isEqualTo("new");
    assertThat(incident.awaitingProtection()).isTrue();
    assertThat(incident.lossUnreviewed()).isTrue();
  }

  @Test
  void closingRequiresProtectionAndReviewAndKeepsEndTime() {
    DomainEvent reviewEvent = event(ClosureEvents.LOSS_REVIEWED, Map.of());

    assertThat(failover(Map.of(), waitEndedEvent()).open()).isTrue();
    assertThat(failover(Map.of(), reviewEvent).open()).isTrue();
    Incident closedIncident = failover(Map.of(), reviewEvent, waitEndedEvent());
    assertThat(closedIncident.open()).isFalse();
    assertThat(closedIncident.state()).isEqualTo(Incident.State.RESOLVED);
    assertThat(closedIncident.endedAt()).isEqualTo(streamingEvent().at());
  }

  @Test
  void closureWaitsUntilFormerPrimaryRejoinsOrIsRemoved() {
    assertThat(isWaitOver(readiness(), node("old", NodeState.DOWN))).isFalse();
    assertThat(isWaitOver(readiness(), node("old", NodeState.MAINTENANCE))).isFalse();
    assertThat(isWaitOver(readiness(), rejoinedNode)).isTrue();
    assertThat(isWaitOver(readiness("no-standby"))).isTrue();
  }

  @Test
  void closureWaitsUntilStandbysStreamOrAreInMaintenance() {
    assertThat(isWaitOver(readiness(), rejoinedNode, node("third", NodeState.DISCONNECTED)))
        .isFalse();
    assertThat(isWaitOver(readiness(), rejoinedNode, node("third", NodeState.MAINTENANCE)))
        .isTrue();
  }

  @Test
  void faultFindingsDelayClosureButPolicyFindingsDoNot() {
    assertThat(isWaitOver(readiness("standbys-cannot-follow"), rejoinedNode)).isFalse();
    assertThat(isWaitOver(readiness("automatic-failover-off"), rejoinedNode)).isTrue();
    assertThat(isWaitOver(readiness("patroni").asMonitorOnly(), rejoinedNode)).isTrue();
  }

  @Test
  void outdatedReadinessResultDoesNotCloseIncident() {
    assertThat(isWaitOver(new Readiness(START_TIME, 0, "new", false, List.of()), rejoinedNode))
        .isFalse();
    assertThat(isWaitOver(new Readiness(LATER, 0, "old", false, List.of()), rejoinedNode))
        .isFalse();
  }

  private boolean isWaitOver(Readiness readiness, NodeView... standbys) {
    NodeView primary = node("new", NodeState.PRIMARY);
    List<NodeView> nodes = new ArrayList<>(List.of(standbys));
    nodes.add(primary);
    Diagnosis diagnosis = new Diagnosis(Diagnosis.Kind.HEALTHY, primary.id(), "");
    ClusterView cluster =
        new ClusterView(
            new ClusterId(id),
            "orders",
            2,
            primary.id(),
            diagnosis,
            false,
            List.of(),
            nodes,
            LATER);
    return ProtectionRule.endOfWait(failover(Map.of()), cluster, readiness).isPresent();
  }

  @Test
  void boundedLossKeepsItsLimitAndTakesTheActualLossFromTheReport() {
    Map<String, Object> bounded =
        Map.of("loss", "at most 4 kB", "loss_excluded", false, "loss_limit_bytes", 4_096);

    assertThat(failover(bounded))
        .returns(4_096L, Incident::lossLimitBytes)
        .returns(true, Incident::lossUnreviewed);
    assertThat(failover(bounded, report("old", 3, true)))
        .returns(4_096L, Incident::lossLimitBytes)
        .returns(3L, Incident::lostTransactions)
        .returns(true, Incident::lossUnreviewed);
    assertThat(failover(bounded, report("old", 0, false)))
        .returns(true, Incident::lossExcluded)
        .returns(false, Incident::lossUnreviewed);
  }

  private static Readiness readiness(String... blockers) {
    return new Readiness(
        LATER,
        0,
        "new",
        false,
        Stream.of(blockers)
            .map(check ->
                new Finding(
                    ReadinessTable.find(check).orElseThrow(),
                    Finding.Severity.FORBIDS_FAILOVER,
                    null,
                    ""))
            .toList());
  }

  private NodeView node(String name, NodeState state) {
    return new NodeView(
        new NodeId(events.nextId()),
        name,
        "eu",
        "unknown",
        state,
        "",
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        LATER,
        null);
  }

  private Incident failover(Map<String, Object> loss, DomainEvent... later) {
    Stream<DomainEvent> phases = Stream.of(suspectedEvent(), promotedEvent(loss), streamingEvent());
    return project(Stream.concat(phases, Stream.of(later)).toArray(DomainEvent[]::new));
  }

  private Incident unverifiedFailover(DomainEvent... later) {
    return failover(
        Map.of("loss", "unknown", "loss_excluded", false, "loss_unverified", true), later);
  }

  private DomainEvent report(String node, int transactions, boolean lost) {
    return event(
        WalReportEvents.TYPE,
        Map.of(
            "node", node, "transactions", transactions, "complete", true, "loss_unreviewed", lost));
  }

  private DomainEvent waitEndedEvent() {
    return event(ClosureEvents.PROTECTION_WAIT_ENDED, Map.of());
  }

  private DomainEvent suspectedEvent() {
    return events.phaseEvent(id, IncidentPhase.SUSPECTED, 0, Map.of("primary", "old"));
  }

  private DomainEvent promotedEvent(Map<String, Object> loss) {
    Map<String, Object> payload = new HashMap<>(loss);
    payload.putAll(Map.of("node", "new", "awaits_protection", true));
    return events.phaseEvent(id, IncidentPhase.PROMOTED, 5, payload);
  }

  private DomainEvent streamingEvent() {
    return events.phaseEvent(id, IncidentPhase.STREAMING_AGAIN, 9, Map.of());
  }

  private DomainEvent event(String type, Map<String, Object> payload) {
    return new DomainEvent(
        events.nextId(), "cluster:orders", type, LATER, Actor.user("ann"), id, "Done", payload);
  }

  private Incident project(DomainEvent... history) {
    IncidentEventCache cache = new IncidentEventCache(1);
    Stream.of(history).forEach(cache::add);
    return cache.incident(id).orElseThrow();
  }
}
