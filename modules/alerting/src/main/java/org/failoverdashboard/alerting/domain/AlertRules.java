package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.domain.IncidentAlerts.APPROVAL_PENDING;
import static org.failoverdashboard.alerting.domain.PrimaryAlerts.NO_PRIMARY;
import static org.failoverdashboard.alerting.domain.PrimaryAlerts.SLOW;
import static org.failoverdashboard.alerting.domain.PrimaryAlerts.SLOWER_THAN_USUAL;
import static org.failoverdashboard.alerting.domain.PrimaryAlerts.SLOW_COMMITS;
import static org.failoverdashboard.alerting.domain.PrimaryAlerts.WRITES_STALLED;
import static org.failoverdashboard.alerting.domain.ReadinessAlerts.CERTIFICATE_EXPIRING;
import static org.failoverdashboard.alerting.domain.ReadinessAlerts.COMMAND_FAILED;
import static org.failoverdashboard.alerting.domain.ReadinessAlerts.NOT_READY;
import static org.failoverdashboard.alerting.domain.RegionAlerts.regionResponds;
import static org.failoverdashboard.alerting.domain.StandbyAlerts.LAG;
import static org.failoverdashboard.alerting.domain.StandbyAlerts.NO_STANDBY;
import static org.failoverdashboard.alerting.domain.StandbyAlerts.STANDBY_UNAVAILABLE;
import static org.failoverdashboard.alerting.domain.StandbyAlerts.summaryPrefix;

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

  public static final String DATABASE_UNAVAILABLE = "control-database-away";
  public static final String TASK_STALLED = "task-stalled";

  /** Sent without the grouping delay, because clients cannot write. */
  static final Set<String> URGENT_KINDS =
      Set.of("primary-lost", "failover-refused", APPROVAL_PENDING, "failover");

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

  /**
   * Whether there is enough data to resolve the alert. A node may not have been probed yet, and an
   * unresponsive node has not necessarily recovered.
   */
  static boolean hasEnoughData(Alert alert, AlertFacts facts) {
    if (alert.kind().equals(InstanceAlerts.INSTANCE_LOST)) {
      return !InstanceAlerts.isMissingMember(alert, facts);
    }
    return alert.kind().equals(REGION_LOST)
        ? regionResponds(alert.region(), facts)
        : facts.clusters().stream()
            .filter(cluster -> cluster.view().name().equals(alert.cluster()))
            .allMatch(cluster -> hasEnoughData(alert, cluster));
  }

  private static boolean hasEnoughData(Alert alert, ClusterAlertFacts cluster) {
    return switch (alert.kind()) {
      case NOT_READY -> cluster.readiness() != null && !cluster.view().paused();
      case ReadinessAlerts.PROTECTION_LOST ->
          ReadinessAlerts.isPrimaryInspected(cluster) && !cluster.view().paused();
      case ArchiveAlerts.ARCHIVING_STOPPED -> ReadinessAlerts.isPrimaryInspected(cluster);
      case ArchiveAlerts.ARCHIVING_FAILS -> ArchiveAlerts.isArchiverKnown(cluster);
      case CERTIFICATE_EXPIRING,
          RoutingAlerts.CLIENTS_MISROUTED,
          DependentAlerts.LOCKED_OUT,
          DependentAlerts.LOAD_BALANCER_LOST,
          DependentAlerts.CONSUMER_LOST,
          ArchiveAlerts.ARCHIVE_GAP,
          COMMAND_FAILED,
          StandbyAlerts.REJOIN_FAILED,
          PrimaryAlerts.UNVERIFIED,
          StandbyAlerts.REBUILD_NEEDED ->
          cluster.readiness() != null;
      case NO_PRIMARY ->
          cluster.diagnosis().primaryResponds()
              || cluster.diagnosis() == Diagnosis.Kind.FOLLOWING
              || cluster.diagnosis() == Diagnosis.Kind.PRIMARY_DEAD;
      case NO_STANDBY, STANDBY_UNAVAILABLE ->
          cluster.diagnosis().primaryResponds() || cluster.diagnosis() == Diagnosis.Kind.FOLLOWING;
      case WRITES_STALLED -> completesWrites(cluster);
      case SLOW, SLOW_COMMITS, SLOWER_THAN_USUAL ->
          completesWrites(cluster) && !PrimaryAlerts.isSlowByNetwork(cluster);
      // An alert has no node field, so the stored summary identifies the standby.
      case LAG ->
          cluster
              .standbys()
              .filter(node -> alert.summary().startsWith(summaryPrefix(node)))
              .allMatch(ClusterAlertFacts::isStreaming);
      case SlotAlerts.WAL_AT_RISK, SlotAlerts.WAL_LOST ->
          SlotAlerts.isRetentionKnown(alert, cluster);
      case SlotAlerts.RETAINS_WAL -> SlotAlerts.isHolderInspected(alert, cluster);
      case SlotAlerts.CONSUMERS_BLOCKED -> SlotAlerts.isPrimaryChecked(cluster);
      default -> true;
    };
  }

  private static boolean completesWrites(ClusterAlertFacts cluster) {
    return cluster.diagnosis().acceptsWrites() || cluster.diagnosis() == Diagnosis.Kind.FOLLOWING;
  }
}
