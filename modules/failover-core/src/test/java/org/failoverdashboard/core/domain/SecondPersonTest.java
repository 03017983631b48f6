package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Loss;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SecondPersonTest {
  private static final Loss AT_RISK = new Loss.AtRisk(0, "no quorum");
  private static final Policy ASKS = Policy.FASTEST.with(PolicyField.APPROVAL_REQUIRED, true);

  @Test
  void approvalIsRequiredWhenDataIsAtRisk() {
    assertThat(SecondPerson.needed(ASKS, decision(Outcome.FAIL_OVER, AT_RISK))).isTrue();
    assertThat(SecondPerson.needed(ASKS, decision(Outcome.ASK_WITNESSES, AT_RISK))).isTrue();
  }

  @Test
  void approvalIsRequiredWhenLossIsUnknown() {
    assertThat(SecondPerson.needed(ASKS, decision(Outcome.FAIL_OVER, null))).isTrue();
  }

  @Test
  void approvalIsNotRequiredWithoutLoss() {
    assertThat(SecondPerson.needed(ASKS, decision(Outcome.FAIL_OVER, new Loss.None()))).isFalse();
  }

  @Test
  void approvalIsNotRequiredWhenPolicyDisablesIt() {
    assertThat(SecondPerson.needed(Policy.FASTEST, decision(Outcome.FAIL_OVER, AT_RISK))).isFalse();
  }

  @ParameterizedTest
  @EnumSource(
      value = Outcome.class,
      mode = EnumSource.Mode.EXCLUDE,
      names = {"FAIL_OVER", "ASK_WITNESSES"})
  void approvalIsNotRequiredWithoutFailover(Outcome outcome) {
    assertThat(SecondPerson.needed(ASKS, decision(outcome, AT_RISK))).isFalse();
  }

  @Test
  void refusalDescribesDataAtRisk() {
    Decision refused = SecondPerson.refused(decision(Outcome.FAIL_OVER, AT_RISK));

    assertThat(refused.outcome()).isEqualTo(Outcome.REFUSE);
    assertThat(refused.rule()).isEqualTo("second-person");
    assertThat(refused.reason())
        .contains("an unknown amount of data is at risk: no quorum", "request the failover again");
  }

  private static Decision decision(Outcome outcome, @Nullable Loss loss) {
    return new Decision(
        "a-rule", outcome, "because", null, List.of(), loss, List.of(), List.of(), List.of());
  }
}
