package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AffectedCluster;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertDescriber;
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
    /** Writes have resumed in a cluster, and alerts are still open. */
    UPDATED,
    STILL_OPEN,
    ACKNOWLEDGED,
    OVER
  }

  private static final DateTimeFormatter END_FORMAT =
      DateTimeFormatter.ofPattern("'At' d MMM HH:mm:ss 'UTC: '", Locale.ENGLISH)
          .withZone(ZoneOffset.UTC);

  /** What an older end says may no longer hold, so it is not the headline. */
  private static final Duration RECENT_END = Duration.ofMinutes(1);

  private static final Comparator<Alert> BY_URGENCY =
      Comparator.comparing((Alert alert) -> !alert.isOpen())
          .thenComparing(alert -> alert.outcome() != null && alert.outcome().recovered())
          .thenComparing(Alert::severity)
          .thenComparing(alert -> alert.clustersWithoutWrites().isEmpty())
          .thenComparingInt(alert -> AlertRules.of(alert).rank())
          .thenComparing(alert ->
              alert.clusters().stream()
                  .noneMatch(it -> it.loss() == AffectedCluster.LossState.POSSIBLE))
          .thenComparing(Alert::openedAt)
          .thenComparing(Alert::key);

  public Notification {
    Instant lastEnd =
        alerts.stream()
            .flatMap(it -> Stream.ofNullable(it.resolvedAt()))
            .max(Comparator.naturalOrder())
            .orElse(Instant.EPOCH);
    Comparator<Alert> oldEndsLast =
        Comparator.comparing(
            it -> it.resolvedAt() != null && it.resolvedAt().plus(RECENT_END).isBefore(lastEnd));
    alerts = alerts.stream().sorted(oldEndsLast.thenComparing(BY_URGENCY)).toList();
  }

  public Severity severity() {
    return alerts.getFirst().severity();
  }

  /** Whether a recovery was observed for every alert. */
  boolean isRecovery() {
    return alerts.stream().allMatch(Alert::hasRecovered);
  }

  /** Returns the most urgent incident among the clusters of the headline. */
  Optional<UUID> incident() {
    return alerts.stream()
        .filter(this::isInHeadline)
        .flatMap(it -> Stream.ofNullable(it.incident()))
        .findFirst();
  }

  private boolean isStatedByHeadline(Alert alert) {
    Alert first = alerts.getFirst();
    return alert.incident() != null
        && (first.cluster() == null
            ? isInHeadline(alert)
            : alert.incident().equals(first.incident()));
  }

  private boolean isInHeadline(Alert alert) {
    Alert first = alerts.getFirst();
    return alert.subject().equals(first.subject())
        || first.clusters().stream().anyMatch(it -> it.name().equals(alert.cluster()));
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
          case ACKNOWLEDGED -> "Acknowledged: ";
          case UPDATED -> "Update: ";
          case OVER -> isRecovery() ? "Resolved: " : "Closed: ";
        };
    Alert firstAlert = alerts.getFirst();
    long otherAlertCount =
        alerts.stream()
            .skip(1)
            .filter(it -> it.isOpen() == firstAlert.isOpen() && !isStatedByHeadline(it))
            .count();
    return titlePrefix
        // A channel may have missed the start of an alert, and an open one must name its problem.
        + (firstAlert.isOpen() || firstAlert.deliveries().isEmpty()
            ? formatSummary(firstAlert)
            : withCluster(firstAlert, AlertDescriber.latestState(firstAlert)))
        + (otherAlertCount > 0 ? " (and " + otherAlertCount + " more)" : "");
  }

  /** Returns one line per alert. An end can be sent much later, so it has its time. */
  public List<String> lines() {
    return alerts.stream()
        .map(it ->
            (it.resolvedAt() == null ? "" : END_FORMAT.format(it.resolvedAt())) + formatSummary(it))
        .toList();
  }

  static String formatSummary(Alert alert) {
    return withCluster(alert, alert.description());
  }

  private static String withCluster(Alert alert, String text) {
    return alert.cluster() == null ? text : alert.cluster() + ": " + text;
  }
}
