package org.failoverdashboard.access.domain;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PasswordHashCostTest {
  @Test
  void hashWithFewerIterationsThanRecommendedIsCheap() {
    assertThat(new PasswordHashCost(209_999).isCheap()).isTrue();
    assertThat(new PasswordHashCost(210_000).isCheap()).isFalse();
    assertThat(new PasswordHashCost(600_000).isCheap()).isFalse();
  }
}
