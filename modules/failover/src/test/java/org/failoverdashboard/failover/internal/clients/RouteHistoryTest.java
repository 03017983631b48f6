package org.failoverdashboard.failover.internal.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.failover.api.ClientPaths;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouteHistoryTest {
  private final RouteHistory history = new RouteHistory(Instant.EPOCH);
  private int second;

  /** Records one test each second, and returns whether any of them reported the route as broken. */
  private boolean play(String results) {
    boolean broken = false;
    for (int i = 0; i < results.length(); i++) {
      second++;
      if (results.charAt(i) == '+') {
        history.recordSuccess(Instant.ofEpochSecond(second));
      } else {
        broken |= history.recordFailure(Duration.ofSeconds(second).toNanos());
      }
    }
    return broken;
  }

  @ParameterizedTest
  @CsvSource({"+++-----------, true", "+++-+-++-+-++-, true", "+++------+++------, false"})
  void reportsARouteThatStaysUnreliable(String results, boolean broken) {
    assertThat(play(results)).isEqualTo(broken);
  }

  @Test
  void interruptionEndsWithTheFirstLastingSuccess() {
    play("++++");
    history.reset();
    play("-+-++++");

    assertThat(history.lastInterruption())
        .isEqualTo(
            new ClientPaths.Interruption(Instant.ofEpochSecond(4), Instant.ofEpochSecond(8)));
  }

  @Test
  void interruptionExcludesTheTimeInWhichTheRouteWasNotVerified() {
    play("+++--");
    history.recordUnverified(Instant.ofEpochSecond(5));
    play("+++");

    assertThat(history.lastInterruption())
        .isEqualTo(
            new ClientPaths.Interruption(Instant.ofEpochSecond(5), Instant.ofEpochSecond(6)));
  }
}
