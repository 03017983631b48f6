package org.failoverdashboard.web.lb;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.failover.api.LoadBalancerPolls;
import org.failoverdashboard.monitoring.api.routing.MaxLag;
import org.failoverdashboard.monitoring.api.routing.RoutingDecision;
import org.failoverdashboard.monitoring.api.routing.RoutingDecision.TrafficType;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;

/** A load balancer's check of one node, received over HTTP or the agent protocol. */
record LoadBalancerCheck(ClusterView cluster, NodeView node, TrafficType question) {

  /**
   * @param path such as {@code /clusters/orders/nodes/orders-1/primary}
   * @return empty where it names nothing that is watched
   */
  static Optional<LoadBalancerCheck> parse(LiveClusterViews live, @Nullable String path) {
    List<String> pathSegments = path == null ? List.of() : List.of(path.split("/", -1));
    if (pathSegments.size() != 6
        || !pathSegments.get(1).equals("clusters")
        || !pathSegments.get(3).equals("nodes")) {
      return Optional.empty();
    }
    return live.cluster(pathSegments.get(2))
        .flatMap(cluster ->
            cluster.nodes().stream()
                .filter(node -> node.name().equals(pathSegments.get(4)))
                .findFirst()
                .flatMap(node ->
                    TrafficType.named(pathSegments.get(5))
                        .map(trafficType -> new LoadBalancerCheck(cluster, node, trafficType))));
  }

  RoutingDecision decide(@Nullable MaxLag maxLag) {
    return RoutingDecision.of(cluster, node, question, maxLag);
  }

  /** Only polls for writes count, because a pool for reads may leave nodes out on purpose. */
  void recordIn(LoadBalancerPolls polls, String client) {
    if (question == TrafficType.PRIMARY) {
      polls.record(cluster.id(), node.id(), client);
    }
  }
}
