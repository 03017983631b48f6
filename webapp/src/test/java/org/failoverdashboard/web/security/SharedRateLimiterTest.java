package org.failoverdashboard.web.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.fixtures.ManualTime;
import org.junit.jupiter.api.Test;

class SharedRateLimiterTest {
  private static final int RATE_PER_SECOND = 100;
  private static final int ATTEMPTS_PER_SECOND = 300;

  private final ManualTime time = new ManualTime();
  private final CountsOfAll redis = new CountsOfAll();
  private final SharedRateLimiter firstInstance =
      new SharedRateLimiter(RATE_PER_SECOND, redis, time);
  private final SharedRateLimiter secondInstance =
      new SharedRateLimiter(RATE_PER_SECOND, redis, time);

  @Test
  void limitIsSharedAcrossInstances() {
    acceptedDuring(5);

    assertThat(acceptedDuring(10)).isBetween(9 * RATE_PER_SECOND, 11 * RATE_PER_SECOND);
  }

  @Test
  void eachInstanceCountsLocallyWithoutRedis() {
    redis.unavailable = true;
    acceptedDuring(5);

    assertThat(acceptedDuring(10)).isEqualTo(20 * RATE_PER_SECOND);
  }

  @Test
  void changedLimitAppliesImmediately() {
    firstInstance.setLimit(10);

    time.pass(Duration.ofMinutes(1));
    int accepted = 0;
    for (int i = 0; i < ATTEMPTS_PER_SECOND; i++) {
      accepted += firstInstance.allows("jane") ? 1 : 0;
    }
    assertThat(accepted).isEqualTo(20);
  }

  @Test
  void infrequentCallersAreNotWrittenToRedis() {
    firstInstance.allows("jane");
    firstInstance.syncCounts();

    assertThat(redis.counts).isEmpty();
  }

  /** How many of as many as anybody can send were let in, in so many seconds. */
  private int acceptedDuring(int seconds) {
    int accepted = 0;
    for (int second = 0; second < seconds; second++) {
      time.pass(Duration.ofSeconds(1));
      for (int i = 0; i < ATTEMPTS_PER_SECOND; i++) {
        accepted += firstInstance.allows("jane") ? 1 : 0;
        accepted += secondInstance.allows("jane") ? 1 : 0;
      }
      firstInstance.syncCounts();
      secondInstance.syncCounts();
    }
    return accepted;
  }
}
