package org.failoverdashboard.history.api.incidents;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Availability and recovery statistics of clusters over a time range.
 *
 * @param complete false if the range had too many incidents to include all
 * @param clusters sorted by name
 */
public record ReliabilityReport(
    Instant from, Instant to, boolean complete, List<ClusterReliability> clusters) {

  /**
   * The statistics of one cluster.
   *
   * @param objective the target availability, 0 to 1
   * @param availability the fraction of the monitored time in which it accepted writes; 1 if there
   *     is no such time
   * @param monitoredMs the part of the range in which the cluster was monitored
   * @param downtimeMs overlapping incidents count once
   * @param budgetMs the allowed downtime in the monitored time
   * @param budgetLeftMs negative if exceeded
   * @param mttrMs the mean duration of ended unplanned incidents, if any
   * @param rtoMs of failovers, switchovers and drills, if any; likewise {@code rpoBytes}
   * @param byCause counts by incident kind, with {@code RECOVERED} for a primary that returned
   */
  public record ClusterReliability(
      String cluster,
      double objective,
      double availability,
      long monitoredMs,
      long downtimeMs,
      long budgetMs,
      long budgetLeftMs,
      int incidents,
      @Nullable Long mttrMs,
      @Nullable Distribution rtoMs,
      @Nullable Distribution rpoBytes,
      Map<String, Integer> byCause) {}

  /**
   * How a figure is spread over incidents, by the nearest rank: each is one that happened.
   *
   * @param count of how many
   */
  public record Distribution(int count, long p50, long p95, long max) {}

  /** Reliability of the clusters whose names are wanted. */
  public ReliabilityReport of(Predicate<String> clusterFilter) {
    return new ReliabilityReport(
        from,
        to,
        complete,
        clusters.stream()
            .filter(reliability -> clusterFilter.test(reliability.cluster()))
            .toList());
  }

  public ReliabilityReport {
    clusters = List.copyOf(clusters);
  }
}
