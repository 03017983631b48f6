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
  private static final double AGE_MS = 60_010;

  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.deadPrimary());

  @Test
  void failoverEventsIncludeAllMeasurements() throws InterruptedException {
    fixture.supervisor().evaluate();

    DomainEvent suspectedEvent = fixture.singleEvent("incident.suspected");
    assertThat(suspectedEvent.at())
        .isBetween(Instant.EPOCH.minusMillis(60_010), Instant.EPOCH.minusMillis(60_009));
    assertThat(suspectedEvent.actor()).isEqualTo(Actor.instance("here"));
    assertThat(suspectedEvent.payload()).containsEntry("primary", "alpha").containsKey("evidence");
    assertThat(fixture.singleEvent("incident.promoted").payload())
        .containsEntry("node", "beta")
        .containsEntry("timeline", 2)
        .containsEntry("loss_excluded", true)
        .containsEntry("awaits_protection", true)
        .containsEntry("loss_bytes", 0L);
    assertThat(fixture.singleEvent("incident.published").payload()).containsEntry("term", 8L);
    DomainEvent streamingEvent = fixture.singleEvent("incident.streaming_again");
    assertThat(streamingEvent.payload())
        .containsEntry("nodes", List.of("gamma"))
        .containsEntry("missing", List.of());
    assertThat(streamingEvent.reason()).isEqualTo("every reachable standby streams: gamma");
    assertMs(fixture.singleEvent("incident.writable"), "rto_ms", AGE_MS);
    assertMs(fixture.singleEvent("incident.writable"), "elapsed_ms", AGE_MS);
    assertThat(fixture.events)
        .extracting(DomainEvent::incident)
        .containsOnly(suspectedEvent.incident());
    assertThat(fixture.events).extracting(DomainEvent::stream).containsOnly("cluster:orders");
  }

  /** Their last rows may be lost, and the loss cannot be measured. */
  @Test
  void eventsNameAsynchronousRolesAndOmitZeroLoss() throws InterruptedException {
    SupervisorFixture exemptFixture =
        new SupervisorFixture(
            TestCluster.healthy()
                .withExemptions("ROLE app")
                .writes("alpha", 1000)
                .refusesPastSilenceLimit("alpha")
                .receivesNothing("beta", 1000)
                .receivesNothing("gamma", 1000));

    exemptFixture.supervisor().evaluate();

    String loss = "except where synchronous commit is reduced or disabled: ROLE app";
    assertThat(exemptFixture.singleEvent("incident.confirmed").reason()).contains(loss);
    assertThat(exemptFixture.singleEvent("incident.promoted").payload())
        .doesNotContainKey("loss_bytes")
        .hasEntrySatisfying("loss", it -> assertThat(it).asString().contains(loss));
  }

  @Test
  void eventsDoNotReportZeroLossWhenLossIsPossible() throws InterruptedException {
    fixture.testCluster.standbyNames("").maxLossBytes(1000);
    fixture.testCluster.writes("alpha", 1000).refusesPastSilenceLimit("alpha");

    fixture.supervisor().evaluate();

    assertThat(fixture.singleEvent("incident.promoted").payload())
        .doesNotContainKey("loss_bytes")
        .hasEntrySatisfying(
            "loss",
            it -> assertThat(it).asString().startsWith("an unknown amount of data is at risk"));
  }

  @Test
  void recordsTheDecisionWithItsInputs() throws InterruptedException {
    fixture.testCluster.neverPromote("gamma");

    fixture.supervisor().evaluate();

    DomainEvent confirmedEvent = fixture.singleEvent("incident.confirmed");
    assertThat(confirmedEvent.actor()).isEqualTo(Actor.rule("primary-dead"));
    assertThat(confirmedEvent.payload())
        .containsEntry("rule", "primary-dead")
        .containsEntry("votes", List.of(Map.of("observer", "here", "diagnosis", "PRIMARY_DEAD")))
        .containsEntry("loss_bytes", 0L)
        .containsKey("evidence");
    assertThat(confirmedEvent.payload().get("candidates"))
        .asInstanceOf(InstanceOfAssertFactories.LIST)
        .satisfiesExactly(
            beta ->
                assertThat(asMap(beta))
                    .containsEntry("node", "beta")
                    .doesNotContainKey("blocked_by"),
            gamma ->
                assertThat(asMap(gamma))
                    .containsEntry("node", "gamma")
                    .containsEntry("blocked_by", "is marked never to be promoted"));
  }

  @Test
  void recordsEachStepWithItsNodes() throws InterruptedException {
    fixture.servers.failingCalls.add("follow gamma");

    fixture.supervisor().evaluate();

    assertThat(steps("failover.step_intended"))
        .contains("CUT [beta, gamma]", "PROMOTE [beta]", "REPOINT [gamma]", "PUBLISH [beta]");
    assertThat(steps("failover.step_failed")).containsExactly("REPOINT [gamma]");
    DomainEvent streamingEvent = fixture.singleEvent("incident.streaming_again");
    assertThat(streamingEvent.reason()).isEqualTo("streaming: []; not streaming yet: [gamma]");
    assertThat(streamingEvent.payload()).containsEntry("missing", List.of("gamma"));
  }

  private List<String> steps(String type) {
    return fixture.events.stream()
        .filter(event -> event.type().equals(type))
        .map(event -> event.payload().get("step") + " " + event.payload().get("nodes"))
        .toList();
  }

  @Test
  void recordsThatTheFormerPrimaryIsNotFenced() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary("").maxLossBytes(10_000);
    fixture.servers.failingCalls.add("fence alpha");

    fixture.supervisor().evaluate();

    assertThat(fixture.singleEvent("incident.not_fenced").reason())
        .startsWith("the former primary may still acknowledge writes: ");
    assertThat(fixture.eventTypes()).doesNotContain("incident.fenced");
  }

  @Test
  void recordsThatNoStandbyRemains() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary("").maxLossBytes(10_000).maintenance("gamma");

    fixture.supervisor().evaluate();

    assertThat(fixture.singleEvent("incident.streaming_again").reason())
        .isEqualTo("there is no other standby to repoint");
  }

  @Test
  void recordsCommitsAwaitingAStandby() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary("ANY 2 (alpha, beta, gamma)");
    fixture.servers.localDurability = NodeOperations.WriteDurability.LOCAL;

    fixture.supervisor().evaluate();

    assertThat(fixture.singleEvent("incident.awaiting_standby").payload())
        .containsEntry("node", "beta");
    assertThat(fixture.eventTypes())
        .doesNotContain("incident.writable", "incident.streaming_again");
  }

  @Test
  void stallOpensABlockedIncidentThatRecovers() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy();
    fixture.forcedDiagnosis = Diagnosis.Kind.COMMITS_STALLED;
    ClusterSupervisor supervisor = fixture.supervisor();

    supervisor.evaluate();
    fixture.advance(Duration.ofSeconds(1));
    supervisor.evaluate();
    fixture.forcedDiagnosis = Diagnosis.Kind.DEGRADED;
    supervisor.evaluate();

    assertThat(fixture.eventTypes())
        .containsExactly("incident.suspected", "incident.blocked", "incident.recovered");
    assertThat(fixture.singleEvent("incident.suspected").payload()).containsEntry("kind", "STALL");
    assertThat(fixture.singleEvent("incident.blocked").payload())
        .containsEntry("rule", "commits-stalled");
  }

  /** The first trouble says nothing of what is to be done about the second. */
  @Test
  void recordsAPrimaryFailureDuringAStall() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy();
    fixture.forcedDiagnosis = Diagnosis.Kind.COMMITS_STALLED;
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();
    fixture.advance(Duration.ofSeconds(1));
    supervisor.evaluate();

    fixture.testCluster = TestCluster.healthy().refusesPastSilenceLimit("alpha");
    fixture.forcedDiagnosis = Diagnosis.Kind.PRIMARY_SUSPECTED;
    supervisor.evaluate();

    assertThat(fixture.events)
        .filteredOn(event -> event.type().equals("incident.blocked"))
        .extracting(event -> event.payload().get("rule"))
        .containsExactly("commits-stalled", "primary-suspected");
  }

  /** Its own incident goes on until a standby is back. */
  @Test
  void expectedStallAfterAFailoverOpensNoIncident() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary("ANY 2 (alpha, beta, gamma)");
    fixture.servers.localDurability = NodeOperations.WriteDurability.LOCAL;
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();
    int eventCount = fixture.events.size();

    fixture.testCluster = TestCluster.healthy();
    fixture.forcedDiagnosis = Diagnosis.Kind.COMMITS_STALLED;
    supervisor.evaluate();
    fixture.advance(Duration.ofSeconds(1));
    supervisor.evaluate();

    assertThat(fixture.events).hasSize(eventCount);
  }

  @Test
  void recordsAChangedBlockingReason() throws InterruptedException {
    fixture.testCluster.paused();
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();

    fixture.testCluster = TestCluster.deadPrimary().maintenance("alpha");
    supervisor.evaluate();

    assertThat(fixture.events.getLast().reason()).isEqualTo("the primary is in maintenance");
  }

  @Test
  void recordsARefusalOnceAndStoresTheIncident() throws InterruptedException {
    fixture.testCluster.paused();
    ClusterSupervisor supervisor = fixture.supervisor();

    supervisor.evaluate();
    supervisor.evaluate();

    assertThat(fixture.eventTypes()).containsExactly("incident.suspected", "incident.blocked");
    DomainEvent blockedEvent = fixture.singleEvent("incident.blocked");
    assertThat(blockedEvent.payload())
        .containsEntry("rule", "vetoed")
        .containsEntry("reason", blockedEvent.reason());
    assertThat(blockedEvent.payload().get("vetoes"))
        .asInstanceOf(InstanceOfAssertFactories.LIST)
        .singleElement()
        .satisfies(veto -> assertThat(asMap(veto)).containsEntry("guard", "paused"));
    assertMs(blockedEvent, "elapsed_ms", AGE_MS);
    assertThat(fixture.repository.openIncidents).hasSize(1);
    assertThat(fixture.repository.openIncidents.values())
        .extracting(RecordedIncident::primary)
        .containsOnly("alpha");
  }

  @Test
  void nonLeaderRecordsNoIncidentEvents() throws InterruptedException {
    fixture.repository.ownToken = 2;

    fixture.supervisor().evaluate();

    assertThat(fixture.events).isEmpty();
  }

  @Test
  void everyInstanceRecordsARefusalWithoutTheControlDatabase() throws InterruptedException {
    fixture.repository.ownToken = 2;
    fixture.database = State.UNREACHABLE;

    fixture.supervisor().evaluate();

    assertThat(fixture.eventTypes()).containsExactly("incident.suspected", "incident.blocked");
    assertThat(fixture.repository.openIncidents)
        .as("a stored incident could not be ended")
        .isEmpty();
  }

  @Test
  void unstoredIncidentIsClosedByItsCreator() throws InterruptedException {
    fixture.repository.ownToken = 2;
    fixture.database = State.UNREACHABLE;
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();

    fixture.testCluster = TestCluster.healthy();
    supervisor.evaluate();

    assertThat(fixture.eventTypes())
        .containsExactly("incident.suspected", "incident.blocked", "incident.recovered");
    assertThat(fixture.events)
        .extracting(DomainEvent::incident)
        .containsOnly(fixture.events.getFirst().incident());
  }

  @Test
  void followerDoesNotOfferItsOwnViewToTheLeader() throws InterruptedException {
    fixture.repository.ownToken = 2;
    fixture.database = State.UNREACHABLE;
    fixture.testCluster.paused();
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();

    fixture.database = State.READY;
    supervisor.evaluate();
    assertThat(fixture.repository.openIncidents).isEmpty();
    assertThat(fixture.events).allMatch(event -> event.payload().containsKey("isolated"));

    fixture.testCluster = TestCluster.healthy();
    supervisor.evaluate();
    assertThat(fixture.eventTypes()).containsOnlyOnce("incident.recovered");
    assertThat(fixture.repository.openIncidents).isEmpty();
  }

  @Test
  void formerLeaderClosesItsUnstoredIncident() throws InterruptedException {
    fixture.testCluster.paused();
    fixture.repository.failingCalls.add("opened");
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();

    fixture.repository.ownToken = 2;
    fixture.testCluster = TestCluster.healthy();
    supervisor.evaluate();

    assertThat(fixture.eventTypes()).endsWith("incident.recovered");
  }

  @Test
  void briefPrimaryFailureOpensNoIncident() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().fails("alpha", FailureKind.TOO_MANY_CONNECTIONS);
    ClusterSupervisor supervisor = fixture.supervisor();
    long failedNanos = fixture.primaryFailedNanos();

    fixture.nanos = failedNanos + Duration.ofMillis(250).toNanos() - 1;
    supervisor.evaluate();
    fixture.testCluster = TestCluster.healthy();
    supervisor.evaluate();

    assertThat(fixture.events).isEmpty();
  }

  @Test
  void recordsNoRefusalForABriefFailure() throws InterruptedException {
    fixture.testCluster.paused();
    ClusterSupervisor supervisor = fixture.supervisor();
    long failedNanos = fixture.primaryFailedNanos();

    fixture.nanos = failedNanos + Duration.ofMillis(250).toNanos() - 1;
    supervisor.evaluate();
    assertThat(fixture.events).isEmpty();

    fixture.nanos++;
    supervisor.evaluate();
    assertThat(fixture.eventTypes()).containsExactly("incident.suspected", "incident.blocked");
  }

  @Test
  void recoveryToDegradedStateClosesIncident() throws InterruptedException {
    fixture.testCluster.paused();
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();

    fixture.testCluster = TestCluster.healthy().refuses("gamma");
    supervisor.evaluate();

    assertThat(fixture.eventTypes()).endsWith("incident.recovered");
  }

  @Test
  void localIncidentTakesPrecedenceOverAnInheritedOne() throws InterruptedException {
    fixture.testCluster.paused();
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();
    supervisor.takeOverIncident(
        new RecordedIncident(new UUID(0, 9), fixture.testCluster.cluster().id(), "alpha"));
    supervisor.evaluate();

    fixture.testCluster = TestCluster.healthy();
    supervisor.evaluate();

    assertThat(fixture.singleEvent("incident.recovered").incident())
        .isEqualTo(fixture.singleEvent("incident.suspected").incident());
  }

  @Test
  void staleReadDoesNotMarkCompletedIncidentAsRecovered() throws InterruptedException {
    fixture.testCluster.paused();
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();
    RecordedIncident staleIncident = fixture.repository.openIncidents().getFirst();

    fixture.testCluster = TestCluster.deadPrimary("").maxLossBytes(10_000);
    supervisor.evaluate();
    supervisor.takeOverIncident(staleIncident);
    fixture.testCluster = TestCluster.healthy();
    supervisor.evaluate();

    assertThat(fixture.eventTypes())
        .contains("incident.confirmed")
        .doesNotContain("incident.recovered");
    assertThat(fixture.repository.openIncidents).isEmpty();
  }

  @Test
  void recordsASuspicionAfter250Milliseconds() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().fails("alpha", FailureKind.TOO_MANY_CONNECTIONS);
    ClusterSupervisor supervisor = fixture.supervisor();
    long failedNanos = fixture.primaryFailedNanos();

    fixture.nanos = failedNanos + Duration.ofMillis(250).toNanos();
    supervisor.evaluate();

    assertThat(fixture.eventTypes()).containsExactly("incident.suspected");
  }

  @Test
  void retriesStoringAnIncident() throws InterruptedException {
    fixture.testCluster.paused();
    fixture.repository.failingCalls.add("opened");
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();
    assertThat(fixture.repository.openIncidents).isEmpty();

    fixture.repository.failingCalls.clear();
    supervisor.evaluate();
    assertThat(fixture.repository.openIncidents).hasSize(1);
  }

  @Test
  void retriesClosingIncidentWithoutDuplicateEvent() throws InterruptedException {
    fixture.testCluster.paused();
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();
    fixture.testCluster = TestCluster.healthy();
    fixture.repository.failingCalls.add("ended");
    supervisor.evaluate();
    assertThat(fixture.repository.openIncidents).hasSize(1);

    fixture.repository.failingCalls.clear();
    supervisor.evaluate();
    assertThat(fixture.repository.openIncidents).isEmpty();
    assertThat(fixture.eventTypes()).containsOnlyOnce("incident.recovered");
  }

  @Test
  void failoverClosesTheStoredIncident() throws InterruptedException {
    fixture.testCluster.paused();
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();

    fixture.testCluster = TestCluster.deadPrimary();
    supervisor.evaluate();

    assertThat(fixture.repository.openIncidents).isEmpty();
    assertThat(fixture.events)
        .extracting(DomainEvent::incident)
        .containsOnly(fixture.events.getFirst().incident());
  }

  @Test
  void secondFailureOpensANewIncident() throws InterruptedException {
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();
    DomainEvent first = fixture.events.getFirst();

    supervisor.evaluate();

    DomainEvent blockedEvent = fixture.singleEvent("incident.blocked");
    assertThat(blockedEvent.reason()).startsWith("the last failover ended less than ");
    assertThat(blockedEvent.payload()).as("it fails over by itself").containsKey("acts_in_ms");
    assertThat(blockedEvent.incident()).isNotEqualTo(first.incident());
  }

  /**
   * Otherwise a user would wait for the end of the cool-down, which would not unblock the failover.
   */
  @Test
  void reportsAPermanentBlockerDuringTheCoolDown() throws InterruptedException {
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();
    fixture.testCluster = TestCluster.deadPrimary("");

    supervisor.evaluate();

    DomainEvent blockedEvent = fixture.singleEvent("incident.blocked");
    assertThat(blockedEvent.payload())
        .containsEntry("rule", "loss-not-allowed")
        .doesNotContainKey("acts_in_ms");
    assertThat(blockedEvent.reason()).doesNotContain("the last failover");
  }

  @SuppressWarnings("unchecked") // event payloads are maps with string keys
  private static Map<String, Object> asMap(Object value) {
    return (Map<String, Object>) value;
  }

  private static void assertMs(DomainEvent event, String name, double expected) {
    assertThat(event.payload().get(name))
        .asInstanceOf(InstanceOfAssertFactories.DOUBLE)
        .isCloseTo(expected, within(1.0));
  }
}
