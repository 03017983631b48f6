package org.failoverdashboard.bench.failover;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * What {@code bench region} measured.
 *
 * @param clusters how many, each of two nodes
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
record RegionResult(int clusters, List<Event> events) {
  static final String REGION_LOST = "lost";

  /** What a planned move may cost each cluster. */
  private static final int MAX_PLANNED_OUTAGE_MS = 300;

  /** So long after the loss of its region the last cluster may be served again. */
  private static final int MAX_RECOVERY_MS = 5_000;

  private static final String ROW_FORMAT = "%-14s %10s %10s %10s %14s %14s %10s%n";

  /**
   * What happened to the region.
   *
   * @param what a word
   * @param outages of each cluster
   */
  record Event(String what, List<Outage> outages) {
    private double[] sortedValues(ToDoubleFunction<Outage> metric) {
      return outages.stream().mapToDouble(metric).sorted().toArray();
    }

    private double maxValue(ToDoubleFunction<Outage> metric) {
      return outages.stream().mapToDouble(metric).max().orElse(0);
    }

    int lostRows() {
      return outages.stream().mapToInt(Outage::lostRows).sum();
    }

    String formatLine() {
      double[] outagesMs = sortedValues(Outage::withoutWritesMs);
      return "%s: %d clusters without writes for %.0f ms (median), %.0f ms at worst; %d rows lost"
          .formatted(
              what,
              outages.size(),
              FailoverBenchResult.percentile(outagesMs, 0.5),
              maxValue(Outage::withoutWritesMs),
              lostRows());
    }
  }

  /**
   * What a cluster went through.
   *
   * @param withoutWritesMs from the last commit on the old primary to the first on the new one
   * @param otherwiseMs the longest wait between two commits on the same node
   * @param servedAfterMs from the order, or the loss, to the first commit on the new primary
   * @param lostRows acknowledged rows that the new primary does not have
   * @param phasesMs when each phase of its incident was reached, since that began
   */
  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  record Outage(
      String cluster,
      double withoutWritesMs,
      double otherwiseMs,
      double servedAfterMs,
      int lostRows,
      Map<String, Double> phasesMs) {}

  /**
   * The goals that were missed, each in a sentence. A region that is really lost may take rows with
   * it that no standby had yet; an order may not.
   */
  List<String> missedGoals() {
    List<String> missedGoals = new ArrayList<>();
    for (Event event : events) {
      if (event.what().equals(REGION_LOST)) {
        double maxRecoveryMs = event.maxValue(Outage::servedAfterMs);
        if (maxRecoveryMs > MAX_RECOVERY_MS) {
          missedGoals.add(
              "The last cluster was served %.0f ms after the loss, and not within %d ms."
                  .formatted(maxRecoveryMs, MAX_RECOVERY_MS));
        }
        continue;
      }
      double longestOutageMs = event.maxValue(Outage::withoutWritesMs);
      if (longestOutageMs > MAX_PLANNED_OUTAGE_MS) {
        missedGoals.add(
            "Region %s: a cluster was without writes for %.0f ms, and not for %d ms at most."
                .formatted(event.what(), longestOutageMs, MAX_PLANNED_OUTAGE_MS));
      }
      if (event.lostRows() > 0) {
        missedGoals.add(
            "Region %s: %d acknowledged rows were lost.".formatted(event.what(), event.lostRows()));
      }
    }
    return missedGoals;
  }

  String formatTable() {
    StringBuilder table = new StringBuilder();
    table.append(
        ROW_FORMAT.formatted(
            "the region",
            "min",
            "median",
            "worst, ms",
            "otherwise, ms",
            "all after, ms",
            "rows lost"));
    for (Event event : events) {
      double[] outagesMs = event.sortedValues(Outage::withoutWritesMs);
      table.append(
          ROW_FORMAT.formatted(
              event.what(),
              Math.round(outagesMs[0]),
              Math.round(FailoverBenchResult.percentile(outagesMs, 0.5)),
              Math.round(event.maxValue(Outage::withoutWritesMs)),
              Math.round(event.maxValue(Outage::otherwiseMs)),
              Math.round(event.maxValue(Outage::servedAfterMs)),
              event.lostRows()));
    }
    return table.toString();
  }
}
