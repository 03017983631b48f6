package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.failoverdashboard.alerting.api.AffectedCluster;
import org.failoverdashboard.alerting.api.AffectedCluster.LossState;
import org.failoverdashboard.alerting.api.AffectedCluster.WriteState;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.views.NodeView;

/** Determines whether a cluster's writes work, and whether it may have lost data. */
final class ClusterImpact {
  /** The diagnosis follows a promotion only with the publication and the next probes. */
  private static final Duration DIAGNOSIS_DELAY = Duration.ofSeconds(3);

  private ClusterImpact() {}

  /**
   * @param own the incident that the alert is about. No other incident's loss is stated.
   */
  static AffectedCluster of(ClusterAlertFacts cluster, List<String> nodes, Optional<Incident> own) {
    Optional<Incident> failover = own.filter(ClusterImpact::isPromotion);
    LossState loss = failover.map(it -> loss(cluster, it)).orElse(LossState.NO_FAILOVER);
    boolean unverified =
        loss == LossState.POSSIBLE
            && failover.filter(it -> it.lossUnverified() && !it.lossUnreviewed()).isPresent();
    return new AffectedCluster(
        cluster.view().name(), cluster.view().tags(), nodes, writes(cluster), loss, unverified);
  }

  /** The loss of these nodes includes the failover from one that has not responded since. */
  static AffectedCluster ofLost(ClusterAlertFacts cluster, Predicate<NodeView> lost) {
    List<String> nodes = cluster.nodeNames(lost);
    return of(
        cluster, nodes, latestFailoverFrom(cluster, nodes).filter(it -> !hasReturned(cluster, it)));
  }

  static AffectedCluster refresh(ClusterAlertFacts cluster, AffectedCluster stored, Alert alert) {
    return of(
        cluster,
        stored.nodes(),
        alert.cluster() != null || stored.loss() == LossState.NO_FAILOVER
            ? cluster.incidentOf(alert)
            : latestFailoverFrom(cluster, stored.nodes()));
  }

  private static Optional<Incident> latestFailoverFrom(
      ClusterAlertFacts cluster, List<String> nodes) {
    return cluster
        .allIncidents()
        .filter(
            it -> isPromotion(it) && nodes.stream().anyMatch(node -> node.equals(it.oldPrimary())))
        .max(Comparator.comparing(Incident::startedAt));
  }

  private static boolean hasReturned(ClusterAlertFacts cluster, Incident failover) {
    return cluster
        .node(failover.oldPrimary())
        .map(NodeView::lastAnswerAt)
        .flatMap(
            respondedAt -> failover.reached(IncidentPhase.PROMOTED).filter(respondedAt::isAfter))
        .isPresent();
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

  private static boolean isPromotion(Incident incident) {
    return incident.kind() == Incident.Kind.FAILOVER && incident.rtoMs() != null;
  }

  private static LossState loss(ClusterAlertFacts cluster, Incident failover) {
    if (failover.lossReview() != null && !failover.lossUnreviewed()) {
      return LossState.NO_FAILOVER;
    }
    if (failover.lossUnreviewed() || !IncidentAlerts.isLossless(failover)) {
      return LossState.POSSIBLE;
    }
    // A lossless failover says nothing about a later outage.
    return writes(cluster).isInterrupted() ? LossState.NO_FAILOVER : LossState.EXCLUDED;
  }
}
