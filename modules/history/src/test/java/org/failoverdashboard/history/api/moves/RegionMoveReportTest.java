package org.failoverdashboard.history.api.moves;

import static org.assertj.core.api.Assertions.assertThat;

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
  private static final Instant AT = RegionFailureDetectorTest.AT;

  /** Its target died on the way; it took writes again where it was. */
  @Test
  void aSwitchoverThatWasUndoneTookTheWritersAwayToo() {
    RegionMoveReport told =
        told(IncidentPhase.ORDERED, IncidentPhase.QUIESCED, IncidentPhase.RESTORED);

    assertThat(told.outages())
        .containsExactly(new Outage("stock", 1_000L, 0L, true, AT.plusSeconds(2)));
    assertThat(told.longestMs()).isEqualTo(1_000);
  }

  @Test
  void oneThatWasGivenUpBeforeTookNobodyAway() {
    RegionMoveReport told = told(IncidentPhase.ORDERED, IncidentPhase.RESTORED);

    assertThat(told.outages()).containsExactly(new Outage("stock", null, null, null, null));
  }

  /** Its target died, and the next try took 200 ms. */
  @Test
  void aTryThatFailedBeforeIsNotForgotten() {
    Incident moved = RegionFailureDetectorTest.replaced("stock", "eu", 60_000, 200);

    RegionMoveReport told =
        told(undone(IncidentPhase.ORDERED, IncidentPhase.QUIESCED, IncidentPhase.RESTORED), moved);

    assertThat(told.outages())
        .containsExactly(new Outage("stock", 1_000L, 0L, true, AT.plusSeconds(2)));
    assertThat(told.longestMs()).isEqualTo(1_000);
    assertThat(told.lastWritableMs()).isEqualTo(60_200);
  }

  /** Whoever promoted a node died before it told of that, and another observer went on. */
  @Test
  void whatNobodyLivedToTellIsNotNothing() {
    Incident replaced = RegionFailureDetectorTest.replaced("stock", "eu", 60_000, 200);
    Incident untold =
        new Incident(
            replaced.id(),
            replaced.cluster(),
            replaced.kind(),
            replaced.state(),
            replaced.startedAt(),
            replaced.endedAt(),
            replaced.oldPrimary(),
            replaced.newPrimary(),
            null,
            null,
            replaced.phases());

    Outage told =
        told(undone(IncidentPhase.ORDERED, IncidentPhase.QUIESCED, IncidentPhase.RESTORED), untold)
            .outages()
            .getFirst();

    assertThat(told.rpoBytes()).isNull();
    assertThat(told.lossExcluded()).isNull();
    assertThat(told.rtoMs()).isEqualTo(1_000);
  }

  @Test
  void whileWritersAreAwayAnEarlierTryIsNotTheEnd() {
    Incident replaced = RegionFailureDetectorTest.replaced("stock", "eu", 60_000, 200);

    RegionMoveReport told = told(running(), replaced);

    assertThat(told.outages())
        .containsExactly(
            new Outage("stock", null, replaced.rpoBytes(), replaced.lossExcluded(), null));
    assertThat(told.longestMs()).isEqualTo(200);
  }

  private static Incident running() {
    List<Incident.Phase> reached =
        List.of(
            new Incident.Phase(IncidentPhase.ORDERED, AT, 0, ""),
            new Incident.Phase(IncidentPhase.QUIESCED, AT, 0, ""));
    return new Incident(
        new UUID(0, 2),
        "stock",
        Incident.Kind.SWITCHOVER,
        Incident.State.RUNNING,
        AT,
        null,
        "stock-eu",
        null,
        null,
        null,
        reached);
  }

  private static RegionMoveReport told(IncidentPhase... phases) {
    return told(undone(phases));
  }

  /** A second passes from each phase to the next. */
  private static Incident undone(IncidentPhase... phases) {
    List<Incident.Phase> reached =
        Arrays.stream(phases)
            .map(phase ->
                new Incident.Phase(
                    phase, AT.plusSeconds(Arrays.asList(phases).indexOf(phase)), 0, ""))
            .toList();
    return new Incident(
        new UUID(0, 1),
        "stock",
        Incident.Kind.SWITCHOVER,
        Incident.State.RESTORED,
        AT,
        reached.getLast().at(),
        "stock-eu",
        null,
        null,
        null,
        reached);
  }

  private static RegionMoveReport told(Incident... incidents) {
    Map<UUID, Incident> known =
        Arrays.stream(incidents).collect(Collectors.toMap(Incident::id, Function.identity()));
    List<UUID> ids = Arrays.stream(incidents).map(Incident::id).toList();
    Member stayed =
        new Member(
            "stock",
            State.LEFT,
            "stock-eu",
            "stock-eu",
            null,
            ids.getLast(),
            ids,
            AT,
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
            Actor.person("ann"),
            AT,
            Progress.LEFT_BEHIND,
            false,
            true,
            AT,
            List.of(stayed));
    return RegionMoveReport.of(move, id -> Optional.ofNullable(known.get(id)));
  }
}
