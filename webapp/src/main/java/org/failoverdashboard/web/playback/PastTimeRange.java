package org.failoverdashboard.web.playback;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.web.rest.TimestampParser;
import org.jspecify.annotations.Nullable;

/**
 * A validated time range in the past.
 *
 * @param from before {@code to}
 */
record PastTimeRange(Instant from, Instant to) {
  private static final String FROM_FIELD = "from";

  /**
   * @param from as it was written; required
   * @param to as it was written; required
   * @throws InvalidInputException when one of them is no moment, it begins in the future, ends
   *     before it begins, or is longer than allowed
   */
  static PastTimeRange parse(
      @Nullable String from, @Nullable String to, Duration maxRange, Instant now) {
    Instant start = parseTimestamp(FROM_FIELD, from);
    Instant end = parseTimestamp("to", to);
    if (start.isAfter(now)) {
      throw new InvalidInputException(FROM_FIELD, "is in the future: it is " + now + " now");
    }
    if (!start.isBefore(end)) {
      throw new InvalidInputException(
          FROM_FIELD, "must be before `to`; the range from " + start + " to " + end + " is empty");
    }
    if (Duration.between(start, end).compareTo(maxRange) > 0) {
      throw new InvalidInputException(
          FROM_FIELD, "must not be more than " + maxRange.toHours() + " hours before `to`");
    }
    return new PastTimeRange(start, end.isAfter(now) ? now : end);
  }

  private static Instant parseTimestamp(String field, @Nullable String value) {
    if (value == null) {
      throw new InvalidInputException(field, "is required: a time such as 2026-11-24T12:00:00Z");
    }
    return TimestampParser.read(field, value);
  }
}
