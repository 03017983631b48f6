package org.failoverdashboard.history.domain.charts;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.api.charts.ChartAnnotation;
import org.failoverdashboard.history.api.charts.ChartAnnotation.Kind;
import org.junit.jupiter.api.Test;

class ChartAnnotationsTest {
  private static final Instant BEGIN = TestEvents.BEGIN;

  private final TestEvents events = new TestEvents();
  private final UUID incident = events.nextId();

  @Test
  void aFailoverIsMarkedOnceWhereTheOtherOneTookOver() {
    List<ChartAnnotation> marks =
        ChartAnnotations.of(
            List.of(
                events.phase(incident, IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu")),
                events.phase(incident, IncidentPhase.PROMOTED, 80, Map.of("node", "orders-us"))));

    assertThat(marks)
        .containsExactly(
            new ChartAnnotation(
                BEGIN.plusMillis(80),
                Kind.FAILOVER,
                "orders-us took over from orders-eu",
                incident));
  }

  @Test
  void aSwitchoverIsToldFromAFailoverAndFromTroubleThatPassed() {
    UUID other = events.nextId();

    List<ChartAnnotation> marks =
        ChartAnnotations.of(
            List.of(
                events.phase(other, IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu")),
                events.phase(
                    incident,
                    IncidentPhase.ORDERED,
                    10,
                    Map.of("kind", "SWITCHOVER", "primary", "orders-eu")),
                events.phase(incident, IncidentPhase.PROMOTED, 90, Map.of("node", "orders-us"))));

    assertThat(marks)
        .extracting(ChartAnnotation::kind)
        .containsExactly(Kind.TROUBLE, Kind.SWITCHOVER);
  }

  @Test
  void restartAnnotationCoversTheDowntime() {
    List<ChartAnnotation> marks =
        ChartAnnotations.of(
            List.of(
                state(0, "DOWN"), state(2, "STARTING"), state(5, "STREAMING"), state(9, "DOWN")));

    assertThat(marks)
        .extracting(ChartAnnotation::text)
        .containsExactly("orders-us was unavailable for 5 s", "orders-us became unavailable");
  }

  @Test
  void aPauseSaysWhoAndWhy() {
    DomainEvent paused =
        new DomainEvent(
            events.nextId(),
            "cluster:orders",
            "cluster.paused",
            BEGIN,
            Actor.person("ann"),
            null,
            "moving the site",
            Map.of("name", "orders"));

    assertThat(ChartAnnotations.of(List.of(paused)))
        .containsExactly(
            new ChartAnnotation(BEGIN, Kind.PAUSE, "paused by ann: moving the site", null));
  }

  private DomainEvent state(int second, String to) {
    return new DomainEvent(
        events.nextId(),
        "cluster:orders",
        "node.state_changed",
        BEGIN.plusSeconds(second),
        Actor.observer("here"),
        null,
        "It happened",
        Map.of("node", "orders-us", "from", "STREAMING", "to", to));
  }
}
