package org.failoverdashboard.alerting.domain;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.history.api.incidents.Incident;

/**
 * Combines all alert rules. They are evaluated once per second, and docs/reference/alerts.md is
 * generated from them.
 */
public final class AlertRules {

  public static final List<AlertRule> RULES =
      Stream.of(
              IncidentAlerts.RULES,
              PrimaryAlerts.RULES,
              GateAlerts.RULES,
              StandbyAlerts.RULES,
              SlotAlerts.RULES,
              RegionAlerts.RULES,
              NetworkAlerts.RULES,
              ReadinessAlerts.RULES,
              FindingAlerts.RULES,
              InstanceAlerts.RULES)
          .flatMap(List::stream)
          .toList();

  private static final Map<String, AlertRule> RULES_BY_ID =
      RULES.stream().collect(Collectors.toMap(AlertRule::id, rule -> rule));

  private AlertRules() {}

  /** Resolves the kind of a stored alert. */
  public static AlertRule of(Alert alert) {
    return RULES_BY_ID.getOrDefault(alert.kind(), AlertRule.UNKNOWN);
  }

  /** Whether an alert belongs to an incident, so that both are acknowledged together. */
  public static boolean belongsTo(Incident incident, Alert alert) {
    if (incident.degradation() != null) {
      return NetworkAlerts.reports(alert, incident.degradation().location());
    }
    return of(alert).has(AlertRule.Trait.PART_OF_INCIDENT)
        && incident.cluster().equals(alert.cluster())
        && !alert.openedAt().isBefore(incident.startedAt());
  }

  /** Returns the recommended action, or empty if this version does not know the kind. */
  public static Optional<String> remedy(String kind) {
    return Optional.ofNullable(RULES_BY_ID.get(kind)).map(AlertRule::remedy);
  }
}
