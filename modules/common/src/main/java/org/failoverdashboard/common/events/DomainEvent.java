package org.failoverdashboard.common.events;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An event that is recorded in the history and pushed to browsers. It is either fired once as a CDI
 * event or passed to the {@link EventStore} within a transaction.
 *
 * @param id a UUIDv7
 * @param stream the subject: {@code cluster:orders}, {@code region:eu-west-1}, {@code system} or
 *     {@code access}
 * @param type a stable, dotted name in the past tense, such as {@code failover.promoted}
 * @param at the instance's wall clock time, truncated to microseconds so that stored and live
 *     events are equal
 * @param incident the related incident, or null
 * @param reason a readable description
 * @param payload details as strings, numbers, booleans, lists and maps; never a secret
 * @param request the request id if the event belongs to no operation or incident; otherwise null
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

  private static final String CLUSTER_PREFIX = "cluster:";
  private static final String VIEW_PREFIX = "view:";

  public DomainEvent {
    at = at.truncatedTo(ChronoUnit.MICROS);
    payload = Map.copyOf(payload);
  }

  /** Creates an event without a request id. */
  public DomainEvent(
      UUID id,
      String stream,
      String type,
      Instant occurredAt,
      Actor actor,
      @Nullable UUID incident,
      String reason,
      Map<String, Object> payload) {
    this(id, stream, type, occurredAt, actor, incident, reason, payload, null);
  }

  /** Returns this event with a request id, unless it is already correlated. */
  public DomainEvent withRequest(@Nullable UUID requestId) {
    return correlation() == null
        ? new DomainEvent(id, stream, type, at, actor, incident, reason, payload, requestId)
        : this;
  }

  /** Returns the id of the related operation, incident or request, or null. */
  public @Nullable UUID correlation() {
    UUID operationId = operationId();
    if (operationId != null) {
      return operationId;
    }
    return incident == null ? request : incident;
  }

  /**
   * Returns the id of the causing event, or null. An operation or incident has the id of its first
   * event.
   */
  public @Nullable UUID cause() {
    UUID causeId = operationId() == null ? incident : operationId();
    return id.equals(causeId) ? null : causeId;
  }

  private @Nullable UUID operationId() {
    boolean hasOperation = type.startsWith("operation.") || type.equals("incident.ordered");
    return hasOperation && payload.get("operation") instanceof String operationIdText
        ? UUID.fromString(operationIdText)
        : null;
  }

  public static String regionStream(String code) {
    return "region:" + code;
  }

  public static String clusterStream(String clusterName) {
    return CLUSTER_PREFIX + clusterName;
  }

  /**
   * Returns the stream of a cluster's observed states, for point-in-time views. Its events are not
   * pushed, because live clients already have that state.
   */
  public static String viewStream(String clusterName) {
    return VIEW_PREFIX + clusterName;
  }

  /** Returns the name of the event's cluster, if any. */
  public Optional<String> cluster() {
    return clusterOf(stream);
  }

  /** Returns the name of a stream's cluster, if any. */
  public static Optional<String> clusterOf(String stream) {
    return Stream.of(CLUSTER_PREFIX, VIEW_PREFIX)
        .filter(stream::startsWith)
        .findFirst()
        .map(kind -> stream.substring(kind.length()));
  }

  /** Whether a stream exists only for point-in-time views. */
  public static boolean isViewStream(String stream) {
    return stream.startsWith(VIEW_PREFIX);
  }
}
