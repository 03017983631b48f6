package org.failoverdashboard.web.access;

import jakarta.inject.Inject;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebFilter;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Optional;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.web.problem.ProblemWriter;
import org.failoverdashboard.web.security.PageType;
import org.failoverdashboard.web.security.RequestIdentity;

/**
 * Authorizes requests for pages, servlets and the WebSocket handshake. Public paths are not
 * checked, and {@link RestAuthorizationFilter} handles REST.
 */
@WebFilter(urlPatterns = "/*", asyncSupported = true)
public class PageAuthorizationFilter extends HttpFilter {
  private static final long serialVersionUID = 1;
  private static final String REST_PREFIX = "/api/v1/";
  private static final String WEBSOCKET_PREFIX = "/ws/";

  @Inject private transient Authorizer authorizer;
  @Inject private transient ProblemWriter problems;
  @Inject private transient PermissionHolders holders;

  @Override
  protected void doFilter(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    Optional<Identity> identity = RequestIdentity.in(request);
    String path = requestPath(request);
    if (identity.isEmpty() || path.startsWith(REST_PREFIX)) {
      chain.doFilter(request, response);
      return;
    }
    Optional<AccessRule> accessRule =
        path.startsWith(WEBSOCKET_PREFIX)
            ? PermissionTable.webSocket(path)
            : PermissionTable.page(path);
    String cluster = accessRule.flatMap(row -> PermissionTable.clusterName(row, path)).orElse(null);
    switch (authorizer.check(identity.get(), accessRule, "open " + path, cluster)) {
      case ALLOWED -> chain.doFilter(request, response);
      case UNKNOWN -> response.sendError(HttpServletResponse.SC_NOT_FOUND);
      case CHANGE_PASSWORD_FIRST -> requirePasswordChange(request, response);
      case HIDDEN -> sendClusterNotFound(request, response, String.valueOf(cluster));
      case DENIED -> denyAccess(request, response, holders.advice(accessRule, cluster));
    }
  }

  /** Returns the path as the target servlet sees it. */
  private static String requestPath(HttpServletRequest request) {
    String pathInfo = request.getPathInfo() == null ? "" : request.getPathInfo();
    String path = request.getServletPath() + pathInfo;
    boolean hasTrailingSlash = path.length() > 1 && path.endsWith("/");
    return path.isEmpty() ? "/" : hasTrailingSlash ? path.substring(0, path.length() - 1) : path;
  }

  private void requirePasswordChange(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    if (PageType.of(request) == PageType.FACES) {
      response.sendRedirect(request.getContextPath() + "/account");
      return;
    }
    problems.write(AccessDeniedResponses.PASSWORD, request, response);
  }

  private void sendClusterNotFound(
      HttpServletRequest request, HttpServletResponse response, String cluster)
      throws IOException, ServletException {
    if (PageType.of(request) == PageType.FACES && request.getMethod().equals("GET")) {
      AccessDeniedResponses.sendClusterNotFound(request, response, cluster);
    } else {
      problems.writeNegotiated(AccessDeniedResponses.CLUSTER_NOT_FOUND, request, response);
    }
  }

  private void denyAccess(HttpServletRequest request, HttpServletResponse response, String advice)
      throws IOException, ServletException {
    if (PageType.of(request) == PageType.FACES && request.getMethod().equals("GET")) {
      AccessDeniedResponses.sendAccessDeniedPage(request, response, advice);
    } else {
      problems.writeNegotiated(AccessDeniedResponses.forbidden(advice), request, response);
    }
  }
}
