package org.failoverdashboard.core.supervise;

import java.util.UUID;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;

/** Builds copies of a cluster in separate regions. */
final class Fleet {
  private Fleet() {}

  static ClusterObserved copyCluster(ClusterObserved template, int number) {
    Cluster cluster = template.observations().cluster();
    Cluster other =
        new Cluster(
            new ClusterId(new UUID(1, number)),
            "cluster-" + number,
            cluster.policy(),
            cluster.nodes().stream().map(node -> inOtherRegion(node, number)).toList(),
            cluster.term(),
            cluster.primary(),
            cluster.paused(),
            cluster.version());
    return new ClusterObserved(template.observations().with(other), template.diagnosis());
  }

  private static Node inOtherRegion(Node node, int number) {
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
