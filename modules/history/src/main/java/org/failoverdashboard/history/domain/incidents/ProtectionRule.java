package org.failoverdashboard.history.domain.incidents;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;

/** Decides when a cluster is as protected as its configuration allows after a change of primary. */
public final class ProtectionRule {

  private ProtectionRule() {}

  /** Returns why the incident no longer awaits protection, or empty if it still does. */
  public static Optional<String> endOfWait(
      Incident incident, ClusterView cluster, Readiness readiness) {
    if (cluster.diagnosis().kind() == Diagnosis.Kind.FOLLOWING) {
      return Optional.of("the cluster is now a standby cluster");
    }
    List<NodeView> standbyNodes =
        cluster.nodes().stream()
            .filter(node -> !node.id().equals(cluster.primary()))
            .filter(node ->
                node.state() != NodeState.MAINTENANCE || node.name().equals(incident.oldPrimary()))
            .toList();
    if (!cluster.diagnosis().kind().acceptsWrites()
        || !standbyNodes.stream().allMatch(ProtectionRule::isStreaming)
        || !isCurrent(readiness, incident, cluster)
        || hasFault(readiness)) {
      return Optional.empty();
    }
    return Optional.of(
        standbyNodes.isEmpty()
            ? "the cluster has no standby left to wait for"
            : "replication is restored to "
                + String.join(", ", standbyNodes.stream().map(NodeView::name).toList()));
  }

  private static boolean isStreaming(NodeView node) {
    return node.state() == NodeState.STREAMING
        || node.state() == NodeState.LAGGING
        || (node.state() == NodeState.MAINTENANCE && node.sender() != null);
  }

  /**
   * Checks are suspended during a failover, so the latest result may describe the former primary.
   */
  private static boolean isCurrent(Readiness readiness, Incident incident, ClusterView cluster) {
    return readiness
            .askedAt()
            .isAfter(incident.reached(IncidentPhase.PROMOTED).orElse(incident.startedAt()))
        && cluster.nodes().stream()
            .anyMatch(node ->
                node.id().equals(cluster.primary()) && node.name().equals(readiness.primary()));
  }

  private static boolean hasFault(Readiness readiness) {
    return !readiness.monitorOnly()
        && readiness.blockers().stream().anyMatch(finding -> !finding.has(Trait.INTENTIONAL));
  }
}
