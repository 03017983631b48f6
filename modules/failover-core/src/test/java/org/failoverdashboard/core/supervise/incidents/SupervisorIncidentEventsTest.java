package org.failoverdashboard.core.supervise.incidents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.failoverdashboard.common.ControlDatabase.State;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.junit.jupiter.api.Test;

/** Tests the events of an incident whose primary failed 60,010 ms ago. */
class SupervisorIncidentEventsTest {
  private static final double AGE = 60_010;

  private final SupervisorFixture room = new SupervisorFixture(TestCluster.dead());

  @Test
  void failoverEventsIncludeAllMeasurements() throws InterruptedException {
    room.supervisor().evaluate();

    DomainEvent suspected = only("incident.suspected");
    assertThat(suspected.at())
        .isBetween(Instant.EPOCH.minusMillis(60_010), Instant.EPOCH.minusMillis(60_009));
    assertThat(suspected.actor()).isEqualTo(Actor.observer("here"));
    assertThat(suspected.payload()).containsEntry("primary", "alpha").containsKey("evidence");
    assertThat(only("incident.promoted").payload())
        .containsEntry("node", "beta")
        .containsEntry("timeline", 2)
        .containsEntry("loss_excluded", true)
        .containsEntry("awaits_protection", true)
        .containsEntry("loss_bytes", 0L);
    assertThat(only("incident.published").payload()).containsEntry("term", 8L);
    DomainEvent again = only("incident.streaming_again");
    assertThat(again.payload())
        .containsEntry("nodes", List.of("gamma"))
        .containsEntry("missing", List.of());
    assertThat(again.reason()).isEqualTo("every reachable standby streams: gamma");
    assertMs(only("incident.writable"), "rto_ms", AGE);
    assertMs(only("incident.writable"), "elapsed_ms", AGE);
    assertThat(room.events).extracting(DomainEvent::incident).containsOnly(suspected.incident());
    assertThat(room.events).extracting(DomainEvent::stream).containsOnly("cluster:orders");
  }

  /** Their last rows may be missing, and nobody can count them. */
  @Test
  void namesAsynchronousWritersAndOmitsZeroLoss() throws InterruptedException {
    SupervisorFixture unwaited =
        new SupervisorFixture(
            TestCluster.healthy()
                .exempt("ROLE app")
                .writes("alpha", 1000)
                .refusesForLong("alpha")
                .receivesNothing("beta", 1000)
                .receivesNothing("gamma", 1000));

    unwaited.supervisor().evaluate();

    String loss = "except where synchronous commit is reduced or disabled: ROLE app";
    assertThat(unwaited.events)
        .filteredOn(event -> event.type().equals("incident.confirmed"))
        .singleElement()
        .satisfies(event -> assertThat(event.reason()).contains(loss));
    assertThat(unwaited.events)
        .filteredOn(event -> event.type().equals("incident.promoted"))
        .singleElement()
        .satisfies(event ->
            assertThat(event.payload())
                .doesNotContainKey("loss_bytes")
                .hasEntrySatisfying("loss", it -> assertThat(it).asString().contains(loss)));
  }

  @Test
  void omitsZeroLossWhenLossIsPossible() throws InterruptedException {
    room.seen.synchronous("").maxLossBytes(1000);
    room.seen.writes("alpha", 1000).refusesForLong("alpha");

    room.supervisor().evaluate();

    assertThat(only("incident.promoted").payload())
        .doesNotContainKey("loss_bytes")
        .hasEntrySatisfying(
            "loss",
            it -> assertThat(it).asString().startsWith("an unknown amount of data is at risk"));
  }

  @Test
  void recordsTheDecisionWithItsInputs() throws InterruptedException {
    room.seen.neverPromote("gamma");

    room.supervisor().evaluate();

    DomainEvent confirmed = only("incident.confirmed");
    assertThat(confirmed.actor()).isEqualTo(Actor.rule("primary-dead"));
    assertThat(confirmed.payload())
        .containsEntry("rule", "primary-dead")
        .containsEntry("votes", List.of(Map.of("observer", "here", "diagnosis", "PRIMARY_DEAD")))
        .containsEntry("loss_bytes", 0L)
        .containsKey("evidence");
    assertThat(confirmed.payload().get("candidates"))
        .asInstanceOf(InstanceOfAssertFactories.LIST)
        .satisfiesExactly(
            beta ->
                assertThat(told(beta))
                    .containsEntry("node", "beta")
                    .doesNotContainKey("blocked_by"),
            gamma ->
                assertThat(told(gamma))
                    .containsEntry("node", "gamma")
                    .containsEntry("blocked_by", "is marked never to be promoted"));
  }

