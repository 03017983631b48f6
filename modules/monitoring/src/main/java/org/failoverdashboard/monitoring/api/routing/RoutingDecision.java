package org.failoverdashboard.monitoring.api.routing;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a load balancer may route to a node.
 *
 * <p>Invariant: in one cluster view at most one node is usable for writes: the published primary,
 * or its observed successor. Routing to a successor needs no record, so it works while the cluster
 * is paused or the control database is unavailable.
 *
 * @param why the reason; contains no address or server message, because the endpoint is
 *     unauthenticated
 */
public record RoutingDecision(boolean usable, String why) {

  /**
   * @param maxLag only for {@link TrafficType#REPLICA}; null leaves it to the policy's warning
   */
  public static RoutingDecision of(
      ClusterView cluster, NodeView node, TrafficType trafficType, @Nullable MaxLag maxLag) {
    return switch (trafficType) {
      case PRIMARY -> decidePrimary(cluster, node);
      case REPLICA -> decideReplica(node, maxLag);
      case ANY -> decideAnyRole(cluster, node);
    };
  }

  private static RoutingDecision decidePrimary(ClusterView cluster, NodeView node) {
    if (node.id().equals(cluster.successor()) && serves(node)) {
      return accept(node, "accepts writes and has replaced the primary of term " + cluster.term());
    }
    if (cluster.successor() != null || !node.id().equals(cluster.primary())) {
      return reject(node, "is not the primary of term " + cluster.term());
    }
    return serves(node)
        ? accept(node, "is the primary of term " + cluster.term())
        : reject(node, "is the primary, but its state is " + node.state());
  }

  /** A primary in maintenance still gets traffic, because clients have no alternative. */
  public static boolean serves(NodeView node) {
    return node.state() == NodeState.PRIMARY
        || (node.state() == NodeState.MAINTENANCE
            && node.role().equals("primary")
            && !node.unresponsive());
  }

  private static RoutingDecision decideReplica(NodeView node, @Nullable MaxLag maxLag) {
    if (maxLag == null) {
      return node.state() == NodeState.STREAMING
          ? accept(node, "is streaming")
          : reject(node, "is " + node.state());
    }
    if (!isStreaming(node)) {
      return reject(node, "is " + node.state());
    }
    return maxLag.allows(node)
        ? accept(node, "is streaming within the lag limit")
        : reject(node, "is streaming, but is too far behind or its lag is unknown");
  }

  private static RoutingDecision decideAnyRole(ClusterView cluster, NodeView node) {
    return isStreaming(node) ? accept(node, "is streaming") : decidePrimary(cluster, node);
  }

  private static boolean isStreaming(NodeView node) {
    return node.state() == NodeState.STREAMING || node.state() == NodeState.LAGGING;
  }

  private static RoutingDecision accept(NodeView node, String reason) {
    return new RoutingDecision(true, node.name() + " " + reason + ".");
  }

  private static RoutingDecision reject(NodeView node, String reason) {
    return new RoutingDecision(false, node.name() + " " + reason + ".");
  }

  /** What a load balancer wants a node for. */
  public enum TrafficType {
    /** Writes. */
    PRIMARY,
    /** Reads that may be a little old. */
    REPLICA,
    /** Reads from any available node. */
    ANY;

    public static Optional<TrafficType> named(String text) {
      return Stream.of(values()).filter(value -> value.lowercaseName().equals(text)).findFirst();
    }

    private String lowercaseName() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
