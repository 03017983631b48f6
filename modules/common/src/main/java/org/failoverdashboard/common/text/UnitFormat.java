package org.failoverdashboard.common.text;

import java.time.Duration;
import java.util.Locale;

/** Formats durations and byte counts with readable units. */
public final class UnitFormat {
  private static final String[] UNITS = {"B", "kB", "MB", "GB", "TB"};
  private static final int KILO = 1024;

  private UnitFormat() {}

  /** 143 ms, 2.5 s, 3 min 20 s, 4 h 5 min, 3 d 4 h. */
  public static String time(Duration span) {
    if (span.toMillis() < 1_000) {
      return span.toMillis() + " ms";
    }
    if (span.toMinutes() == 0) {
      return String.format(Locale.ROOT, "%.1f s", span.toMillis() / 1e3).replace(".0 s", " s");
    }
    if (span.toHours() == 0) {
      return both(span.toMinutes(), "min", span.toSecondsPart(), "s");
    }
    return span.toDays() < 2
        ? both(span.toHours(), "h", span.toMinutesPart(), "min")
        : both(span.toDays(), "d", span.toHoursPart(), "h");
  }

  private static String both(long many, String unit, int rest, String smaller) {
    return many + " " + unit + (rest == 0 ? "" : " " + rest + " " + smaller);
  }

  /** 1 kB is 1024 bytes, as in PostgreSQL. */
  public static String bytes(long bytes) {
    double amount = bytes;
    int unit = 0;
    while (amount >= KILO && unit < UNITS.length - 1) {
      amount /= KILO;
      unit++;
    }
    return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", amount, UNITS[unit]);
  }
}
