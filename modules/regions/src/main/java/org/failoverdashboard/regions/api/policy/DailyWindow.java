package org.failoverdashboard.regions.api.policy;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.regex.Pattern;

/** A daily time window in UTC, such as {@code 02:00-04:00}. It may span midnight. */
public record DailyWindow(LocalTime from, LocalTime to) {
  private static final String TIME_REGEX = "([01]\\d|2[0-3]):[0-5]\\d";
  private static final Pattern WINDOW_PATTERN = Pattern.compile(TIME_REGEX + "-" + TIME_REGEX);
  private static final Duration DAY = Duration.ofDays(1);

  /** Parses a window. Returns empty if the text is not a valid one. */
  public static Optional<DailyWindow> of(String text) {
    if (!WINDOW_PATTERN.matcher(text).matches()) {
      return Optional.empty();
    }
    String[] times = text.split("-", -1);
    DailyWindow window = new DailyWindow(LocalTime.parse(times[0]), LocalTime.parse(times[1]));
    return Optional.of(window).filter(it -> !it.length().isZero());
  }

  public Duration length() {
    Duration length = Duration.between(from, to);
    return length.isNegative() ? length.plus(DAY) : length;
  }

  /** Returns the start of the current window, or of the next one. */
  public Instant beginning(Instant now) {
    Instant startToday =
        now.atOffset(ZoneOffset.UTC).toLocalDate().atTime(from).toInstant(ZoneOffset.UTC);
    Instant startYesterday = startToday.minus(DAY);
    if (now.isBefore(startYesterday.plus(length()))) {
      return startYesterday;
    }
    return now.isBefore(startToday.plus(length())) ? startToday : startToday.plus(DAY);
  }
}
