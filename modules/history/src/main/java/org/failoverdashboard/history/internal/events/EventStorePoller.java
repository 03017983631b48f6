package org.failoverdashboard.history.internal.events;

import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.domain.events.PurgedEvents;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.incidents.IncidentEventCache;
import org.failoverdashboard.history.domain.incidents.MergeEvents;

/**
 * Loads recent events into memory at startup, then polls for events appended by any instance. Used
 * by one thread.
 */
@SingletonBean
public final class EventStorePoller {
  private static final int PAGE_SIZE = 500;

  /** Above every UUID. */
  public static final UUID MAX_UUID = new UUID(-1, -1);

  private final EventReader reader;
  private final RecentHistory recent;
  private long lastEventPosition;
  private boolean historyLoaded;

  @Inject
  public EventStorePoller(EventReader reader, RecentHistory recent) {
    this.reader = reader;
    this.recent = recent;
  }

  /** Loads the newest events and incidents, and what has not ended, unless that was done. */
  void loadOnce() throws SQLException {
    if (historyLoaded) {
      return;
    }
    List<StoredEvent> newestEvents = reader.before(null, Long.MAX_VALUE, RecentHistory.MAX_EVENTS);
    List<StoredEvent> incidentEvents =
        new ArrayList<>(reader.ofOpenIncidents(IncidentEventCache.MAX_OPEN_INCIDENTS));
    incidentEvents.addAll(reader.ofIncidentsBefore(MAX_UUID, RecentHistory.MAX_INCIDENTS));
    recent.loaded(
        newestEvents.reversed().stream().map(StoredEvent::recorded).toList(),
        StoredEvent.toDomainEvents(incidentEvents));
    lastEventPosition = newestEvents.isEmpty() ? 0 : newestEvents.getFirst().position();
    historyLoaded = true;
  }

  /**
   * Takes in what was appended since the last time.
   *
   * @param localEventIds the ids of those among them that were recorded here
   */
  void poll(Set<UUID> localEventIds) throws SQLException {
    List<StoredEvent> eventPage;
    Optional<Instant> purgedBefore = Optional.empty();
    do {
      eventPage = reader.after(lastEventPosition, PAGE_SIZE);
      // Listeners must not take an incident for real that was merged when it was stored.
      eventPage.stream()
          .filter(event -> event.content().type().equals(MergeEvents.TYPE))
          .forEach(event -> recent.applyToIncident(event.content().toDomainEvent()));
      for (StoredEvent event : eventPage) {
        lastEventPosition = event.position();
        cacheEvent(event, localEventIds.contains(event.content().id()));
        if (event.content().type().equals(PurgedEvents.TYPE)) {
          purgedBefore = PurgedEvents.before(event.content().toDomainEvent());
        }
      }
    } while (eventPage.size() == PAGE_SIZE);
    if (purgedBefore.isPresent()) {
      evictPurgedEvents(purgedBefore.get());
    }
  }

  private void evictPurgedEvents(Instant before) throws SQLException {
    recent.evictPurged(
        before,
        collectIds(reader.before(null, Long.MAX_VALUE, RecentHistory.MAX_EVENTS), EventContent::id),
        collectIds(
            reader.ofIncidentsBefore(MAX_UUID, RecentHistory.MAX_INCIDENTS),
            event -> Objects.requireNonNull(event.incident())));
  }

  private static Set<UUID> collectIds(List<StoredEvent> events, Function<EventContent, UUID> id) {
    return events.stream().map(event -> id.apply(event.content())).collect(Collectors.toSet());
  }

  private void cacheEvent(StoredEvent event, boolean local) {
    if (DomainEvent.isViewStream(event.content().stream())) {
      return;
    }
    if (local) {
      recent.written(event.recorded());
      return;
    }
    recent.add(event.recorded());
  }
}
