package org.failoverdashboard.monitoring.api.sharing;

import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;

/** Expiring counters that all instances share. */
public interface SharedCounters {
  /**
   * Increments a counter.
   *
   * @param retention its time to live after the last increment
   * @return the total across all instances; empty while sharing is unavailable
   */
  OptionalLong add(String key, Duration retention);

  /**
   * Adds to several counters in one call.
   *
   * @param retention their time to live after the last increment
   * @return the totals across all instances; empty while sharing is unavailable
   */
  Map<String, Long> addAll(Map<String, Integer> increments, Duration retention);

  /** Resets a counter. Does nothing while sharing is unavailable. */
  void reset(String key);
}
