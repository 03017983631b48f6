package org.failoverdashboard.regions.internal;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.failoverdashboard.common.ControlDatabaseException;

/**
 * Limits the connections that inventory edits use. An edit holds its connection while it waits for
 * the edit lock, so a burst would exhaust the pool that the leader lease and failovers also need.
 */
final class EditLimiter {
  static final int MAX_CONCURRENT = 3;

  private final Semaphore permits = new Semaphore(MAX_CONCURRENT, true);
  private final Duration maxWait;

  EditLimiter(Duration maxWait) {
    this.maxWait = maxWait;
  }

  <T> T run(Supplier<T> transaction) {
    if (!acquirePermit()) {
      throw new ControlDatabaseException(
          "The control database is busy with other inventory changes. This change was not saved. Try again.");
    }
    try {
      return transaction.get();
    } finally {
      permits.release();
    }
  }

  private boolean acquirePermit() {
    try {
      return permits.tryAcquire(maxWait.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
