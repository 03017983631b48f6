package org.failoverdashboard.core.supervise.incidents;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a new incident that has emitted no event yet. */
class OpenIncidentTest {
  private static final UUID ID = new UUID(0, 8);
  private static final Actor INSTANCE_ACTOR = Actor.instance("here");

  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.deadPrimary());
  private final OpenIncident open =
      new OpenIncident(
          ID,
          "orders",
          "alpha",
          "east",
          OptionalLong.of(fixture.nanos),
          INSTANCE_ACTOR,
          fixture.emitter());

  @Test
  void outageStartIsFixedOnceRecorded() {
    fixture.advance(Duration.ofSeconds(20));
    open.outageBegan(OptionalLong.empty());
    emitPhase(IncidentPhase.QUIESCED);
    fixture.advance(Duration.ofSeconds(3));
    open.outageBegan(OptionalLong.empty());

    assertThat(open.withOutage("rto_ms", Map.of())).containsEntry("rto_ms", 3_000.0);
  }

  @Test
  void omitsOutageDurationAfterLeaderChange() {
    OpenIncident inheritedIncident =
        new OpenIncident(
            ID, "orders", "alpha", "", OptionalLong.empty(), INSTANCE_ACTOR, fixture.emitter());

    inheritedIncident.outageBegan(OptionalLong.of(fixture.nanos));

    assertThat(inheritedIncident.withOutage("rto_ms", Map.of())).isEmpty();
  }

  @Test
  void promotionRecordsTheLimitOfABoundedLoss() {
    open.report("orders", 8)
        .promoted(
            fixture.testCluster.node("beta"),
            new NodeOperations.Promoted(2, new Lsn(1000)),
            new DataLoss.Bounded(0, 4_096),
            false);

    assertThat(fixture.events.getLast().payload())
        .containsEntry("loss_limit_bytes", 4_096L)
        .containsEntry("loss_excluded", false)
        .doesNotContainKey("loss_bytes");
  }

  @Test
  void incidentClosesLocallyOnlyIfNotStored() {
    assertThat(open.closesLocally()).isFalse();

    open.markLocal();
    assertThat(open.closesLocally()).isTrue();
  }

  @Test
  void incidentAwaitsStandbyUntilWriteIsAcknowledged() {
    assertThat(open.awaitsStandby()).isFalse();

    emitPhase(IncidentPhase.AWAITING_STANDBY);
    assertThat(open.awaitsStandby()).isTrue();

    emitPhase(IncidentPhase.WRITABLE);
    assertThat(open.awaitsStandby()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"COMMITS_STALLED, STALL", "WRITES_STALLED, STALL", "PRIMARY_DEAD,"})
  void incidentIsStallOnlyIfPrimaryResponds(Diagnosis.Kind diagnosisKind, @Nullable String kind) {
    open.suspected(
        new Diagnosis(diagnosisKind, fixture.testCluster.cluster().primary(), "evidence"));

    assertThat(fixture.events.getFirst().payload().get("kind")).isEqualTo(kind);
  }

  @Test
  void emitsSuspectedEventBeforeBlockedEvent() {
    assertThat(open.isBlocked()).isFalse();

    open.blocked("suspended", "the control database is down", Map.of());

    assertThat(open.isBlocked()).isTrue();
    assertThat(fixture.eventTypes()).containsExactly("incident.suspected", "incident.blocked");
  }

  /** The store takes each id once. */
  @Test
  void onlyTheFirstEventSharesTheIncidentId() {
    emitPhase(IncidentPhase.REQUESTED);
    emitPhase(IncidentPhase.QUIESCED);

    assertThat(fixture.events).extracting(DomainEvent::id).startsWith(ID).doesNotHaveDuplicates();
  }

  /** An unmarked phase would reopen an incident that the next leader instance has ended. */
  @Test
  void formerLeaderMarksEveryPhaseAsIsolated() {
    open.withLeadership(() -> false);

    open.report("orders", 2).writable(fixture.testCluster.cluster().nodes().getLast());
    open.blocked("suspended", "a later term has started", Map.of());

    assertThat(fixture.events)
        .hasSize(3)
        .allMatch(it -> it.payload().containsKey(IncidentPhase.ISOLATED_FIELD));
  }

  @Test
  void confirmationReportsHowLongItWaitedForALeader() {
    open.withLeadership(() -> false).observeLeadership();
    fixture.advance(Duration.ofSeconds(3));
    open.withLeadership(() -> true).observeLeadership();
    fixture.advance(Duration.ofSeconds(1));
    open.observeLeadership();

    assertThat(confirmationPayload()).containsEntry("takeover_ms", 3_000.0);
  }

  @Test
  void confirmationReportsNoTakeoverIfThisInstanceAlreadyLed() {
    open.observeLeadership();
    fixture.advance(Duration.ofSeconds(3));
    open.observeLeadership();

    assertThat(confirmationPayload()).doesNotContainKey("takeover_ms");
  }

  @Test
  void confirmationStatesTheCause() {
    assertThat(confirmationPayload())
        .containsAllEntriesOf(Map.of("failure", "REFUSED", "shut_down", false, "automatic", true));
  }

  @Test
  void confirmationStatesAShutdownAndAManualFailover() {
    fixture.testCluster.shutDownLongAgo("alpha").failoverRequested();

    assertThat(confirmationPayload())
        .containsAllEntriesOf(Map.of("shut_down", true, "automatic", false));
  }

  @ParameterizedTest
  @CsvSource({
    "PRIMARY_REJECTING, AUTHENTICATION, true",
    "PRIMARY_REJECTING, STARTING_UP, false",
    "PRIMARY_REJECTING, TOO_MANY_CONNECTIONS, false",
    "PRIMARY_SUSPECTED, TIMED_OUT, false",
    "PRIMARY_DEAD, REFUSED, false"
  })
  void recoveryIsAFalseAlarmOnlyWithProof(
      Diagnosis.Kind diagnosis, FailureKind failure, boolean falseAlarm) {
    open.observe(fixture.testCluster.fails("alpha", failure).withDiagnosis(diagnosis).snapshot());
    open.recovered("the primary accepts writes again");

    assertThat(fixture.events.getLast().payload()).containsEntry("false_alarm", falseAlarm);
  }

  private Map<String, Object> confirmationPayload() {
    open.confirmed(
        fixture.testCluster.snapshot(), Decision.refusal("rule", "why", List.of(), List.of()));
    return fixture.events.getLast().payload();
  }

  private void emitPhase(IncidentPhase phase) {
    open.phase(phase, INSTANCE_ACTOR, "why", Map.of());
  }
}
