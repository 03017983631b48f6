package org.failoverdashboard.common.time;

/** A thread-safe token bucket rate limiter. */
public final class TokenBucket {
  private final double most;
  private final double perNano;
  private double left;
  private long sinceNanos;

  /**
   * @param burst the bucket capacity
   * @param perSecond the refill rate
   * @param nowNanos monotonic time
   */
  public TokenBucket(int burst, double perSecond, long nowNanos) {
    this.most = burst;
    this.perNano = perSecond / 1e9;
    this.left = burst;
    this.sinceNanos = nowNanos;
  }

  /** Takes a token if one is available. */
  public synchronized boolean tryAcquire(long nowNanos) {
    left = Math.min(most, left + Math.max(0, nowNanos - sinceNanos) * perNano);
    sinceNanos = Math.max(sinceNanos, nowNanos);
    if (left < 1) {
      return false;
    }
    left -= 1;
    return true;
  }
}