  @Test
  void recordsEachStepWithItsNodes() throws InterruptedException {
    room.servers.failing.add("follow gamma");

    room.supervisor().evaluate();

    assertThat(steps("failover.step_intended"))
        .contains("CUT [beta, gamma]", "PROMOTE [beta]", "REPOINT [gamma]", "PUBLISH [beta]");
    assertThat(steps("failover.step_failed")).containsExactly("REPOINT [gamma]");
    DomainEvent again = only("incident.streaming_again");
    assertThat(again.reason()).isEqualTo("streaming: []; not streaming yet: [gamma]");
    assertThat(again.payload()).containsEntry("missing", List.of("gamma"));
  }

  private List<String> steps(String type) {
    return room.events.stream()
        .filter(event -> event.type().equals(type))
        .map(event -> event.payload().get("step") + " " + event.payload().get("nodes"))
        .toList();
  }

  @Test
  void recordsThatTheFormerPrimaryIsNotFenced() throws InterruptedException {
    room.seen = TestCluster.dead("").maxLossBytes(10_000);
    room.servers.failing.add("fence alpha");

    room.supervisor().evaluate();

    assertThat(only("incident.not_fenced").reason())
        .startsWith("the former primary may still acknowledge writes: ");
    assertThat(room.eventTypes()).doesNotContain("incident.fenced");
  }

  @Test
  void recordsThatNoStandbyRemains() throws InterruptedException {
    room.seen = TestCluster.dead("").maxLossBytes(10_000).maintenance("gamma");

    room.supervisor().evaluate();

    assertThat(only("incident.streaming_again").reason())
        .isEqualTo("there is no other standby to repoint");
  }

  @Test
  void recordsCommitsAwaitingAStandby() throws InterruptedException {
    room.seen = TestCluster.dead("ANY 2 (alpha, beta, gamma)");
    room.servers.local = NodeOperations.WriteDurability.LOCAL;

    room.supervisor().evaluate();

    assertThat(only("incident.awaiting_standby").payload()).containsEntry("node", "beta");
    assertThat(room.eventTypes()).doesNotContain("incident.writable", "incident.streaming_again");
  }

  @Test
  void stallOpensABlockedIncidentThatRecovers() throws InterruptedException {
    room.seen = TestCluster.healthy();
    room.diagnosed = Diagnosis.Kind.COMMITS_STALLED;
    ClusterSupervisor supervisor = room.supervisor();

    supervisor.evaluate();
    room.advance(Duration.ofSeconds(1));
    supervisor.evaluate();
    room.diagnosed = Diagnosis.Kind.DEGRADED;
    supervisor.evaluate();

    assertThat(room.eventTypes())
        .containsExactly("incident.suspected", "incident.blocked", "incident.recovered");
    assertThat(only("incident.suspected").payload()).containsEntry("kind", "STALL");
    assertThat(only("incident.blocked").payload()).containsEntry("rule", "commits-stalled");
  }

  /** The first trouble says nothing of what is to be done about the second. */
  @Test
  void recordsAPrimaryFailureDuringAStall() throws InterruptedException {
    room.seen = TestCluster.healthy();
    room.diagnosed = Diagnosis.Kind.COMMITS_STALLED;
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();
    room.advance(Duration.ofSeconds(1));
    supervisor.evaluate();

    room.seen = TestCluster.healthy().refusesForLong("alpha");
    room.diagnosed = Diagnosis.Kind.PRIMARY_SUSPECTED;
    supervisor.evaluate();

    assertThat(room.events)
        .filteredOn(event -> event.type().equals("incident.blocked"))
        .extracting(event -> event.payload().get("rule"))
        .containsExactly("commits-stalled", "primary-suspected");
  }

  /** Its own incident goes on until a standby is back. */
  @Test
  void expectedStallAfterAFailoverOpensNoIncident() throws InterruptedException {
    room.seen = TestCluster.dead("ANY 2 (alpha, beta, gamma)");
    room.servers.local = NodeOperations.WriteDurability.LOCAL;
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();
    int told = room.events.size();

    room.seen = TestCluster.healthy();
    room.diagnosed = Diagnosis.Kind.COMMITS_STALLED;
    supervisor.evaluate();
    room.advance(Duration.ofSeconds(1));
    supervisor.evaluate();

    assertThat(room.events).hasSize(told);
  }

