package org.failoverdashboard.bench.live;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.failoverdashboard.bench.Histogram;
import org.failoverdashboard.bench.live.LiveBench.Part;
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

  void state(String part, String what, double value, String unit) {
    figures.add(new Figure(part, what, value, unit, null));
  }

  void ask(String part, String what, double value, String unit, double atMost) {
    figures.add(new Figure(part, what, value, unit, atMost));
  }

  /** How often something happened that must not. */
  void none(String part, String what, long count) {
    ask(part, what, (double) count, "", 0);
  }

  /** The percentiles of some times, in ms; the 99th, or the 95th, is asked to be at most that. */
  void times(String part, String what, Histogram spread, double asked, double atMostMs) {
    state(part, what + ", median", spread.ms(0.5), "ms");
    ask(part, what + ", p" + Math.round(asked * 100), spread.ms(asked), "ms", atMostMs);
    state(part, what + ", worst", spread.ms(1), "ms");
  }

  Result result(int regions) {
    return new Result(regions, Runtime.getRuntime().availableProcessors(), List.copyOf(figures));
  }

  /** Every figure on a line, and which of them miss what was asked for. */
  String table() {
    return table(figures);
  }

  /** The figures of one part, each on a line. */
  String table(Part part) {
    return table(figures.stream().filter(it -> it.part().equals(part.word())).toList());
  }

  private static String table(List<Figure> some) {
    StringBuilder table = new StringBuilder();
    for (Figure figure : some) {
      String bound =
          figure.atMost() == null
              ? ""
              : String.format(
                  Locale.ROOT,
                  "at most %s  %s",
                  number(figure.atMost()),
                  figure.met() ? "met" : "MISSED");
      String line =
          String.format(
              Locale.ROOT,
              "%-7s %-52s %12s %-6s %s",
              figure.part(),
              figure.what(),
              number(figure.value()),
              figure.unit(),
              bound);
      table.append(line.stripTrailing()).append(System.lineSeparator());
    }
    return table.toString();
  }

  private static String number(double value) {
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
    boolean met() {
      return atMost == null || value <= atMost;
    }
  }
}
