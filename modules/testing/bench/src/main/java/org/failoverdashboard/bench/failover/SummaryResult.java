package org.failoverdashboard.bench.failover;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The measurements of {@code bench summary}.
 *
 * @param pg the servers' version
 * @param settings the PostgreSQL settings given with {@code --set}
 */
record SummaryResult(String pg, Map<String, String> settings, List<Row> rows) {
  private static final String ROW_FORMAT = "| %-10s | %-8s | %4s | %10s | %9s | %9s | %5s |%n";

  /**
   * What one failover took, in ms.
   *
   * @param rtoMs from the last commit before the fault to the first one after it
   * @param detectMs from the fault until the failure was confirmed; NaN for a switchover
   * @param lostRows acknowledged rows of any client that the new primary does not have
   * @param lateCommits commits that the former primary acknowledged after the new one's first
   * @param phasesMs when each phase of the incident was reached, since its suspicion
   */
  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  record Run(
      double rtoMs, double detectMs, int lostRows, int lateCommits, Map<String, Double> phasesMs) {}

  /**
   * One scenario under one timing profile.
   *
   * @param floorMs the outages of the bare procedure; empty if the scenario has none
   */
  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  record Row(String scenario, String profile, List<Run> runs, List<Double> floorMs) {
    private String formatRow() {
      List<Double> outagesMs = runs.stream().map(Run::rtoMs).toList();
      return ROW_FORMAT.formatted(
          scenario,
          profile,
          runs.size(),
          Math.round(median(outagesMs)),
          Math.round(Collections.max(outagesMs)),
          floorMs.isEmpty() ? "" : Math.round(median(floorMs)),
          floorMs.isEmpty()
              ? ""
              : String.format(Locale.ROOT, "%.2f", median(outagesMs) / median(floorMs)));
    }
  }

  /** Returns the headline table as Markdown. */
  String formatTable() {
    return ROW_FORMAT.formatted(
            "Scenario", "Profile", "Runs", "Median, ms", "Worst, ms", "Floor, ms", "Ratio")
        + ROW_FORMAT.formatted("", "", "", "", "", "", "").replace(' ', '-')
        + rows.stream().map(Row::formatRow).collect(Collectors.joining());
  }

  int lostRows() {
    return rows.stream().flatMap(row -> row.runs().stream()).mapToInt(Run::lostRows).sum();
  }

  int lateCommits() {
    return rows.stream().flatMap(row -> row.runs().stream()).mapToInt(Run::lateCommits).sum();
  }

  private static double median(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }
}
