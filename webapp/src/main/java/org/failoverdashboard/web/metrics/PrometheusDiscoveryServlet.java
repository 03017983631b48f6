package org.failoverdashboard.web.metrics;

import com.fasterxml.jackson.databind.ObjectMapper;
import jakarta.inject.Inject;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.MediaType;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.problem.Problem;
import org.failoverdashboard.web.problem.ProblemWriter;

/**
 * Serves Prometheus HTTP service discovery for the exporters of all nodes. Each exporter is assumed
 * to run on its node's host, on a common port.
 */
@WebServlet("/sd/v1/prometheus")
public class PrometheusDiscoveryServlet extends HttpServlet {
  private static final long serialVersionUID = 1;

  /** That of postgres_exporter, as Prometheus' list of ports has it. */
  private static final String DEFAULT_PORT = "9187";

  private static final int MAX_PORT = 65_535;
  private static final Problem INVALID_PORT =
      Problem.of(
          "invalid-input",
          HttpServletResponse.SC_BAD_REQUEST,
          "Invalid port",
          "The port parameter must be the port of the exporters, from 1 to 65535.");

  @Inject private transient Inventory inventory;
  @Inject private transient LiveClusterViews live;
  @Inject private transient Caller caller;
  @Inject private transient ObjectMapper jsonMapper;
  @Inject private transient ProblemWriter problems;

  /** Some targets and what is to be said of them. */
  record Group(List<String> targets, Map<String, String> labels) {}

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    Optional<Integer> port =
        Optional.ofNullable(request.getParameter("port"))
            .or(() -> Optional.of(DEFAULT_PORT))
            .filter(text -> text.matches("\\d{1,5}"))
            .map(Integer::valueOf)
            .filter(number -> number > 0 && number <= MAX_PORT);
    if (port.isEmpty()) {
      problems.write(INVALID_PORT, request, response);
      return;
    }
    response.setContentType(MediaType.APPLICATION_JSON);
    response.getOutputStream().write(jsonMapper.writeValueAsBytes(targetGroups(port.get())));
  }

  private List<Group> targetGroups(int port) {
    return inventory.clusters().stream()
        .filter(cluster -> caller.visible().sees(cluster.name()))
        .flatMap(cluster -> cluster.nodes().stream().map(node -> targetGroup(cluster, node, port)))
        .toList();
  }

  private Group targetGroup(Cluster cluster, Node node, int port) {
    String role =
        live.cluster(cluster.name()).stream()
            .flatMap(view -> view.nodes().stream())
            .filter(view -> view.id().equals(node.id()))
            .map(NodeView::role)
            .findFirst()
            .orElse("unknown");
    String host = node.address().host();
    return new Group(
        List.of((host.contains(":") ? "[" + host + "]" : host) + ":" + port),
        Map.of(
            "cluster", cluster.name(),
            "node", node.name(),
            "region", node.region(),
            "role", role));
  }
}
