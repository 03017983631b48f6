package org.failoverdashboard.core.supervise.incidents;

import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/** Creates domain events and passes them to the listeners without blocking. */
public final class EventEmitter {
  private final Consumer<DomainEvent> listeners;
  private final IdGenerator idGenerator;
  private final Time time;

  public EventEmitter(Consumer<DomainEvent> listeners, IdGenerator idGenerator, Time time) {
    this.listeners = listeners;
    this.idGenerator = idGenerator;
    this.time = time;
  }

  public UUID newId() {
    return idGenerator.next();
  }

  long nanoTime() {
    return time.nanoTime();
  }

  /** The wall clock at an earlier reading of {@link #nanoTime}. */
  Instant toInstant(long nanos) {
    return time.now().minusNanos(time.nanoTime() - nanos);
  }

  /** Emits a cluster event with the current time. */
  public void write(
      String cluster,
      String type,
      Actor actor,
      @Nullable UUID incident,
      String reason,
      Map<String, Object> payload) {
    write(cluster, type, time.now(), actor, incident, reason, payload);
  }

  /** Emits a fleet-wide event with the current time. */
  public void writeFleetEvent(
      String type, Actor actor, String reason, Map<String, Object> payload) {
    publish(fleetEvent(type, actor, reason, payload));
  }

  /** Creates a fleet-wide event. Store it, then pass it to {@link #publish}. */
  public DomainEvent fleetEvent(
      String type, Actor actor, String reason, Map<String, Object> payload) {
    return new DomainEvent(
        idGenerator.next(), "system", type, time.now(), actor, null, reason, payload);
  }

  /** Creates a cluster event. Store it, then pass it to {@link #publish}. */
  public DomainEvent event(
      String cluster, String type, Actor actor, String reason, Map<String, Object> payload) {
    return event(idGenerator.next(), cluster, type, actor, reason, payload);
  }

  /** Creates an event with a given id. An operation shares the id of its first event. */
  public DomainEvent event(
      UUID id,
      String cluster,
      String type,
      Actor actor,
      String reason,
      Map<String, Object> payload) {
    String streamName = DomainEvent.clusterStream(cluster);
    return new DomainEvent(id, streamName, type, time.now(), actor, null, reason, payload);
  }

  /** Passes an event to the listeners. The event store ignores duplicates by id. */
  public void publish(DomainEvent event) {
    listeners.accept(event);
  }

  /** Emits a backdated event. */
  public void write(
      String cluster,
      String type,
      Instant occurredAt,
      Actor actor,
      @Nullable UUID incident,
      String reason,
      Map<String, Object> payload) {
    write(idGenerator.next(), cluster, type, occurredAt, actor, incident, reason, payload);
  }

  /** Emits the first event of an incident, which shares the incident's id. */
  void emitFirstEvent(
      UUID incident,
      String cluster,
      String type,
      Actor actor,
      String reason,
      Map<String, Object> payload) {
    write(incident, cluster, type, time.now(), actor, incident, reason, payload);
  }

  void write(
      UUID id,
      String cluster,
      String type,
      Instant occurredAt,
      Actor actor,
      @Nullable UUID incident,
      String reason,
      Map<String, Object> payload) {
    String streamName = DomainEvent.clusterStream(cluster);
    publish(new DomainEvent(id, streamName, type, occurredAt, actor, incident, reason, payload));
  }
}
