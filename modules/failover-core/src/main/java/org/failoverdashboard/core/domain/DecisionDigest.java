package org.failoverdashboard.core.domain;

import java.util.Arrays;
import java.util.List;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.OperationBlocker;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/**
 * Digests what a user relies on when confirming a decision. It omits WAL positions, sizes and
 * times, and the sentences that quote them, because they change with every write.
 */
public final class DecisionDigest {
  private DecisionDigest() {}

  /**
   * @param target the requested target; null for the best standby
   */
  public static String of(
      Cluster cluster, String action, @Nullable String target, Decision decision) {
    return PreviewDigest.of(
        Arrays.asList(
            action,
            target,
            cluster.id(),
            cluster.term(),
            cluster.primary(),
            decision.outcome(),
            effect(decision),
            OperationBlockers.of(decision).stream().map(OperationBlocker::id).sorted().toList()));
  }

  /** Returns the nodes that the decision affects, and whether it can lose data. */
  public static List<?> effect(Decision decision) {
    return switch (decision.outcome()) {
      // The standby with the most WAL is promoted, and equal standbys take turns at that.
      case FAIL_OVER -> List.of(eligibleNames(decision), DataLoss.category(decision.loss()));
      // The reason names the nodes that are fenced, and only positions that no longer move.
      case ADOPT -> Arrays.asList(decision.subject(), decision.reason());
      case SWITCH_OVER, RELEASE, FENCE ->
          Arrays.asList(decision.subject(), DataLoss.category(decision.loss()));
      case NOTHING, WATCH, ASK_WITNESSES, REFUSE -> List.of();
    };
  }

  private static List<String> eligibleNames(Decision decision) {
    return decision.candidates().stream()
        .filter(PromotionCandidate::eligible)
        .map(candidate -> candidate.node().name())
        .sorted()
        .toList();
  }
}