  @Test
  void recordsAChangedBlockingReason() throws InterruptedException {
    room.seen.paused();
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();

    room.seen = TestCluster.dead().maintenance("alpha");
    supervisor.evaluate();

    assertThat(room.events.getLast().reason()).isEqualTo("the primary is in maintenance");
  }

  @Test
  void recordsARefusalOnceAndStoresTheIncident() throws InterruptedException {
    room.seen.paused();
    ClusterSupervisor supervisor = room.supervisor();

    supervisor.evaluate();
    supervisor.evaluate();

    assertThat(room.eventTypes()).containsExactly("incident.suspected", "incident.blocked");
    DomainEvent blocked = only("incident.blocked");
    assertThat(blocked.payload())
        .containsEntry("rule", "vetoed")
        .containsEntry("reason", blocked.reason());
    assertThat(blocked.payload().get("vetoes"))
        .asInstanceOf(InstanceOfAssertFactories.LIST)
        .singleElement()
        .satisfies(veto -> assertThat(told(veto)).containsEntry("guard", "paused"));
    assertMs(blocked, "elapsed_ms", AGE);
    assertThat(room.records.open).hasSize(1);
    assertThat(room.records.open.values())
        .extracting(RecordedIncident::primary)
        .containsOnly("alpha");
  }

  @Test
  void nonLeaderRecordsNothing() throws InterruptedException {
    room.records.own = 2;

    room.supervisor().evaluate();

    assertThat(room.events).isEmpty();
  }

  @Test
  void everyInstanceRecordsARefusalWithoutTheControlDatabase() throws InterruptedException {
    room.records.own = 2;
    room.database = State.UNREACHABLE;

    room.supervisor().evaluate();

    assertThat(room.eventTypes()).containsExactly("incident.suspected", "incident.blocked");
    assertThat(room.records.open).as("nobody could end it there").isEmpty();
  }

  @Test
  void unstoredIncidentIsClosedByItsCreator() throws InterruptedException {
    room.records.own = 2;
    room.database = State.UNREACHABLE;
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();

    room.seen = TestCluster.healthy();
    supervisor.evaluate();

    assertThat(room.eventTypes())
        .containsExactly("incident.suspected", "incident.blocked", "incident.recovered");
    assertThat(room.events)
        .extracting(DomainEvent::incident)
        .containsOnly(room.events.getFirst().incident());
  }

  @Test
  void storesTheIncidentWhenTheControlDatabaseReturns() throws InterruptedException {
    room.records.own = 2;
    room.database = State.UNREACHABLE;
    room.seen.paused();
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();

    room.database = State.READY;
    supervisor.evaluate();
    assertThat(room.records.open).as("should this observer not live").hasSize(1);

    room.seen = TestCluster.healthy();
    supervisor.evaluate();
    assertThat(room.eventTypes()).containsOnlyOnce("incident.recovered");
    assertThat(room.records.open).isEmpty();
  }

  @Test
  void formerLeaderClosesItsUnstoredIncident() throws InterruptedException {
    room.seen.paused();
    room.records.down.add("opened");
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();

    room.records.own = 2;
    room.seen = TestCluster.healthy();
    supervisor.evaluate();

    assertThat(room.eventTypes()).endsWith("incident.recovered");
  }

  @Test
  void ignoresABriefFailure() throws InterruptedException {
    room.seen = TestCluster.healthy().fails("alpha", FailureKind.TOO_MANY_CONNECTIONS);
    ClusterSupervisor supervisor = room.supervisor();
    long since =
        room.observed().observations().primary().orElseThrow().unusableSince().orElseThrow();

    room.nanos = since + Duration.ofMillis(250).toNanos() - 1;
    supervisor.evaluate();
    room.seen = TestCluster.healthy();
    supervisor.evaluate();

    assertThat(room.events).isEmpty();
  }

  @Test
  void recordsNoRefusalForABriefFailure() throws InterruptedException {
    room.seen.paused();
    ClusterSupervisor supervisor = room.supervisor();
    long since =
        room.observed().observations().primary().orElseThrow().unusableSince().orElseThrow();

    room.nanos = since + Duration.ofMillis(250).toNanos() - 1;
    supervisor.evaluate();
    assertThat(room.events).isEmpty();

    room.nanos++;
    supervisor.evaluate();
    assertThat(room.eventTypes()).containsExactly("incident.suspected", "incident.blocked");
  }

  @Test
  void degradedRecoveryClosesTheIncident() throws InterruptedException {
    room.seen.paused();
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();

    room.seen = TestCluster.healthy().refuses("gamma");
    supervisor.evaluate();

    assertThat(room.eventTypes()).endsWith("incident.recovered");
  }

