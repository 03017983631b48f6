package org.failoverdashboard.common.threads;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * Adds carrier threads while all of them are blocked. Run it periodically on a platform thread.
 *
 * <p>A virtual thread that blocks while it loads or initializes a class pins its carrier, and the
 * JDK adds no other (JEP 491). If the pinned threads wait for a virtual thread, the process
 * deadlocks. That includes platform threads that need the same locks, so moving only the probes to
 * platform threads would not protect them.
 */
public final class CarrierThreadGuard implements Runnable {
  /** Two checks fit well into the shortest unresponsive timeout. */
  public static final Duration INTERVAL = Duration.ofMillis(50);

  private static final Duration NEGLIGIBLE_CPU = Duration.ofNanos(200_000);

  /** The limit of {@code ForkJoinPool}. */
  private static final int MAX_PARALLELISM = 32_767;

  /** More than the initial capacity of a scheduler queue. */
  private static final int WAKE_UP_TASKS = 1_024;

  private final VirtualThreadSchedulerMXBean scheduler =
      ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final int normalParallelism = scheduler.getParallelism();
  private boolean hadQueue;
  private long cpuNanos;

  /** Runs each step once, because no class can be loaded during a deadlock. */
  public CarrierThreadGuard() {
    cpuNanos = carrierCpuNanos();
    resizeScheduler(normalParallelism);
  }

  @Override
  public void run() {
    boolean hasQueue = scheduler.getQueuedVirtualThreadCount() > 0;
    long previousCpuNanos = cpuNanos;
    if (hasQueue) {
      cpuNanos = carrierCpuNanos();
    }
    int mountedThreads = scheduler.getMountedVirtualThreadCount();
    if (hasQueue && hadQueue && Math.abs(cpuNanos - previousCpuNanos) < NEGLIGIBLE_CPU.toNanos()) {
      resizeScheduler(Math.clamp(2L * mountedThreads, normalParallelism, MAX_PARALLELISM));
    } else if (mountedThreads < normalParallelism) {
      scheduler.setParallelism(normalParallelism);
    }
    hadQueue = hasQueue;
  }

  /** The scheduler starts a carrier only when a task enters an empty queue or fills one. */
  private void resizeScheduler(int parallelism) {
    scheduler.setParallelism(parallelism);
    for (int i = 0; i < WAKE_UP_TASKS; i++) {
      Thread.startVirtualThread(() -> {});
    }
  }

  /**
   * CPU time separates blocked carriers from busy ones. A wait for a class initializer looks
   * runnable.
   */
  private long carrierCpuNanos() {
    ThreadGroup rootGroup = Thread.currentThread().getThreadGroup();
    while (rootGroup.getParent() != null) {
      rootGroup = rootGroup.getParent();
    }
    Thread[] allThreads = new Thread[2 * rootGroup.activeCount()];
    int threadCount = rootGroup.enumerate(allThreads);
    long totalNanos = 0;
    for (int i = 0; i < threadCount; i++) {
      if (allThreads[i].getClass().getName().equals("jdk.internal.misc.CarrierThread")) {
        totalNanos += threads.getThreadCpuTime(allThreads[i].threadId());
      }
    }
    return totalNanos;
  }
}
