package org.failoverdashboard.alerting.domain;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Severity;

/**
 * One notification to a channel, covering alerts that opened together.
 *
 * @param id stays the same from opening to resolution, so that receivers can correlate them
 * @param alerts most urgent first
 */
public record Notification(UUID id, Occasion occasion, List<Alert> alerts) {
  /** The reason for sending a notification. */
  public enum Occasion {
    BEGUN,
    STILL_OPEN,
    IN_HAND,
    OVER
  }

  private static final Comparator<Alert> BY_URGENCY =
      Comparator.comparing((Alert alert) -> !isRegionAlert(alert))
          .thenComparing(Alert::severity)
          .thenComparing(Alert::openedAt)
          .thenComparing(Alert::key);

  public Notification {
    alerts = alerts.stream().sorted(BY_URGENCY).toList();
  }

  private static boolean isRegionAlert(Alert alert) {
    return alert.kind().equals(AlertRules.REGION_LOST);
  }

  public Severity severity() {
    return alerts.stream().map(Alert::severity).min(Comparator.naturalOrder()).orElseThrow();
  }

  public boolean isOver() {
    return occasion == Occasion.OVER;
  }

  /** Returns the affected cluster, or empty if there are several or none. */
  public Optional<String> cluster() {
    List<String> clusters =
        alerts.stream().map(alert -> String.valueOf(alert.cluster())).distinct().toList();
    return clusters.size() == 1
        ? Optional.ofNullable(alerts.getFirst().cluster())
        : Optional.empty();
  }

  /** Returns a one-line summary of the most urgent alert. */
  public String headline() {
    String titlePrefix =
        switch (occasion) {
          case BEGUN -> severity() == Severity.CRITICAL ? "Critical: " : "Warning: ";
          case STILL_OPEN -> "Still open: ";
          case IN_HAND -> "Acknowledged: ";
          case OVER -> "Resolved: ";
        };
    Alert firstAlert = alerts.getFirst();
    int otherAlertCount = isRegionAlert(firstAlert) ? 0 : alerts.size() - 1;
    return titlePrefix
        + formatSummary(firstAlert)
        + (otherAlertCount > 0 ? " (and " + otherAlertCount + " more)" : "");
  }

  /** Returns one line per alert. */
  public List<String> lines() {
    return alerts.stream().map(Notification::formatSummary).toList();
  }

  static String formatSummary(Alert alert) {
    return alert.cluster() == null ? alert.summary() : alert.cluster() + ": " + alert.summary();
  }
}
