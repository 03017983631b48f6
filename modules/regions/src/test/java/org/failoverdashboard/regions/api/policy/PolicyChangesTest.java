package org.failoverdashboard.regions.api.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.failoverdashboard.common.errors.InvalidInputException;
import org.junit.jupiter.api.Test;

class PolicyChangesTest {
  private static final Policy THEN = PolicyForm.fastest(77L, 1_000L, 2_000L).over(Policy.DEFAULT);

  @Test
  void whatIsNotSaidStays() {
    Policy changed = PolicyForm.fastest(0L, null, null).over(THEN);

    assertThat(changed.maxLossBytes()).isZero();
    assertThat(changed.coolDown()).hasMillis(1_000);
    assertThat(changed.warmUp()).hasMillis(2_000);
    assertThat(PolicyForm.EMPTY.over(THEN)).isEqualTo(THEN);
  }

  @Test
  void whatIsWrongIsSaidOfTheField() {
    assertThatThrownBy(() -> PolicyForm.fastest(-1L, null, null).over(THEN))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("policy.max_loss_bytes");
  }
}
