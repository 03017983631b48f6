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
final class Sluice {
  private static final int PLACES = 16;
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final Semaphore places = new Semaphore(PLACES);

  /**
   * Waits a limited time for a permit.
   *
   * @return whether it was acquired; if so, the caller must call {@link #leave}
   */
  boolean enter() throws InterruptedException {
    return places.tryAcquire(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Takes a permit if one is free; if so, the caller must call {@link #leave}. */
  boolean enterNow() {
    return places.tryAcquire();
  }

  void leave() {
    places.release();
  }
}
