package org.failoverdashboard.web.security;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.failoverdashboard.monitoring.api.sharing.SharedCounters;

/** Counters shared by all instances, as in Redis. They return nothing while unavailable. */
final class CountsOfAll implements SharedCounters {
  final Map<String, Long> counts = new HashMap<>();
  boolean unavailable;

  @Override
  public OptionalLong add(String key, Duration ttl) {
    return unavailable ? OptionalLong.empty() : OptionalLong.of(counts.merge(key, 1L, Long::sum));
  }

  @Override
  public Map<String, Long> addAll(Map<String, Integer> increments, Duration ttl) {
    Map<String, Long> now = new HashMap<>();
    if (!unavailable) {
      increments.forEach(
          (key, increment) -> now.put(key, counts.merge(key, (long) increment, Long::sum)));
    }
    return now;
  }

  @Override
  public void reset(String key) {
    counts.remove(key);
  }
}
