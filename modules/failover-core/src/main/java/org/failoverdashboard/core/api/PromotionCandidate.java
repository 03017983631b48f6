package org.failoverdashboard.core.api;

import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * A standby that is considered for promotion.
 *
 * @param position the end of its WAL
 * @param synchronous whether it counts toward the primary's synchronous commits
 * @param blockedBy why it must not be promoted; null if it is eligible
 * @param heldUpBy a clause that says what would delay its promotion; null if nothing is known
 */
public record PromotionCandidate(
    Node node,
    Lsn position,
    int timeline,
    boolean synchronous,
    @Nullable String blockedBy,
    @Nullable String heldUpBy) {
  public boolean eligible() {
    return blockedBy == null;
  }

  /** Returns a copy that is ineligible for the given reason, or eligible if the reason is null. */
  public PromotionCandidate withBlocker(@Nullable String reason) {
    return new PromotionCandidate(node, position, timeline, synchronous, reason, heldUpBy);
  }
}
