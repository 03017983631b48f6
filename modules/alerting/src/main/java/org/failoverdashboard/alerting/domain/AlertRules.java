package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.domain.IncidentAlerts.APPROVAL_WAITS;
import static org.failoverdashboard.alerting.domain.PrimaryAlerts.NO_PRIMARY;
import static org.failoverdashboard.alerting.domain.PrimaryAlerts.SLOW;
import static org.failoverdashboard.alerting.domain.PrimaryAlerts.SLOWER_THAN_USUAL;
import static org.failoverdashboard.alerting.domain.PrimaryAlerts.SLOW_COMMITS;
import static org.failoverdashboard.alerting.domain.PrimaryAlerts.WRITES_STALLED;
import static org.failoverdashboard.alerting.domain.ReadinessAlerts.CERTIFICATE_ENDS;
import static org.failoverdashboard.alerting.domain.ReadinessAlerts.COMMAND_FAILED;
import static org.failoverdashboard.alerting.domain.ReadinessAlerts.NOT_READY;
import static org.failoverdashboard.alerting.domain.RegionAlerts.regionResponds;
import static org.failoverdashboard.alerting.domain.StandbyAlerts.LAG;
import static org.failoverdashboard.alerting.domain.StandbyAlerts.NO_STANDBY;
import static org.failoverdashboard.alerting.domain.StandbyAlerts.STANDBY_AWAY;
import static org.failoverdashboard.alerting.domain.StandbyAlerts.standbyIs;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;

/**
 * Combines all alert rules. They are evaluated once per second, and docs/operations/monitoring.md
 * is generated from them.
 */
public final class AlertRules {
  /** One notification covers all failures in the region. */
  static final String REGION_LOST = "region-lost";

  public static final String DATABASE_AWAY = "control-database-away";

  /** Sent without the grouping delay, because clients cannot write. */
  static final Set<String> URGENT =
      Set.of("primary-lost", "failover-refused", APPROVAL_WAITS, "failover");

  /**
   * Alerts that result from a primary failure and are acknowledged with its incident. Split brain
   * is a separate problem, and an approval needs a different user.
   */
  private static final Set<String> OF_INCIDENT =
      Set.of(
          "primary-lost",
          "failover-refused",
          "not-replaced",
          "failover",
          NO_PRIMARY,
          WRITES_STALLED,
          NO_STANDBY,
          STANDBY_AWAY);

  public static final List<AlertRule> ROWS =
      Stream.of(
              IncidentAlerts.ROWS,
              DataLossAlerts.ROWS,
              PrimaryAlerts.ROWS,
              StandbyAlerts.ROWS,
              SlotAlerts.ROWS,
              RegionAlerts.ROWS,
              ReadinessAlerts.ROWS,
              ArchiveAlerts.ROWS,
              InstanceAlerts.ROWS)
          .flatMap(List::stream)
          .toList();

  private AlertRules() {}

  /** Whether an alert belongs to an incident, so that both are acknowledged together. */
  public static boolean belongsTo(Incident incident, Alert alert) {
    return isOfIncident(alert.kind())
        && incident.cluster().equals(alert.cluster())
        && !alert.openedAt().isBefore(incident.startedAt());
  }

  static boolean isOfIncident(String kind) {
    return OF_INCIDENT.contains(kind);
  }

  /** Returns the recommended action, or empty if this version does not know the kind. */
  public static Optional<String> remedy(String kind) {
    return ROWS.stream().filter(row -> row.id().equals(kind)).map(AlertRule::remedy).findFirst();
  }

  /**
   * Whether there is enough data to resolve the alert. A node may not have been probed yet, and an
   * unresponsive node has not necessarily recovered.
   */
  static boolean isKnown(Alert alert, AlertFacts seen) {
    return alert.kind().equals(REGION_LOST)
        ? regionResponds(alert.region(), seen)
        : seen.clusters().stream()
            .filter(watched -> watched.view().name().equals(alert.cluster()))
            .allMatch(watched -> isKnown(alert, watched));
  }

  private static boolean isKnown(Alert alert, ClusterAlertFacts watched) {
    return switch (alert.kind()) {
      case NOT_READY -> watched.readiness() != null && !watched.view().paused();
      case ArchiveAlerts.ARCHIVING_FAILS -> ArchiveAlerts.isArchiverKnown(watched);
      case CERTIFICATE_ENDS,
          ArchiveAlerts.GAP,
          COMMAND_FAILED,
          StandbyAlerts.REJOIN_FAILED,
          StandbyAlerts.REBUILD_NEEDED ->
          watched.readiness() != null;
      case NO_PRIMARY ->
          watched.diagnosis().primaryResponds()
              || watched.diagnosis() == Diagnosis.Kind.FOLLOWING
              || watched.diagnosis() == Diagnosis.Kind.PRIMARY_DEAD;
      case NO_STANDBY, STANDBY_AWAY ->
          watched.diagnosis().primaryResponds() || watched.diagnosis() == Diagnosis.Kind.FOLLOWING;
      case WRITES_STALLED, SLOW, SLOW_COMMITS, SLOWER_THAN_USUAL ->
          watched.diagnosis() == Diagnosis.Kind.HEALTHY
              || watched.diagnosis() == Diagnosis.Kind.DEGRADED
              || watched.diagnosis() == Diagnosis.Kind.FOLLOWING;
      // An alert has no node field, so the stored summary identifies the standby.
      case LAG ->
          watched
              .standbys()
              .filter(node -> alert.summary().startsWith(standbyIs(node)))
              .allMatch(ClusterAlertFacts::streams);
      case SlotAlerts.WAL_AT_RISK, SlotAlerts.WAL_LOST ->
          SlotAlerts.isRetentionKnown(alert, watched);
      case SlotAlerts.CONSUMERS_BLOCKED -> SlotAlerts.isPrimaryChecked(watched);
      default -> true;
    };
  }
}
