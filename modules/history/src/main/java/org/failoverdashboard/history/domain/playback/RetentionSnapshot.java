package org.failoverdashboard.history.domain.playback;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.domain.events.PurgedEvents;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a region or cluster at the last event deleted by retention. The inventory can be
 * rebuilt from it and the remaining events.
 *
 * @param state in the format of {@link InventoryProjection}; null if the object had been deleted
 */
public record RetentionSnapshot(String stream, @Nullable Map<String, Object> state) {
  /** The event type. */
  public static final String TYPE = "history.state_kept";

  public DomainEvent toEvent(UUID id, Instant occurredAt, Actor actor) {
    Map<String, Object> payload = new HashMap<>(Map.of("stream", stream));
    if (state != null) {
      payload.put("state", state);
    }
    String reason = "Saved the state of " + stream + " before retention deleted its oldest events.";
    return new DomainEvent(id, PurgedEvents.STREAM, TYPE, occurredAt, actor, null, reason, payload);
  }

  /** Returns empty for other event types. */
  @SuppressWarnings("unchecked") // Of a JSON object, the names are texts.
  public static Optional<RetentionSnapshot> of(DomainEvent event) {
    return event.type().equals(TYPE) && event.payload().get("stream") instanceof String stream
        ? Optional.of(
            new RetentionSnapshot(stream, (Map<String, Object>) event.payload().get("state")))
        : Optional.empty();
  }
}
