package org.failoverdashboard.client.commands;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.regex.Pattern;
import org.failoverdashboard.client.ClientException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Parses durations and times on the command line. */
final class TimeArguments {
  private static final Pattern DURATION_PATTERN = Pattern.compile("([1-9]\\d{0,5})([smhd])");

  private TimeArguments() {}

  static final class DurationConverter implements CommandLine.ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      if (!DURATION_PATTERN.matcher(text).matches()) {
        throw new CommandLine.TypeConversionException(
            "expected a duration such as 30s, 15m, 2h or 1d");
      }
      return Duration.parse((text.endsWith("d") ? "P" : "PT") + text);
    }
  }

  /**
   * Accepts a timestamp or a duration from now. The offset is required, because clusters span time
   * zones.
   */
  static Instant parseFutureTime(String option, String text, Instant now) {
    if (DURATION_PATTERN.matcher(text).matches()) {
      return now.plus(new DurationConverter().convert(text)).truncatedTo(ChronoUnit.SECONDS);
    }
    try {
      Instant time = OffsetDateTime.parse(text.replace(' ', 'T')).toInstant();
      if (time.isAfter(now)) {
        return time;
      }
      throw ClientException.usage(option + " must be in the future, but is " + time);
    } catch (DateTimeParseException e) {
      throw ClientException.usage(
          option
              + " must be a duration such as 2h, or a time with an offset such as 2030-01-31T22:00Z, not "
              + text,
          e);
    }
  }

  /** Also accepts a timestamp as psql and the server log print it. */
  static Instant parseTime(String option, String text) {
    try {
      return OffsetDateTime.parse(
              text.strip()
                  .replaceFirst(" +", "T")
                  .replaceFirst(" *(UTC|GMT)$", "Z")
                  .replaceFirst("(T[\\d:.]+) *([+-]\\d\\d):?(\\d\\d)?$", "$1$2:$3")
                  .replaceFirst(":$", ":00"))
          .toInstant();
    } catch (DateTimeParseException e) {
      throw ClientException.usage(
          option
              + " must be a time with an offset, such as '2030-01-31 09:30+01' or 2030-01-31T08:30Z, not "
              + text,
          e);
    }
  }

  /** Parses an optional {@code --until} into the timestamp of a request. */
  static @Nullable String parseUntil(@Nullable String text, Instant now) {
    return text == null ? null : parseFutureTime("--until", text, now).toString();
  }
}
