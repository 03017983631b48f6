package org.failoverdashboard.lab;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.failoverdashboard.embedded.Signal;

/** Slows replay as a CPU limit would, by stopping the startup process for most of the time. */
public final class ReplayThrottle implements AutoCloseable {
  private static final long THROTTLE_PERIOD_NANOS = Duration.ofMillis(100).toNanos();

  private final Thread thread;
  private volatile double runFraction;

  /**
   * @param runFraction the fraction of the time in which replay runs
   */
  public ReplayThrottle(LabNode standby, double runFraction) {
    this.runFraction = runFraction;
    long pid =
        SqlClient.on(standby)
            .number("select pid from pg_stat_activity where backend_type = 'startup'");
    ProcessHandle startupProcess = ProcessHandle.of(pid).orElseThrow();
    thread = Thread.ofPlatform().daemon().start(() -> throttle(startupProcess));
  }

  public void setShare(double value) {
    runFraction = value;
  }

  private void throttle(ProcessHandle startupProcess) {
    while (!Thread.currentThread().isInterrupted()) {
      long runNanos = (long) (runFraction * THROTTLE_PERIOD_NANOS);
      Signal.STOP.sendTo(startupProcess);
      LockSupport.parkNanos(THROTTLE_PERIOD_NANOS - runNanos);
      Signal.CONT.sendTo(startupProcess);
      LockSupport.parkNanos(runNanos);
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
