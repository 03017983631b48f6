package org.failoverdashboard.monitoring.api.links;

import org.jspecify.annotations.Nullable;

/**
 * The measurements of one or more paths during the last 40 seconds.
 *
 * @param ongoing whether probes were still slow or failing in the last 10 seconds
 * @param roundTripMs the median; null if no probe succeeded
 * @param p95Ms the 95th percentile; null if no probe succeeded
 * @param normalMs the normal median; null until it is learned
 * @param slowShare the share of slow samples, 0 to 1
 * @param failedShare the share of samples without a response, 0 to 1
 */
public record LinkStatistics(
    LinkState state,
    boolean ongoing,
    int samples,
    @Nullable Double roundTripMs,
    @Nullable Double p95Ms,
    @Nullable Double normalMs,
    double slowShare,
    double failedShare) {
  public double badShare() {
    return slowShare + failedShare;
  }
}
