package org.failoverdashboard.failover.api;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.monitoring.api.views.ReplayBacklog;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/**
 * The predicted decision for one cluster in a failure scenario.
 *
 * @param losesPrimary whether the scenario includes the primary
 * @param actsIn the delay before the automatic failover; null if it is immediate or needs an
 *     operator
 * @param writesWait a clause on why commits would block for lack of standbys; null if they would
 *     not
 * @param replayBacklogs those that the failover may wait for
 */
public record FailoverPrediction(
    Cluster cluster,
    boolean losesPrimary,
    Decision decision,
    @Nullable Duration actsIn,
    @Nullable String writesWait,
    List<ReplayBacklog> replayBacklogs) {
  /** Returns whether the cluster fails over automatically, at once or after a delay. */
  public boolean failsOver() {
    return decision.outcome() == DecisionOutcome.FAIL_OVER || actsIn != null;
  }
}
