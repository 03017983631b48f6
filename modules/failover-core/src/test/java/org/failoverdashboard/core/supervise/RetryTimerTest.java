package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.core.TestCluster;
import org.junit.jupiter.api.Test;

class RetryTimerTest {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
  private final RetryTimer retry = new RetryTimer(room);

  @Test
  void allowsTheFirstAttemptAtOnce() {
    assertThat(retry.tooSoon()).isFalse();
  }

  @Test
  void doublesTheDelayUpToFiveSeconds() {
    for (int seconds : new int[] {1, 2, 4, 5, 5}) {
      retry.backOff();
      assertLasts(Duration.ofSeconds(seconds));
    }
  }

  @Test
  void keepsTheMaximumDelayAfterARollback() {
    retry.backOffToMax();
    assertLasts(Duration.ofSeconds(5));

    retry.backOff();
    assertLasts(Duration.ofSeconds(5));
  }

  @Test
  void resetRestoresTheInitialDelay() {
    retry.backOff();
    retry.backOff();

    retry.reset();
    assertThat(retry.tooSoon()).isFalse();

    retry.backOff();
    assertLasts(Duration.ofSeconds(1));
  }

  private void assertLasts(Duration pause) {
    room.advance(pause.minusNanos(1));
    assertThat(retry.tooSoon()).as("1 ns before %s", pause).isTrue();
    room.advance(Duration.ofNanos(1));
    assertThat(retry.tooSoon()).as("after %s", pause).isFalse();
  }
}
