package org.failoverdashboard.monitoring.internal;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits concurrent non-urgent connection attempts. Otherwise, starting with a thousand nodes would
 * cause so many logins that all would time out and retry.
 *
 * <p>Invariant: a reconnecting monitor never waits here, and every wait is bounded. Unresponsive
 * hosts, which hold a permit until they time out, only slow down startup.
 */
final class ConnectLimiter {
  private static final int MAX_CONCURRENT_CONNECTS = 16;
  private static final Duration MAX_WAIT = Duration.ofSeconds(20);

  private final Semaphore semaphore = new Semaphore(MAX_CONCURRENT_CONNECTS);

  /**
   * Waits a limited time for a permit.
   *
   * @return whether it was acquired; if so, the caller must call {@link #release}
   */
  boolean acquire() throws InterruptedException {
    return semaphore.tryAcquire(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Takes a permit if one is free; if so, the caller must call {@link #release}. */
  boolean tryAcquire() {
    return semaphore.tryAcquire();
  }

  void release() {
    semaphore.release();
  }
}
