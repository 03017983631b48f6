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

  private static final ResolvedPage NOTHING =
      ResolvedPage.missing("There is no such inventory page", PageResolver.MISTYPED);

  @Inject private transient PageResolver pageResolver;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    ResolvedPage resolvedPage = subject(request, parts(request.getPathInfo()));
    resolvedPage.show(request, response);
  }

  @Override
  protected void doPost(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    doGet(request, response);
  }

  private static List<String> parts(@Nullable String path) {
    return path == null
        ? List.of()
        : Stream.of(path.split("/", -1)).filter(part -> !part.isEmpty()).toList();
  }

  private ResolvedPage subject(HttpServletRequest request, List<String> parts) {
    if (parts.isEmpty()) {
      return ResolvedPage.of("/inventory.xhtml", "");
    }
    return switch (parts.getFirst() + " " + parts.size()) {
      case "import 1" -> ResolvedPage.of("/inventory-import.xhtml", "");
      case "regions 2" -> region(parts.get(1));
      case "clusters 2" -> cluster(parts.get(1));
      case "clusters 3" -> clusterForm(parts.get(1), parts.get(2));
      case "clusters 4" ->
          parts.get(2).equals("nodes") ? node(request, parts.get(1), parts.get(3)) : NOTHING;
      default -> NOTHING;
    };
  }

  private ResolvedPage region(String code) {
    return code.equals("new")
        ? ResolvedPage.of("/inventory-region.xhtml", "")
        : pageResolver.region(code).at("/inventory-region.xhtml");
  }

  private ResolvedPage cluster(String name) {
    return switch (name) {
      case "new" -> ResolvedPage.of("/inventory-new-cluster.xhtml", "");
      case "discover" -> ResolvedPage.of("/inventory-discover.xhtml", "");
      default -> pageResolver.cluster(name).at("/inventory-cluster.xhtml");
    };
  }

  private ResolvedPage clusterForm(String cluster, String form) {
    return switch (form) {
      case "clients" -> pageResolver.cluster(cluster).at("/inventory-clients.xhtml");
      case "standby" -> pageResolver.cluster(cluster).at("/inventory-standby.xhtml");
      default -> NOTHING;
    };
  }

  private ResolvedPage node(HttpServletRequest request, String cluster, String node) {
    request.setAttribute("node", node.equals("new") ? "" : node);
    return node.equals("new")
        ? pageResolver.cluster(cluster).at("/inventory-node.xhtml")
        : pageResolver.node(cluster, node).at("/inventory-node.xhtml");
  }
}
