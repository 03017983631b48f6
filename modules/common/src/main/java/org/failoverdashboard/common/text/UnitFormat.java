package org.failoverdashboard.common.text;

import java.time.Duration;
import java.util.Locale;

/** Formats durations and byte counts with readable units. */
public final class UnitFormat {
  private static final String[] SIZE_UNITS = {"B", "kB", "MB", "GB", "TB"};
  private static final int KILO = 1024;

  private UnitFormat() {}

  /** 143 ms, 2.5 s, 3 min 20 s, 4 h 5 min, 3 d 4 h. */
  public static String time(Duration duration) {
    if (duration.toMillis() < 1_000) {
      return duration.toMillis() + " ms";
    }
    if (duration.toMinutes() == 0) {
      return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1e3).replace(".0 s", " s");
    }
    if (duration.toHours() == 0) {
      return formatTwoUnits(duration.toMinutes(), "min", duration.toSecondsPart(), "s");
    }
    return duration.toDays() < 2
        ? formatTwoUnits(duration.toHours(), "h", duration.toMinutesPart(), "min")
        : formatTwoUnits(duration.toDays(), "d", duration.toHoursPart(), "h");
  }

  private static String formatTwoUnits(
      long amount, String unit, int remainder, String remainderUnit) {
    return amount + " " + unit + (remainder == 0 ? "" : " " + remainder + " " + remainderUnit);
  }

  /** 1 kB is 1024 bytes, as in PostgreSQL. */
  public static String bytes(long bytes) {
    double amount = bytes;
    int unit = 0;
    while (amount >= KILO && unit < SIZE_UNITS.length - 1) {
      amount /= KILO;
      unit++;
    }
    return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", amount, SIZE_UNITS[unit]);
  }
}
