package org.failoverdashboard.web.lb;

import org.failoverdashboard.monitoring.api.routing.MaxLag;
import org.failoverdashboard.monitoring.api.routing.RoutingDecision;
import org.failoverdashboard.monitoring.api.routing.RoutingDecision.TrafficType;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;

/** A load balancer's check of one node, received over HTTP or the agent protocol. */
record LoadBalancerCheck(ClusterView cluster, NodeView node, TrafficType question) {

  RoutingDecision decide(@Nullable MaxLag maxLag) {
    return RoutingDecision.of(cluster, node, question, maxLag);
  }
}
