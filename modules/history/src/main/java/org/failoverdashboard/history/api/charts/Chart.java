package org.failoverdashboard.history.api.charts;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * A downsampled time series of one node's metrics.
 *
 * @param observer the instance that took the samples; null if the node was never sampled
 * @param level the coarsest resolution used
 * @param stepMs the interval that one point covers
 * @param points in chronological order; intervals without samples are omitted
 */
public record Chart(
    NodeId node,
    @Nullable String observer,
    SampleLevel level,
    Instant from,
    Instant to,
    long stepMs,
    List<Point> points) {

  /**
   * What happened from {@code at} on, for one step.
   *
   * @param samples how many it was made from
   * @param availability the share of them that found the node usable, 0 to 1
   * @param lagBytes null when it was not known during the whole step; so for the others
   */
  public record Point(
      Instant at,
      long samples,
      double availability,
      @Nullable Band lagBytes,
      @Nullable Band lagMs,
      @Nullable Band latencyMs,
      @Nullable Band walRate) {}

  /**
   * The values of a step. Least and greatest are exact, so that no spike is lost.
   *
   * @param p95 exact where the point was made from raw samples; else the greatest of those of the
   *     minutes or hours in it, so at least about as high as the exact one
   */
  public record Band(double min, double mean, double max, double p95) {}

  public Chart {
    points = List.copyOf(points);
  }
}
