package org.failoverdashboard.history.internal.events;

import jakarta.inject.Inject;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.regions.api.OneInstance;
import org.failoverdashboard.regions.api.events.DomainEvent;

/**
 * Takes events from whoever made them, at once: into memory, where everybody sees them, and into
 * the queue for the store. What is for going back in time only goes into the queue alone.
 *
 * <p>Invariant: both happen under one lock, so memory and store have the events in the same order.
 */
@OneInstance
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
