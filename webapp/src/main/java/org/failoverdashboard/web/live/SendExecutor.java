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
  private final ThreadPoolExecutor senderPool =
      new ThreadPoolExecutor(
          1,
          1,
          30,
          TimeUnit.SECONDS,
          queue,
          Thread.ofPlatform().daemon().name("live-send").factory()) {
        @Override
        protected void beforeExecute(Thread thread, Runnable writeTask) {
          runningWrite = writeTask;
        }

        @Override
        protected void afterExecute(Runnable writeTask, @Nullable Throwable failure) {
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
    senderPool.allowCoreThreadTimeOut(true);
  }

  @Override
  public void execute(Runnable writeTask) {
    if (isRunning(blockedWrite)) {
      runSeparately(writeTask);
    } else {
      senderPool.execute(writeTask);
      startWatchdog();
    }
  }

  private boolean isRunning(@Nullable Runnable writeTask) {
    return writeTask != null && writeTask.equals(runningWrite);
  }

  private void startWatchdog() {
    if (!queue.isEmpty() && watchdogRunning.compareAndSet(false, true)) {
      Thread.ofVirtual().name("live-send-watchdog").start(this::checkProgress);
    }
  }

  private void checkProgress() {
    Runnable previousWrite = runningWrite;
    try {
      time.sleep(BLOCKED_THRESHOLD);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    if (isRunning(previousWrite)) {
      blockedWrite = previousWrite;
      for (Runnable writeTask = queue.poll(); writeTask != null; writeTask = queue.poll()) {
        runSeparately(writeTask);
      }
    }
    watchdogRunning.set(false);
    startWatchdog();
  }

  private static void runSeparately(Runnable writeTask) {
    Thread.ofVirtual().name("push").start(writeTask);
  }
}
