package org.failoverdashboard.core.supervise;

import java.util.UUID;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;

/** Builds copies of a cluster in separate regions. */
final class Fleet {
  private Fleet() {}

  static ClusterObserved clusterLike(ClusterObserved one, int number) {
    Cluster cluster = one.observations().cluster();
    Cluster other =
        new Cluster(
            new ClusterId(new UUID(1, number)),
            "cluster-" + number,
            cluster.policy(),
            cluster.nodes().stream().map(node -> elsewhere(node, number)).toList(),
            cluster.term(),
            cluster.primary(),
            cluster.paused(),
            cluster.version());
    return new ClusterObserved(one.observations().with(other), one.diagnosis());
  }

  private static Node elsewhere(Node node, int number) {
    return new Node(
        node.id(),
        node.name(),
        node.region() + "-" + number,
        node.address(),
        node.replicationAddress(),
        node.promotion(),
        node.priority(),
        node.maintenance());
  }
}
