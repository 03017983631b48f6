package org.failoverdashboard.web.security;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * A token bucket rate limiter per user, API key or anonymous IP address. It allows bursts of two
 * seconds.
 */
public final class RequestRateLimiter {
  private static final int MAX_CACHE_SIZE = 100_000;
  private static final Duration IDLE_EXPIRY = Duration.ofMinutes(1);
  private static final int BURST_SECONDS = 2;
  private static final double NANOS_PER_SECOND = 1e9;

  private record Bucket(double left, long atNanos, boolean allowed) {}

  private volatile int ratePerSecond;
  private final Time time;
  private final Cache<String, Bucket> buckets;

  /**
   * @param ratePerSecond 0 for no limit
   */
  public RequestRateLimiter(int ratePerSecond, Time time) {
    this.ratePerSecond = ratePerSecond;
    this.time = time;
    this.buckets =
        Caffeine.newBuilder()
            .maximumSize(MAX_CACHE_SIZE)
            .expireAfterAccess(IDLE_EXPIRY)
            .ticker(time::nanoTime)
            .build();
  }

  /** Sets the limit in requests per second. */
  void setLimit(int now) {
    ratePerSecond = now;
  }

  /** Counts a request; returns false if it exceeds the limit. */
  public boolean allows(String caller) {
    if (ratePerSecond == 0) {
      return true;
    }
    Bucket updatedBucket = buckets.asMap().compute(caller, (_, before) -> takeToken(before));
    return updatedBucket.allowed();
  }

  /**
   * Deducts requests that other instances accepted. This blocks the caller for at most two seconds.
   */
  void deduct(String caller, long count) {
    buckets
        .asMap()
        .compute(
            caller,
            (_, before) -> {
              Bucket now = refill(before);
              return new Bucket(Math.max(-capacity(), now.left() - count), now.atNanos(), false);
            });
  }

  /** Returns whether the bucket is full. */
  boolean isFull(String caller) {
    return refill(buckets.getIfPresent(caller)).left() >= capacity();
  }

  private Bucket takeToken(@Nullable Bucket before) {
    Bucket now = refill(before);
    return now.left() < 1 ? now : new Bucket(now.left() - 1, now.atNanos(), true);
  }

  private Bucket refill(@Nullable Bucket before) {
    long now = time.nanoTime();
    double tokensLeft =
        before == null
            ? capacity()
            : before.left() + (now - before.atNanos()) / NANOS_PER_SECOND * ratePerSecond;
    return new Bucket(Math.min(capacity(), tokensLeft), now, false);
  }

  private double capacity() {
    return (double) ratePerSecond * BURST_SECONDS;
  }
}
