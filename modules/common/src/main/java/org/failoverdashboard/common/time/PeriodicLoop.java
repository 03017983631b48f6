package org.failoverdashboard.common.time;

import java.time.Duration;
import java.util.concurrent.ThreadFactory;

/**
 * Repeats a short task until its thread is interrupted. Use it for tasks that run several times a
 * second, where an EJB timer call costs more than the task.
 *
 * <p>Runs start at multiples of the interval, so that all loops share one CPU wake-up. Missed runs
 * are skipped.
 */
public record PeriodicLoop(String name, Duration interval, Runnable task, Time time)
    implements Runnable {
  private static final System.Logger LOG = System.getLogger(PeriodicLoop.class.getName());

  /** Starts the loop on its own thread, and returns that thread. */
  public Thread start(ThreadFactory threads) {
    Thread thread = threads.newThread(this);
    thread.setName(name);
    thread.start();
    return thread;
  }

  @Override
  public void run() {
    while (!Thread.currentThread().isInterrupted()) {
      try {
        time.sleep(interval.minusNanos(Math.floorMod(time.nanoTime(), interval.toNanos())));
        task.run();
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
      } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError failure) {
        LOG.log(System.Logger.Level.ERROR, "Task " + name + " failed and will be retried", failure);
      }
    }
  }
}
