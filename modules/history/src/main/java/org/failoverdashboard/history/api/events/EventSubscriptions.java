package org.failoverdashboard.history.api.events;

import java.util.Set;
import org.failoverdashboard.history.api.HistoryUnavailableException;

/**
 * Delivers events at least once to durable subscribers. Each subscriber's position is stored in the
 * control database, so any instance can resume delivery after a restart.
 */
public interface EventSubscriptions {

  interface Subscriber {
    /** Handles an event. Returning false pauses delivery and retries this event later. */
    boolean accept(RecordedEvent event);
  }

  /**
   * Delivers new events in store order. A crash can cause duplicates. Events from before the first
   * call are skipped.
   *
   * @param name shared by all instances, of which one delivers at a time
   * @return the number of accepted events
   * @throws HistoryUnavailableException if the control database is unavailable
   */
  int deliver(String name, Set<String> types, Subscriber subscriber);
}
