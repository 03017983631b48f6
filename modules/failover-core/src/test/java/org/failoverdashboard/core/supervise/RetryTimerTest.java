package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.core.TestCluster;
import org.junit.jupiter.api.Test;

class RetryTimerTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private final RetryTimer retry = new RetryTimer(fixture);

  @Test
  void allowsTheFirstAttemptAtOnce() {
    assertThat(retry.isBackingOff()).isFalse();
  }

  @Test
  void doublesTheDelayUpToFiveSeconds() {
    for (int seconds : new int[] {1, 2, 4, 5, 5}) {
      retry.backOff();
      assertBacksOffFor(Duration.ofSeconds(seconds));
    }
  }

  @Test
  void keepsTheMaximumDelayAfterARollback() {
    retry.backOffToMax();
    assertBacksOffFor(Duration.ofSeconds(5));

    retry.backOff();
    assertBacksOffFor(Duration.ofSeconds(5));
  }

  @Test
  void resetRestoresTheInitialDelay() {
    retry.backOff();
    retry.backOff();

    retry.reset();
    assertThat(retry.isBackingOff()).isFalse();

    retry.backOff();
    assertBacksOffFor(Duration.ofSeconds(1));
  }

  private void assertBacksOffFor(Duration delay) {
    fixture.advance(delay.minusNanos(1));
    assertThat(retry.isBackingOff()).as("1 ns before %s", delay).isTrue();
    fixture.advance(Duration.ofNanos(1));
    assertThat(retry.isBackingOff()).as("after %s", delay).isFalse();
  }
}
