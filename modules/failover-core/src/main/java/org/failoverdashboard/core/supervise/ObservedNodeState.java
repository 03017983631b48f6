package org.failoverdashboard.core.supervise;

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
public final class ObservedNodeState {
  private final MonitoringService monitors;
  private final ClusterId cluster;

  public ObservedNodeState(MonitoringService monitors, ClusterId cluster) {
    this.monitors = monitors;
    this.cluster = cluster;
  }

  /** Returns whether the node is confirmed down. */
  public boolean isDown(Node node) {
    return seen(node, ObservedNodeState::refuses, false);
  }

  /**
   * Returns the node's last known timeline, or 0. Without a WAL receiver, a standby may report only
   * the timeline of its last restartpoint.
   */
  public int timeline(Node node) {
    return seen(node, known -> known.lastKnown().map(ServerState::timeline).orElse(0), 0);
  }

  /** Returns the minimum WAL position of a standby, from its own and its primary's reports. */
  public Lsn minimumPosition(Node node) {
    return monitors
        .cluster(cluster)
        .map(ClusterObserved::observations)
        .flatMap(seen ->
            seen.node(node.id()).map(known -> known.highestPosition().max(seen.confirmedBy(known))))
        .orElse(Lsn.ZERO);
  }

  private <T> T seen(Node node, Function<NodeObservations, T> what, T otherwise) {
    return monitors
        .cluster(cluster)
        .flatMap(observed -> observed.observations().node(node.id()))
        .map(what)
        .orElse(otherwise);
  }

  /** Returns whether the node's failure is immediate proof that it is down. */
  static boolean refuses(NodeObservations node) {
    return node.failure()
        .filter(failure -> failure.kind().meaning() == FailureKind.Meaning.DEAD_AT_ONCE)
        .isPresent();
  }
}
