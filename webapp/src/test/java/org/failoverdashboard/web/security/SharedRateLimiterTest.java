package org.failoverdashboard.web.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.fixtures.ManualTime;
import org.junit.jupiter.api.Test;

class SharedRateLimiterTest {
  private static final int A_SECOND = 100;
  private static final int TRIED = 300;

  private final ManualTime time = new ManualTime();
  private final CountsOfAll redis = new CountsOfAll();
  private final SharedRateLimiter here = new SharedRateLimiter(A_SECOND, redis, time);
  private final SharedRateLimiter there = new SharedRateLimiter(A_SECOND, redis, time);

  @Test
  void whoAsksTwoInstancesIsLetInNoMoreOftenThanAtOne() {
    seconds(5);

    assertThat(seconds(10)).isBetween(9 * A_SECOND, 11 * A_SECOND);
  }

  @Test
  void withoutRedisEachCountsByItself() {
    redis.away = true;
    seconds(5);

    assertThat(seconds(10)).isEqualTo(20 * A_SECOND);
  }

  @Test
  void aChangedLimitCountsAtOnce() {
    here.limit(10);

    time.pass(Duration.ofMinutes(1));
    int letIn = 0;
    for (int i = 0; i < TRIED; i++) {
      letIn += here.allows("jane") ? 1 : 0;
    }
    assertThat(letIn).isEqualTo(20);
  }

  @Test
  void whoAsksNowAndThenCostsRedisNothing() {
    here.allows("jane");
    here.share();

    assertThat(redis.counts).isEmpty();
  }

  /** How many of as many as anybody can send were let in, in so many seconds. */
  private int seconds(int many) {
    int letIn = 0;
    for (int second = 0; second < many; second++) {
      time.pass(Duration.ofSeconds(1));
      for (int i = 0; i < TRIED; i++) {
        letIn += here.allows("jane") ? 1 : 0;
        letIn += there.allows("jane") ? 1 : 0;
      }
      here.share();
      there.share();
    }
    return letIn;
  }
}
