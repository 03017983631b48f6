package org.failoverdashboard.web.page;

import jakarta.inject.Inject;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.web.page.PageResolver.ResolvedPage;
import org.jspecify.annotations.Nullable;

/** Routes inventory URLs and form submissions to their views. */
@WebServlet(urlPatterns = "/inventory/*")
public class InventoryPageServlet extends HttpServlet {
  private static final long serialVersionUID = 1;

  private static final ResolvedPage NOT_FOUND_PAGE =
      ResolvedPage.missing("There is no such inventory page", PageResolver.NOT_FOUND_ADVICE);

  @Inject private transient PageResolver pageResolver;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    ResolvedPage resolvedPage = resolvePage(request, pathSegments(request.getPathInfo()));
    resolvedPage.render(request, response);
  }

  @Override
  protected void doPost(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    doGet(request, response);
  }

  private static List<String> pathSegments(@Nullable String path) {
    return path == null
        ? List.of()
        : Stream.of(path.split("/", -1)).filter(segment -> !segment.isEmpty()).toList();
  }

  private ResolvedPage resolvePage(HttpServletRequest request, List<String> segments) {
    if (segments.isEmpty()) {
      return ResolvedPage.of("/inventory.xhtml", "");
    }
    return switch (segments.getFirst() + " " + segments.size()) {
      case "import 1" -> ResolvedPage.of("/inventory-import.xhtml", "");
      case "new-region 1" -> ResolvedPage.of("/inventory-region.xhtml", "");
      case "new-cluster 1" -> ResolvedPage.of("/inventory-new-cluster.xhtml", "");
      case "discover 1" -> ResolvedPage.of("/inventory-discover.xhtml", "");
      case "regions 2" -> pageResolver.region(segments.get(1)).withView("/inventory-region.xhtml");
      case "clusters 2" ->
          pageResolver.cluster(segments.get(1)).withView("/inventory-cluster.xhtml");
      case "clusters 3" -> resolveClusterForm(segments.get(1), segments.get(2));
      case "clusters 4" ->
          segments.get(2).equals("nodes")
              ? resolveNodePage(request, segments.get(1), segments.get(3))
              : NOT_FOUND_PAGE;
      default -> NOT_FOUND_PAGE;
    };
  }

  private ResolvedPage resolveClusterForm(String cluster, String form) {
    return switch (form) {
      case "clients" -> pageResolver.cluster(cluster).withView("/inventory-clients.xhtml");
      case "new-node" -> pageResolver.cluster(cluster).withView("/inventory-node.xhtml");
      case "standby" -> pageResolver.cluster(cluster).withView("/inventory-standby.xhtml");
      default -> NOT_FOUND_PAGE;
    };
  }

  private ResolvedPage resolveNodePage(HttpServletRequest request, String cluster, String node) {
    request.setAttribute("node", node);
    return pageResolver.node(cluster, node).withView("/inventory-node.xhtml");
  }
}
