package org.failoverdashboard.history.api.charts;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.monitoring.api.views.LagStages;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * A downsampled time series of one node's metrics.
 *
 * @param instance the instance that took the samples; null if the node was never sampled
 * @param level the coarsest resolution used
 * @param stepMs the interval that one point covers
 * @param points in chronological order; intervals without samples are omitted
 */
public record Chart(
    NodeId node,
    @Nullable String instance,
    SampleResolution level,
    Instant from,
    Instant to,
    long stepMs,
    List<Point> points) {

  /**
   * The aggregated metrics of one interval. A metric is null if it was unknown throughout.
   *
   * @param at the start of the interval
   * @param availability the fraction of samples in which the node was usable
   * @param lagStages the lag by stage when the lag was highest; null unless requested and recorded
   */
  public record Point(
      Instant at,
      long samples,
      double availability,
      @Nullable Band lagBytes,
      @Nullable Band lagMs,
      @Nullable Band latencyMs,
      @Nullable Band walRate,
      @Nullable LagStages lagStages) {}

  /**
   * Statistics of one metric in an interval. Minimum and maximum are exact.
   *
   * @param p95 exact for raw samples; otherwise the highest p95 of the rollups in the interval
   */
  public record Band(double min, double mean, double max, double p95) {}

  public Chart {
    points = List.copyOf(points);
  }
}
