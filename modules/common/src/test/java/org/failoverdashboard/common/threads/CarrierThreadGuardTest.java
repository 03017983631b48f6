package org.failoverdashboard.common.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.failoverdashboard.common.time.PeriodicLoop;
import org.failoverdashboard.common.time.SystemTime;
import org.junit.jupiter.api.Test;

final class CarrierThreadGuardTest {
  private static final CompletableFuture<Boolean> RELEASED = new CompletableFuture<>();

  /** Pins the carrier of every virtual thread that uses it, until it is released. */
  private static final class BlockedClass {
    static {
      RELEASED.join();
    }

    static void use() {}
  }

  @Test
  void runsVirtualThreadsWhileClassInitializationPinsAllCarriers() throws Exception {
    var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    int carriers = scheduler.getParallelism();
    PeriodicLoop guard =
        new PeriodicLoop(
            "guard", CarrierThreadGuard.INTERVAL, new CarrierThreadGuard(), new SystemTime());
    Thread guardThread = Thread.ofPlatform().unstarted(guard);
    try {
      for (int i = 0; i < 20 * carriers; i++) {
        Thread.startVirtualThread(() -> BlockedClass.use());
      }
      Thread probe = Thread.startVirtualThread(() -> {});
      assertThat(probe.join(Duration.ofMillis(300))).as("without the guard").isFalse();

      guardThread.start();

      assertThat(probe.join(Duration.ofMinutes(1))).as("with the guard").isTrue();
    } finally {
      RELEASED.complete(true);
      guardThread.interrupt();
      guardThread.join();
      scheduler.setParallelism(carriers);
    }
  }
}
