package org.failoverdashboard.access.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordHashCostTest {
  @Test
  void fewerIterationsThanRecommendedAreCheap() {
    assertThat(new PasswordHashCost(209_999).isCheap()).isTrue();
    assertThat(new PasswordHashCost(210_000).isCheap()).isFalse();
    assertThat(new PasswordHashCost(600_000).isCheap()).isFalse();
  }
}
