package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.domain.AlertKind.Hit;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incident.Holder;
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
  private static final Duration GONE = Duration.ofSeconds(10);

  /** No alert resolves this soon after startup, while incidents and probe results still load. */
  private static final Duration SETTLING = Duration.ofSeconds(30);

  /** For this long after an incident is assigned, its new critical alerts are acknowledged too. */
  private static final Duration KNOWN = Duration.ofMinutes(5);

  private record Found(AlertKind kind, Hit hit) {
    String key() {
      return hit.subject() + "/" + kind.id();
    }
  }

  private final List<AlertKind> kinds;
  private Map<String, Long> differingSince = Map.of();
  private @Nullable Long begunAt;

  public AlertEvaluator(List<AlertKind> kinds) {
    this.kinds = kinds;
  }

  /**
   * @param open all open alerts
   * @param nowNanos monotonic time
   */
  public List<AlertChange> look(AlertFacts seen, List<Alert> open, long nowNanos) {
    if (begunAt == null) {
      begunAt = nowNanos;
    }
    boolean settled = nowNanos - begunAt >= SETTLING.toNanos();
    Map<String, Found> found = new LinkedHashMap<>();
    for (AlertKind kind : kinds) {
      kind.hits()
          .apply(seen)
          .map(hit -> new Found(kind, hit))
          .forEach(it -> found.putIfAbsent(it.key(), it));
    }
    Map<String, Incident> inHand = seen.inHand();
    Map<String, Long> differing = new HashMap<>();
    List<AlertChange> changes = new ArrayList<>();
    for (Alert alert : open) {
      taken(alert, inHand.get(alert.cluster())).ifPresent(changes::add);
      Found lasting = found.remove(alert.key());
      if (lasting == null) {
        if (settled
            && AlertTable.isKnown(alert, seen)
            && lasted(alert.key(), gone(alert), differing, nowNanos)) {
          changes.add(new AlertChange.Resolved(alert));
        }
      } else if (!lasting.hit().summary().equals(alert.summary())) {
        changes.add(new AlertChange.Retold(alert, lasting.hit().summary()));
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
  private static Optional<AlertChange> taken(Alert alert, @Nullable Incident incident) {
    Holder holder = holder(alert.kind(), incident);
    Alert.Acknowledged before = alert.acknowledged();
    return incident != null
            && holder != null
            && AlertTable.comesOf(incident, alert)
            && !isNews(alert.severity(), alert.openedAt(), holder)
            && (before == null
                || (before.at().isBefore(holder.since())
                    && !before.by().equals(holder.by().name())))
        ? Optional.of(new AlertChange.Taken(alert, holder))
        : Optional.empty();
  }

  /**
   * Whether an alert must notify despite the incident's assignment. A user who took the incident
   * much earlier may not know that it got worse.
   */
  public static boolean isNews(Severity severity, Instant openedAt, Holder holder) {
    return severity == Severity.CRITICAL && openedAt.isAfter(holder.since().plus(KNOWN));
  }

  private static @Nullable Holder holder(String kind, @Nullable Incident incident) {
    return incident != null && AlertTable.isOfIncident(kind) ? incident.holder() : null;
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
  private Duration gone(Alert alert) {
    return kind(alert.kind())
        .map(AlertKind::steady)
        .filter(steady -> steady.compareTo(GONE) < 0)
        .orElse(GONE);
  }

  private Optional<AlertKind> kind(String id) {
    return kinds.stream().filter(kind -> kind.id().equals(id)).findFirst();
  }

  /** A change to an alert that results from an evaluation. */
  public sealed interface AlertChange {
    /**
     * @param holder the assignee of the related incident, or null
     */
    record Opened(AlertKind kind, Hit hit, @Nullable Holder holder) implements AlertChange {
      /** Opens an unacknowledged alert. */
      public Opened(AlertKind kind, Hit hit) {
        this(kind, hit, null);
      }
    }

    /** The related incident was assigned, which acknowledges the alert. */
    record Taken(Alert alert, Holder holder) implements AlertChange {}

    /** The alert is still open and its summary changed. */
    record Retold(Alert alert, String summary) implements AlertChange {}

    record Resolved(Alert alert) implements AlertChange {}
  }
}
