package org.failoverdashboard.web.security;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.sharing.SharedCounters;

/**
 * Applies one request rate limit across all instances. Requests never wait for Redis: each instance
 * counts locally and exchanges its counts about once a second. While Redis is unavailable, each
 * instance limits on its own.
 */
final class SharedRateLimiter {
  private static final String KEY = "rate:";
  private static final Duration KEPT = Duration.ofMinutes(1);

  /** Callers below this fraction of the limit are not shared, so light use causes no Redis load. */
  private static final int PART = 20;

  private volatile int perSecond;
  private final RequestRateLimiter rate;
  private final SharedCounters counts;
  private final Map<String, Integer> letIn = new ConcurrentHashMap<>();

  /** The totals of all instances at the last exchange. */
  private Map<String, Long> before = Map.of();

  /**
   * @param perSecond 0 for no limit
   */
  SharedRateLimiter(int perSecond, SharedCounters counts, Time time) {
    this.perSecond = perSecond;
    this.rate = new RequestRateLimiter(perSecond, time);
    this.counts = counts;
  }

  /** Sets the limit in requests per second. */
  void limit(int now) {
    perSecond = now;
    rate.limit(now);
  }

  /** Counts a request; returns false if it exceeds the limit. */
  boolean allows(String who) {
    boolean allowed = rate.allows(who);
    if (allowed && perSecond > 0) {
      letIn.merge(who, 1, Integer::sum);
    }
    return allowed;
  }

  /** To be called every second; may wait for Redis. */
  synchronized void share() {
    Map<String, Integer> here = taken();
    Map<String, Long> now = counts.addAll(here, KEPT);
    now.forEach((key, all) -> {
      Long known = before.get(key);
      long elsewhere = known == null ? 0 : all - known - here.getOrDefault(key, 0);
      if (elsewhere > 0) {
        rate.deduct(key.substring(KEY.length()), elsewhere);
      }
    });
    before = now;
  }

  private Map<String, Integer> taken() {
    Map<String, Integer> taken = new HashMap<>();
    for (String who : List.copyOf(letIn.keySet())) {
      Integer many = letIn.remove(who);
      if (many != null && many * PART >= perSecond) {
        taken.put(KEY + who, many);
      }
    }
    // A caller that was throttled here may continue on another instance.
    for (String key : before.keySet()) {
      if (!rate.isFull(key.substring(KEY.length()))) {
        taken.putIfAbsent(key, 0);
      }
    }
    return taken;
  }
}
