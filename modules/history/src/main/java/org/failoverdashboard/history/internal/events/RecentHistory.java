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
  public static final int EVENTS = 500;
  static final int INCIDENTS = 200;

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
  private final IncidentEventCache trails = new IncidentEventCache(INCIDENTS);

  public RecentHistory(Listener listener) {
    this.listener = listener;
  }

  /** Adds an event and notifies the listener. The lock preserves the order. */
  public synchronized void add(RecordedEvent event) {
    if (events.containsKey(event.event().id())) {
      // Already recorded here, and stored in the transaction of its change.
      if (event.position() != RecordedEvent.WAITING) {
        written(event);
      }
      return;
    }
    keep(event);
    listener.recorded(event);
    trails.add(event.event()).ifPresent(listener::changed);
  }

  /** An event from here was written: its place in the store is known now. */
  public synchronized void written(RecordedEvent event) {
    events.computeIfPresent(event.event().id(), (_, _) -> event);
  }

  /**
   * Puts what the store holds before what happened meanwhile.
   *
   * @param stored the newest events, oldest first
   * @param ofIncidents all events of the newest incidents and of open ones, of each oldest first
   */
  public synchronized void loaded(List<RecordedEvent> stored, List<DomainEvent> ofIncidents) {
    Map<UUID, RecordedEvent> later = new LinkedHashMap<>(events);
    events.clear();
    stored.forEach(this::keep);
    later.values().removeIf(event -> events.containsKey(event.event().id()));
    later.values().forEach(this::keep);
    trails.addEarlier(ofIncidents);
  }

  /**
   * Evicts entries that retention deleted, so that all instances show the same history.
   *
   * @param stored the IDs of the newest remaining events
   * @param incidents the IDs of the newest remaining incidents
   */
  synchronized void forget(Instant before, Set<UUID> stored, Set<UUID> incidents) {
    events
        .values()
        .removeIf(event ->
            event.position() != RecordedEvent.WAITING
                && event.event().at().isBefore(before)
                && !stored.contains(event.event().id()));
    trails.forget(before, incidents);
  }

  public synchronized List<RecordedEvent> newestEvents(int limit) {
    return events.sequencedValues().reversed().stream().limit(limit).toList();
  }

  public synchronized List<Incident> newestIncidents() {
    return trails.newestFirst();
  }

  public synchronized List<Incident> openIncidents() {
    return trails.open();
  }

  public synchronized Optional<Incident> incident(UUID id) {
    return trails.incident(id);
  }

  private void keep(RecordedEvent event) {
    events.put(event.event().id(), event);
    if (events.size() > EVENTS) {
      events.pollFirstEntry();
    }
  }
}
