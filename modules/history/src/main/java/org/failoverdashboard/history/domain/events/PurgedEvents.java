package org.failoverdashboard.history.domain.events;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.domain.events.HashChain.Link;

/**
 * Describes the oldest events of a stream that retention deleted.
 *
 * <p>The deletion is recorded in a stream that never expires, so the new start of the hash chain is
 * also tamper-evident.
 *
 * @param end the last deleted event
 * @param events the number deleted in this run
 */
public record PurgedEvents(String stream, Link end, long events) {
  /** The stream that records deletions. */
  public static final String STREAM = "retention";

  /** The event type. */
  public static final String TYPE = "history.retired";

  /**
   * Creates the event that records a deletion.
   *
   * @param before the retention cutoff
   */
  public static DomainEvent toEvent(
      UUID id, Instant purgedAt, Actor actor, Instant before, List<PurgedEvents> purges) {
    long eventCount = purges.stream().mapToLong(PurgedEvents::events).sum();
    return new DomainEvent(
        id,
        STREAM,
        TYPE,
        purgedAt,
        actor,
        null,
        "Retention deleted %,d events in %,d streams that were older than %s."
            .formatted(eventCount, purges.size(), before),
        Map.of(
            "before",
            before.toString(),
            "events",
            eventCount,
            "streams",
            purges.stream().map(PurgedEvents::payload).toList()));
  }

  /** Returns the retention cutoff; empty for other event types. */
  public static Optional<Instant> before(DomainEvent event) {
    if (!event.type().equals(TYPE)
        || !(event.payload().get("before") instanceof String timestamp)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Instant.parse(timestamp));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  private Map<String, Object> payload() {
    return Map.of("stream", stream, "version", end.version(), "hash", end.hash());
  }
}