  @Test
  void localIncidentTakesPrecedenceOverAnInheritedOne() throws InterruptedException {
    room.seen.paused();
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();
    supervisor.takeOverIncident(
        new RecordedIncident(new UUID(0, 9), room.seen.cluster().id(), "alpha"));
    supervisor.evaluate();

    room.seen = TestCluster.healthy();
    supervisor.evaluate();

    assertThat(only("incident.recovered").incident())
        .isEqualTo(only("incident.suspected").incident());
  }

  @Test
  void staleReadDoesNotRecoverACompletedIncident() throws InterruptedException {
    room.seen.paused();
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();
    RecordedIncident readMeanwhile = room.records.openIncidents().getFirst();

    room.seen = TestCluster.dead("").maxLossBytes(10_000);
    supervisor.evaluate();
    supervisor.takeOverIncident(readMeanwhile);
    room.seen = TestCluster.healthy();
    supervisor.evaluate();

    assertThat(room.eventTypes())
        .contains("incident.confirmed")
        .doesNotContain("incident.recovered");
    assertThat(room.records.open).isEmpty();
  }

  @Test
  void recordsASuspicionAfter250Milliseconds() throws InterruptedException {
    room.seen = TestCluster.healthy().fails("alpha", FailureKind.TOO_MANY_CONNECTIONS);
    ClusterSupervisor supervisor = room.supervisor();
    long since =
        room.observed().observations().primary().orElseThrow().unusableSince().orElseThrow();

    room.nanos = since + Duration.ofMillis(250).toNanos();
    supervisor.evaluate();

    assertThat(room.eventTypes()).containsExactly("incident.suspected");
  }

  @Test
  void retriesStoringAnIncident() throws InterruptedException {
    room.seen.paused();
    room.records.down.add("opened");
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();
    assertThat(room.records.open).isEmpty();

    room.records.down.clear();
    supervisor.evaluate();
    assertThat(room.records.open).hasSize(1);
  }

  @Test
  void retriesClosingWithoutADuplicateEvent() throws InterruptedException {
    room.seen.paused();
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();
    room.seen = TestCluster.healthy();
    room.records.down.add("ended");
    supervisor.evaluate();
    assertThat(room.records.open).hasSize(1);

    room.records.down.clear();
    supervisor.evaluate();
    assertThat(room.records.open).isEmpty();
    assertThat(room.eventTypes()).containsOnlyOnce("incident.recovered");
  }

  @Test
  void failoverClosesTheStoredIncident() throws InterruptedException {
    room.seen.paused();
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();

    room.seen = TestCluster.dead();
    supervisor.evaluate();

    assertThat(room.records.open).isEmpty();
    assertThat(room.events)
        .extracting(DomainEvent::incident)
        .containsOnly(room.events.getFirst().incident());
  }

  @Test
  void secondFailureOpensANewIncident() throws InterruptedException {
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();
    DomainEvent first = room.events.getFirst();

    supervisor.evaluate();

    DomainEvent blocked = only("incident.blocked");
    assertThat(blocked.reason()).startsWith("the last failover ended less than ");
    assertThat(blocked.payload()).as("it fails over by itself").containsKey("acts_in_ms");
    assertThat(blocked.incident()).isNotEqualTo(first.incident());
  }

  /** Whoever waited for the end of the cool-down would wait in vain. */
  @Test
  void reportsAPermanentBlockerDuringTheCoolDown() throws InterruptedException {
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();
    room.seen = TestCluster.dead("");

    supervisor.evaluate();

    DomainEvent blocked = only("incident.blocked");
    assertThat(blocked.payload())
        .containsEntry("rule", "loss-not-allowed")
        .doesNotContainKey("acts_in_ms");
    assertThat(blocked.reason()).doesNotContain("the last failover");
  }

  private DomainEvent only(String type) {
    List<DomainEvent> all =
        room.events.stream().filter(event -> event.type().equals(type)).toList();
    assertThat(all).as(type).hasSize(1);
    return all.getFirst();
  }

  @SuppressWarnings("unchecked") // what is told is made of maps with names
  private static Map<String, Object> told(Object part) {
    return (Map<String, Object>) part;
  }

  private static void assertMs(DomainEvent event, String name, double expected) {
    assertThat(event.payload().get(name))
        .asInstanceOf(InstanceOfAssertFactories.DOUBLE)
        .isCloseTo(expected, within(1.0));
  }
}
