package org.failoverdashboard.history.api.events;

import org.failoverdashboard.common.events.DomainEvent;

/**
 * An event with its position in the event store. It is also fired as a CDI event when this instance
 * first sees it, regardless of which instance recorded it. Listeners must not block.
 *
 * @param position the increasing global position; {@link #NOT_STORED} until stored
 * @param version the position in its stream, from 1; {@link #NOT_STORED} until stored
 */
public record RecordedEvent(long position, long version, DomainEvent event) {
  /** The position and version of an event that is not yet stored. */
  public static final long NOT_STORED = 0;

  public static RecordedEvent waiting(DomainEvent event) {
    return new RecordedEvent(NOT_STORED, NOT_STORED, event);
  }
}
