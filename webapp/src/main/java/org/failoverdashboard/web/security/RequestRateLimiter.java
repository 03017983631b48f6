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
  private static final int MOST_REMEMBERED = 100_000;
  private static final Duration FORGOTTEN_AFTER = Duration.ofMinutes(1);
  private static final int BURST_SECONDS = 2;
  private static final double NANOS_PER_SECOND = 1e9;

  private record Bucket(double left, long atNanos, boolean allowed) {}

  private volatile int perSecond;
  private final Time time;
  private final Cache<String, Bucket> buckets;

  /**
   * @param perSecond 0 for no limit
   */
  public RequestRateLimiter(int perSecond, Time time) {
    this.perSecond = perSecond;
    this.time = time;
    this.buckets =
        Caffeine.newBuilder()
            .maximumSize(MOST_REMEMBERED)
            .expireAfterAccess(FORGOTTEN_AFTER)
            .ticker(time::nanoTime)
            .build();
  }

  /** Sets the limit in requests per second. */
  void limit(int now) {
    perSecond = now;
  }

  /** Counts a request; returns false if it exceeds the limit. */
  public boolean allows(String who) {
    if (perSecond == 0) {
      return true;
    }
    Bucket after = buckets.asMap().compute(who, (_, before) -> after(before));
    return after.allowed();
  }

  /**
   * Deducts requests that other instances accepted. This blocks the caller for at most two seconds.
   */
  void deduct(String who, long many) {
    buckets
        .asMap()
        .compute(
            who,
            (_, before) -> {
              Bucket now = filled(before);
              return new Bucket(Math.max(-most(), now.left() - many), now.atNanos(), false);
            });
  }

  /** Returns whether the bucket is full. */
  boolean isFull(String who) {
    return filled(buckets.getIfPresent(who)).left() >= most();
  }

  private Bucket after(@Nullable Bucket before) {
    Bucket now = filled(before);
    return now.left() < 1 ? now : new Bucket(now.left() - 1, now.atNanos(), true);
  }

  private Bucket filled(@Nullable Bucket before) {
    long now = time.nanoTime();
    double left =
        before == null
            ? most()
            : before.left() + (now - before.atNanos()) / NANOS_PER_SECOND * perSecond;
    return new Bucket(Math.min(most(), left), now, false);
  }

  private double most() {
    return (double) perSecond * BURST_SECONDS;
  }
}
