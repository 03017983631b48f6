package org.failoverdashboard.history.api.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.moves.RegionMoveReport.Outage;
import org.junit.jupiter.api.Test;

class RegionMoveReportTest {
  private static final Instant START_TIME = RegionFailureDetectorTest.START_TIME;

  /** Its target died on the way; it took writes again where it was. */
  @Test
  void rolledBackSwitchoverCountsAsOutage() {
    RegionMoveReport report =
        buildReport(IncidentPhase.REQUESTED, IncidentPhase.QUIESCED, IncidentPhase.RESTORED);

    assertThat(report.outages())
        .containsExactly(new Outage("stock", 1_000L, 0L, true, START_TIME.plusSeconds(2)));
    assertThat(report.longestMs()).isEqualTo(1_000);
  }

  @Test
  void switchoverAbortedBeforeQuiesceCausesNoOutage() {
    RegionMoveReport report = buildReport(IncidentPhase.REQUESTED, IncidentPhase.RESTORED);

    assertThat(report.outages()).containsExactly(new Outage("stock", null, null, null, null));
  }

  /** Its target died, and the next try took 200 ms. */
  @Test
  void earlierFailedAttemptIsIncludedInOutage() {
    Incident successfulMove =
        RegionFailureDetectorTest.failoverIncident("stock", "eu", 60_000, 200);

    RegionMoveReport report =
        buildReport(
            rolledBackSwitchover(
                IncidentPhase.REQUESTED, IncidentPhase.QUIESCED, IncidentPhase.RESTORED),
            successfulMove);

    assertThat(report.outages())
        .containsExactly(new Outage("stock", 1_000L, 0L, true, START_TIME.plusSeconds(2)));
    assertThat(report.longestMs()).isEqualTo(1_000);
    assertThat(report.lastWritableMs()).isEqualTo(60_200);
  }

  /**
   * The instance that promoted a node crashed before it recorded the event, and another instance
   * resumed.
   */
  @Test
  void unmeasuredOutageIsNotCountedAsZeroDuration() {
    Incident failover = RegionFailureDetectorTest.failoverIncident("stock", "eu", 60_000, 200);
    Incident unjudged =
        with(with(failover, Incident::rpoBytes, null), Incident::lossExcluded, null);
    Incident unmeasuredIncident = with(unjudged, Incident::rtoMs, null);

    Outage outage =
        buildReport(
                rolledBackSwitchover(
                    IncidentPhase.REQUESTED, IncidentPhase.QUIESCED, IncidentPhase.RESTORED),
                unmeasuredIncident)
            .outages()
            .getFirst();

    assertThat(outage.rpoBytes()).isNull();
    assertThat(outage.lossExcluded()).isNull();
    assertThat(outage.rtoMs()).isEqualTo(1_000);
  }

  @Test
  void earlierAttemptDoesNotEndOngoingOutage() {
    Incident failover = RegionFailureDetectorTest.failoverIncident("stock", "eu", 60_000, 200);

    RegionMoveReport report = buildReport(runningSwitchover(), failover);

    assertThat(report.outages())
        .containsExactly(
            new Outage("stock", null, failover.rpoBytes(), failover.lossExcluded(), null));
    assertThat(report.longestMs()).isEqualTo(200);
  }

  private static Incident runningSwitchover() {
    Incident switchover = rolledBackSwitchover(IncidentPhase.REQUESTED, IncidentPhase.QUIESCED);
    return with(with(switchover, Incident::state, Incident.State.RUNNING), Incident::endedAt, null);
  }

  private static RegionMoveReport buildReport(IncidentPhase... phases) {
    return buildReport(rolledBackSwitchover(phases));
  }

  /** A second passes from each phase to the next. */
  private static Incident rolledBackSwitchover(IncidentPhase... phases) {
    List<Incident.Phase> reachedPhases =
        Arrays.stream(phases)
            .map(phase ->
                new Incident.Phase(
                    phase, START_TIME.plusSeconds(Arrays.asList(phases).indexOf(phase)), 0, ""))
            .toList();
    return new Incident(
        new UUID(0, 1),
        "stock",
        Incident.Kind.SWITCHOVER,
        Incident.State.RESTORED,
        START_TIME,
        reachedPhases.getLast().at(),
        "stock-eu",
        null,
        null,
        null,
        reachedPhases);
  }

  private static RegionMoveReport buildReport(Incident... incidents) {
    Map<UUID, Incident> incidentsById =
        Arrays.stream(incidents).collect(Collectors.toMap(Incident::id, Function.identity()));
    List<UUID> ids = Arrays.stream(incidents).map(Incident::id).toList();
    Member unmovedMember =
        new Member(
            "stock",
            State.NOT_MOVED,
            "stock-eu",
            "stock-eu",
            null,
            ids.getLast(),
            ids,
            START_TIME,
            null,
            "it died",
            false);
    RegionMove move =
        new RegionMove(
            new UUID(0, 9),
            Kind.EVACUATE,
            false,
            "eu",
            List.of("eu"),
            "new racks",
            Actor.user("ann"),
            START_TIME,
            Progress.LEFT_BEHIND,
            false,
            true,
            START_TIME,
            List.of(unmovedMember));
    return RegionMoveReport.of(move, id -> Optional.ofNullable(incidentsById.get(id)));
  }
}
