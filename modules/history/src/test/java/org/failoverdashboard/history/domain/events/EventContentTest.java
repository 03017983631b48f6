package org.failoverdashboard.history.domain.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.events.CurrentRequest;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.TestEvents;
import org.junit.jupiter.api.Test;

/** What belongs together, and what led to what. */
class EventContentTest {
  private static final UUID REQUEST_ID = new UUID(7, 7);

  private final TestEvents events = new TestEvents();

  @Test
  void eventIsCorrelatedWithCurrentRequest() {
    CurrentRequest.runWithId(
        REQUEST_ID,
        () -> {
          EventContent content = EventContent.of(CurrentRequest.correlate(events.numberedEvent(1)));
          assertThat(content.correlation()).isEqualTo(REQUEST_ID);
          assertThat(content.cause()).isNull();
          assertThat(content.toDomainEvent().correlation()).isEqualTo(REQUEST_ID);
          return null;
        });

    assertThat(EventContent.of(CurrentRequest.correlate(events.numberedEvent(2))).correlation())
        .isNull();
  }

  @Test
  void incidentReferencesOperationAndEventsReferenceIncidentAsCause() {
    UUID operationId = events.nextId();
    UUID incident = events.nextId();
    Map<String, Object> payload = Map.of("operation", operationId.toString());
    DomainEvent startEvent = events.phaseEvent(incident, IncidentPhase.REQUESTED, 0, payload);
    DomainEvent promotedEvent =
        events.phaseEvent(incident, IncidentPhase.PROMOTED, 5, Map.of()).withRequest(REQUEST_ID);

    assertThat(EventContent.of(startEvent).correlation()).isEqualTo(operationId);
    assertThat(EventContent.of(startEvent).cause()).isEqualTo(operationId);
    assertThat(EventContent.of(promotedEvent).correlation()).isEqualTo(incident);
    assertThat(EventContent.of(promotedEvent).cause()).isEqualTo(incident);
  }

  @Test
  void initialOperationEventHasNoCause() {
    UUID operationId = events.nextId();
    DomainEvent operationEvent =
        events.event(
            "cluster:orders", "operation.ordered", Map.of("operation", operationId.toString()));
    DomainEvent first =
        with(with(operationEvent, DomainEvent::id, operationId), DomainEvent::incident, null);

    assertThat(first.cause()).isNull();
    assertThat(first.correlation()).isEqualTo(operationId);
    assertThat(operationEvent.cause()).isEqualTo(operationId);
  }
}
