package org.failoverdashboard.web.security;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.failoverdashboard.monitoring.api.sharing.SharedCounters;

/** What all instances counted, as Redis keeps it, or nothing while it is away. */
final class CountsOfAll implements SharedCounters {
  final Map<String, Long> counts = new HashMap<>();
  boolean away;

  @Override
  public OptionalLong add(String key, Duration keptFor) {
    return away ? OptionalLong.empty() : OptionalLong.of(counts.merge(key, 1L, Long::sum));
  }

  @Override
  public Map<String, Long> addAll(Map<String, Integer> more, Duration keptFor) {
    Map<String, Long> now = new HashMap<>();
    if (!away) {
      more.forEach((key, many) -> now.put(key, counts.merge(key, (long) many, Long::sum)));
    }
    return now;
  }

  @Override
  public void reset(String key) {
    counts.remove(key);
  }
}
