package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.internal.events.RecentHistory;
import org.junit.jupiter.api.Test;

class RecentHistoryTest {
  private final TestEvents events = new TestEvents();
  private final Heard heard = new Heard();
  private final RecentHistory recent = new RecentHistory(heard);

  @Test
  void notifiesListenerOfIncidentPhaseImmediately() {
    UUID id = events.nextId();

    add(events.phaseEvent(id, IncidentPhase.SUSPECTED, 0, Map.of()));
    add(events.phaseEvent(id, IncidentPhase.CONFIRMED, 10, Map.of()));

    assertThat(heard.incidents)
        .extracting(incident -> incident.phases().size())
        .containsExactly(1, 2);
    assertThat(recent.newestIncidents()).containsExactly(heard.incidents.getLast());
  }

  @Test
  void listsNewestEventsFirstAndEvictsOldest() {
    IntStream.range(0, RecentHistory.MAX_EVENTS + 1)
        .mapToObj(events::numberedEvent)
        .forEach(this::add);

    List<RecordedEvent> newestEvents = recent.newestEvents(Integer.MAX_VALUE);
    assertThat(newestEvents).hasSize(RecentHistory.MAX_EVENTS);
    assertThat(newestEvents.getFirst().event().payload())
        .containsEntry("number", RecentHistory.MAX_EVENTS);
    assertThat(newestEvents.getLast().event().payload()).containsEntry("number", 1);
  }

  @Test
  void persistedEventGetsPositionAndKeepsItsOrder() {
    DomainEvent first = events.numberedEvent(1);
    DomainEvent second = events.numberedEvent(2);
    add(first);
    add(second);

    recent.written(new RecordedEvent(17, 4, first));

    assertThat(recent.newestEvents(2))
        .containsExactly(RecordedEvent.waiting(second), new RecordedEvent(17, 4, first));
    assertThat(heard.events).hasSize(2);
  }

  @Test
  void loadedEventsPrecedeLiveEventsWithoutNotification() {
    DomainEvent storedEvent = events.numberedEvent(1);
    DomainEvent liveEvent = events.numberedEvent(2);
    add(liveEvent);

    recent.loaded(List.of(new RecordedEvent(1, 1, storedEvent)), List.of());

    assertThat(recent.newestEvents(2))
        .extracting(RecordedEvent::event)
        .containsExactly(liveEvent, storedEvent);
    assertThat(heard.events).hasSize(1);
  }

  private void add(DomainEvent event) {
    recent.add(RecordedEvent.waiting(event));
  }

  private static final class Heard implements RecentHistory.Listener {
    private final List<RecordedEvent> events = new ArrayList<>();
    private final List<Incident> incidents = new ArrayList<>();

    @Override
    public void recorded(RecordedEvent event) {
      events.add(event);
    }

    @Override
    public void changed(Incident incident) {
      incidents.add(incident);
    }
  }
}
