package org.failoverdashboard.web.security;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConcurrencyLimiterTest {
  private final ConcurrencyLimiter concurrencyLimiter = new ConcurrencyLimiter(3, 2);

  @Test
  void oneClientAddressCannotExhaustConcurrencyLimit() {
    assertThat(concurrencyLimiter.tryAcquire("10.0.0.1")).isTrue();
    assertThat(concurrencyLimiter.tryAcquire("10.0.0.1")).isTrue();
    assertThat(concurrencyLimiter.tryAcquire("10.0.0.1")).isFalse();
    assertThat(concurrencyLimiter.tryAcquire("10.0.0.2")).isTrue();
  }

  @Test
  void enforcesTotalConcurrencyLimit() {
    concurrencyLimiter.tryAcquire("10.0.0.1");
    concurrencyLimiter.tryAcquire("10.0.0.2");
    concurrencyLimiter.tryAcquire("10.0.0.3");

    assertThat(concurrencyLimiter.tryAcquire("10.0.0.4")).isFalse();
    concurrencyLimiter.release("10.0.0.2");
    assertThat(concurrencyLimiter.tryAcquire("10.0.0.4")).isTrue();
  }
}
