package org.failoverdashboard.core.domain;

import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.regions.api.policy.Policy;

/**
 * Decides whether a manual failover needs a second user's approval: it does if the policy requires
 * approvals and data loss cannot be ruled out. Automatic failovers never wait for approval; the
 * policy's data loss limit applies to them.
 */
public final class ApprovalRule {
  /** The rule id of a request that is refused for lack of approval. */
  public static final String RULE = "second-person";

  private ApprovalRule() {}

  /**
   * @param decision the decision on the request
   */
  public static boolean needed(Policy policy, Decision decision) {
    return policy.approvalRequired()
        && mayFailOver(decision.outcome())
        && (decision.loss() == null || decision.loss().isAtRisk());
  }

  /** A request that is refused anyway needs no approval. */
  private static boolean mayFailOver(DecisionOutcome outcome) {
    return switch (outcome) {
      case FAIL_OVER, ASK_WITNESSES -> true;
      case NOTHING, WATCH, ADOPT, FENCE, RELEASE, REFUSE, SWITCH_OVER -> false;
    };
  }

  /** Refuses a request that needed no approval when it was made, but could lose data now. */
  public static Decision refused(Decision decision) {
    DataLoss loss = decision.loss();
    String lossRisk = loss == null ? "the amount is unknown" : loss.describe();
    return new Decision(
        RULE,
        DecisionOutcome.REFUSE,
        "the policy requires a second user's approval, because the failover could now"
            + " lose data: "
            + lossRisk
            + "; request the failover again",
        decision.subject(),
        decision.candidates(),
        loss,
        decision.vetoes(),
        decision.overridden(),
        decision.votes());
  }
}
