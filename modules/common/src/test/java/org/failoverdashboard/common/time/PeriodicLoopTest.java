package org.failoverdashboard.common.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeriodicLoopTest implements Time {
  private final List<Long> runs = new ArrayList<>();
  private long nanos = -300;

  @Test
  void keepsItsScheduleAfterAFailureOrASlowRunUntilInterrupted() throws InterruptedException {
    Runnable task =
        () -> {
          runs.add(nanos);
          switch (runs.size()) {
            case 1 -> throw new IllegalStateException("expected by the test");
            case 2 -> nanos += 600;
            default -> Thread.currentThread().interrupt();
          }
        };

    new PeriodicLoop("test", Duration.ofNanos(250), task, this)
        .start(Thread.ofVirtual().factory())
        .join();

    assertThat(runs).containsExactly(-250L, 0L, 750L);
  }

  @Override
  public Instant now() {
    return Instant.EPOCH;
  }

  @Override
  public long nanoTime() {
    return nanos;
  }

  @Override
  public void sleep(Duration duration) {
    nanos += duration.toNanos();
  }
}
