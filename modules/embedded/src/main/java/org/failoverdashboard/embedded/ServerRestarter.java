package org.failoverdashboard.embedded;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Starts child servers again after they have exited. */
public final class ServerRestarter implements AutoCloseable {
  private final ScheduledExecutorService scheduler =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("restart-servers").factory());

  /** Checks the server every two seconds. A failure that repeats is logged once. */
  public void watch(String name, BooleanSupplier running, Runnable start, Consumer<String> log) {
    AtomicBoolean failing = new AtomicBoolean();
    Runnable check =
        () -> {
          if (running.getAsBoolean()) {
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
    var _ = scheduler.scheduleWithFixedDelay(check, 2, 2, TimeUnit.SECONDS);
  }

  /** Waits for a start that is in progress, so that the caller can stop the servers. */
  @Override
  public void close() {
    scheduler.close();
  }
}
