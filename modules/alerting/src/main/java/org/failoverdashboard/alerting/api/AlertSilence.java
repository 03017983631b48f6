package org.failoverdashboard.alerting.api;

import java.time.Instant;
import java.util.UUID;

/**
 * Suppresses notifications for matching alerts for a period. The alerts are still displayed.
 *
 * @param by the user who created the silence
 * @param reason the reason that the user gave
 */
public record AlertSilence(
    UUID id, AlertScope matching, Instant beginsAt, Instant endsAt, String by, String reason) {
  public boolean covers(Alert alert, Instant time) {
    return matching.covers(alert) && !time.isBefore(beginsAt) && time.isBefore(endsAt);
  }

  public AlertSilence until(Instant end) {
    return new AlertSilence(id, matching, beginsAt, end, by, reason);
  }
}
