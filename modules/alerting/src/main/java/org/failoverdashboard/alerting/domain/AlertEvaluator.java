package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incident.Assignee;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the alert rules and determines which alerts to open, update or resolve.
 *
 * <p>Invariants: an alert opens or resolves only after its condition has been stable for the rule's
 * delay, so flapping sends no notifications. An alert never resolves while its condition is
 * unknown.
 */
public final class AlertEvaluator {
  /** The longest time that a condition must be absent before its alert resolves. */
  private static final Duration MAX_RESOLVE_DELAY = Duration.ofSeconds(10);

  /** No alert resolves this soon after startup, while incidents and probe results still load. */
  private static final Duration SETTLING = Duration.ofSeconds(30);

  /** For this long after an incident is assigned, its new critical alerts are acknowledged too. */
  private static final Duration ASSIGNMENT_WINDOW = Duration.ofMinutes(5);

  private record Found(AlertRule kind, AlertMatch hit) {
    String key() {
      return hit.subject() + "/" + kind.id();
    }
  }

  private final List<AlertRule> kinds;
  private Map<String, Long> differingSince = Map.of();
  private @Nullable Long begunAt;

  public AlertEvaluator(List<AlertRule> kinds) {
    this.kinds = kinds;
  }

  /**
   * @param open all open alerts
   * @param nowNanos monotonic time
   */
  public List<AlertChange> evaluate(AlertFacts seen, List<Alert> open, long nowNanos) {
    if (begunAt == null) {
      begunAt = nowNanos;
    }
    boolean settled = nowNanos - begunAt >= SETTLING.toNanos();
    Map<String, Found> found = new LinkedHashMap<>();
    for (AlertRule kind : kinds) {
      kind.hits()
          .apply(seen)
          .map(alertMatch -> new Found(kind, alertMatch))
          .forEach(it -> found.putIfAbsent(it.key(), it));
    }
    Set<String> matching = Set.copyOf(found.keySet());
    Map<String, Incident> inHand = seen.assignedIncidents();
    Map<String, Long> differing = new HashMap<>();
    List<AlertChange> changes = new ArrayList<>();
    for (Alert alert : open) {
      acknowledgment(alert, inHand.get(alert.cluster())).ifPresent(changes::add);
      Found lasting = found.remove(alert.key());
      if (lasting == null) {
        if (settled
            && AlertRules.isKnown(alert, seen)
            && lasted(alert.key(), resolveDelay(alert), differing, nowNanos)) {
          changes.add(new AlertChange.Resolved(alert));
        } else {
          AlertConflicts.supersededSummary(
                  alert, kind -> matching.contains(alert.subject() + "/" + kind))
              .ifPresent(summary -> changes.add(new AlertChange.SummaryChanged(alert, summary)));
        }
      } else if (!lasting.hit().summary().equals(alert.summary())) {
        changes.add(new AlertChange.SummaryChanged(alert, lasting.hit().summary()));
      }
    }
    for (Found news : found.values()) {
      if (lasted(news.key(), news.kind().steady(), differing, nowNanos)
          || (isFoundAgain(news) && news.hit().lasts(news.kind().steady(), seen.at()))) {
        changes.add(
            new AlertChange.Opened(
                news.kind(),
                news.hit(),
                holder(news.kind().id(), inHand.get(news.hit().cluster()))));
      }
    }
    differingSince = differing;
    return changes;
  }

  /** The later of the incident assignment and the alert acknowledgment wins. */
  private static Optional<AlertChange> acknowledgment(Alert alert, @Nullable Incident incident) {
    Assignee assignee = holder(alert.kind(), incident);
    Alert.Acknowledged before = alert.acknowledged();
    return incident != null
            && assignee != null
            && AlertRules.belongsTo(incident, alert)
            && !needsOwnAcknowledgment(alert.severity(), alert.openedAt(), assignee)
            && (before == null
                || (before.at().isBefore(assignee.since())
                    && !before.by().equals(assignee.by().name())))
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

  private static @Nullable Assignee holder(String kind, @Nullable Incident incident) {
    return incident != null && AlertRules.isOfIncident(kind) ? incident.holder() : null;
  }

  private boolean lasted(String key, Duration wanted, Map<String, Long> differing, long nowNanos) {
    long since = differingSince.getOrDefault(key, nowNanos);
    differing.put(key, since);
    return nowNanos - since >= wanted.toNanos();
  }

  /**
   * From the second match on, the delay counts from the start of the condition. One match is not
   * enough, because an incident that is still loading may already have ended.
   */
  private boolean isFoundAgain(Found news) {
    return differingSince.containsKey(news.key());
  }

  /** Returns the resolve delay, also for alert kinds that this version does not know. */
  private Duration resolveDelay(Alert alert) {
    return kind(alert.kind())
        .map(AlertRule::steady)
        .filter(steady -> steady.compareTo(MAX_RESOLVE_DELAY) < 0)
        .orElse(MAX_RESOLVE_DELAY);
  }

  private Optional<AlertRule> kind(String id) {
    return kinds.stream().filter(kind -> kind.id().equals(id)).findFirst();
  }

  /** A change to an alert that results from an evaluation. */
  public sealed interface AlertChange {
    /**
     * @param holder the assignee of the related incident, or null
     */
    record Opened(AlertRule kind, AlertMatch hit, @Nullable Assignee holder)
        implements AlertChange {
      /** Opens an unacknowledged alert. */
      public Opened(AlertRule kind, AlertMatch hit) {
        this(kind, hit, null);
      }
    }

    /** The related incident was assigned, which acknowledges the alert. */
    record IncidentAssigned(Alert alert, Assignee holder) implements AlertChange {}

    /** The alert is still open and its summary changed. */
    record SummaryChanged(Alert alert, String summary) implements AlertChange {}

    record Resolved(Alert alert) implements AlertChange {}
  }
}
