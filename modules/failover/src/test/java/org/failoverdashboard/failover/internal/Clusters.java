package org.failoverdashboard.failover.internal;

import java.util.List;
import java.util.UUID;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;

/** Creates the cluster {@code orders} with the fastest policy, in term 1 and version 1. */
public final class Clusters {
  private Clusters() {}

  /** The first node is the primary. */
  public static Cluster orders(UUID id, List<Node> nodes) {
    return orders(id, nodes, false);
  }

  public static Cluster orders(UUID id, List<Node> nodes, boolean paused) {
    NodeId primary = nodes.getFirst().id();
    return new Cluster(new ClusterId(id), "orders", Policy.FASTEST, nodes, 1, primary, paused, 1);
  }
}
