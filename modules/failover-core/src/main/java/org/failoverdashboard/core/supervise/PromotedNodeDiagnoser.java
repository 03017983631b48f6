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
      MonitoringService monitors, ClusterObserved now, NodeId node) {
    ClusterObservations then = now.observations().with(ledBy(now.observations().cluster(), node));
    Diagnosis diagnosis = monitors.diagnosisOf(then);
    boolean dead = diagnosis.kind() == Diagnosis.Kind.PRIMARY_SUSPECTED && refusesAll(then);
    return new ClusterObserved(then, dead ? dead(diagnosis) : diagnosis);
  }

  private static Diagnosis dead(Diagnosis suspected) {
    return new Diagnosis(Diagnosis.Kind.PRIMARY_DEAD, suspected.primary(), suspected.evidence());
  }

  private static boolean refusesAll(ClusterObservations seen) {
    NodeObservations promoted = seen.primary().filter(ObservedNodeState::refuses).orElse(null);
    if (promoted == null) {
      return false;
    }
    List<NodeObservations> answering =
        seen.others().stream().filter(node -> node.current().isPresent()).toList();
    long since = promoted.unusableSince().orElseThrow();
    HostPort address = promoted.node().replicationAddress();
    return !answering.isEmpty()
        && answering.stream().allMatch(node -> node.respondedSince(since))
        && answering.stream().noneMatch(node -> streamsFrom(node, address));
  }

  private static boolean streamsFrom(NodeObservations node, HostPort address) {
    return node.current()
        .map(ServerState::receiver)
        .filter(ServerState.Receiver::streaming)
        .filter(receiver -> receiver.from() == null || address.equals(receiver.from()))
        .isPresent();
  }

  private static Cluster ledBy(Cluster cluster, NodeId primary) {
    return cluster.withTerm(cluster.term(), primary);
  }
}
