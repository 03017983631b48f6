package org.failoverdashboard.web.rest;

import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.jspecify.annotations.Nullable;

/**
 * The REST representation of an event.
 *
 * @param position the global position
 * @param version the position in its stream, from 1
 * @param cause the ID of the causing event, if known
 * @param correlation the ID of the related operation, incident or request, if any
 */
public record EventItem(
    long position,
    UUID id,
    String stream,
    long version,
    String type,
    Instant at,
    Actor actor,
    @Nullable UUID incident,
    @Nullable UUID cause,
    @Nullable UUID correlation,
    String reason,
    Map<String, Object> payload) {

  public static EventItem of(RecordedEvent recorded) {
    DomainEvent event = recorded.event();
    return new EventItem(
        recorded.position(),
        event.id(),
        event.stream(),
        recorded.version(),
        event.type(),
        event.at(),
        event.actor(),
        event.incident(),
        event.cause(),
        event.correlation(),
        event.reason(),
        event.payload());
  }
}
