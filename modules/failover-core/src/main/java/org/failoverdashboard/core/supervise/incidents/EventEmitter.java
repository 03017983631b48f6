package org.failoverdashboard.core.supervise.incidents;

import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/** Makes an event of what happened and hands it to the listeners; returns at once. */
public final class EventEmitter {
  private final Consumer<DomainEvent> listeners;
  private final Ids ids;
  private final Time time;

  public EventEmitter(Consumer<DomainEvent> listeners, Ids ids, Time time) {
    this.listeners = listeners;
    this.ids = ids;
    this.time = time;
  }

  public UUID newId() {
    return ids.next();
  }

  long nanoTime() {
    return time.nanoTime();
  }

  /** The wall clock at an earlier reading of {@link #nanoTime}. */
  Instant at(long nanos) {
    return time.now().minusNanos(time.nanoTime() - nanos);
  }

  /** Now. */
  public void write(
      String cluster,
      String type,
      Actor actor,
      @Nullable UUID incident,
      String reason,
      Map<String, Object> payload) {
    write(cluster, type, time.now(), actor, incident, reason, payload);
  }

  /** Now, of no single cluster. */
  public void writeOfFleet(String type, Actor actor, String reason, Map<String, Object> payload) {
    tell(ofFleet(type, actor, reason, payload));
  }

  /** What {@link #writeOfFleet} says, said by {@link #tell} once it is recorded. */
  public DomainEvent ofFleet(String type, Actor actor, String reason, Map<String, Object> payload) {
    return new DomainEvent(ids.next(), "system", type, time.now(), actor, null, reason, payload);
  }

  /** What {@link #write} says now, said by {@link #tell} once it is recorded. */
  public DomainEvent event(
      String cluster, String type, Actor actor, String reason, Map<String, Object> payload) {
    return event(ids.next(), cluster, type, actor, reason, payload);
  }

  /** With an id that is known before: an order has that of the event that it begins with. */
  public DomainEvent event(
      UUID id,
      String cluster,
      String type,
      Actor actor,
      String reason,
      Map<String, Object> payload) {
    String stream = DomainEvent.clusterStream(cluster);
    return new DomainEvent(id, stream, type, time.now(), actor, null, reason, payload);
  }

  /** To whoever listens; the store knows an event that it has already by its id. */
  public void tell(DomainEvent event) {
    listeners.accept(event);
  }

  /** At another moment than now: some things are known for sure only later. */
  public void write(
      String cluster,
      String type,
      Instant at,
      Actor actor,
      @Nullable UUID incident,
      String reason,
      Map<String, Object> payload) {
    write(ids.next(), cluster, type, at, actor, incident, reason, payload);
  }

  /** Now, of an incident: it has the id of the event that it begins with. */
  void begin(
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
      Instant at,
      Actor actor,
      @Nullable UUID incident,
      String reason,
      Map<String, Object> payload) {
    String stream = DomainEvent.clusterStream(cluster);
    tell(new DomainEvent(id, stream, type, at, actor, incident, reason, payload));
  }
}
