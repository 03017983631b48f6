package org.failoverdashboard.lab;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.failoverdashboard.embedded.Signal;

/** Slows replay as a CPU limit would, by stopping the startup process for most of the time. */
public final class ReplayThrottle implements AutoCloseable {
  private static final long PERIOD_NANOS = Duration.ofMillis(100).toNanos();

  private final Thread thread;
  private volatile double share;

  /**
   * @param share the fraction of the time in which replay runs
   */
  public ReplayThrottle(LabNode standby, double share) {
    this.share = share;
    long pid =
        SqlClient.on(standby)
            .number("select pid from pg_stat_activity where backend_type = 'startup'");
    ProcessHandle startup = ProcessHandle.of(pid).orElseThrow();
    thread = Thread.ofPlatform().daemon().start(() -> throttle(startup));
  }

  public void setShare(double value) {
    share = value;
  }

  private void throttle(ProcessHandle startup) {
    while (!Thread.currentThread().isInterrupted()) {
      long runNanos = (long) (share * PERIOD_NANOS);
      Signal.STOP.sendTo(startup);
      LockSupport.parkNanos(PERIOD_NANOS - runNanos);
      Signal.CONT.sendTo(startup);
      LockSupport.parkNanos(runNanos);
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
