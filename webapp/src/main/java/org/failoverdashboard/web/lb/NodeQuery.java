package org.failoverdashboard.web.lb;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.monitoring.api.routing.MaxLag;
import org.failoverdashboard.monitoring.api.routing.Verdict;
import org.failoverdashboard.monitoring.api.routing.Verdict.Question;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;

/** A load balancer's check of one node, received over HTTP or the agent protocol. */
record NodeQuery(ClusterView cluster, NodeView node, Question question) {

  /**
   * @param path such as {@code /clusters/orders/nodes/orders-1/primary}
   * @return empty where it names nothing that is watched
   */
  static Optional<NodeQuery> of(LiveState live, @Nullable String path) {
    List<String> parts = path == null ? List.of() : List.of(path.split("/", -1));
    if (parts.size() != 6 || !parts.get(1).equals("clusters") || !parts.get(3).equals("nodes")) {
      return Optional.empty();
    }
    return live.cluster(parts.get(2))
        .flatMap(cluster ->
            cluster.nodes().stream()
                .filter(node -> node.name().equals(parts.get(4)))
                .findFirst()
                .flatMap(node ->
                    Question.named(parts.get(5))
                        .map(question -> new NodeQuery(cluster, node, question))));
  }

  Verdict verdict(@Nullable MaxLag maxLag) {
    return Verdict.of(cluster, node, question, maxLag);
  }
}
