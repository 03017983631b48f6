package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.domain.RecoveryVerdict.closed;
import static org.failoverdashboard.alerting.domain.RecoveryVerdict.recovered;
import static org.failoverdashboard.alerting.domain.RecoveryVerdict.unconfirmed;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertDescriber;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.api.WalRemovalForecast;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;

/** The evidence that resolves each kind of cluster alert. See {@link AlertRecovery}. */
record ClusterRecovery(Alert alert, ClusterAlertFacts cluster, AlertFacts facts) {
  RecoveryVerdict assess() {
    return switch (alert.kind()) {
      case IncidentAlerts.APPROVAL_PENDING -> closed("The failover no longer awaits approval");
      case "switchover-called-off" ->
          closed("The missed switchover was rescheduled, or is an hour old");
      case DataLossAlerts.LOSS_UNREVIEWED -> closed("The data loss no longer awaits a review");
      case "paused" -> recovered("Automatic failover is resumed");
      // An outage hides most other problems, and must not look like good news.
      default ->
          ClusterImpact.writes(cluster).isInterrupted()
              ? unconfirmed("The cluster has not recovered")
              : withoutOutage();
    };
  }

  private RecoveryVerdict withoutOutage() {
    return switch (alert.kind()) {
      case "primary-lost",
          "failover-refused",
          "not-replaced",
          "primary-lacks-data",
          PrimaryAlerts.NO_PRIMARY ->
          onPrimary("The cluster has a working primary again");
      case "not-monitored" -> recovered("Monitoring has resumed");
      case PrimaryAlerts.TWO_PRIMARIES ->
          cluster.view().nodes().stream().allMatch(ClusterAlertFacts::responds)
              ? onPrimary("Only one node accepts writes")
              : closed("No second primary is visible, but not every node responds");
      case PrimaryAlerts.WRITES_STALLED -> onPrimary("Commits complete again");
      case PrimaryAlerts.SLOW -> onPrimary("The primary responds within 1 s");
      case PrimaryAlerts.SLOW_COMMITS ->
          cluster.commit() == null
              ? closed("Commit latency is no longer measured")
              : onPrimary("Commits take at most 500 ms");
      case PrimaryAlerts.SLOWER_THAN_USUAL ->
          cluster.usual() == null
              ? closed("There is no baseline to compare the latency with")
              : onPrimary("Latency is back to normal");
      case StandbyAlerts.NO_STANDBY -> anyStreaming();
      case PrimaryAlerts.UNVERIFIED -> inspected(anyStreaming());
      case IncidentAlerts.FAILOVER ->
          streaming(
              Stream.concat(alert.nodes().stream(), standbyNames()),
              "Every standby streams from the new primary"
                  + (isCleared() ? ". The former primary's WAL shows that no data was lost" : ""));
      case StandbyAlerts.STANDBY_UNAVAILABLE,
          StandbyAlerts.REJOIN_FAILED,
          StandbyAlerts.REBUILD_NEEDED,
          SlotAlerts.WAL_LOST ->
          streaming(
              namedStandbys(),
              "Replication is restored on " + AlertDescriber.abbreviate(namedStandbys().toList()));
      case StandbyAlerts.LAG -> streaming(namedStandbys(), "Replay lag is within its limits");
      case SlotAlerts.WAL_AT_RISK -> retention();
      case SlotAlerts.RETAINS_WAL -> passed("The slot is in use, dropped or within the limit");
      case SlotAlerts.CONSUMERS_BLOCKED -> passed("Logical consumers no longer wait for a slot");
      case StandbyAlerts.GOAL_UNMET -> managed("Commits meet the synchronous goal of the policy");
      case ReadinessAlerts.NOT_READY -> managed("The cluster is ready for failover");
      case ReadinessAlerts.PROTECTION_LOST ->
          managed("Failover Dashboard manages the cluster again");
      case ReadinessAlerts.CERTIFICATE_EXPIRING ->
          passed("The expiring certificate is no longer in use");
      case RoutingAlerts.CLIENTS_MISROUTED ->
          passed(
              "The checked routes lead to the primary",
              "route-checks",
              "load-balancer-checks",
              DependentAlerts.LOAD_BALANCER_LOST);
      case "setup-broken" ->
          passed(
              "The host and load balancer checks pass",
              "host-checks",
              "load-balancer-checks",
              DependentAlerts.LOAD_BALANCER_LOST);
      case ArchiveAlerts.ARCHIVING_FAILS ->
          passed("The archiver no longer fails", ArchiveAlerts.ARCHIVING_STOPPED);
      case DependentAlerts.LOCKED_OUT -> dependent("pg_hba.conf admits the application again");
      case DependentAlerts.LOAD_BALANCER_LOST -> dependent("The load balancer polls again");
      case DependentAlerts.CONSUMER_LOST -> dependent("The consumer streams again");
      // The readiness result does not show whether these were corrected or dismissed.
      case ArchiveAlerts.ARCHIVING_STOPPED ->
          inspected(closed("WAL archiving is configured again, or its end was accepted"));
      case ArchiveAlerts.ARCHIVE_GAP ->
          inspected(closed("The archive gap was filled or dismissed"));
      case ReadinessAlerts.COMMAND_FAILED ->
          inspected(closed("No recent failure of a fence command or hook is known"));
      default -> AlertRecovery.UNKNOWN_KIND;
    };
  }

