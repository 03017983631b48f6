package org.failoverdashboard.web.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.fixtures.ManualTime;
import org.junit.jupiter.api.Test;

class RequestRateLimiterTest {
  private final ManualTime time = new ManualTime();

  @Test
  void allowsTwoSecondBurstThenSteadyRate() {
    RequestRateLimiter rate = new RequestRateLimiter(10, time);

    assertThat(countAllowed(rate, "jane", 30)).isEqualTo(20);
    assertThat(countAllowed(rate, "joan", 30)).isEqualTo(20);

    time.pass(Duration.ofSeconds(1));
    assertThat(countAllowed(rate, "jane", 30)).isEqualTo(10);
  }

  @Test
  void zeroLimitAllowsAllRequests() {
    assertThat(countAllowed(new RequestRateLimiter(0, time), "jane", 10_000)).isEqualTo(10_000);
  }

  private static long countAllowed(RequestRateLimiter rate, String caller, int requests) {
    long allowed = 0;
    for (int i = 0; i < requests; i++) {
      allowed += rate.allows(caller) ? 1 : 0;
    }
    return allowed;
  }
}
