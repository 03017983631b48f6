package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.fixtures.ManualTime;
import org.junit.jupiter.api.Test;

class RestartingLoopTest {
  @Test
  void restartsAFailedLoopWithBackoffUntilInterrupted() {
    ManualTime time = new ManualTime();
    long start = time.nanoTime();
    List<Long> runs = new ArrayList<>();
    new RestartingLoop(
            () -> {
              runs.add(Duration.ofNanos(time.nanoTime() - start).toMillis());
              if (runs.size() == 3) {
                throw new InterruptedException();
              }
              throw new IllegalStateException("a driver bug");
            },
            time)
        .run();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(runs).containsExactly(0L, 100L, 300L);
  }
}
