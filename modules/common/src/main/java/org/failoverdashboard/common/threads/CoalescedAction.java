package org.failoverdashboard.common.threads;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs an action once for all callers that wait for it at the same time.
 *
 * <p>Invariant: {@link #run} returns only after a run that began during the call.
 */
public final class CoalescedAction implements Runnable {
  private final Runnable action;
  private final AtomicLong startedRuns = new AtomicLong();

  public CoalescedAction(Runnable action) {
    this.action = action;
  }

  @Override
  public void run() {
    long runsBefore = startedRuns.get();
    synchronized (this) {
      if (startedRuns.compareAndSet(runsBefore, runsBefore + 1)) {
        action.run();
      }
    }
  }
}
