package org.failoverdashboard.failover.api;

import java.time.Duration;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/**
 * What would be done about a cluster.
 *
 * @param losesPrimary the primary is among what would be lost
 * @param actsIn after how long it would be failed over though it is refused now; null where only a
 *     person ends that, or nothing forbids it
 * @param writesWait why no write would be confirmed then for want of standbys, a clause; null where
 *     enough are left, or nobody leads
 */
public record Explanation(
    Cluster cluster,
    boolean losesPrimary,
    Decision decision,
    @Nullable Duration actsIn,
    @Nullable String writesWait) {
  /** At once or a little later, and without a person. */
  public boolean failsOver() {
    return decision.outcome() == Outcome.FAIL_OVER || actsIn != null;
  }
}