  private boolean isCleared() {
    return alert.incident() != null && cluster.clearedIncidents().contains(alert.incident());
  }

  private RecoveryVerdict onPrimary(String observation) {
    return cluster.diagnosis() == Diagnosis.Kind.FOLLOWING
        ? closed("The cluster is now a standby cluster")
        : recovered(observation);
  }

  private RecoveryVerdict anyStreaming() {
    return cluster
        .standbys()
        .filter(ClusterAlertFacts::isStreaming)
        .findFirst()
        .map(it -> recovered("The standby " + it.name() + " is streaming"))
        .orElseGet(() ->
            standbyNames().findAny().isEmpty()
                ? closed("No standby is in service")
                : unconfirmed("No standby is streaming"));
  }

  private Stream<String> standbyNames() {
    return cluster.standbys().map(NodeView::name);
  }

  /** An alert of an earlier version names no nodes. */
  private Stream<String> namedStandbys() {
    return alert.nodes().isEmpty() ? standbyNames() : alert.nodes().stream();
  }

  private RecoveryVerdict streaming(Stream<String> nodes, String observation) {
    return require(
            nodes,
            node -> node.state() == NodeState.PRIMARY || ClusterAlertFacts.isStreaming(node),
            "is not streaming")
        .orElseGet(() -> recovered(observation));
  }

  /**
   * Returns empty if all nodes meet the condition. No alert waits for a node that is out of
   * service.
   */
  private Optional<RecoveryVerdict> require(
      Stream<String> nodes, Predicate<NodeView> condition, String problem) {
    return nodes
        .filter(name -> cluster.node(name).filter(condition).isEmpty())
        .map(name -> failing(name, problem))
        .min(Comparator.comparing(RecoveryVerdict::ends));
  }

  private RecoveryVerdict failing(String name, String problem) {
    NodeView node = cluster.node(name).orElse(null);
    if (node == null) {
      return closed(name + " was removed from the cluster");
    }
    if (node.state() == NodeState.MAINTENANCE) {
      return closed(name + " is in maintenance");
    }
    return facts.closed().contains(node.region())
        ? closed(name + " is in an evacuated region")
        : unconfirmed(name + " " + problem);
  }

  private RecoveryVerdict retention() {
    if (!SlotAlerts.isRetentionKnown(alert, cluster)) {
      return unconfirmed("The WAL retention is unknown");
    }
    if (WalRemovalForecast.of(cluster.view(), cluster.readiness(), facts.at()).stream()
        .anyMatch(it ->
            it.state() == WalRemovalForecast.WalRetentionState.LOST
                && namedStandbys().anyMatch(it.node()::equals))) {
      return closed("The WAL that the standby needs is no longer retained");
    }
    return require(alert.nodes().stream(), _ -> true, "")
        .orElseGet(() -> recovered("The standby's WAL is within its retention"));
  }

  private RecoveryVerdict managed(String observation) {
    if (cluster.view().paused()) {
      return unconfirmed("Automatic failover is paused");
    }
    return cluster.readiness() != null && cluster.readiness().monitorOnly()
        ? inspected(closed("The cluster is only monitored"))
        : passed(observation);
  }

  private RecoveryVerdict dependent(String observation) {
    List<TrackedDependent> named =
        cluster.dependents().stream()
            .filter(it ->
                it.firstSeenAt().isBefore(alert.openedAt())
                    && alert.summary().contains(it.dependent().describe()))
            .toList();
    if (named.stream().anyMatch(it -> it.status().hasFinding())) {
      return unconfirmed("The state of the client is unknown");
    }
    return named.stream().anyMatch(it -> it.since().isAfter(alert.openedAt()))
        ? passed(observation)
        : inspected(closed("The client was dismissed or replaced, or has expired"));
  }

  /**
   * @param obstacles the checks that report when the alert's own check cannot run
   */
  private RecoveryVerdict passed(String observation, String... obstacles) {
    return inspected(
        Stream.concat(
                Stream.concat(unverified(), cluster.findings())
                    .filter(it -> List.of(obstacles).contains(it.check())),
                unverified().filter(it -> it.consequence().contains(alert.kind())))
            .findFirst()
            .map(it -> closed("No recovery can be confirmed. " + it.consequence()))
            .or(() -> require(alert.nodes().stream(), this::isInspected, "cannot be checked"))
            .orElseGet(() -> recovered(observation)));
  }

  private RecoveryVerdict inspected(RecoveryVerdict verdict) {
    return cluster.readiness() != null
            && (cluster.diagnosis() == Diagnosis.Kind.FOLLOWING
                || cluster.primary().filter(this::isInspected).isPresent())
        ? verdict
        : unconfirmed("The primary has not been checked again");
  }

  private boolean isInspected(NodeView node) {
    return ClusterAlertFacts.responds(node)
        && unverified()
            .noneMatch(it -> it.check().equals("server-checks") && node.name().equals(it.node()));
  }

  private Stream<Finding> unverified() {
    return Stream.ofNullable(cluster.readiness()).flatMap(it -> it.unverified().stream());
  }
}
