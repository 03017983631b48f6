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
  private static final String KEY_PREFIX = "rate:";
  private static final Duration COUNTER_TTL = Duration.ofMinutes(1);

  /** Callers below this fraction of the limit are not shared, so light use causes no Redis load. */
  private static final int SHARE_THRESHOLD_DIVISOR = 20;

  private volatile int ratePerSecond;
  private final RequestRateLimiter rate;
  private final SharedCounters counters;
  private final Map<String, Integer> acceptedCounts = new ConcurrentHashMap<>();

  /** The totals of all instances at the last exchange. */
  private Map<String, Long> previousTotals = Map.of();

  /**
   * @param ratePerSecond 0 for no limit
   */
  SharedRateLimiter(int ratePerSecond, SharedCounters counters, Time time) {
    this.ratePerSecond = ratePerSecond;
    this.rate = new RequestRateLimiter(ratePerSecond, time);
    this.counters = counters;
  }

  /** Sets the limit in requests per second. */
  void setLimit(int now) {
    ratePerSecond = now;
    rate.setLimit(now);
  }

  /** Counts a request; returns false if it exceeds the limit. */
  boolean allows(String caller) {
    boolean allowed = rate.allows(caller);
    if (allowed && ratePerSecond > 0) {
      acceptedCounts.merge(caller, 1, Integer::sum);
    }
    return allowed;
  }

  /** To be called every second; may wait for Redis. */
  synchronized void syncCounts() {
    Map<String, Integer> localCounts = drainCounts();
    Map<String, Long> now = counters.addAll(localCounts, COUNTER_TTL);
    now.forEach((key, total) -> {
      Long previousTotal = previousTotals.get(key);
      long remoteCount =
          previousTotal == null ? 0 : total - previousTotal - localCounts.getOrDefault(key, 0);
      if (remoteCount > 0) {
        rate.deduct(key.substring(KEY_PREFIX.length()), remoteCount);
      }
    });
    previousTotals = now;
  }

  private Map<String, Integer> drainCounts() {
    Map<String, Integer> drainedCounts = new HashMap<>();
    for (String caller : List.copyOf(acceptedCounts.keySet())) {
      Integer acceptedCount = acceptedCounts.remove(caller);
      if (acceptedCount != null && acceptedCount * SHARE_THRESHOLD_DIVISOR >= ratePerSecond) {
        drainedCounts.put(KEY_PREFIX + caller, acceptedCount);
      }
    }
    // A caller that was throttled here may continue on another instance.
    for (String key : previousTotals.keySet()) {
      if (!rate.isFull(key.substring(KEY_PREFIX.length()))) {
        drainedCounts.putIfAbsent(key, 0);
      }
    }
    return drainedCounts;
  }
}
