package org.failoverdashboard.launcher;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.failoverdashboard.embedded.ChildProcessLauncher;

/** Runs cleanup once when the JVM receives Ctrl-C or a termination signal. */
public final class ShutdownHook {
  private static final AtomicBoolean SHUTDOWN_STARTED = new AtomicBoolean();

  private ShutdownHook() {}

  /** Registers a cleanup task. */
  public static void register(String name, Runnable cleanup) {
    ChildProcessLauncher.onShutdown(
        name,
        () -> {
          SHUTDOWN_STARTED.set(true);
          cleanup.run();
        });
  }

  /** Whether shutdown has started. */
  static boolean isShuttingDown() {
    return SHUTDOWN_STARTED.get();
  }

  /** Blocks until the process is terminated. */
  static void await() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
