package org.failoverdashboard.web.live;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Runs blocking WebSocket writes on one platform thread. Virtual threads are not preempted, so a
 * write on one would queue behind the probes and decisions of all clusters.
 *
 * <p>While a browser that does not read blocks that thread, each other write gets a virtual thread.
 */
@Dependent
class SendExecutor implements Executor {
  /** A write that fits into the socket's buffer takes microseconds. */
  private static final Duration BLOCKED_THRESHOLD = Duration.ofMillis(10);

  private final BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
  private final ThreadPoolExecutor sender =
      new ThreadPoolExecutor(
          1,
          1,
          30,
          TimeUnit.SECONDS,
          queue,
          Thread.ofPlatform().daemon().name("live-send").factory()) {
        @Override
        protected void beforeExecute(Thread thread, Runnable write) {
          runningWrite = write;
        }

        @Override
        protected void afterExecute(Runnable write, @Nullable Throwable failure) {
          runningWrite = null;
        }
      };
  private final AtomicBoolean watchdogRunning = new AtomicBoolean();
  private final Time time;
  private volatile @Nullable Runnable runningWrite;
  private volatile @Nullable Runnable blockedWrite;

  @Inject
  SendExecutor(Time time) {
    this.time = time;
    sender.allowCoreThreadTimeOut(true);
  }

  @Override
  public void execute(Runnable write) {
    if (isRunning(blockedWrite)) {
      runSeparately(write);
    } else {
      sender.execute(write);
      startWatchdog();
    }
  }

  private boolean isRunning(@Nullable Runnable write) {
    return write != null && write.equals(runningWrite);
  }

  private void startWatchdog() {
    if (!queue.isEmpty() && watchdogRunning.compareAndSet(false, true)) {
      Thread.ofVirtual().name("live-send-watchdog").start(this::checkProgress);
    }
  }

  private void checkProgress() {
    Runnable before = runningWrite;
    try {
      time.sleep(BLOCKED_THRESHOLD);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    if (isRunning(before)) {
      blockedWrite = before;
      for (Runnable write = queue.poll(); write != null; write = queue.poll()) {
        runSeparately(write);
      }
    }
    watchdogRunning.set(false);
    startWatchdog();
  }

  private static void runSeparately(Runnable write) {
    Thread.ofVirtual().name("push").start(write);
  }
}
