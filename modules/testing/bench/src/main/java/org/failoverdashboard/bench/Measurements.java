package org.failoverdashboard.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.failoverdashboard.launcher.CommandContext;

/** Collects benchmark measurements in order. Not thread-safe. */
public final class Measurements {
  private final List<Figure> figures = new ArrayList<>();

  /**
   * One measured value.
   *
   * @param part of the benchmark
   * @param target empty where the value is only reported
   */
  public record Figure(
      String part, String what, double value, String unit, String target, boolean met) {
    String formatLine() {
      String verdict = target.isEmpty() ? "" : target + (met ? "  met" : "  MISSED");
      return "%-8s %-52s %12s %-6s %s".formatted(part, what, formatNumber(value), unit, verdict);
    }
  }

  /**
   * The result as it is written.
   *
   * @param cores of the machine, which the load shares with Failover Dashboard
   */
  record Result(int cores, List<Figure> figures) {}

  public void recordValue(String section, String label, double value, String unit) {
    figures.add(new Figure(section, label, value, unit, "", true));
  }

  public void recordWithLimit(
      String section, String label, double value, String unit, double limit) {
    String target = "at most " + formatNumber(limit);
    figures.add(new Figure(section, label, value, unit, target, value <= limit));
  }

  public void recordWithMinimum(
      String section, String label, double value, String unit, double minimum) {
    String target = "at least " + formatNumber(minimum);
    figures.add(new Figure(section, label, value, unit, target, value >= minimum));
  }

  /** How often something happened that must not. */
  public void expectZero(String section, String label, long count) {
    recordWithLimit(section, label, (double) count, "", 0);
  }

  /** Records the median, the worst, and the percentile that has a limit. */
  public void recordPercentiles(
      String section, String label, Histogram micros, int percentile, double limitMs) {
    recordValue(section, label + ", median", millis(micros, 50), "ms");
    recordWithLimit(section, label + ", p" + percentile, millis(micros, percentile), "ms", limitMs);
    recordValue(section, label + ", worst", millis(micros, 100), "ms");
  }

  /** NaN if nothing was measured, so that the target counts as missed. */
  private static double millis(Histogram micros, int percentile) {
    return micros.getTotalCount() == 0 ? Double.NaN : micros.getValueAtPercentile(percentile) / 1e3;
  }

  public List<Figure> figures() {
    return List.copyOf(figures);
  }

  public boolean meetsTargets() {
    return figures.stream().allMatch(Figure::met);
  }

  /** Writes the result file and prints the table. */
  public void report(CommandContext context, String name) {
    Result result = new Result(Runtime.getRuntime().availableProcessors(), figures);
    ResultFile.report(context, name, result, "\n" + formatTable());
  }

  public String formatTable() {
    return figures.stream()
        .map(figure -> figure.formatLine().stripTrailing() + "\n")
        .collect(Collectors.joining());
  }

  private static String formatNumber(double value) {
    return String.format(Locale.ROOT, value == Math.rint(value) ? "%.0f" : "%.1f", value);
  }
}
