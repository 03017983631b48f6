package org.failoverdashboard.bench.live;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.failoverdashboard.bench.Histogram;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.bench.live.LiveBench.Part;
import org.failoverdashboard.launcher.CommandContext;
import org.jspecify.annotations.Nullable;

/** Collects benchmark measurements in order. Not thread-safe. */
final class Measurements {
  private final List<Figure> figures = new ArrayList<>();

  /**
   * The result as it is written.
   *
   * @param regions each with one node
   * @param cores of the machine, which the load shares with Failover Dashboard
   */
  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  record Result(int regions, int cores, List<Figure> figures) {}

  void recordValue(String section, String label, double value, String unit) {
    figures.add(new Figure(section, label, value, unit, null));
  }

  void recordWithLimit(String section, String label, double value, String unit, double limit) {
    figures.add(new Figure(section, label, value, unit, limit));
  }

  /** How often something happened that must not. */
  void expectZero(String section, String label, long count) {
    recordWithLimit(section, label, (double) count, "", 0);
  }

  /** The percentiles of some times, in ms; the 99th, or the 95th, is asked to be at most that. */
  void recordPercentiles(
      String section, String label, Histogram histogram, double quantile, double limitMs) {
    recordValue(section, label + ", median", histogram.ms(0.5), "ms");
    recordWithLimit(
        section, label + ", p" + Math.round(quantile * 100), histogram.ms(quantile), "ms", limitMs);
    recordValue(section, label + ", worst", histogram.ms(1), "ms");
  }

  Result result(int regions) {
    return new Result(regions, Runtime.getRuntime().availableProcessors(), List.copyOf(figures));
  }

  /** Writes the result file and prints the table. */
  void report(CommandContext context, String name, int regions) {
    ResultFile.report(context, name, result(regions), "\n" + formatTable());
  }

  /** Every figure on a line, and which of them miss what was asked for. */
  String formatTable() {
    return formatTable(figures);
  }

  /** The figures of one part, each on a line. */
  String formatTable(Part part) {
    return formatTable(figures.stream().filter(it -> it.part().equals(part.label())).toList());
  }

  private static String formatTable(List<Figure> selectedFigures) {
    StringBuilder table = new StringBuilder();
    for (Figure figure : selectedFigures) {
      String limitText =
          figure.atMost() == null
              ? ""
              : "at most "
                  + formatNumber(figure.atMost())
                  + (figure.isMet() ? "  met" : "  MISSED");
      String line =
          "%-7s %-52s %12s %-6s %s"
              .formatted(
                  figure.part(),
                  figure.what(),
                  formatNumber(figure.value()),
                  figure.unit(),
                  limitText);
      table.append(line.stripTrailing()).append(System.lineSeparator());
    }
    return table.toString();
  }

  private static String formatNumber(double value) {
    return value == Math.rint(value) && Math.abs(value) < 1e12
        ? String.format(Locale.ROOT, "%d", (long) value)
        : String.format(Locale.ROOT, "%.1f", value);
  }

  /**
   * One measured value.
   *
   * @param part of the benchmark
   * @param atMost what was asked for; null where the value is only stated
   */
  record Figure(String part, String what, double value, String unit, @Nullable Double atMost) {

    /** Whether it is what was asked for; true where nothing was. */
    boolean isMet() {
      return atMost == null || value <= atMost;
    }
  }
}
