package org.failoverdashboard.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.failoverdashboard.common.time.Backoff;
import org.junit.jupiter.api.Test;

class RestartDelayTest {
  private final RestartDelay delay =
      new RestartDelay(new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(10)));

  @Test
  void waitsLongerAfterEachCrashUntilTheServerStaysUp() {
    assertThat(IntStream.of(1, 1, 1, 1, 1, 5).map(this::secondsUntilRestart))
        .containsExactly(2, 4, 8, 10, 10, 2);
  }

  private int secondsUntilRestart(int uptimeMinutes) {
    assertThat(delay.isDue(true, Duration.ofMinutes(uptimeMinutes))).isFalse();
    int seconds = 1;
    while (!delay.isDue(false, Duration.ofSeconds(1))) {
      seconds++;
    }
    return seconds;
  }
}
