package org.failoverdashboard.core.supervise;

import java.util.Optional;
import java.util.function.Function;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;

/** Provides the observed node state that server operations need. */
public record ObservedNodeState(MonitoringService monitoring, ClusterId cluster) {
  /** Returns whether the node is confirmed down. */
  public boolean isDown(Node node) {
    return readObservation(node, ObservedNodeState::isProvenDown, false);
  }

  public Optional<ServerState> lastState(Node node) {
    return readObservation(node, NodeObservations::lastKnown, Optional.empty());
  }

  /** Returns the minimum WAL position of a standby, from its own and its primary's reports. */
  public Lsn minimumPosition(Node node) {
    return monitoring
        .cluster(cluster)
        .map(ClusterObserved::observations)
        .flatMap(clusterObservations ->
            clusterObservations
                .node(node.id())
                .map(observations ->
                    observations
                        .highestPosition()
                        .max(clusterObservations.confirmedBy(observations))))
        .orElse(Lsn.ZERO);
  }

  private <T> T readObservation(Node node, Function<NodeObservations, T> extractor, T fallback) {
    return monitoring
        .cluster(cluster)
        .flatMap(observed -> observed.observations().node(node.id()))
        .map(extractor)
        .orElse(fallback);
  }

  /** Returns whether the node's failure is immediate proof that it is down. */
  static boolean isProvenDown(NodeObservations node) {
    return node.failure()
        .filter(failure -> failure.kind().meaning() == FailureKind.Meaning.DEAD_AT_ONCE)
        .isPresent();
  }
}
