package org.failoverdashboard.web.audit;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Optional;
import org.failoverdashboard.web.rest.TimestampParser;

/** One end of a time range, as a user types it or copies it from a page. */
enum TimeBound {
  /** A date means the start of that day. */
  START(0),
  /** A date means the start of the next day, so that the range includes it. */
  END(1);

  private final int daysAfterDate;

  TimeBound(int daysAfterDate) {
    this.daysAfterDate = daysAfterDate;
  }

  /**
   * Returns empty for anything but a date or time between 1970 and 2200.
   *
   * @param zone applies unless the text has an offset
   */
  Optional<Instant> parse(String text, ZoneId zone) {
    String iso =
        text.strip()
            .toUpperCase(Locale.ROOT)
            .replaceFirst("^([\\d-]{10}) +", "$1T")
            .replaceFirst("T(\\d:)", "T0$1")
            .replace("UTC", "Z")
            .replaceFirst(" +(?=[Z+-])", "");
    return TimestampParser.parse(iso).or(() -> parseLocal(iso, zone));
  }

  private Optional<Instant> parseLocal(String iso, ZoneId zone) {
    try {
      ZonedDateTime bound =
          iso.contains("T")
              ? LocalDateTime.parse(iso).atZone(zone)
              : LocalDate.parse(iso).plusDays(daysAfterDate).atStartOfDay(zone);
      return TimestampParser.parse(bound.toOffsetDateTime().toString());
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }
}
