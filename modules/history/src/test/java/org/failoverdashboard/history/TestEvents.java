package org.failoverdashboard.history;

import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.failoverdashboard.common.StoredNames;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;

/** Events as others fire them. Ids grow from one call to the next, as UUIDv7 do. */
public final class TestEvents {
  public static final Instant START_TIME = Instant.parse("2026-03-29T00:59:59.123456Z");

  private final AtomicLong idCounter = new AtomicLong();

  public UUID nextId() {
    return new UUID(0x0190_0000_0000_7000L, 0x8000_0000_0000_0000L + idCounter.incrementAndGet());
  }

  public DomainEvent event(String stream, String type, Map<String, Object> payload) {
    return new DomainEvent(
        nextId(), stream, type, START_TIME, Actor.instance("test"), null, "It happened", payload);
  }

  public DomainEvent numberedEvent(int number) {
    return event("system", "test.numbered", Map.of("number", number));
  }

  /** A phase of an incident of the cluster orders, so many milliseconds after it began. */
  public DomainEvent phaseEvent(
      UUID incident, IncidentPhase phase, double elapsedMs, Map<String, Object> extraFields) {
    Map<String, Object> payload = new HashMap<>(extraFields);
    payload.put("elapsed_ms", elapsedMs);
    return new DomainEvent(
        nextId(),
        "cluster:orders",
        "incident." + StoredNames.of(phase).toLowerCase(Locale.ROOT),
        START_TIME.plusNanos((long) (elapsedMs * 1e6)),
        Actor.rule("primary-dead"),
        incident,
        "The reason for " + phase,
        payload);
  }

  public DomainEvent userEvent(
      String user, String type, String reason, Map<String, Object> payload) {
    return new DomainEvent(
        nextId(), "cluster:orders", type, START_TIME, Actor.user(user), null, reason, payload);
  }
}
