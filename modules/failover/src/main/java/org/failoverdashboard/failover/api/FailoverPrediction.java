package org.failoverdashboard.failover.api;

import java.util.List;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.PromotionForecast;
import org.failoverdashboard.monitoring.api.views.ReplayBacklog;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/**
 * The predicted decision for one cluster in a failure scenario.
 *
 * @param losesPrimary whether the scenario includes the primary
 * @param writesWait a clause on why commits would block for lack of standbys; null if they would
 *     not
 * @param replayBacklogs those that the failover may wait for
 */
public record FailoverPrediction(
    Cluster cluster,
    boolean losesPrimary,
    PromotionForecast forecast,
    @Nullable String writesWait,
    List<ReplayBacklog> replayBacklogs) {
  public Decision decision() {
    return forecast.decision();
  }
}
