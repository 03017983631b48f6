package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.domain.IncidentAlerts.APPROVAL_PENDING;
import static org.failoverdashboard.alerting.domain.PrimaryAlerts.NO_PRIMARY;
import static org.failoverdashboard.alerting.domain.PrimaryAlerts.WRITES_STALLED;
import static org.failoverdashboard.alerting.domain.StandbyAlerts.NO_STANDBY;
import static org.failoverdashboard.alerting.domain.StandbyAlerts.STANDBY_UNAVAILABLE;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.history.api.incidents.Incident;

/**
 * Combines all alert rules. They are evaluated once per second, and docs/reference/alerts.md is
 * generated from them.
 */
public final class AlertRules {
  /** One notification covers all failures in the region. */
  static final String REGION_LOST = "region-lost";

  public static final String DATABASE_UNAVAILABLE = "control-database-away";
  public static final String FAILOVER_UNAVAILABLE = "failover-unavailable";
  public static final String TASK_STALLED = "task-stalled";

  /** Sent without the grouping delay, because clients cannot write. */
  static final Set<String> URGENT_KINDS =
      Set.of(
          "primary-lost",
          "failover-refused",
          APPROVAL_PENDING,
          "failover",
          FAILOVER_UNAVAILABLE,
          DATABASE_UNAVAILABLE);

  /**
   * Alerts that result from a primary failure and are acknowledged with its incident. Split brain
   * is a separate problem, and an approval needs a different user.
   */
  private static final Set<String> INCIDENT_KINDS =
      Set.of(
          "primary-lost",
          "failover-refused",
          "not-replaced",
          "failover",
          NO_PRIMARY,
          WRITES_STALLED,
          NO_STANDBY,
          STANDBY_UNAVAILABLE);

  public static final List<AlertRule> RULES =
      Stream.of(
              IncidentAlerts.RULES,
              DataLossAlerts.RULES,
              PrimaryAlerts.RULES,
              RoutingAlerts.RULES,
              DependentAlerts.RULES,
              StandbyAlerts.RULES,
              SlotAlerts.RULES,
              RegionAlerts.RULES,
              NetworkAlerts.RULES,
              ReadinessAlerts.RULES,
              ArchiveAlerts.RULES,
              InstanceAlerts.RULES)
          .flatMap(List::stream)
          .toList();

  private AlertRules() {}

  /** Whether an alert belongs to an incident, so that both are acknowledged together. */
  public static boolean belongsTo(Incident incident, Alert alert) {
    if (incident.degradation() != null) {
      return NetworkAlerts.reports(alert, incident.degradation().location());
    }
    return isIncidentKind(alert.kind())
        && incident.cluster().equals(alert.cluster())
        && !alert.openedAt().isBefore(incident.startedAt());
  }

  static boolean isIncidentKind(String kind) {
    return INCIDENT_KINDS.contains(kind);
  }

  /** Returns the recommended action, or empty if this version does not know the kind. */
  public static Optional<String> remedy(String kind) {
    return RULES.stream().filter(row -> row.id().equals(kind)).map(AlertRule::remedy).findFirst();
  }
}
