package org.failoverdashboard.history.api.events;

import java.util.Set;
import org.failoverdashboard.history.api.HistoryUnavailableException;

/**
 * Delivers events at least once to durable subscribers. Each subscriber's position is stored in the
 * control database, so any instance can resume delivery after a restart.
 */
public interface Subscriptions {
  /** Takes one event after the other. */
  interface Subscriber {
    /** False when it cannot take this one now: then it gets it again, and none after it before. */
    boolean take(RecordedEvent event);
  }

  /**
   * Hands over what came since the last time, in the order of the store. Each event is handed over
   * at least once, and again only when this program or the control database ended meanwhile. What
   * was there before the first call is not handed over.
   *
   * @param name of the subscription; the same at all observers, of which one at a time hands over
   * @param types of the events wanted
   * @return how many were taken
   * @throws HistoryUnavailableException when the control database does not answer
   */
  int deliver(String name, Set<String> types, Subscriber subscriber);
}
