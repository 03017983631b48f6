package org.failoverdashboard.regions.api.events;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Something that happened and is remembered. Fired once as a CDI event by whoever did it, or handed
 * to the {@link EventStore} together with a change of the control database; history appends it to
 * the event store, the dashboard pushes it to browsers.
 *
 * @param id UUIDv7
 * @param stream what it happened to: {@code cluster:orders}, {@code region:eu-west-1}, {@code
 *     system}, {@code access}
 * @param type past tense, dotted, stable: {@code failover.promoted}
 * @param at when, by the observer's wall clock, in microseconds: the store keeps no finer, and what
 *     is read from it must be what was seen live
 * @param incident the incident it belongs to; null outside incidents
 * @param reason a sentence for people
 * @param payload what else is known, made of strings, numbers, booleans, lists and maps; never a
 *     secret
 * @param request the request it happened in, where it belongs to no order or incident; else null
 */
public record DomainEvent(
    UUID id,
    String stream,
    String type,
    Instant at,
    Actor actor,
    @Nullable UUID incident,
    String reason,
    Map<String, Object> payload,
    @JsonIgnore @Nullable UUID request) {

  private static final String CLUSTER = "cluster:";
  private static final String VIEW = "view:";

  public DomainEvent {
    at = at.truncatedTo(ChronoUnit.MICROS);
    payload = Map.copyOf(payload);
  }

  /** Of no request. */
  public DomainEvent(
      UUID id,
      String stream,
      String type,
      Instant at,
      Actor actor,
      @Nullable UUID incident,
      String reason,
      Map<String, Object> payload) {
    this(id, stream, type, at, actor, incident, reason, payload, null);
  }

  /** This event as a part of a request, unless it belongs to an order or an incident. */
  public DomainEvent in(@Nullable UUID thatRequest) {
    return correlation() == null
        ? new DomainEvent(id, stream, type, at, actor, incident, reason, payload, thatRequest)
        : this;
  }

  /**
   * What it belongs to with others: an order, an incident or a request. Null when it stands alone.
   */
  public @Nullable UUID correlation() {
    UUID order = order();
    if (order != null) {
      return order;
    }
    return incident == null ? request : incident;
  }

  /**
   * The event that led to this one; null when none is known. Orders and incidents have the id of
   * the event that they begin with.
   */
  public @Nullable UUID cause() {
    UUID cause = order() == null ? incident : order();
    return id.equals(cause) ? null : cause;
  }

  private @Nullable UUID order() {
    boolean ordered = type.startsWith("operation.") || type.equals("incident.ordered");
    return ordered && payload.get("operation") instanceof String operation
        ? UUID.fromString(operation)
        : null;
  }

  public static String clusterStream(String clusterName) {
    return CLUSTER + clusterName;
  }

  /**
   * Where it is kept what was seen of a cluster, to go back in time. Nobody is told of it as news:
   * whoever watches live has seen it already.
   */
  public static String viewStream(String clusterName) {
    return VIEW + clusterName;
  }

  /** The name of the cluster that it happened to; empty when it happened to none. */
  public Optional<String> cluster() {
    return clusterOf(stream);
  }

  /** The name of the cluster whose stream that is; empty when it is none's. */
  public static Optional<String> clusterOf(String stream) {
    return Stream.of(CLUSTER, VIEW)
        .filter(stream::startsWith)
        .findFirst()
        .map(kind -> stream.substring(kind.length()));
  }

  /** Whether a stream is kept for going back in time only. */
  public static boolean isViewStream(String stream) {
    return stream.startsWith(VIEW);
  }
}
