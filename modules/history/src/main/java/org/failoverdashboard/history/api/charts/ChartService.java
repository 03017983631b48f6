package org.failoverdashboard.history.api.charts;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Queries node metrics over time. */
public interface ChartService {
  int MAX_POINTS = 5_000;
  int MAX_ANNOTATIONS = 100;

  /**
   * Returns the chart of a node.
   *
   * @param instanceName the sampling instance; null prefers this instance
   * @param from before {@code to}
   * @param points the maximum, 1 to {@link #MAX_POINTS}
   * @throws HistoryUnavailableException if the control database is unavailable
   */
  default Chart chart(
      NodeId node, @Nullable String instanceName, Instant from, Instant to, int points) {
    return chart(node, instanceName, from, to, points, false);
  }

  /** Also returns the lag by stage on request, which costs one more row read per point. */
  Chart chart(
      NodeId node,
      @Nullable String instanceName,
      Instant from,
      Instant to,
      int points,
      boolean withStages);

  /**
   * A node's normal latency at one hour of the day: the median of the p95 values of seven days.
   *
   * @param latency of this instance's probes
   * @param commit of write probes; null with fewer than three days of data
   */
  record LatencyBaseline(Duration latency, @Nullable Duration commit) {}

  /**
   * Returns the baselines for the current hour, for nodes sampled on at least three of the last
   * seven days.
   *
   * @throws HistoryUnavailableException if the control database is unavailable
   */
  Map<NodeId, LatencyBaseline> latencyBaselines(Instant now);

  /**
   * Returns when a node's lag began to exceed the limit; empty if it is within the limit or has no
   * recent samples.
   *
   * @throws HistoryUnavailableException if the control database is unavailable
   */
  Optional<LagOnset> lagOnset(NodeId node, Duration limit);

  /**
   * Returns the latest {@link #MAX_ANNOTATIONS} annotations in the range, oldest first.
   *
   * @throws HistoryUnavailableException if the control database is unavailable
   */
  List<ChartAnnotation> marks(String cluster, Instant from, Instant to);

  /**
   * The start of a standby's current lag.
   *
   * @param since the first minute above the limit
   * @param atLeast true if the lag may have begun before the oldest sample checked
   */
  record LagOnset(Instant since, boolean atLeast) {}
}
