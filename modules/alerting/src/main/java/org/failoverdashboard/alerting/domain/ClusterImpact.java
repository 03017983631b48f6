package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AffectedCluster;
import org.failoverdashboard.alerting.api.AffectedCluster.LossState;
import org.failoverdashboard.alerting.api.AffectedCluster.WriteState;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.views.NodeView;

/** Determines whether a cluster's writes work, and whether it may have lost data. */
final class ClusterImpact {
  /** The diagnosis follows a promotion only with the publication and the next probes. */
  private static final Duration DIAGNOSIS_DELAY = Duration.ofSeconds(3);

  private ClusterImpact() {}

  static AffectedCluster of(ClusterAlertFacts cluster, List<String> nodes) {
    LossState loss = loss(cluster);
    boolean unverified =
        loss == LossState.POSSIBLE
            && cluster.unreviewedLosses().isEmpty()
            && failovers(cluster)
                .allMatch(it -> it.lossUnverified() || IncidentAlerts.isLossless(it));
    return new AffectedCluster(
        cluster.view().name(), cluster.view().tags(), nodes, writes(cluster), loss, unverified);
  }

  static WriteState writes(ClusterAlertFacts cluster) {
    if (cluster.diagnosis().acceptsWrites() && awaitsFirstCommit(cluster)) {
      return WriteState.DOWN;
    }
    if (cluster.diagnosis().acceptsWrites() || hasJustCommitted(cluster)) {
      return excludesClients(cluster) ? WriteState.PARTIAL : WriteState.WORKING;
    }
    if (cluster.view().successor() != null) {
      return WriteState.UNKNOWN;
    }
    WriteState outage =
        cluster.incidents().stream().anyMatch(IncidentAlerts::isBlocked)
            ? WriteState.BLOCKED
            : WriteState.DOWN;
    return switch (cluster.diagnosis()) {
      case FOLLOWING -> WriteState.NOT_APPLICABLE;
      case COMMITS_STALLED, WRITES_STALLED -> WriteState.DOWN;
      case PRIMARY_DEAD, NO_PRIMARY -> outage;
      // Detached standbys no longer confirm the failure.
      case PRIMARY_SUSPECTED ->
          cluster.incidents().stream().anyMatch(IncidentAlerts::lacksPrimary)
              ? outage
              : WriteState.UNKNOWN;
      default -> WriteState.UNKNOWN;
    };
  }

  /**
   * Whether the test write of a promotion still waits. The diagnosis from that time proves no
   * commit, because it reports a stall only after the stall limit.
   */
  private static boolean awaitsFirstCommit(ClusterAlertFacts cluster) {
    return cluster.incidents().stream()
        .filter(it ->
            it.endedAt() == null
                && it.reached(IncidentPhase.PROMOTED).isPresent()
                && it.reached(IncidentPhase.WRITABLE).isEmpty())
        .anyMatch(it ->
            cluster.view().since().isBefore(it.phases().getLast().at().plus(DIAGNOSIS_DELAY)));
  }

  /** Whether the test write of a promotion is newer evidence than the diagnosis. */
  private static boolean hasJustCommitted(ClusterAlertFacts cluster) {
    return cluster.incidents().stream()
        .anyMatch(incident ->
            incident
                .reached(IncidentPhase.WRITABLE)
                .flatMap(committedAt ->
                    cluster
                        .node(incident.newPrimary())
                        .filter(ClusterAlertFacts::responds)
                        .map(NodeView::lastAnswerAt)
                        .filter(probedAt -> probedAt.isBefore(committedAt.plus(DIAGNOSIS_DELAY))))
                .isPresent());
  }

  private static boolean excludesClients(ClusterAlertFacts cluster) {
    return cluster
        .findings()
        .anyMatch(it -> it.has(Trait.MISROUTES_CLIENTS) || it.has(Trait.LOCKS_OUT_CLIENTS));
  }

  private static Stream<Incident> failovers(ClusterAlertFacts cluster) {
    return cluster
        .allIncidents()
        .filter(it -> it.kind() == Incident.Kind.FAILOVER && it.rtoMs() != null);
  }

  private static LossState loss(ClusterAlertFacts cluster) {
    List<Incident> failovers = failovers(cluster).toList();
    if (!cluster.unreviewedLosses().isEmpty()
        || !failovers.stream().allMatch(IncidentAlerts::isLossless)) {
      return LossState.POSSIBLE;
    }
    // An earlier lossless failover says nothing about the current outage.
    return failovers.isEmpty() || writes(cluster).isInterrupted()
        ? LossState.NO_FAILOVER
        : LossState.EXCLUDED;
  }
}
