package org.failoverdashboard.common.time;

/** A thread-safe token bucket rate limiter. */
public final class TokenBucket {
  private final double capacity;
  private final double tokensPerNano;
  private double left;
  private long sinceNanos;

  /**
   * @param burst the bucket capacity
   * @param perSecond the refill rate
   * @param nowNanos monotonic time
   */
  public TokenBucket(int burst, double perSecond, long nowNanos) {
    this.capacity = burst;
    this.tokensPerNano = perSecond / 1e9;
    this.left = burst;
    this.sinceNanos = nowNanos;
  }

  /** Takes a token if one is available. */
  public synchronized boolean tryAcquire(long nowNanos) {
    left = Math.min(capacity, left + Math.max(0, nowNanos - sinceNanos) * tokensPerNano);
    sinceNanos = Math.max(sinceNanos, nowNanos);
    if (left < 1) {
      return false;
    }
    left -= 1;
    return true;
  }
}
