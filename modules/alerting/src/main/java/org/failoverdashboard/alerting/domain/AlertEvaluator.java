package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertOutcome;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incident.Assignee;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the alert rules and determines which alerts to open, update or resolve.
 *
 * <p>Invariants: an alert opens once its condition has been present for the rule's delay longer
 * than it was absent, and resolves after a stable absence. Flapping thus sends no notifications,
 * and a brief recovery hides no problem. An alert never resolves while its condition is unknown.
 */
public final class AlertEvaluator {
  /** The longest time that a condition must be absent before its alert resolves. */
  private static final Duration MAX_RESOLVE_DELAY = Duration.ofSeconds(10);

  /**
   * No inherited alert ends this soon after startup, while incidents and probe results still load.
   */
  private static final Duration WARM_UP_PERIOD = Duration.ofSeconds(30);

  /** For this long after an incident is assigned, its new critical alerts are acknowledged too. */
  private static final Duration ASSIGNMENT_WINDOW = Duration.ofMinutes(5);

  /** Separates the time since a condition ended from the time since it began. */
  private static final String RESOLVING = "resolving:";

  private record Found(AlertRule kind, AlertMatch hit) {
    String key() {
      return hit.subject() + "/" + kind.id();
    }
  }

  private final List<AlertRule> rules;
  private Map<String, Long> pendingSinceByKey = Map.of();
  private @Nullable Long startedNanos;
  private long evaluatedNanos;

  /** The conditions that this instance has observed itself during the warm-up. */
  private final Set<String> warmUpKeys = new HashSet<>();

  public AlertEvaluator(List<AlertRule> rules) {
    this.rules = rules;
  }

  /**
   * @param openAlerts all open alerts
   * @param nowNanos monotonic time
   */
  public List<AlertChange> evaluate(AlertFacts facts, List<Alert> openAlerts, long nowNanos) {
    if (startedNanos == null) {
      startedNanos = nowNanos;
    }
    boolean warmedUp = nowNanos - startedNanos >= WARM_UP_PERIOD.toNanos();
    AlertRecovery recovery = new AlertRecovery(facts);
    Map<String, Found> matchesByKey = new LinkedHashMap<>();
    for (AlertRule rule : rules) {
      rule.matches(facts)
          .map(match -> new Found(rule, recovery.withRemedy(rule, match)))
          .forEach(it -> matchesByKey.putIfAbsent(it.key(), it));
    }
    if (!warmedUp) {
      warmUpKeys.addAll(matchesByKey.keySet());
    }

    List<Incident> degradations =
        facts.network().incidents().stream().filter(Incident::open).toList();
    Map<String, Incident> assignedIncidents = facts.assignedIncidents();
    Map<String, Long> nextPendingSince = new HashMap<>();
    List<AlertChange> changes = new ArrayList<>();
    for (Alert alert : openAlerts) {
      acknowledgment(alert, assignedIncidents.get(alert.cluster())).ifPresent(changes::add);
      degradations.forEach(it -> acknowledgment(alert, it).ifPresent(changes::add));
      Found found = matchesByKey.get(alert.key());
      if (found != null && isNewOccurrence(found.hit(), alert)) {
        changes.add(
            new AlertChange.Resolved(
                recovery
                    .refresh(alert)
                    .withOutcome(new AlertOutcome(false, "A newer incident replaces this alert"))));
      } else if (found != null) {
        matchesByKey.remove(alert.key());
        AlertMatch match = found.hit();
        update(
                alert,
                alert
                    .withState(match.summary(), match.clusters(), match.incident(), null)
                    .withRemedy(match.remedy()))
            .ifPresent(changes::add);
      } else if (warmedUp || warmUpKeys.contains(alert.key())) {
        RecoveryVerdict verdict = recovery.assess(alert);
        Alert assessed = recovery.refresh(alert).withOutcome(verdict.outcome());
        if (verdict.ends()
            && hasLasted(
                RESOLVING + alert.key(), resolveDelay(alert), nextPendingSince, nowNanos)) {
          changes.add(new AlertChange.Resolved(assessed));
        } else {
          update(alert, assessed).ifPresent(changes::add);
        }
      }
    }
    for (Found newMatch : matchesByKey.values()) {
      if (hasLasted(newMatch.key(), newMatch.kind().steady(), nextPendingSince, nowNanos)
          || (isRepeatedMatch(newMatch)
              && newMatch.hit().hasLasted(newMatch.kind().steady(), facts.at()))) {
        changes.add(
            new AlertChange.Opened(
                newMatch.kind(),
                newMatch.hit(),
                findAssignee(newMatch.kind(), assignedIncidents.get(newMatch.hit().cluster()))));
      }
    }
    Set<String> openKeys = openAlerts.stream().map(Alert::key).collect(Collectors.toSet());
    // The start of an absent condition moves twice as fast as the clock, which uses up its time.
    long shiftNanos = 2 * (nowNanos - evaluatedNanos);
    pendingSinceByKey.forEach((key, since) -> {
      if (!key.startsWith(RESOLVING)
          && !openKeys.contains(key)
          && since + shiftNanos - nowNanos < 0) {
        nextPendingSince.putIfAbsent(key, since + shiftNanos);
      }
    });
    pendingSinceByKey = nextPendingSince;
    evaluatedNanos = nowNanos;
    return changes;
  }

