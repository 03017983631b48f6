package org.failoverdashboard.access.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.hibernate.Session;

/** Records audit events for changes to users and API keys, in the transaction of the change. */
@ApplicationScoped
public class AccessEventRecorder {
  @PersistenceContext(unitName = "control")
  private EntityManager entityManager;

  @Inject private EventStore store;
  @Inject private Event<DomainEvent> events;
  @Inject private IdGenerator idGenerator;
  @Inject private Time time;

  /** Records an event. Call it last in a transaction; listeners are notified after the commit. */
  public void record(String type, Actor actor, String reason, Map<String, Object> payload) {
    DomainEvent event =
        new DomainEvent(
            idGenerator.next(), "access", type, time.now(), actor, null, reason, payload);
    entityManager.flush();
    entityManager
        .unwrap(Session.class)
        .doWork(connection -> store.append(connection, List.of(event)));
    events.fire(event);
  }
}
