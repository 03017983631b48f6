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
  private final IncidentEventCache trails = new IncidentEventCache(2);

  @Test
  void anEventCountsOnce() {
    DomainEvent suspected = suspected(events.nextId());

    assertThat(trails.add(suspected)).isPresent();
    assertThat(trails.add(suspected)).isEmpty();
    assertThat(trails.newestFirst().getFirst().phases()).hasSize(1);
  }

  @Test
  void theOldestIncidentIsForgottenFirst() {
    UUID oldest = events.nextId();
    UUID middle = events.nextId();
    UUID newest = events.nextId();
    for (UUID id : List.of(newest, oldest, middle)) {
      trails.add(events.phase(id, IncidentPhase.RECOVERED, 0, Map.of()));
    }

    assertThat(trails.newestFirst()).extracting(Incident::id).containsExactly(newest, middle);
    assertThat(trails.incident(oldest)).isEmpty();
  }

  @Test
  void whatHasNotEndedIsKeptBeyondTheNewest() {
    UUID open = events.nextId();
    trails.add(suspected(open));
    for (int i = 0; i < 5; i++) {
      trails.add(events.phase(events.nextId(), IncidentPhase.RECOVERED, 0, Map.of()));
    }
    assertThat(trails.newestFirst()).hasSize(3).last().extracting(Incident::id).isEqualTo(open);

    assertThat(trails.add(events.phase(open, IncidentPhase.RECOVERED, 9, Map.of())))
        .as("and its end is told")
        .hasValueSatisfying(incident -> assertThat(incident.phases()).hasSize(2));
    trails.add(suspected(events.nextId()));
    assertThat(trails.incident(open)).isEmpty();
  }

  @Test
  void whateverFallsTogetherIsToldToItsEnd() {
    List<UUID> ids = Stream.generate(events::nextId).limit(1_000).toList();
    ids.forEach(id -> trails.add(suspected(id)));

    assertThat(ids)
        .allSatisfy(id ->
            assertThat(trails.add(events.phase(id, IncidentPhase.RECOVERED, 9, Map.of())))
                .hasValueSatisfying(incident -> assertThat(incident.phases()).hasSize(2)));
  }

  @Test
  void thereIsALimitToWhatIsKeptThatHasNotEnded() {
    IncidentEventCache trails = new IncidentEventCache(2, 2);
    List<UUID> ids = Stream.generate(events::nextId).limit(9).toList();
    ids.forEach(id -> trails.add(suspected(id)));

    assertThat(trails.newestFirst())
        .extracting(Incident::id)
        .containsExactlyElementsOf(ids.reversed().subList(0, 4));
  }

  @Test
  void whatTheStoreHeldStandsBeforeWhatHappenedMeanwhile() {
    UUID id = events.nextId();
    DomainEvent stored = suspected(id);
    trails.add(events.phase(id, IncidentPhase.CONFIRMED, 10, Map.of()));

    trails.addEarlier(List.of(stored));

    Incident incident = trails.incident(id).orElseThrow();
    assertThat(incident.oldPrimary()).isEqualTo("orders-eu");
    assertThat(incident.state()).isEqualTo(State.RUNNING);
    assertThat(incident.phases())
        .extracting(Incident.Phase::phase)
        .containsExactly(IncidentPhase.SUSPECTED, IncidentPhase.CONFIRMED);
  }

  private DomainEvent suspected(UUID incident) {
    return events.phase(incident, IncidentPhase.SUSPECTED, 0, Map.of("primary", "orders-eu"));
  }
}
