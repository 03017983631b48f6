package org.failoverdashboard.monitoring.internal;

import java.time.Duration;
import org.failoverdashboard.common.time.Backoff;
import org.failoverdashboard.common.time.Time;

/** Runs a monitoring loop until it is interrupted, and restarts it with backoff if it fails. */
record RestartingLoop(Loop loop, Time time) implements Runnable {
  private static final System.Logger LOG = System.getLogger(RestartingLoop.class.getName());
  private static final Duration LONGEST_DELAY = Duration.ofSeconds(10);
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), LONGEST_DELAY);

  @FunctionalInterface
  interface Loop {
    void run() throws InterruptedException;
  }

  @Override
  public void run() {
    try {
      int failures = 0;
      while (true) {
        long started = time.nanoTime();
        try {
          loop.run();
          return;
        } catch (RuntimeException | AssertionError | LinkageError failure) {
          failures = time.nanoTime() - started > LONGEST_DELAY.toNanos() ? 1 : failures + 1;
          LOG.log(
              System.Logger.Level.ERROR,
              "Monitoring thread "
                  + Thread.currentThread().getName()
                  + " failed and will be restarted",
              failure);
          time.sleep(BACKOFF.delay(failures));
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
