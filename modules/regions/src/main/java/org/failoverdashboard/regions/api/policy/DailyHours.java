package org.failoverdashboard.regions.api.policy;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.regex.Pattern;

/** The same hours of every day, in UTC: {@code 02:00-04:00}, or over midnight. */
public record DailyHours(LocalTime from, LocalTime to) {
  private static final String TIME = "([01]\\d|2[0-3]):[0-5]\\d";
  private static final Pattern FORM = Pattern.compile(TIME + "-" + TIME);
  private static final Duration DAY = Duration.ofDays(1);

  /** Empty where a text says no such hours. */
  public static Optional<DailyHours> of(String text) {
    if (!FORM.matcher(text).matches()) {
      return Optional.empty();
    }
    String[] times = text.split("-", -1);
    DailyHours hours = new DailyHours(LocalTime.parse(times[0]), LocalTime.parse(times[1]));
    return Optional.of(hours).filter(it -> !it.length().isZero());
  }

  public Duration length() {
    Duration length = Duration.between(from, to);
    return length.isNegative() ? length.plus(DAY) : length;
  }

  /** When those begin that have not ended at that moment. */
  public Instant beginning(Instant now) {
    Instant today =
        now.atOffset(ZoneOffset.UTC).toLocalDate().atTime(from).toInstant(ZoneOffset.UTC);
    Instant before = today.minus(DAY);
    if (now.isBefore(before.plus(length()))) {
      return before;
    }
    return now.isBefore(today.plus(length())) ? today : today.plus(DAY);
  }
}
