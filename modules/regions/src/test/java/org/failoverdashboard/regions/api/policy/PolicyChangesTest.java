package org.failoverdashboard.regions.api.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.failoverdashboard.common.errors.InvalidInputException;
import org.junit.jupiter.api.Test;

class PolicyChangesTest {
  private static final Policy ORIGINAL =
      PolicyForm.fastest(77L, 1_000L, 2_000L).over(Policy.DEFAULT);

  @Test
  void policyChangeKeepsOmittedFields() {
    Policy newPolicy = PolicyForm.fastest(0L, null, null).over(ORIGINAL);

    assertThat(newPolicy.maxLossBytes()).isZero();
    assertThat(newPolicy.coolDown()).hasMillis(1_000);
    assertThat(newPolicy.warmUp()).hasMillis(2_000);
    assertThat(PolicyForm.EMPTY.over(ORIGINAL)).isEqualTo(ORIGINAL);
  }

  @Test
  void reportsViolationOnInvalidField() {
    assertThatThrownBy(() -> PolicyForm.fastest(-1L, null, null).over(ORIGINAL))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("policy.max_loss_bytes");
  }
}
