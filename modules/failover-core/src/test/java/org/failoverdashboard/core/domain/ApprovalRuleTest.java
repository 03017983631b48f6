package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ApprovalRuleTest {
  private static final DataLoss AT_RISK = new DataLoss.AtRisk(0, "no quorum");
  private static final Policy APPROVAL_POLICY =
      Policy.FASTEST.with(PolicyField.APPROVAL_REQUIRED, true);

  @Test
  void approvalIsRequiredWhenDataIsAtRisk() {
    assertThat(ApprovalRule.needed(APPROVAL_POLICY, decision(DecisionOutcome.FAIL_OVER, AT_RISK)))
        .isTrue();
    assertThat(
            ApprovalRule.needed(APPROVAL_POLICY, decision(DecisionOutcome.ASK_WITNESSES, AT_RISK)))
        .isTrue();
  }

  @Test
  void approvalIsRequiredWhenLossIsUnknown() {
    assertThat(ApprovalRule.needed(APPROVAL_POLICY, decision(DecisionOutcome.FAIL_OVER, null)))
        .isTrue();
  }

  @Test
  void approvalIsNotRequiredWithoutLoss() {
    assertThat(
            ApprovalRule.needed(
                APPROVAL_POLICY, decision(DecisionOutcome.FAIL_OVER, new DataLoss.None())))
        .isFalse();
  }

  @Test
  void approvalIsNotRequiredWhenPolicyDisablesIt() {
    assertThat(ApprovalRule.needed(Policy.FASTEST, decision(DecisionOutcome.FAIL_OVER, AT_RISK)))
        .isFalse();
  }

  @ParameterizedTest
  @EnumSource(
      value = DecisionOutcome.class,
      mode = EnumSource.Mode.EXCLUDE,
      names = {"FAIL_OVER", "ASK_WITNESSES"})
  void approvalIsNotRequiredWithoutFailover(DecisionOutcome outcome) {
    assertThat(ApprovalRule.needed(APPROVAL_POLICY, decision(outcome, AT_RISK))).isFalse();
  }

  @Test
  void refusalDescribesDataAtRisk() {
    Decision refusal = ApprovalRule.refused(decision(DecisionOutcome.FAIL_OVER, AT_RISK));

    assertThat(refusal.outcome()).isEqualTo(DecisionOutcome.REFUSE);
    assertThat(refusal.rule()).isEqualTo("second-person");
    assertThat(refusal.reason())
        .contains("an unknown amount of data is at risk: no quorum", "request the failover again");
  }

  private static Decision decision(DecisionOutcome outcome, @Nullable DataLoss loss) {
    return new Decision(
        "a-rule", outcome, "because", null, List.of(), loss, List.of(), List.of(), List.of());
  }
}
