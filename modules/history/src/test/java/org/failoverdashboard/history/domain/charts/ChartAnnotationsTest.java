package org.failoverdashboard.history.domain.charts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.api.charts.ChartAnnotation;
import org.failoverdashboard.history.api.charts.ChartAnnotation.Kind;
import org.junit.jupiter.api.Test;

class ChartAnnotationsTest {
  private static final Instant START_TIME = TestEvents.START_TIME;

  private final TestEvents events = new TestEvents();
  private final UUID incident = events.nextId();

  @Test
  void failoverIsAnnotatedOnceAtPromotion() {
    List<ChartAnnotation> annotations =
        ChartAnnotations.of(
            List.of(
                events.phaseEvent(
                    incident, IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu")),
                events.phaseEvent(
                    incident, IncidentPhase.PROMOTED, 80, Map.of("node", "orders-us"))));

    assertThat(annotations)
        .containsExactly(
            new ChartAnnotation(
                START_TIME.plusMillis(80),
                Kind.FAILOVER,
                "orders-us took over from orders-eu",
                incident));
  }

  @Test
  void distinguishesSwitchoverFromFailoverAndRecovery() {
    UUID other = events.nextId();

    List<ChartAnnotation> annotations =
        ChartAnnotations.of(
            List.of(
                events.phaseEvent(
                    other, IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu")),
                events.phaseEvent(
                    incident,
                    IncidentPhase.REQUESTED,
                    10,
                    Map.of("kind", "SWITCHOVER", "primary", "orders-eu")),
                events.phaseEvent(
                    incident, IncidentPhase.PROMOTED, 90, Map.of("node", "orders-us"))));

    assertThat(annotations)
        .extracting(ChartAnnotation::kind)
        .containsExactly(Kind.TROUBLE, Kind.SWITCHOVER);
  }

  @Test
  void restartAnnotationCoversTheDowntime() {
    List<ChartAnnotation> annotations =
        ChartAnnotations.of(
            List.of(
                stateChangeEvent(0, "DOWN"),
                stateChangeEvent(2, "STARTING"),
                stateChangeEvent(5, "STREAMING"),
                stateChangeEvent(9, "DOWN")));

    assertThat(annotations)
        .extracting(ChartAnnotation::text)
        .containsExactly("orders-us was unavailable for 5 s", "orders-us became unavailable");
  }

  @Test
  void drillIsOneSwitchoverWithoutAMarkForItsDowntime() {
    List<ChartAnnotation> annotations =
        ChartAnnotations.of(
            List.of(
                events.phaseEvent(
                    incident,
                    IncidentPhase.REQUESTED,
                    0,
                    Map.of("kind", "DRILL", "primary", "orders-us")),
                stateChangeEvent(1, "DOWN"),
                events.phaseEvent(
                    incident, IncidentPhase.PROMOTED, 1_500, Map.of("node", "orders-eu")),
                stateChangeEvent(5, "STREAMING")));

    assertThat(annotations).extracting(ChartAnnotation::kind).containsExactly(Kind.SWITCHOVER);
  }

  @Test
  void pauseAnnotationIncludesActorAndReason() {
    DomainEvent pauseEvent =
        events.userEvent("ann", "cluster.paused", "moving the site", Map.of("name", "orders"));

    assertThat(ChartAnnotations.of(List.of(pauseEvent)))
        .containsExactly(
            new ChartAnnotation(START_TIME, Kind.PAUSE, "paused by ann: moving the site", null));
  }

  private DomainEvent stateChangeEvent(int second, String to) {
    Map<String, Object> payload = Map.of("node", "orders-us", "from", "STREAMING", "to", to);
    DomainEvent event = events.event("cluster:orders", "node.state_changed", payload);
    return with(event, DomainEvent::at, START_TIME.plusSeconds(second));
  }
}
