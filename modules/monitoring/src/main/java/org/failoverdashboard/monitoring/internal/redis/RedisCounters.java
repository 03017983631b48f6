package org.failoverdashboard.monitoring.internal.redis;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.sharing.SharedCounters;
import org.redisson.api.RAtomicLong;
import org.redisson.api.RBatch;
import org.redisson.api.RFuture;
import org.redisson.api.RedissonClient;

/**
 * Shared counters in Redis, stored as {@code failover:count:KEY}. After a failure Redis is skipped
 * for a while, so that callers do not keep waiting for timeouts.
 */
final class RedisCounters implements SharedCounters {
  private static final System.Logger LOG = System.getLogger(RedisCounters.class.getName());
  private static final String KEY_PREFIX = "failover:count:";
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(5);

  private final RedissonClient redis;
  private final Time time;
  private volatile boolean lastCallFailed;
  private volatile long failedAtNanos;

  RedisCounters(RedissonClient redis, Time time) {
    this.redis = redis;
    this.time = time;
  }

  @Override
  public OptionalLong add(String key, Duration ttl) {
    if (isPaused()) {
      return OptionalLong.empty();
    }
    try {
      RAtomicLong counter = redis.getAtomicLong(KEY_PREFIX + key);
      long now = counter.incrementAndGet();
      counter.expire(ttl);
      lastCallFailed = false;
      return OptionalLong.of(now);
    } catch (RuntimeException failure) {
      recordFailure(failure);
      return OptionalLong.empty();
    }
  }

  @Override
  public Map<String, Long> addAll(Map<String, Integer> increments, Duration ttl) {
    if (increments.isEmpty() || isPaused()) {
      return Map.of();
    }
    try {
      RBatch batch = redis.createBatch();
      Map<String, RFuture<Long>> countsByKey = new HashMap<>();
      increments.forEach((key, increment) -> {
        countsByKey.put(key, batch.getAtomicLong(KEY_PREFIX + key).addAndGetAsync(increment));
        var _ = batch.getAtomicLong(KEY_PREFIX + key).expireAsync(ttl);
      });
      batch.execute();
      lastCallFailed = false;
      return countsByKey.entrySet().stream()
          .collect(
              Collectors.toMap(
                  Map.Entry::getKey, entry -> entry.getValue().toCompletableFuture().join()));
    } catch (RuntimeException failure) {
      recordFailure(failure);
      return Map.of();
    }
  }

  @Override
  public void reset(String key) {
    if (isPaused()) {
      return;
    }
    try {
      redis.getAtomicLong(KEY_PREFIX + key).delete();
    } catch (RuntimeException failure) {
      recordFailure(failure);
    }
  }

  private boolean isPaused() {
    return lastCallFailed && time.nanoTime() - failedAtNanos < PAUSE_AFTER_FAILURE.toNanos();
  }

  private void recordFailure(RuntimeException failure) {
    lastCallFailed = true;
    failedAtNanos = time.nanoTime();
    LOG.log(System.Logger.Level.DEBUG, "Cannot update a counter in Redis", failure);
  }
}
