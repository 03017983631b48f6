package org.failoverdashboard.history.internal.events;

import jakarta.inject.Inject;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.events.RecordedEvent;

/**
 * Adds new events to the in-memory history and the write queue. View events are only queued.
 *
 * <p>One lock covers both steps, so memory and the store have the same order.
 */
@SingletonBean
public final class EventRecorder {
  private final RecentHistory recent;
  private final EventQueue queue;

  @Inject
  public EventRecorder(RecentHistory recent, EventQueue queue) {
    this.recent = recent;
    this.queue = queue;
  }

  public synchronized void record(DomainEvent event) {
    queue.offer(event);
    if (DomainEvent.isViewStream(event.stream())) {
      return;
    }
    recent.add(RecordedEvent.waiting(event));
  }
}