  /** A second failover must notify although the alert of the first is still open. */
  private static boolean isNewOccurrence(AlertMatch match, Alert alert) {
    return alert.incident() != null
        && !alert.incident().equals(match.incident())
        && match.since() != null
        && match.since().isAfter(alert.openedAt());
  }

  private static Optional<AlertChange> update(Alert stored, Alert evaluated) {
    return stored.equals(evaluated)
        ? Optional.empty()
        : Optional.of(new AlertChange.Updated(evaluated));
  }

  /** Restarts all delays, because conditions change unseen while another instance is the leader. */
  public void resetDelays() {
    pendingSinceByKey = Map.of();
  }

  /** The later of the incident assignment and the alert acknowledgment wins. */
  private static Optional<AlertChange> acknowledgment(Alert alert, @Nullable Incident incident) {
    Assignee assignee = incident == null ? null : incident.holder();
    Alert.Acknowledged previousAcknowledgment = alert.acknowledged();
    return incident != null
            && assignee != null
            && AlertRules.belongsTo(incident, alert)
            && !needsOwnAcknowledgment(alert.severity(), alert.openedAt(), assignee)
            && (previousAcknowledgment == null
                || (previousAcknowledgment.at().isBefore(assignee.since())
                    && !previousAcknowledgment.by().equals(assignee.by().name())))
        ? Optional.of(new AlertChange.IncidentAssigned(alert, assignee))
        : Optional.empty();
  }

  /**
   * Whether an alert must notify despite the incident's assignment. A user who took the incident
   * much earlier may not know that it got worse.
   */
  public static boolean needsOwnAcknowledgment(
      Severity severity, Instant openedAt, Assignee assignee) {
    return severity == Severity.CRITICAL
        && openedAt.isAfter(assignee.since().plus(ASSIGNMENT_WINDOW));
  }

  private static @Nullable Assignee findAssignee(AlertRule kind, @Nullable Incident incident) {
    return incident != null && kind.has(AlertRule.Trait.PART_OF_INCIDENT)
        ? incident.holder()
        : null;
  }

  private boolean hasLasted(
      String key, Duration minDuration, Map<String, Long> nextPendingSince, long nowNanos) {
    long startNanos = pendingSinceByKey.getOrDefault(key, nowNanos);
    nextPendingSince.put(key, startNanos);
    return nowNanos - startNanos >= minDuration.toNanos();
  }

  /**
   * From the second match on, the delay counts from the start of the condition. One match is not
   * enough, because an incident that is still loading may already have ended.
   */
  private boolean isRepeatedMatch(Found newMatch) {
    return pendingSinceByKey.containsKey(newMatch.key());
  }

  /** Returns the resolve delay, also for alert kinds that this version does not know. */
  private static Duration resolveDelay(Alert alert) {
    AlertRule rule = AlertRules.of(alert);
    // The nodes of a region return one by one.
    return rule.equals(RegionAlerts.REGION_LOST) || rule.steady().compareTo(MAX_RESOLVE_DELAY) > 0
        ? MAX_RESOLVE_DELAY
        : rule.steady();
  }

  /** A change to an alert that results from an evaluation. */
  public sealed interface AlertChange {
    /**
     * @param holder the assignee of the related incident, or null
     */
    record Opened(AlertRule kind, AlertMatch hit, @Nullable Assignee holder)
        implements AlertChange {
      public Alert toAlert(UUID id, Instant now) {
        return new Alert(
            id,
            hit.subject(),
            kind.id(),
            kind.severity(),
            hit.summary(),
            hit.cluster(),
            hit.region(),
            hit.tags(),
            now,
            null,
            null,
            List.of(),
            hit.clusters(),
            hit.incident(),
            null,
            Objects.requireNonNullElse(hit.remedy(), kind.remedy()));
      }
    }

    /** The related incident was assigned, which acknowledges the alert. */
    record IncidentAssigned(Alert alert, Assignee holder) implements AlertChange {}

    /** The alert is still open and has this new state. */
    record Updated(Alert alert) implements AlertChange {}

    /** The alert ends. Its outcome says whether a recovery was observed. */
    record Resolved(Alert alert) implements AlertChange {}
  }
}
