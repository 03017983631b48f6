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
 * @param drawback its most harmful readiness finding; null if it has none
 * @param inPrimaryRegion whether it is in the region of the primary that it would replace
 */
public record PromotionCandidate(
    Node node,
    Lsn position,
    int timeline,
    boolean synchronous,
    @Nullable String blockedBy,
    @Nullable String heldUpBy,
    @Nullable Drawback drawback,
    boolean inPrimaryRegion) {
  /** The blocker of a standby that would be eligible as the named target of a request. */
  public static final String NEEDS_APPROVAL = "is promoted only on approval, as the named target";

  public boolean awaitsApproval() {
    return NEEDS_APPROVAL.equals(blockedBy);
  }

  /** Returns 0 without a drawback, and a higher number for a more harmful one. */
  public int harmRank() {
    return drawback == null ? 0 : drawback.harm().ordinal() + 1;
  }

  public boolean eligible() {
    return blockedBy == null;
  }

  /** Returns a copy that is ineligible for the given reason, or eligible if the reason is null. */
  public PromotionCandidate withBlocker(@Nullable String reason) {
    return new PromotionCandidate(
        node, position, timeline, synchronous, reason, heldUpBy, drawback, inPrimaryRegion);
  }
}
