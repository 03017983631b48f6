package org.failoverdashboard.history.domain.incidents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incident.Phase;
import org.failoverdashboard.history.api.incidents.Incident.State;
import org.failoverdashboard.history.api.incidents.ReplayWait;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IncidentProjectionTest {
  private final TestEvents events = new TestEvents();
  private final UUID id = events.nextId();
  private final List<DomainEvent> history = new ArrayList<>();

  @Test
  void projectsNoIncidentBeforeFirstPhase() {
    history.add(events.event("cluster:orders", "node.state_changed", Map.of("node", "a")));

    assertThat(IncidentProjection.project(history)).isEmpty();
  }

  @Test
  void suspicionOpensAnIncidentThatNamesTheOldPrimary() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));

    Incident incident = incident();
    assertThat(incident.state()).isEqualTo(State.RUNNING);
    assertThat(incident.cluster()).isEqualTo("orders");
    assertThat(incident.startedAt()).isEqualTo(TestEvents.START_TIME);
    assertThat(incident.oldPrimary()).isEqualTo("orders-eu");
    assertThat(incident.endedAt()).isNull();
    assertThat(incident.newPrimary()).isNull();
    assertThat(incident.rtoMs()).isNull();
    assertThat(incident.rpoBytes()).isNull();
  }

  /** Each phase lasts one second. A flag follows a colon. */
  @ParameterizedTest
  @CsvSource({
    "FAILOVER, SUSPECTED RECOVERED:false_alarm, false, true, , 0",
    "FAILOVER, SUSPECTED BLOCKED RECOVERED:false_alarm, false, true, , 0",
    "FAILOVER, SUSPECTED RECOVERED, false, false, , 1",
    "FAILOVER, SUSPECTED BLOCKED:failure RECOVERED, false, false, REFUSED, 2",
    "FAILOVER, SUSPECTED RECOVERED SUSPECTED RECOVERED:false_alarm, false, false, , 2",
    "FAILOVER, SUSPECTED CONFIRMED:failure WRITABLE STREAMING_AGAIN, false, false, REFUSED, 2",
    "STALL, SUSPECTED BLOCKED RECOVERED, false, false, , 2",
    "DRILL, SUSPECTED CONFIRMED:failure WRITABLE STREAMING_AGAIN, false, false, REFUSED, 2",
    "DRILL, REQUESTED QUIESCED WRITABLE STREAMING_AGAIN, true, false, , 1",
    "SWITCHOVER, REQUESTED QUIESCED RESTORED, true, false, , 1",
    "SWITCHOVER, REQUESTED RESTORED, true, false, , 0"
  })
  void statesTheFactsAndDowntimeOfEachCourse(
      String kind,
      String course,
      boolean planned,
      boolean falseAlarm,
      @Nullable FailureKind failure,
      long downtimeSeconds) {
    for (String step : course.split(" ", -1)) {
      String[] parts = (step + ":none").split(":", -1);
      addPhase(
          IncidentPhase.valueOf(parts[0]),
          1000 * history.size(),
          Map.of("kind", kind, parts[1], parts[1].equals("failure") ? "REFUSED" : true));
    }

    Incident incident = incident();
    assertThat(incident.planned()).isEqualTo(planned);
    assertThat(incident.falseAlarm()).isEqualTo(falseAlarm);
    assertThat(incident.cause())
        .isEqualTo(failure == null ? null : new Incident.FailureCause(failure, false, false));
    assertThat(DowntimeCalculator.downtime(incident, TestEvents.START_TIME.plusSeconds(60)))
        .hasSeconds(downtimeSeconds);
  }

  @Test
  void lastUserToTakeIncidentIsAssignee() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    assertThat(incident().holder()).isNull();

    history.add(takenEvent("ann"));
    history.add(takenEvent("bob"));

    assertThat(incident().holder()).isNotNull();
    assertThat(incident().holder().by().name()).isEqualTo("bob");
  }

  @Test
  void writeRecordedAtTheRejoinDoesNotExtendTheOutage() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of("primary", "a"));
    addPhase(IncidentPhase.WRITABLE, 16_000, Map.of("node", "b"));
    addPhase(IncidentPhase.PUBLISHED, 16_010, Map.of("node", "b"));
    addPhase(IncidentPhase.REJOINED, 24_000, Map.of("node", "a"));
    addPhase(IncidentPhase.WRITABLE, 24_000, Map.of("node", "a"));

    assertThat(incident().rtoMs()).isEqualTo(16_000);
  }

  @Test
  void replayWaitShowsItsLatestReportAndEndsWithThePromotion() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of("primary", "a"));
    addReplayReport(1, Map.of("node", "b", "remaining_bytes", 900));
    Instant at =
        addReplayReport(6, Map.of("node", "c", "remaining_bytes", 400, "remaining_ms", 4_000));
    addPhase(IncidentPhase.FENCED, 7_000, Map.of());

    assertThat(incident().replayProgress(at.plusSeconds(30))).contains("report 6");
    assertThat(incident().replayProgress(at.plusSeconds(90))).isEmpty();

    addPhase(IncidentPhase.PROMOTED, 10_000, Map.of("node", "b"));

    assertThat(incident().replayWait())
        .isEqualTo(new ReplayWait(false, "c", 400, 4_000L, "report 6", at, 900, 10_000));
  }

  @Test
  void blockedIncidentRunsAgainWhileItsFailoverWaitsForReplay() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of("primary", "a"));
    addPhase(IncidentPhase.BLOCKED, 10, Map.of());
    addReplayReport(60, Map.of("node", "b", "remaining_bytes", 900));

    assertThat(IncidentProjection.affectsIncident(history.getLast())).isTrue();
    assertThat(incident().state()).isEqualTo(State.RUNNING);

    addPhase(IncidentPhase.BLOCKED, 70_000, Map.of());

    assertThat(incident().state()).isEqualTo(State.BLOCKED);
  }

  private Instant addReplayReport(int second, Map<String, Object> payload) {
    Instant at = TestEvents.START_TIME.plusSeconds(second);
    history.add(
        new DomainEvent(
            events.nextId(),
            "cluster:orders",
            ReplayEvents.TYPE,
            at,
            history.getFirst().actor(),
            id,
            "report " + second,
            payload));
    return at;
  }

  private DomainEvent takenEvent(String name) {
    DomainEvent event = events.userEvent(name, IncidentProjection.ASSIGNED_TYPE, "", Map.of());
    return with(event, DomainEvent::incident, id);
  }

  @Test
  void possibleDataLossIsNotReportedAsRuledOut() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    addPhase(IncidentPhase.PROMOTED, 9, Map.of("loss_bytes", 0, "loss_excluded", false));
    assertThat(incident().lossExcluded()).isFalse();

    addPhase(
        IncidentPhase.PROMOTED, 9, Map.of("loss_bytes", 0, "loss", "nothing acknowledged is lost"));
    assertThat(incident().lossExcluded()).as("as reported earlier").isTrue();
  }

  @Test
  void reportsTimeOfPendingAutomaticFailover() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    addPhase(IncidentPhase.BLOCKED, 10, Map.of("acts_in_ms", 31_000));

    assertThat(incident().actsAt()).isEqualTo(TestEvents.START_TIME.plusMillis(31_010));
  }

  @Test
  void stallEndingInPromotionBecomesFailover() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu", "kind", "STALL"));
    assertThat(incident().kind()).isEqualTo(Incident.Kind.STALL);

    addPhase(IncidentPhase.CONFIRMED, 10, Map.of());

    assertThat(incident().kind()).isEqualTo(Incident.Kind.FAILOVER);
  }

  @Test
  void completedFailoverRecordsPhasesAndEndsWhenStandbysStream() {
    addFailoverPhases();

    Incident incident = incident();
    assertThat(incident.state()).isEqualTo(State.RESOLVED);
    assertThat(incident.newPrimary()).isEqualTo("orders-us");
    assertThat(incident.rtoMs()).isEqualTo(65);
    assertThat(incident.rpoBytes()).isZero();
    assertThat(incident.endedAt()).isEqualTo(TestEvents.START_TIME.plusMillis(90));
    assertThat(incident.phases())
        .extracting(Phase::phase)
        .containsExactly(
            IncidentPhase.SUSPECTED,
            IncidentPhase.CONFIRMED,
            IncidentPhase.FENCED,
            IncidentPhase.PROMOTED,
            IncidentPhase.WRITABLE,
            IncidentPhase.PUBLISHED,
            IncidentPhase.STREAMING_AGAIN);
  }

  @Test
  void oldPrimaryRejoinIsPhaseAfterIncidentEnd() {
    addFailoverPhases();
    addPhase(IncidentPhase.REJOINED, 800, Map.of("node", "orders-eu"));

    Incident incident = incident();
    assertThat(incident.state()).isEqualTo(State.RESOLVED);
    assertThat(incident.endedAt()).isEqualTo(TestEvents.START_TIME.plusMillis(90));
    assertThat(incident.newPrimary()).isEqualTo("orders-us");
    assertThat(incident.phases().getLast().elapsedMs()).isEqualTo(800);
  }

  @Test
  void rejoinBeforeStandbysStreamKeepsIncidentRunning() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of());
    addPhase(IncidentPhase.PUBLISHED, 70, Map.of());
    addPhase(IncidentPhase.REJOINED, 800, Map.of());

    assertThat(incident().state()).isEqualTo(State.RUNNING);
    assertThat(incident().endedAt()).isNull();
  }

  @Test
  void unknownDataLossIsNotReportedAsZero() {
    addPhase(IncidentPhase.PROMOTED, 40, Map.of("node", "orders-us"));

    assertThat(incident().rpoBytes()).isNull();
  }

  @Test
  void resumedPromotionKeepsLossEstimate() {
    addPhase(IncidentPhase.PROMOTED, 40, Map.of("node", "orders-us", "loss_bytes", 16_384));
    addPhase(IncidentPhase.PROMOTED, 90, Map.of("node", "orders-us"));

    assertThat(incident().rpoBytes()).isEqualTo(16_384);
  }

  @Test
  void primaryRecoveryEndsIncident() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    addPhase(IncidentPhase.RECOVERED, 1200.5, Map.of());

    assertThat(incident().state()).isEqualTo(State.RECOVERED);
    assertThat(incident().endedAt()).isEqualTo(TestEvents.START_TIME.plusNanos(1_200_500_000));
  }

  @Test
  void incidentOfDeletedClusterNeverReopens() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    addPhase(IncidentPhase.CLOSED, 40, Map.of());
    addPhase(IncidentPhase.BLOCKED, 41, Map.of("rule", "paused"));

    assertThat(incident().state()).isEqualTo(State.CLOSED);
    assertThat(incident().endedAt()).isEqualTo(TestEvents.START_TIME.plusMillis(40));
  }

  @Test
  void replacementForFailedCandidateIsRecordedAsNewPrimary() {
    addPhase(IncidentPhase.PROMOTED, 40, Map.of("node", "orders-us"));
    addPhase(IncidentPhase.WRITABLE, 90, Map.of("node", "orders-ap"));
    addPhase(IncidentPhase.PUBLISHED, 95, Map.of("node", "orders-ap"));

    assertThat(incident().newPrimary()).isEqualTo("orders-ap");
  }

  @Test
  void healthyClusterAfterPromotionIsNotSelfRecovered() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    addPhase(IncidentPhase.PROMOTED, 40, Map.of("node", "orders-us"));
    addPhase(IncidentPhase.RECOVERED, 95, Map.of());

    assertThat(incident().state()).isEqualTo(State.RESOLVED);
  }

  @Test
  void endedIncidentKeepsItsEndTime() {
    addFailoverPhases();
    addPhase(IncidentPhase.RECOVERED, 95, Map.of());

    assertThat(incident().state()).isEqualTo(State.RESOLVED);
    assertThat(incident().endedAt()).isEqualTo(TestEvents.START_TIME.plusMillis(90));
  }

  @Test
  void requestedSwitchoverIsSwitchoverIncident() {
    addPhase(IncidentPhase.REQUESTED, 0, Map.of("kind", "SWITCHOVER", "primary", "orders-eu"));
    addPhase(IncidentPhase.QUIESCED, 12, Map.of("node", "orders-eu"));
    assertThat(incident().state()).isEqualTo(State.RUNNING);
    addPhase(IncidentPhase.PROMOTED, 45, Map.of("node", "orders-us", "loss_bytes", 0));
    addPhase(IncidentPhase.WRITABLE, 64.6, Map.of("node", "orders-us", "rto_ms", 58.1));
    addPhase(IncidentPhase.STREAMING_AGAIN, 90, Map.of("nodes", List.of("orders-ap")));

    assertThat(incident().kind()).isEqualTo(Incident.Kind.SWITCHOVER);
    assertThat(incident().state()).isEqualTo(State.RESOLVED);
    assertThat(incident().oldPrimary()).isEqualTo("orders-eu");
    assertThat(incident().rtoMs()).isEqualTo(58);
  }

  @Test
  void abortedSwitchoverEndsIncident() {
    addPhase(IncidentPhase.REQUESTED, 0, Map.of("kind", "SWITCHOVER", "primary", "orders-eu"));
    addPhase(IncidentPhase.RESTORED, 5_100, Map.of("node", "orders-eu"));

    assertThat(incident().state()).isEqualTo(State.RESTORED);
    assertThat(incident().endedAt()).isNotNull();
    assertThat(incident().newPrimary()).isNull();
  }

  @Test
  void blockedIncidentCanResume() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    addPhase(IncidentPhase.BLOCKED, 10, Map.of("rule", "paused"));
    assertThat(incident().state()).isEqualTo(State.BLOCKED);
    assertThat(incident().endedAt()).isNull();

    addPhase(IncidentPhase.CONFIRMED, 5000, Map.of());
    assertThat(incident().state()).isEqualTo(State.RUNNING);
  }

  @Test
  void derivesStartTimeWhenFirstEventIsMissing() {
    addPhase(IncidentPhase.CONFIRMED, 12.5, Map.of());

    assertThat(incident().startedAt()).isEqualTo(TestEvents.START_TIME);
  }

  @Test
  void phaseFromAnotherInstanceIsTimedByWallClock() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of());
    addPhaseFromOtherInstance(IncidentPhase.REJOINED, 800, Map.of("node", "orders-eu"));

    assertThat(incident().phases().getLast().elapsedMs()).isEqualTo(800);
  }

  @Test
  void measuresOutageByEventTimesAfterLeaderChange() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    addPhaseFromOtherInstance(IncidentPhase.WRITABLE, 7_000, Map.of("node", "orders-us"));
    assertThat(incident().rtoMs()).isEqualTo(7_000);

    addPhaseFromOtherInstance(IncidentPhase.WRITABLE, 9_000, Map.of("node", "orders-us"));
    assertThat(incident().rtoMs()).as("until its first write").isEqualTo(7_000);
  }

  @Test
  void measuresSwitchoverFromQuiesceAfterLeaderChange() {
    addPhase(IncidentPhase.REQUESTED, 0, Map.of("kind", "SWITCHOVER", "primary", "orders-eu"));
    addPhase(IncidentPhase.QUIESCED, 500, Map.of("node", "orders-eu"));
    addPhaseFromOtherInstance(IncidentPhase.WRITABLE, 7_000, Map.of("node", "orders-us"));

    assertThat(incident().rtoMs()).isEqualTo(6_500);
  }

  @Test
  void delayedPhasesOfASuspendedLeaderDoNotReopenTheIncident() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of("primary", "a"));
    addPhaseFromOtherInstance(IncidentPhase.PROMOTED, 17_000, Map.of("node", "b"));
    addPhaseFromOtherInstance(IncidentPhase.STREAMING_AGAIN, 18_000, Map.of());
    addPhase(IncidentPhase.CONFIRMED, 3_500, Map.of());
    addPhase(IncidentPhase.PROMOTED, 3_800, Map.of("node", "b", "loss_bytes", 0));
    addPhase(IncidentPhase.BLOCKED, 150_000, Map.of(IncidentPhase.ISOLATED_FIELD, true));

    assertThat(incident().state()).isEqualTo(State.RESOLVED);
    assertThat(incident().rpoBytes()).isZero();
  }

  /** Adds a phase recorded by an instance that did not see the incident begin. */
  private void addPhaseFromOtherInstance(
      IncidentPhase phase, double elapsedMs, Map<String, Object> payload) {
    DomainEvent event = events.phaseEvent(id, phase, elapsedMs, payload);
    history.add(with(with(event, DomainEvent::incident, id), DomainEvent::payload, payload));
  }

  private void addFailoverPhases() {
    addPhase(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    addPhase(IncidentPhase.CONFIRMED, 12.5, Map.of("rule", "primary-dead"));
    addPhase(IncidentPhase.FENCED, 15, Map.of("how", "connection refused"));
    addPhase(IncidentPhase.PROMOTED, 45, Map.of("node", "orders-us", "loss_bytes", 0));
    addPhase(IncidentPhase.WRITABLE, 64.6, Map.of("node", "orders-us", "rto_ms", 64.6));
    addPhase(IncidentPhase.PUBLISHED, 70, Map.of("node", "orders-us", "term", 2));
    addPhase(IncidentPhase.STREAMING_AGAIN, 90, Map.of("nodes", List.of("orders-ap")));
  }

  private void addPhase(IncidentPhase phase, double elapsedMs, Map<String, Object> payload) {
    history.add(events.phaseEvent(id, phase, elapsedMs, payload));
  }

  private Incident incident() {
    return IncidentProjection.project(history).orElseThrow();
  }
}
