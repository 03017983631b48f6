package org.failoverdashboard.regions.api.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.regions.domain.PolicyValidator;
import org.junit.jupiter.api.Test;

class PolicyChangesTest {
  private static final Policy ORIGINAL =
      PolicyValidator.apply(PolicyForm.fastest(77L, 1_000L, 2_000L), Policy.DEFAULT);

  @Test
  void policyChangeKeepsOmittedFields() {
    Policy newPolicy = PolicyValidator.apply(PolicyForm.fastest(0L, null, null), ORIGINAL);

    assertThat(newPolicy.maxLossBytes()).isZero();
    assertThat(newPolicy.coolDown()).hasMillis(1_000);
    assertThat(newPolicy.warmUp()).hasMillis(2_000);
    assertThat(PolicyValidator.apply(PolicyForm.EMPTY, ORIGINAL)).isEqualTo(ORIGINAL);
  }

  @Test
  void reportsViolationOnInvalidField() {
    assertThatThrownBy(() -> PolicyValidator.apply(PolicyForm.fastest(-1L, null, null), ORIGINAL))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("policy.max_loss_bytes");
  }
}
