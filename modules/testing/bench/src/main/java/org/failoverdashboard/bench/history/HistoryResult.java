package org.failoverdashboard.bench.history;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import org.failoverdashboard.bench.failover.FailoverBenchResult;
import org.failoverdashboard.common.time.Time;

/**
 * What {@code bench history} measured.
 *
 * @param nodes how many nodes were sampled
 * @param days over how many charts were asked for
 * @param rollUpMs how long adding up one minute or hour of all of them took on average
 * @param verifyMs how long verify-history took over all events
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
record HistoryResult(
    Rate events,
    Rate samples,
    int nodes,
    int days,
    double rollUpMs,
    double verifyMs,
    List<ReadTimes> reads) {
  private static final double TARGET_EVENTS_PER_SECOND = 5_000;
  private static final double TARGET_SAMPLES_PER_SECOND = 50_000;
  static final double PAGE_TARGET_MS = 10;
  private static final double CHART_TARGET_MS = 50;

  /**
   * How fast one kind was written.
   *
   * @param rows how many there were in the end, also those that were there before
   * @param perSecond by the one writer that an observer has, on average
   * @param worstSecond the fewest in any second
   * @param bytesEach on disk, indexes and all, without the WAL
   */
  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  record Rate(long rows, double perSecond, double worstSecond, double bytesEach) {
    static Rate of(List<Double> rates, long rows, long bytes) {
      return new Rate(
          rows,
          rates.stream().mapToDouble(Double::doubleValue).average().orElse(0),
          rates.stream().mapToDouble(Double::doubleValue).min().orElse(0),
          bytes / (double) Math.max(1, rows));
    }
  }

  /** How long a kind of reading took, in ms. */
  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  record ReadTimes(String what, int times, double medianMs, double p95Ms, double maxMs) {
    private static final int READ_COUNT = 100;

    /** Reads it over and over, and times each. */
    static ReadTimes of(String label, Time time, BenchSql.Work read) throws SQLException {
      double[] durationsMs = new double[READ_COUNT];
      for (int i = 0; i < READ_COUNT; i++) {
        long startNanos = time.nanoTime();
        read.run();
        durationsMs[i] = (time.nanoTime() - startNanos) / 1e6;
      }
      return of(label, durationsMs);
    }

    static ReadTimes of(String label, double[] durationsMs) {
      double[] sortedMs = Arrays.stream(durationsMs).sorted().toArray();
      return new ReadTimes(
          label,
          sortedMs.length,
          FailoverBenchResult.percentile(sortedMs, 0.5),
          FailoverBenchResult.percentile(sortedMs, 0.95),
          sortedMs[sortedMs.length - 1]);
    }
  }

  /** Whether everything was as quick as asked. */
  boolean meetsTargets() {
    return events.perSecond() >= TARGET_EVENTS_PER_SECOND
        && samples.perSecond() >= TARGET_SAMPLES_PER_SECOND
        && readsWithinLimit(HistoryTrial.PAGE_LABEL, PAGE_TARGET_MS)
        && readsWithinLimit(HistoryTrial.chartLabel(days), CHART_TARGET_MS);
  }

  private boolean readsWithinLimit(String label, double limitMs) {
    return reads.stream()
        .filter(read -> read.what().equals(label))
        .allMatch(times -> times.p95Ms() <= limitMs);
  }

  String formatTable() {
    StringBuilder table = new StringBuilder();
    appendRate(table, "events", events);
    appendRate(table, "samples", samples);
    table.append(
        "Aggregating one minute of %,d nodes: %.0f ms. verify-history of %,d events: %.0f ms.%n%n"
            .formatted(nodes, rollUpMs, events.rows(), verifyMs));
    table.append(formatTable(reads));
    table.append(
        "Targets: %,.0f events and %,.0f samples a second, p95 of a page %.0f ms and of a chart of %d days %.0f ms: %s%n"
            .formatted(
                TARGET_EVENTS_PER_SECOND,
                TARGET_SAMPLES_PER_SECOND,
                PAGE_TARGET_MS,
                days,
                CHART_TARGET_MS,
                meetsTargets() ? "met" : "MISSED"));
    return table.toString();
  }

  static String formatTable(List<ReadTimes> reads) {
    StringBuilder table = new StringBuilder();
    table.append("%-34s %8s %8s %8s%n".formatted("ms", "median", "p95", "max"));
    for (ReadTimes read : reads) {
      table.append(
          "%-34s %8.1f %8.1f %8.1f%n"
              .formatted(read.what(), read.medianMs(), read.p95Ms(), read.maxMs()));
    }
    return table.toString();
  }

  private static void appendRate(StringBuilder table, String label, Rate rate) {
    table.append(
        "%,d %s: %,.0f a second, %,.0f in the worst second, %.0f bytes each on disk%n"
            .formatted(rate.rows(), label, rate.perSecond(), rate.worstSecond(), rate.bytesEach()));
  }
}
