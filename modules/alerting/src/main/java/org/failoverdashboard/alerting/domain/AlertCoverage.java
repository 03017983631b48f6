package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.jspecify.annotations.Nullable;

/**
 * Declares which alerts explain which others. A channel that receives the cause does not receive
 * its symptoms. Kinds that are not listed as symptoms, such as all that need a decision, are never
 * held back.
 */
public final class AlertCoverage {
  /**
   * @param limit how long a symptom may last before it is sent anyway; null for no limit
   */
  record CoverageRule(String cause, @Nullable Duration limit, List<String> symptoms) {}

  private static final List<String> SLOWNESS = List.of("slow", "slow-commits", "slower-than-usual");

  static final List<CoverageRule> RULES =
      List.of(
          new CoverageRule("region-lost", Duration.ofSeconds(20), List.of("primary-lost")),
          new CoverageRule(
              "region-lost",
              Duration.ofMinutes(5),
              List.of("no-standby", "synchronous-goal-unmet")),
          new CoverageRule(
              "region-lost",
              null,
              List.of(
                  "failover",
                  "standby-away",
                  "rejoin-failed",
                  "not-ready",
                  "setup-broken",
                  "lag",
                  "observer-lost")),
          new CoverageRule("region-degraded", null, SLOWNESS),
          new CoverageRule("node-degraded", null, SLOWNESS),
          new CoverageRule("rejoin-failed", null, List.of("standby-away")),
          new CoverageRule("observer-lost", null, List.of("group-at-risk")));

  /** How long existing symptoms may take to clear after their cause has ended. */
  private static final Duration CLEARING_TIME = Duration.ofMinutes(5);

  private final Map<String, List<Alert>> causesByKind;
  private final Instant now;

  /**
   * @param isReported selects the causes that the channel receives
   */
  public AlertCoverage(List<Alert> alerts, Predicate<Alert> isReported, Instant now) {
    this.causesByKind =
        alerts.stream()
            .filter(alert -> RULES.stream().anyMatch(it -> it.cause().equals(alert.kind())))
            .filter(isReported)
            .collect(Collectors.groupingBy(Alert::kind));
    this.now = now;
  }

  /** Returns the alert that covers this one now, or that covered it when it ended. */
  public Optional<Alert> causeOf(Alert symptom) {
    Instant at = Objects.requireNonNullElse(symptom.resolvedAt(), now);
    return rulesFor(symptom)
        .filter(rule -> rule.limit() == null || symptom.openedAt().plus(rule.limit()).isAfter(at))
        .flatMap(rule -> causesByKind.getOrDefault(rule.cause(), List.of()).stream())
        .filter(cause -> includes(cause, symptom) && overlaps(cause, symptom, at))
        // A cause that is itself covered is not sent.
        .filter(cause -> causeOf(cause).isEmpty())
        .findFirst();
  }

  static boolean isSymptomOfLostRegion(Alert alert) {
    return rulesFor(alert).anyMatch(it -> it.cause().equals(AlertRules.REGION_LOST));
  }

  private static Stream<CoverageRule> rulesFor(Alert symptom) {
    return RULES.stream().filter(it -> it.symptoms().contains(symptom.kind()));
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
