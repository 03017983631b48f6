package org.failoverdashboard.core.api;

import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * A node that might become the primary.
 *
 * @param position the end of the WAL it holds
 * @param synchronous it counts for the primary's synchronous commits
 * @param blockedBy why it may not be promoted; null when it may
 * @param heldUpBy what would keep it in recovery when promoted, a clause; null when nothing is
 *     known to
 */
public record Candidate(
    Node node,
    Lsn position,
    int timeline,
    boolean synchronous,
    @Nullable String blockedBy,
    @Nullable String heldUpBy) {
  public boolean eligible() {
    return blockedBy == null;
  }

  /** This candidate, that may not be promoted for that reason; null when it may. */
  public Candidate barred(@Nullable String why) {
    return new Candidate(node, position, timeline, synchronous, why, heldUpBy);
  }
}
