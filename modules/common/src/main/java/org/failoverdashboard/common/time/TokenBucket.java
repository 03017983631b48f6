package org.failoverdashboard.common.time;

/** A thread-safe token bucket rate limiter. */
public final class TokenBucket {
  private final double capacity;
  private final double tokensPerNano;
  private double tokens;
  private long lastRefillNanos;

  /**
   * @param burst the bucket capacity
   * @param perSecond the refill rate
   * @param nowNanos monotonic time
   */
  public TokenBucket(int burst, double perSecond, long nowNanos) {
    this.capacity = burst;
    this.tokensPerNano = perSecond / 1e9;
    this.tokens = burst;
    this.lastRefillNanos = nowNanos;
  }

  /** Takes a token if one is available. */
  public synchronized boolean tryAcquire(long nowNanos) {
    tokens = Math.min(capacity, tokens + Math.max(0, nowNanos - lastRefillNanos) * tokensPerNano);
    lastRefillNanos = Math.max(lastRefillNanos, nowNanos);
    if (tokens < 1) {
      return false;
    }
    tokens -= 1;
    return true;
  }
}
