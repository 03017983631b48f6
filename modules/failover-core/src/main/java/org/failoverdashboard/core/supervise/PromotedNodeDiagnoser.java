package org.failoverdashboard.core.supervise;

import java.util.List;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Diagnoses a promoted node that is not yet published as the primary.
 *
 * <p>The standbys may never have streamed from it, so they cannot confirm a timeout. A refused
 * connection is still proof if no standby streams from it and another node responds, which shows
 * that this instance is not isolated.
 */
public final class PromotedNodeDiagnoser {
  private PromotedNodeDiagnoser() {}

  /** Returns the observations and diagnosis with this node as the primary. */
  public static ClusterObserved diagnose(
      MonitoringService monitoring, ClusterObserved now, NodeId node) {
    ClusterObservations observations =
        now.observations().with(withPrimary(now.observations().cluster(), node));
    Diagnosis diagnosis = monitoring.diagnosisOf(observations);
    boolean confirmedDead =
        diagnosis.kind() == Diagnosis.Kind.PRIMARY_SUSPECTED && refusesAllConnections(observations);
    return new ClusterObserved(observations, confirmedDead ? asDead(diagnosis) : diagnosis);
  }

  private static Diagnosis asDead(Diagnosis suspicion) {
    return new Diagnosis(Diagnosis.Kind.PRIMARY_DEAD, suspicion.primary(), suspicion.evidence());
  }

  private static boolean refusesAllConnections(ClusterObservations observations) {
    NodeObservations promotedNode =
        observations.primary().filter(ObservedNodeState::isProvenDown).orElse(null);
    if (promotedNode == null) {
      return false;
    }
    List<NodeObservations> respondingNodes =
        observations.others().stream().filter(node -> node.current().isPresent()).toList();
    long unusableSinceNanos = promotedNode.unusableSince().orElseThrow();
    HostPort replicationAddress = promotedNode.node().replicationAddress();
    return !respondingNodes.isEmpty()
        && respondingNodes.stream().allMatch(node -> node.respondedSince(unusableSinceNanos))
        && respondingNodes.stream().noneMatch(node -> streamsFrom(node, replicationAddress));
  }

  private static boolean streamsFrom(NodeObservations node, HostPort replicationAddress) {
    return node.current()
        .map(ServerState::receiver)
        .filter(ServerState.Receiver::streaming)
        .filter(receiver -> receiver.from() == null || replicationAddress.equals(receiver.from()))
        .isPresent();
  }

  private static Cluster withPrimary(Cluster cluster, NodeId primary) {
    return cluster.withTerm(cluster.term(), primary);
  }
}
