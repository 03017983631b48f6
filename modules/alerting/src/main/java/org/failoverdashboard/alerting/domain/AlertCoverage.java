package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.failoverdashboard.alerting.api.Alert;

/**
 * Finds the alert that explains another, from the causes that the rules declare. A kind without a
 * cause, such as any that needs a decision, is never held back.
 */
public final class AlertCoverage {
  private static final Set<AlertRule> CAUSES =
      AlertRules.RULES.stream()
          .flatMap(it -> it.causes().stream())
          .map(AlertRule.Cause::rule)
          .collect(Collectors.toSet());

  /** How long existing symptoms may take to clear after their cause has ended. */
  private static final Duration CLEARING_TIME = Duration.ofMinutes(5);

  private final Map<AlertRule, List<Alert>> causesByKind;
  private final Instant now;

  /**
   * @param isReported selects the causes that the channel receives
   */
  public AlertCoverage(List<Alert> alerts, Predicate<Alert> isReported, Instant now) {
    this.causesByKind =
        alerts.stream()
            .filter(alert -> CAUSES.contains(AlertRules.of(alert)))
            .filter(isReported)
            .collect(Collectors.groupingBy(AlertRules::of));
    this.now = now;
  }

  /** Returns the alert that covers this one now, or that covered it when it ended. */
  public Optional<Alert> causeOf(Alert symptom) {
    Instant at = Objects.requireNonNullElse(symptom.resolvedAt(), now);
    return AlertRules.of(symptom).causes().stream()
        .filter(it -> it.limit() == null || symptom.openedAt().plus(it.limit()).isAfter(at))
        .flatMap(it -> causesByKind.getOrDefault(it.rule(), List.of()).stream())
        .filter(cause -> includes(cause, symptom) && overlaps(cause, symptom, at))
        // A cause that is itself covered is not sent.
        .filter(cause -> causeOf(cause).isEmpty())
        .findFirst();
  }

  static boolean isSymptomOfLostRegion(Alert alert) {
    return AlertRules.of(alert).causes().stream()
        .anyMatch(it -> it.rule().equals(RegionAlerts.REGION_LOST));
  }

  private static boolean overlaps(Alert cause, Alert symptom, Instant at) {
    Instant end = cause.resolvedAt();
    return !at.isBefore(cause.openedAt())
        && (end == null
            || (!symptom.openedAt().isAfter(end) && end.plus(CLEARING_TIME).isAfter(at)));
  }

  private static boolean includes(Alert cause, Alert symptom) {
    if (!Objects.equals(cause.region(), symptom.region())) {
      return false;
    }
    // An alert of an earlier version lists no clusters.
    return symptom.cluster() == null
        || (cause.cluster() == null && cause.clusters().isEmpty())
        || cause.clusters().stream()
            .anyMatch(it ->
                it.name().equals(symptom.cluster()) && it.nodes().containsAll(symptom.nodes()));
  }
}
