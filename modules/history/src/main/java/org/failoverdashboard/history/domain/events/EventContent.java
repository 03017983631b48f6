package org.failoverdashboard.history.domain.events;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.jspecify.annotations.Nullable;

/**
 * An event in its storage format.
 *
 * @param schemaVersion the payload version for this type, from 1
 * @param at truncated to PostgreSQL's microsecond precision
 * @param cause the event that caused this one, if known
 * @param correlation the related request, operation or incident, if any
 * @param payload a JSON object
 */
public record EventContent(
    UUID id,
    String stream,
    String type,
    int schemaVersion,
    Instant at,
    Actor actor,
    @Nullable UUID incident,
    @Nullable UUID cause,
    @Nullable UUID correlation,
    String reason,
    String payload) {
  public EventContent {
    at = at.truncatedTo(ChronoUnit.MICROS);
  }

  public static EventContent of(DomainEvent event) {
    return new EventContent(
        event.id(),
        event.stream(),
        event.type(),
        EventSchemas.CURRENT.current(event.type()),
        event.at(),
        event.actor(),
        event.incident(),
        event.cause(),
        event.correlation(),
        withoutNul(event.reason()),
        PayloadJson.write(event.payload()));
  }

  /** The event as it would be written now. */
  public DomainEvent toDomainEvent() {
    Map<String, Object> now =
        EventSchemas.CURRENT.upcast(type, schemaVersion, reason, PayloadJson.read(payload));
    return new DomainEvent(id, stream, type, at, actor, incident, reason, now)
        .withRequest(correlation);
  }

  /** As one line of JSON, for a place that is not the store. */
  public byte[] toJson() {
    try {
      return PayloadJson.PLAIN_MAPPER.writeValueAsBytes(this);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("Cannot serialize the event", e);
    }
  }

  /**
   * Reads what {@link #toJson} wrote.
   *
   * @throws IllegalArgumentException when it is no event
   */
  public static EventContent fromJson(byte[] json) {
    try {
      return PayloadJson.PLAIN_MAPPER.readValue(json, EventContent.class);
    } catch (IOException e) {
      throw new IllegalArgumentException("Cannot parse the event: " + e.getMessage(), e);
    }
  }

  /** PostgreSQL's text cannot hold U+0000; a server's message that carries one is still kept. */
  private static String withoutNul(String text) {
    return text.replace('\0', '\uFFFD');
  }
}
