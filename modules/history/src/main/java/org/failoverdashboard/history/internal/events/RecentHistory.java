package org.failoverdashboard.history.internal.events;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.domain.incidents.IncidentEventCache;

/**
 * Caches recent events and recent or open incidents, including events that are not yet stored.
 *
 * <p>Each event appears once, in arrival order. Events loaded at startup precede newer ones.
 */
public final class RecentHistory {
  public static final int MAX_EVENTS = 500;
  static final int MAX_INCIDENTS = 200;

  /** Receives new events and incident changes. It must not block. */
  public interface Listener {
    /** For use outside the application, such as in a restore. */
    Listener NONE =
        new Listener() {
          @Override
          public void recorded(RecordedEvent event) {}

          @Override
          public void changed(Incident incident) {}
        };

    void recorded(RecordedEvent event);

    void changed(Incident incident);
  }

  private final Listener listener;
  private final LinkedHashMap<UUID, RecordedEvent> events = new LinkedHashMap<>();
  private final IncidentEventCache incidentCache = new IncidentEventCache(MAX_INCIDENTS);

  public RecentHistory(Listener listener) {
    this.listener = listener;
  }

  /** Adds an event and notifies the listener. The lock preserves the order. */
  public synchronized void add(RecordedEvent event) {
    if (events.containsKey(event.event().id())) {
      // Already recorded here, and stored in the transaction of its change.
      if (event.position() != RecordedEvent.NOT_STORED) {
        written(event);
      }
      return;
    }
    cacheEvent(event);
    listener.recorded(event);
    applyToIncident(event.event());
  }

  synchronized void applyToIncident(DomainEvent event) {
    incidentCache.add(event).ifPresent(listener::changed);
  }

  /** An event from here was written: its place in the store is known now. */
  public synchronized void written(RecordedEvent event) {
    events.computeIfPresent(event.event().id(), (_, _) -> event);
  }

  /**
   * Puts what the store holds before what happened meanwhile.
   *
   * @param storedEvents the newest events, oldest first
   * @param incidentEvents all events of the newest incidents and of open ones, of each oldest first
   */
  public synchronized void loaded(
      List<RecordedEvent> storedEvents, List<DomainEvent> incidentEvents) {
    Map<UUID, RecordedEvent> newerEvents = new LinkedHashMap<>(events);
    events.clear();
    storedEvents.forEach(this::cacheEvent);
    newerEvents.values().removeIf(event -> events.containsKey(event.event().id()));
    newerEvents.values().forEach(this::cacheEvent);
    incidentCache.addEarlier(incidentEvents);
  }

  /**
   * Evicts entries that retention deleted, so that all instances show the same history.
   *
   * @param storedEventIds the IDs of the newest remaining events
   * @param incidentIds the IDs of the newest remaining incidents
   */
  synchronized void evictPurged(Instant before, Set<UUID> storedEventIds, Set<UUID> incidentIds) {
    events
        .values()
        .removeIf(event ->
            event.position() != RecordedEvent.NOT_STORED
                && event.event().at().isBefore(before)
                && !storedEventIds.contains(event.event().id()));
    incidentCache.forget(before, incidentIds);
  }

  public synchronized List<RecordedEvent> newestEvents(int limit) {
    return events.sequencedValues().reversed().stream().limit(limit).toList();
  }

  public synchronized List<Incident> newestIncidents() {
    return incidentCache.newestFirst();
  }

  public synchronized List<Incident> openIncidents() {
    return incidentCache.open();
  }

  public synchronized Optional<Incident> incident(UUID id) {
    return incidentCache.incident(id);
  }

  private void cacheEvent(RecordedEvent event) {
    events.put(event.event().id(), event);
    if (events.size() > MAX_EVENTS) {
      events.pollFirstEntry();
    }
  }
}
