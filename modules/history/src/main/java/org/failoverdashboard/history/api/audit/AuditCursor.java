package org.failoverdashboard.history.api.audit;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.failoverdashboard.history.api.events.RecordedEvent;

/**
 * A pagination cursor that identifies the last event of an audit page.
 *
 * @param at the event time, with microsecond precision
 * @param position the global event position
 */
public record AuditCursor(Instant at, long position) {
  public static AuditCursor of(RecordedEvent event) {
    return new AuditCursor(event.event().at(), event.position());
  }

  /**
   * Parses the output of {@link #toString}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static AuditCursor parse(String text) {
    int dashIndex = text.indexOf('-');
    if (dashIndex < 1 || !text.matches("\\d{1,17}-\\d{1,18}")) {
      throw new IllegalArgumentException("Invalid audit cursor: " + text);
    }
    long epochMicros = Long.parseLong(text.substring(0, dashIndex));
    return new AuditCursor(
        Instant.EPOCH.plus(epochMicros, ChronoUnit.MICROS),
        Long.parseLong(text.substring(dashIndex + 1)));
  }

  @Override
  public String toString() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, at) + "-" + position;
  }
}
