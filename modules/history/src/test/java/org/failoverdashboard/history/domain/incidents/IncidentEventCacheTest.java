package org.failoverdashboard.history.domain.incidents;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incident.State;
import org.junit.jupiter.api.Test;

class IncidentEventCacheTest {
  private final TestEvents events = new TestEvents();
  private final IncidentEventCache cache = new IncidentEventCache(2);

  @Test
  void duplicateEventCountsOnce() {
    DomainEvent suspectedEvent = suspectedEvent(events.nextId());

    assertThat(cache.add(suspectedEvent)).isPresent();
    assertThat(cache.add(suspectedEvent)).isEmpty();
    assertThat(cache.newestFirst().getFirst().phases()).hasSize(1);
  }

  @Test
  void evictsOldestIncidentFirst() {
    UUID oldestId = events.nextId();
    UUID middleId = events.nextId();
    UUID newestId = events.nextId();
    for (UUID id : List.of(newestId, oldestId, middleId)) {
      cache.add(events.phaseEvent(id, IncidentPhase.RECOVERED, 0, Map.of()));
    }

    assertThat(cache.newestFirst()).extracting(Incident::id).containsExactly(newestId, middleId);
    assertThat(cache.incident(oldestId)).isEmpty();
  }

  @Test
  void keepsOpenIncidentBeyondCapacity() {
    UUID openIncidentId = events.nextId();
    cache.add(suspectedEvent(openIncidentId));
    for (int i = 0; i < 5; i++) {
      cache.add(events.phaseEvent(events.nextId(), IncidentPhase.RECOVERED, 0, Map.of()));
    }
    assertThat(cache.newestFirst())
        .hasSize(3)
        .last()
        .extracting(Incident::id)
        .isEqualTo(openIncidentId);

    assertThat(cache.add(events.phaseEvent(openIncidentId, IncidentPhase.RECOVERED, 9, Map.of())))
        .as("its end is reported")
        .hasValueSatisfying(incident -> assertThat(incident.phases()).hasSize(2));
    cache.add(suspectedEvent(events.nextId()));
    assertThat(cache.incident(openIncidentId)).isEmpty();
  }

  @Test
  void tracksSimultaneousIncidentsUntilTheyEnd() {
    List<UUID> ids = Stream.generate(events::nextId).limit(1_000).toList();
    ids.forEach(id -> cache.add(suspectedEvent(id)));

    assertThat(ids)
        .allSatisfy(id ->
            assertThat(cache.add(events.phaseEvent(id, IncidentPhase.RECOVERED, 9, Map.of())))
                .hasValueSatisfying(incident -> assertThat(incident.phases()).hasSize(2)));
  }

  @Test
  void limitsNumberOfOpenIncidents() {
    IncidentEventCache cache = new IncidentEventCache(2, 2);
    List<UUID> ids = Stream.generate(events::nextId).limit(9).toList();
    ids.forEach(id -> cache.add(suspectedEvent(id)));

    assertThat(cache.newestFirst())
        .extracting(Incident::id)
        .containsExactlyElementsOf(ids.reversed().subList(0, 4));
  }

  @Test
  void ordersStoredEventsBeforeLiveEvents() {
    UUID id = events.nextId();
    DomainEvent storedEvent = suspectedEvent(id);
    cache.add(events.phaseEvent(id, IncidentPhase.CONFIRMED, 10, Map.of()));

    cache.addEarlier(List.of(storedEvent));

    Incident incident = cache.incident(id).orElseThrow();
    assertThat(incident.oldPrimary()).isEqualTo("orders-eu");
    assertThat(incident.state()).isEqualTo(State.RUNNING);
    assertThat(incident.phases())
        .extracting(Incident.Phase::phase)
        .containsExactly(IncidentPhase.SUSPECTED, IncidentPhase.CONFIRMED);
  }

  private DomainEvent suspectedEvent(UUID incident) {
    return events.phaseEvent(incident, IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
  }
}
