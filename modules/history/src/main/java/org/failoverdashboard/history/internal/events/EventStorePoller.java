package org.failoverdashboard.history.internal.events;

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
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.domain.events.PurgedEvents;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.incidents.IncidentEventCache;

/**
 * Loads recent events into memory at startup, then polls for events appended by any instance. Used
 * by one thread.
 */
public final class EventStorePoller {
  private static final int PAGE = 500;

  /** Above every UUID. */
  public static final UUID NEWEST = new UUID(-1, -1);

  private final EventReader reader;
  private final RecentHistory recent;
  private long position;
  private boolean loaded;

  public EventStorePoller(EventReader reader, RecentHistory recent) {
    this.reader = reader;
    this.recent = recent;
  }

  /** Loads the newest events and incidents, and what has not ended, unless that was done. */
  void loadOnce() throws SQLException {
    if (loaded) {
      return;
    }
    List<StoredEvent> newest = reader.before(null, Long.MAX_VALUE, RecentHistory.EVENTS);
    List<StoredEvent> ofIncidents =
        new ArrayList<>(reader.ofOpenIncidents(IncidentEventCache.MOST_OPEN));
    ofIncidents.addAll(reader.ofIncidentsBefore(NEWEST, RecentHistory.INCIDENTS));
    recent.loaded(
        newest.reversed().stream().map(StoredEvent::recorded).toList(),
        ofIncidents.stream().map(event -> event.content().toDomainEvent()).toList());
    position = newest.isEmpty() ? 0 : newest.getFirst().position();
    loaded = true;
  }

  /**
   * Takes in what was appended since the last time.
   *
   * @param own the ids of those among them that were recorded here
   */
  void follow(Set<UUID> own) throws SQLException {
    List<StoredEvent> page;
    Optional<Instant> gone = Optional.empty();
    do {
      page = reader.after(position, PAGE);
      for (StoredEvent event : page) {
        position = event.position();
        takeIn(event, own.contains(event.content().id()));
        if (event.content().type().equals(PurgedEvents.TYPE)) {
          gone = PurgedEvents.before(event.content().toDomainEvent());
        }
      }
    } while (page.size() == PAGE);
    if (gone.isPresent()) {
      forget(gone.get());
    }
  }

  private void forget(Instant before) throws SQLException {
    recent.forget(
        before,
        ids(reader.before(null, Long.MAX_VALUE, RecentHistory.EVENTS), EventContent::id),
        ids(
            reader.ofIncidentsBefore(NEWEST, RecentHistory.INCIDENTS),
            event -> Objects.requireNonNull(event.incident())));
  }

  private static Set<UUID> ids(List<StoredEvent> events, Function<EventContent, UUID> id) {
    return events.stream().map(event -> id.apply(event.content())).collect(Collectors.toSet());
  }

  private void takeIn(StoredEvent event, boolean own) {
    if (DomainEvent.isViewStream(event.content().stream())) {
      return;
    }
    if (own) {
      recent.written(event.recorded());
      return;
    }
    recent.add(event.recorded());
  }
}
