package org.failoverdashboard.history.api.events;

import java.time.Duration;

/**
 * Waits until events are durable, either in the event store or flushed to the disk journal. Callers
 * check this before they confirm a change.
 */
public interface EventDurability {
  /** Returns the number of events dropped since startup. */
  long lost();

  /**
   * Waits until all events fired so far are durable.
   *
   * @param previousLostCount the value of {@link #lost} before they were fired
   * @param timeout the longest wait without progress
   * @return false if an event is only in memory or may have been dropped
   */
  boolean awaitDurable(long previousLostCount, Duration timeout) throws InterruptedException;
}
