package org.failoverdashboard.web.lb;

import jakarta.inject.Inject;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.failover.api.LoadBalancerPolls;
import org.failoverdashboard.monitoring.api.routing.MaxLag;
import org.failoverdashboard.monitoring.api.routing.RoutingDecision;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.web.problem.Problem;
import org.failoverdashboard.web.problem.ProblemWriter;

/**
 * Serves load balancer health checks at {@code
 * /lb/v1/clusters/{name}/nodes/{node}/primary|replica|any}. It returns 200 or 503 from memory,
 * without authentication. It is a servlet because load balancers use GET, HEAD or OPTIONS several
 * times per second and node.
 */
@WebServlet(urlPatterns = "/lb/v1/*", loadOnStartup = 2)
public class LoadBalancerServlet extends HttpServlet {
  private static final long serialVersionUID = 1;

  private static final Set<String> METHODS = Set.of("GET", "HEAD", "OPTIONS");

  private static final Problem METHOD =
      Problem.of("method-not-allowed", 405, "Method not allowed", "Use GET, HEAD or OPTIONS.");
  private static final String LAG_FORM =
      "must be a whole number, 0 or more, with a unit: 500ms, 10s, 5min, 64kB or 16MB";
  private static final Problem LAG =
      Problem.of("invalid-input", 400, "Invalid input", "max_lag " + LAG_FORM)
          .with(List.of(new Violation("max_lag", LAG_FORM)));
  private static final Problem ADDRESS =
      Problem.of(
          "not-found",
          404,
          "Unknown cluster, node or check",
          "Use /lb/v1/clusters/{cluster}/nodes/{node}/primary, /replica?max_lag=10s or" + " /any.");

  @Inject private transient LiveClusterViews live;
  @Inject private transient ProblemWriter problems;
  @Inject private transient LoadBalancerPolls polls;

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    if (!METHODS.contains(request.getMethod())) {
      response.setHeader("Allow", "GET, HEAD, OPTIONS");
      problems.write(METHOD, request, response);
      return;
    }
    String lag = request.getParameter("max_lag");
    Optional<MaxLag> maxLag = Optional.ofNullable(lag).flatMap(MaxLag::parse);
    if (lag != null && maxLag.isEmpty()) {
      problems.write(LAG, request, response);
      return;
    }
    Optional<LoadBalancerCheck> asked = LoadBalancerCheck.of(live, request.getPathInfo());
    if (asked.isEmpty()) {
      problems.write(ADDRESS, request, response);
      return;
    }
    asked.get().recordIn(polls, request.getRemoteAddr());
    answer(response, asked.get().verdict(maxLag.orElse(null)));
  }

  private static void answer(HttpServletResponse response, RoutingDecision routingDecision)
      throws IOException {
    byte[] body = (routingDecision.why() + "\n").getBytes(StandardCharsets.UTF_8);
    response.setStatus(routingDecision.usable() ? 200 : 503);
    response.setContentType("text/plain; charset=utf-8");
    response.setHeader("Cache-Control", "no-store");
    response.setContentLength(body.length);
    response.getOutputStream().write(body);
  }
}
