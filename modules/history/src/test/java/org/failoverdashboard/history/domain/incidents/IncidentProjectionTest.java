package org.failoverdashboard.history.domain.incidents;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incident.Phase;
import org.failoverdashboard.history.api.incidents.Incident.State;
import org.junit.jupiter.api.Test;

class IncidentProjectionTest {
  private final TestEvents events = new TestEvents();
  private final UUID id = events.nextId();
  private final List<DomainEvent> happened = new ArrayList<>();

  @Test
  void nothingIsKnownBeforeTheFirstPhase() {
    happened.add(events.event("cluster:orders", "node.state_changed", Map.of("node", "a")));

    assertThat(IncidentProjection.project(happened)).isEmpty();
  }

  @Test
  void suspicionOpensAnIncidentThatNamesTheOldPrimary() {
    reached(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));

    Incident incident = incident();
    assertThat(incident.state()).isEqualTo(State.RUNNING);
    assertThat(incident.cluster()).isEqualTo("orders");
    assertThat(incident.startedAt()).isEqualTo(TestEvents.BEGIN);
    assertThat(incident.oldPrimary()).isEqualTo("orders-eu");
    assertThat(incident.endedAt()).isNull();
    assertThat(incident.newPrimary()).isNull();
    assertThat(incident.rtoMs()).isNull();
    assertThat(incident.rpoBytes()).isNull();
  }

  @Test
  void whoTookItLastHasItInHand() {
    reached(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    assertThat(incident().holder()).isNull();

    happened.add(taken("ann"));
    happened.add(taken("bob"));

    assertThat(incident().holder()).isNotNull();
    assertThat(incident().holder().by().name()).isEqualTo("bob");
  }

  @Test
  void writeRecordedAtTheRejoinDoesNotExtendTheOutage() {
    reached(IncidentPhase.SUSPECTED, 0, Map.of("primary", "a"));
    reached(IncidentPhase.WRITABLE, 16_000, Map.of("node", "b"));
    reached(IncidentPhase.PUBLISHED, 16_010, Map.of("node", "b"));
    reached(IncidentPhase.REJOINED, 24_000, Map.of("node", "a"));
    reached(IncidentPhase.WRITABLE, 24_000, Map.of("node", "a"));

    assertThat(incident().rtoMs()).isEqualTo(16_000);
  }

  private DomainEvent taken(String name) {
    return new DomainEvent(
        events.nextId(),
        "cluster:orders",
        IncidentProjection.TAKEN,
        TestEvents.BEGIN,
        Actor.person(name),
        id,
        "",
        Map.of());
  }

  @Test
  void notProvedIsNotNothing() {
    reached(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    reached(IncidentPhase.PROMOTED, 9, Map.of("loss_bytes", 0, "loss_excluded", false));
    assertThat(incident().lossExcluded()).isFalse();

    reached(
        IncidentPhase.PROMOTED, 9, Map.of("loss_bytes", 0, "loss", "nothing acknowledged is lost"));
    assertThat(incident().lossExcluded()).as("as it was told before").isTrue();
  }

  @Test
  void whatFailsOverByItselfSaysWhen() {
    reached(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    reached(IncidentPhase.BLOCKED, 10, Map.of("acts_in_ms", 31_000));

    assertThat(incident().actsAt()).isEqualTo(TestEvents.BEGIN.plusMillis(31_010));
  }

  @Test
  void whatBeganAsAStallAndWasFailedOverIsAFailover() {
    reached(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu", "kind", "STALL"));
    assertThat(incident().kind()).isEqualTo(Incident.Kind.STALL);

    reached(IncidentPhase.CONFIRMED, 10, Map.of());

    assertThat(incident().kind()).isEqualTo(Incident.Kind.FAILOVER);
  }

  @Test
  void aWholeFailoverIsMeasuredAndEndsWhenTheStandbysStreamAgain() {
    failover();

    Incident incident = incident();
    assertThat(incident.state()).isEqualTo(State.RESOLVED);
    assertThat(incident.newPrimary()).isEqualTo("orders-us");
    assertThat(incident.rtoMs()).isEqualTo(65);
    assertThat(incident.rpoBytes()).isZero();
    assertThat(incident.endedAt()).isEqualTo(TestEvents.BEGIN.plusMillis(90));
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
  void theOldPrimarysReturnIsAPhaseAfterTheEnd() {
    failover();
    reached(IncidentPhase.REJOINED, 800, Map.of("node", "orders-eu"));

    Incident incident = incident();
    assertThat(incident.state()).isEqualTo(State.RESOLVED);
    assertThat(incident.endedAt()).isEqualTo(TestEvents.BEGIN.plusMillis(90));
    assertThat(incident.newPrimary()).isEqualTo("orders-us");
    assertThat(incident.phases().getLast().elapsedMs()).isEqualTo(800);
  }

  @Test
  void aReturnBeforeTheOthersStreamLeavesTheIncidentRunning() {
    reached(IncidentPhase.SUSPECTED, 0, Map.of());
    reached(IncidentPhase.PUBLISHED, 70, Map.of());
    reached(IncidentPhase.REJOINED, 800, Map.of());

    assertThat(incident().state()).isEqualTo(State.RUNNING);
    assertThat(incident().endedAt()).isNull();
  }

  @Test
  void anUnknownLossIsNotZero() {
    reached(IncidentPhase.PROMOTED, 40, Map.of("node", "orders-us"));

    assertThat(incident().rpoBytes()).isNull();
  }

  @Test
  void whoFinishesAPromotionTakesNothingFromWhatMayBeLost() {
    reached(IncidentPhase.PROMOTED, 40, Map.of("node", "orders-us", "loss_bytes", 16_384));
    reached(IncidentPhase.PROMOTED, 90, Map.of("node", "orders-us"));

    assertThat(incident().rpoBytes()).isEqualTo(16_384);
  }

  @Test
  void aPrimaryThatComesBackEndsTheIncident() {
    reached(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    reached(IncidentPhase.RECOVERED, 1200.5, Map.of());

    assertThat(incident().state()).isEqualTo(State.RECOVERED);
    assertThat(incident().endedAt()).isEqualTo(TestEvents.BEGIN.plusNanos(1_200_500_000));
  }

  @Test
  void nothingOpensAnIncidentWhoseClusterWasDeleted() {
    reached(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    reached(IncidentPhase.CLOSED, 40, Map.of());
    reached(IncidentPhase.BLOCKED, 41, Map.of("rule", "paused"));

    assertThat(incident().state()).isEqualTo(State.CLOSED);
    assertThat(incident().endedAt()).isEqualTo(TestEvents.BEGIN.plusMillis(40));
  }

  @Test
  void whoTookThePlaceOfAPromotedNodeThatDiedIsTheNewPrimary() {
    reached(IncidentPhase.PROMOTED, 40, Map.of("node", "orders-us"));
    reached(IncidentPhase.WRITABLE, 90, Map.of("node", "orders-ap"));
    reached(IncidentPhase.PUBLISHED, 95, Map.of("node", "orders-ap"));

    assertThat(incident().newPrimary()).isEqualTo("orders-ap");
  }

  @Test
  void aClusterThatIsWellAfterAPromotionDidNotRecoverByItself() {
    reached(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    reached(IncidentPhase.PROMOTED, 40, Map.of("node", "orders-us"));
    reached(IncidentPhase.RECOVERED, 95, Map.of());

    assertThat(incident().state()).isEqualTo(State.RESOLVED);
  }

  @Test
  void whatHasEndedDoesNotEndOnceMore() {
    failover();
    reached(IncidentPhase.RECOVERED, 95, Map.of());

    assertThat(incident().state()).isEqualTo(State.RESOLVED);
    assertThat(incident().endedAt()).isEqualTo(TestEvents.BEGIN.plusMillis(90));
  }

  @Test
  void aSwitchoverThatSomebodyOrderedIsAnIncidentOfItsOwnKind() {
    reached(IncidentPhase.ORDERED, 0, Map.of("kind", "SWITCHOVER", "primary", "orders-eu"));
    reached(IncidentPhase.QUIESCED, 12, Map.of("node", "orders-eu"));
    assertThat(incident().state()).isEqualTo(State.RUNNING);
    reached(IncidentPhase.PROMOTED, 45, Map.of("node", "orders-us", "loss_bytes", 0));
    reached(IncidentPhase.WRITABLE, 64.6, Map.of("node", "orders-us", "rto_ms", 58.1));
    reached(IncidentPhase.STREAMING_AGAIN, 90, Map.of("nodes", List.of("orders-ap")));

    assertThat(incident().kind()).isEqualTo(Incident.Kind.SWITCHOVER);
    assertThat(incident().state()).isEqualTo(State.RESOLVED);
    assertThat(incident().oldPrimary()).isEqualTo("orders-eu");
    assertThat(incident().rtoMs()).isEqualTo(58);
  }

  @Test
  void aSwitchoverThatWasGivenUpHasEnded() {
    reached(IncidentPhase.ORDERED, 0, Map.of("kind", "SWITCHOVER", "primary", "orders-eu"));
    reached(IncidentPhase.RESTORED, 5_100, Map.of("node", "orders-eu"));

    assertThat(incident().state()).isEqualTo(State.RESTORED);
    assertThat(incident().endedAt()).isNotNull();
    assertThat(incident().newPrimary()).isNull();
  }

  @Test
  void aBlockedIncidentWaitsAndMayGoOn() {
    reached(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    reached(IncidentPhase.BLOCKED, 10, Map.of("rule", "paused"));
    assertThat(incident().state()).isEqualTo(State.BLOCKED);
    assertThat(incident().endedAt()).isNull();

    reached(IncidentPhase.CONFIRMED, 5000, Map.of());
    assertThat(incident().state()).isEqualTo(State.RUNNING);
  }

  @Test
  void anIncidentWhoseBeginningIsLostStillBeganThen() {
    reached(IncidentPhase.CONFIRMED, 12.5, Map.of());

    assertThat(incident().startedAt()).isEqualTo(TestEvents.BEGIN);
  }

  @Test
  void aPhaseToldByAnObserverThatDidNotSeeTheBeginningIsTimedByTheWallClock() {
    reached(IncidentPhase.SUSPECTED, 0, Map.of());
    took(IncidentPhase.REJOINED, 800, Map.of("node", "orders-eu"));

    assertThat(incident().phases().getLast().elapsedMs()).isEqualTo(800);
  }

  @Test
  void whereAnotherObserverTookOverTheOutageIsMeasuredByTheTimesOfItsEvents() {
    reached(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    took(IncidentPhase.WRITABLE, 7_000, Map.of("node", "orders-us"));
    assertThat(incident().rtoMs()).isEqualTo(7_000);

    took(IncidentPhase.WRITABLE, 9_000, Map.of("node", "orders-us"));
    assertThat(incident().rtoMs()).as("until its first write").isEqualTo(7_000);
  }

  @Test
  void aSwitchoverThatAnotherObserverEndedIsMeasuredFromWhereTheWritersWereTakenAway() {
    reached(IncidentPhase.ORDERED, 0, Map.of("kind", "SWITCHOVER", "primary", "orders-eu"));
    reached(IncidentPhase.QUIESCED, 500, Map.of("node", "orders-eu"));
    took(IncidentPhase.WRITABLE, 7_000, Map.of("node", "orders-us"));

    assertThat(incident().rtoMs()).isEqualTo(6_500);
  }

  /** Told by an observer that did not see the beginning. */
  private void took(IncidentPhase phase, double elapsedMs, Map<String, Object> payload) {
    DomainEvent told = events.phase(id, phase, elapsedMs, payload);
    happened.add(
        new DomainEvent(
            told.id(),
            told.stream(),
            told.type(),
            told.at(),
            told.actor(),
            id,
            told.reason(),
            payload));
  }

  private void failover() {
    reached(IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
    reached(IncidentPhase.CONFIRMED, 12.5, Map.of("rule", "primary-dead"));
    reached(IncidentPhase.FENCED, 15, Map.of("how", "connection refused"));
    reached(IncidentPhase.PROMOTED, 45, Map.of("node", "orders-us", "loss_bytes", 0));
    reached(IncidentPhase.WRITABLE, 64.6, Map.of("node", "orders-us", "rto_ms", 64.6));
    reached(IncidentPhase.PUBLISHED, 70, Map.of("node", "orders-us", "term", 2));
    reached(IncidentPhase.STREAMING_AGAIN, 90, Map.of("nodes", List.of("orders-ap")));
  }

  private void reached(IncidentPhase phase, double elapsedMs, Map<String, Object> payload) {
    happened.add(events.phase(id, phase, elapsedMs, payload));
  }

  private Incident incident() {
    return IncidentProjection.project(happened).orElseThrow();
  }
}
