package org.failoverdashboard.embedded;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.failoverdashboard.common.time.Backoff;

/** Starts child servers again after they have exited. */
public final class ServerRestarter implements AutoCloseable {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  private final ScheduledExecutorService scheduler =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("restart-servers").factory());

  /** Checks the server every two seconds. A failure that repeats is logged once. */
  public void watch(String name, BooleanSupplier running, Runnable start, Consumer<String> log) {
    watch(name, running, start, CHECK_INTERVAL, log);
  }

  /** For a server whose start is costly: the wait before a start doubles up to {@code maxDelay}. */
  public void watch(
      String name,
      BooleanSupplier running,
      Runnable start,
      Duration maxDelay,
      Consumer<String> log) {
    AtomicBoolean failing = new AtomicBoolean();
    RestartDelay delay = new RestartDelay(new Backoff(CHECK_INTERVAL, maxDelay));
    Runnable check =
        () -> {
          if (!delay.isDue(running.getAsBoolean(), CHECK_INTERVAL)) {
            return;
          }
          try {
            start.run();
            failing.set(false);
            log.accept(name + " exited unexpectedly and was started again.");
          } catch (RuntimeException failure) {
            if (!failing.getAndSet(true)) {
              log.accept(
                  name
                      + " exited unexpectedly, and starting it will be retried. "
                      + failure.getMessage());
            }
          }
        };
    var _ =
        scheduler.scheduleWithFixedDelay(
            check, CHECK_INTERVAL.toSeconds(), CHECK_INTERVAL.toSeconds(), TimeUnit.SECONDS);
  }

  /** Waits for a start that is in progress, so that the caller can stop the servers. */
  @Override
  public void close() {
    scheduler.close();
  }
}
