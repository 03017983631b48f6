package org.failoverdashboard.web.security;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.monitoring.api.sharing.SharedCounts;
import org.failoverdashboard.regions.api.time.Time;

/**
 * A {@link RequestRate} over all instances together. No request waits for Redis: each instance
 * counts by itself, and about once a second tells the others how many it let in, and takes off what
 * they did. While Redis is away each goes on by itself.
 */
final class SharedRate {
  private static final String KEY = "rate:";
  private static final Duration KEPT = Duration.ofMinutes(1);

  /**
   * Who asks more slowly than this part of what is allowed is nobody's affair: so many who ask now
   * and then cost Redis nothing.
   */
  private static final int PART = 20;

  private volatile int perSecond;
  private final RequestRate rate;
  private final SharedCounts counts;
  private final Map<String, Integer> letIn = new ConcurrentHashMap<>();

  /** How many all had let in together when this was last asked. */
  private Map<String, Long> before = Map.of();

  /**
   * @param perSecond 0 for no limit
   */
  SharedRate(int perSecond, SharedCounts counts, Time time) {
    this.perSecond = perSecond;
    this.rate = new RequestRate(perSecond, time);
    this.counts = counts;
  }

  /** From now on as many. */
  void limit(int now) {
    perSecond = now;
    rate.limit(now);
  }

  /** Counts one more request; false when it came too soon. */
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
        rate.took(key.substring(KEY.length()), elsewhere);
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
    // Who was just slowed down here may go on elsewhere.
    for (String key : before.keySet()) {
      if (!rate.rested(key.substring(KEY.length()))) {
        taken.putIfAbsent(key, 0);
      }
    }
    return taken;
  }
}
