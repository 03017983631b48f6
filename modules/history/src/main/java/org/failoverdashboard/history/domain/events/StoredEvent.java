package org.failoverdashboard.history.domain.events;

import java.util.List;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.events.RecordedEvent;

/**
 * A row of the event table.
 *
 * @param position the global position
 * @param version the position in its stream, from 1
 * @param hash computed by {@link HashChain}
 */
public record StoredEvent(long position, long version, EventContent content, String hash) {
  public RecordedEvent recorded() {
    return new RecordedEvent(position, version, content.toDomainEvent());
  }

  public static List<DomainEvent> toDomainEvents(List<StoredEvent> events) {
    return events.stream().map(event -> event.content().toDomainEvent()).toList();
  }
}
