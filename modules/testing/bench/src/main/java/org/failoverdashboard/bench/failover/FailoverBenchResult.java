package org.failoverdashboard.bench.failover;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * What {@code bench failover} measured.
 *
 * @param sync whether a commit waits for one standby
 * @param latency whether the regions are as far apart as in the demo
 * @param proxies whether they stand between the servers and everybody
 * @param walSegmentMb size of a WAL segment in MiB
 * @param pg version of the servers
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
public record FailoverBenchResult(
    String scenario,
    String sync,
    String latency,
    String proxies,
    int walSegmentMb,
    String pg,
    List<Run> runs) {
  private static final String ROW_FORMAT = "%-34s %8.1f %8.1f %8.1f %8.1f%n";
  static final String TABLE_HEADER =
      "%-34s %8s %8s %8s %8s%n".formatted("ms", "min", "median", "p95", "max");
  private static final List<String> PHASES =
      List.of("confirmed", "fenced", "promoted", "writable", "published", "streaming_again");

  /**
   * What one failover took, in ms.
   *
   * @param rtoMs from the last commit acknowledged before the blow to the first one after it
   * @param detectMs from the blow until Failover Dashboard had confirmed that the primary is dead;
   *     NaN for a switchover
   * @param promoteMs from there until a standby had left recovery; NaN for a switchover
   * @param lostRows acknowledged rows, to whatever client, that the new primary does not have
   * @param lateCommits what the old primary acknowledged after the new one had acknowledged its
   *     first; more than none means that two nodes accepted writes at once
   * @param phasesMs when each phase of the incident was reached, since its suspicion
   */
  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  record Run(
      double rtoMs,
      double detectMs,
      double promoteMs,
      int lostRows,
      int lateCommits,
      Map<String, Double> phasesMs) {

    String formatLine(int number) {
      return "run %2d: RTO %.1f ms, detected after %.1f ms, promoted in %.1f ms, %d rows lost, %d late commits"
          .formatted(number, rtoMs, detectMs, promoteMs, lostRows, lateCommits);
    }
  }

  /** Minimum, median, 95th percentile and maximum of each figure. */
  String formatTable() {
    StringBuilder table = new StringBuilder(TABLE_HEADER);
    table.append(formatRow("RTO: last to first commit", runs, Run::rtoMs));
    table.append(formatRow("detection: fault to confirmed", runs, Run::detectMs));
    table.append(formatRow("promotion: confirmed to promoted", runs, Run::promoteMs));
    for (String phase : PHASES) {
      table.append(
          formatRow(
              "suspected to " + phase,
              runs,
              run -> run.phasesMs().getOrDefault(phase, Double.NaN)));
    }
    long lostRows = runs.stream().mapToLong(Run::lostRows).sum();
    long lateCommits = runs.stream().mapToLong(Run::lateCommits).sum();
    return table
        + "acknowledged rows lost in %s runs: %s, acknowledged by two nodes at once: %s"
            .formatted(runs.size(), lostRows, lateCommits);
  }

  /** Returns an empty string if no run has the metric. */
  static <T> String formatRow(String name, List<T> runs, ToDoubleFunction<T> metric) {
    double[] sorted = runs.stream().mapToDouble(metric).filter(Double::isFinite).sorted().toArray();
    if (sorted.length == 0) {
      return "";
    }
    return ROW_FORMAT.formatted(
        name, sorted[0], percentile(sorted, 0.5), percentile(sorted, 0.95), percentile(sorted, 1));
  }

  /** The smallest value that at least this share of all values does not exceed. */
  public static double percentile(double[] sorted, double quantile) {
    return sorted[Math.max(0, (int) Math.ceil(quantile * sorted.length) - 1)];
  }
}
