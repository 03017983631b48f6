package org.failoverdashboard.web.rest;

import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.jspecify.annotations.Nullable;

/**
 * An event as the API shows it.
 *
 * @param position its place among all events
 * @param version its place in its stream, from 1
 * @param incident the incident it belongs to; null outside incidents
 * @param cause the id of the event that led to this one; null when none is known
 * @param correlation the id of the order, incident or request it belongs to; null when it stands
 *     alone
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
