package org.failoverdashboard.core.supervise;

import java.util.function.Function;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.Lsn;

/** What this observer has seen of a cluster's nodes, as far as acting on them needs it. */
public final class NodeKnowledge {
  private final ClusterWatches watches;
  private final ClusterId cluster;

  public NodeKnowledge(ClusterWatches watches, ClusterId cluster) {
    this.watches = watches;
    this.cluster = cluster;
  }

  /** Whether there is proof by now that nobody can use a node. */
  public boolean gone(Node node) {
    return seen(node, NodeKnowledge::refuses, false);
  }

  /**
   * The highest timeline a node was ever seen on: once its receiver is gone, a standby itself may
   * tell only the one of its last restart point. 0 when it was never seen.
   */
  public int timeline(Node node) {
    return seen(node, known -> known.lastKnown().map(ServerState::timeline).orElse(0), 0);
  }

  /**
   * The least that a standby must hold, by what it said itself and what its primary heard of it.
   */
  public Lsn heldBefore(Node node) {
    return watches
        .cluster(cluster)
        .map(ClusterObserved::observations)
        .flatMap(
            seen -> seen.node(node.id()).map(known -> known.held().max(seen.confirmedBy(known))))
        .orElse(Lsn.ZERO);
  }

  private <T> T seen(Node node, Function<NodeObservations, T> what, T otherwise) {
    return watches
        .cluster(cluster)
        .flatMap(observed -> observed.observations().node(node.id()))
        .map(what)
        .orElse(otherwise);
  }

  /** Whether it failed in a way that proves at once that nobody can use it. */
  static boolean refuses(NodeObservations node) {
    return node.failure()
        .filter(failure -> failure.kind().meaning() == FailureKind.Meaning.DEAD_AT_ONCE)
        .isPresent();
  }
}
