package org.failoverdashboard.history.domain.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.events.CurrentRequest;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.TestEvents;
import org.junit.jupiter.api.Test;

/** What belongs together, and what led to what. */
class EventContentTest {
  private static final UUID REQUEST = new UUID(7, 7);

  private final TestEvents events = new TestEvents();

  @Test
  void whatHappensInARequestBelongsToIt() {
    CurrentRequest.runWithId(
        REQUEST,
        () -> {
          EventContent content = EventContent.of(CurrentRequest.correlate(events.numbered(1)));
          assertThat(content.correlation()).isEqualTo(REQUEST);
          assertThat(content.cause()).isNull();
          assertThat(content.toDomainEvent().correlation()).isEqualTo(REQUEST);
          return null;
        });

    assertThat(EventContent.of(CurrentRequest.correlate(events.numbered(2))).correlation())
        .isNull();
  }

  @Test
  void anIncidentFollowsFromItsOrderAndEverythingInItFromTheIncident() {
    UUID order = events.nextId();
    UUID incident = events.nextId();
    Map<String, Object> ordered = Map.of("operation", order.toString());
    DomainEvent begun = events.phase(incident, IncidentPhase.ORDERED, 0, ordered);
    DomainEvent promoted =
        events.phase(incident, IncidentPhase.PROMOTED, 5, Map.of()).withRequest(REQUEST);

    assertThat(EventContent.of(begun).correlation()).isEqualTo(order);
    assertThat(EventContent.of(begun).cause()).isEqualTo(order);
    assertThat(EventContent.of(promoted).correlation()).isEqualTo(incident);
    assertThat(EventContent.of(promoted).cause()).isEqualTo(incident);
  }

  @Test
  void whatBeginsAnOrderHasNoCause() {
    UUID order = events.nextId();
    DomainEvent ordered =
        events.event("cluster:orders", "operation.ordered", Map.of("operation", order.toString()));
    DomainEvent first =
        new DomainEvent(
            order,
            ordered.stream(),
            ordered.type(),
            ordered.at(),
            ordered.actor(),
            null,
            ordered.reason(),
            ordered.payload());

    assertThat(first.cause()).isNull();
    assertThat(first.correlation()).isEqualTo(order);
    assertThat(ordered.cause()).isEqualTo(order);
  }
}
