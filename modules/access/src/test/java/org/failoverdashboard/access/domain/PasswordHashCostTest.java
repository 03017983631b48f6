package org.failoverdashboard.access.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordHashCostTest {
  @Test
  void asRecommendedUnlessSaidOtherwise() {
    assertThat(PasswordHashCost.of(Optional.empty()).iterations()).isEqualTo(210_000);
    assertThat(PasswordHashCost.of(Optional.of("  ")).isCheap()).isFalse();
    assertThat(PasswordHashCost.of(Optional.of(" 1000 ")).iterations()).isEqualTo(1_000);
    assertThat(PasswordHashCost.of(Optional.of("209999")).isCheap()).isTrue();
    assertThat(PasswordHashCost.of(Optional.of("600000")).isCheap()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"999", "5000001", "-1000", "210,000", "many", "99999999999"})
  void whatIsNoNumberOrOutOfBoundsIsRefused(String text) {
    assertThatThrownBy(() -> PasswordHashCost.of(Optional.of(text)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("FAILOVER_PASSWORD_ITERATIONS \"" + text + "\"")
        .hasMessageContaining("from 1000 to 5000000");
  }
}
