package org.failoverdashboard.web.rest;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.failoverdashboard.common.errors.InvalidInputException;

/** Parses and validates ISO-8601 timestamps in requests. */
public final class TimestampParser {
  private static final Instant MAX_TIMESTAMP = Instant.parse("2200-01-01T00:00:00Z");

  private TimestampParser() {}

  /** Empty for anything but a moment between 1970 and 2200. */
  public static Optional<Instant> parse(String text) {
    try {
      Instant timestamp = OffsetDateTime.parse(text).toInstant();
      return timestamp.isAfter(Instant.EPOCH) && timestamp.isBefore(MAX_TIMESTAMP)
          ? Optional.of(timestamp)
          : Optional.empty();
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /**
   * @throws InvalidInputException naming that field, when the text is no moment
   */
  public static Instant read(String field, String text) {
    return parse(text).orElseThrow(() -> new InvalidInputException(field, errorMessage(text)));
  }

  /** What is wrong with a text that is none. */
  public static String errorMessage(String text) {
    return "must be a time between 1970 and 2200 such as 2026-11-24T12:00:00Z, was " + text;
  }
}
