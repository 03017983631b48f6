package org.failoverdashboard.common.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.tasks.PeriodicTaskRunner;
import org.failoverdashboard.common.time.SystemTime;
import org.junit.jupiter.api.Test;

final class CarrierThreadGuardTest {
  private static final CompletableFuture<Boolean> RELEASED = new CompletableFuture<>();

  /** Pins the carrier of every virtual thread that uses it, until it is released. */
  private static final class BlockedClass {
    static {
      RELEASED.join();
    }

    static void triggerInitialization() {}
  }

  @Test
  void runsVirtualThreadsWhileClassInitializationPinsAllCarriers() throws Exception {
    var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    int carriers = scheduler.getParallelism();
    PeriodicTask task =
        new PeriodicTask("guard", CarrierThreadGuard.INTERVAL, new CarrierThreadGuard()::run);
    AtomicBoolean enabled = new AtomicBoolean();
    Thread guardThread =
        new PeriodicTaskRunner(task.when(enabled::get), new SystemTime())
            .startLoop(Thread.ofPlatform().factory());
    try {
      for (int i = 0; i < 20 * carriers; i++) {
        Thread.startVirtualThread(() -> BlockedClass.triggerInitialization());
      }
      Thread probe = Thread.startVirtualThread(() -> {});
      assertThat(probe.join(Duration.ofMillis(300))).as("without the guard").isFalse();

      enabled.set(true);

      assertThat(probe.join(Duration.ofMinutes(1))).as("with the guard").isTrue();
    } finally {
      RELEASED.complete(true);
      guardThread.interrupt();
      guardThread.join();
      scheduler.setParallelism(carriers);
    }
  }
}
