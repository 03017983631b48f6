package org.failoverdashboard.history.api.events;

import java.time.Duration;

/**
 * Waits until events are durable, either in the event store or flushed to the disk journal. Callers
 * check this before they confirm a change.
 */
public interface Durability {
  /** How many events could not be kept since the start. */
  long lost();

  /**
   * Waits until every event that was fired so far is safe.
   *
   * @param lostBefore what {@link #lost} said before the first of them was fired
   * @param patience how long at most while none of those that wait becomes safe
   * @return false when one of them waits in memory alone, or may be lost
   */
  boolean safe(long lostBefore, Duration patience) throws InterruptedException;
}
