package org.failoverdashboard.history.internal.playback;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.history.api.HistoryUnavailableException;

/** Limits concurrent memory-intensive history queries, so that they cannot starve a failover. */
public final class HistoryQueryLimiter {
  private final Semaphore semaphore;
  private final Duration timeout;

  /**
   * @param permits how many may at a time
   * @param timeout how long one waits for a place
   */
  public HistoryQueryLimiter(int permits, Duration timeout) {
    this.semaphore = new Semaphore(permits, true);
    this.timeout = timeout;
  }

  /**
   * Does it as soon as there is a place.
   *
   * @throws HistoryUnavailableException when there was none in time, or on an SQL error
   */
  public <T> T with(SqlErrors.Query<T> query) {
    acquirePermit();
    try {
      return HistoryUnavailableException.translate(query);
    } finally {
      semaphore.release();
    }
  }

  private void acquirePermit() {
    try {
      if (semaphore.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new HistoryUnavailableException("Too many history queries are running. Try again later.");
  }
}
