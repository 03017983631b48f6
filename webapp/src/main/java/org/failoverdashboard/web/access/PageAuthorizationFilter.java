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
  private static final String REST = "/api/v1/";
  private static final String WEBSOCKET = "/ws/";

  @Inject private transient Authorizer authorizer;
  @Inject private transient ProblemWriter problems;
  @Inject private transient PermissionHolders holders;

  @Override
  protected void doFilter(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    Optional<Identity> who = RequestIdentity.in(request);
    String path = path(request);
    if (who.isEmpty() || path.startsWith(REST)) {
      chain.doFilter(request, response);
      return;
    }
    Optional<AccessRule> operation =
        path.startsWith(WEBSOCKET) ? PermissionTable.webSocket(path) : PermissionTable.page(path);
    String cluster = operation.flatMap(row -> PermissionTable.cluster(row, path)).orElse(null);
    switch (authorizer.check(who.get(), operation, "open " + path, cluster)) {
      case ALLOWED -> chain.doFilter(request, response);
      case UNKNOWN -> response.sendError(HttpServletResponse.SC_NOT_FOUND);
      case CHANGE_PASSWORD_FIRST -> changePassword(request, response);
      case HIDDEN -> hide(request, response, String.valueOf(cluster));
      case DENIED -> deny(request, response, holders.advice(operation, cluster));
    }
  }

  /** Returns the path as the target servlet sees it. */
  private static String path(HttpServletRequest request) {
    String below = request.getPathInfo() == null ? "" : request.getPathInfo();
    String path = request.getServletPath() + below;
    boolean closed = path.length() > 1 && path.endsWith("/");
    return path.isEmpty() ? "/" : closed ? path.substring(0, path.length() - 1) : path;
  }

  private void changePassword(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    if (PageType.of(request) == PageType.FACES) {
      response.sendRedirect(request.getContextPath() + "/account");
      return;
    }
    problems.write(AccessDeniedResponses.PASSWORD, request, response);
  }

  private void hide(HttpServletRequest request, HttpServletResponse response, String cluster)
      throws IOException, ServletException {
    if (PageType.of(request) == PageType.FACES && request.getMethod().equals("GET")) {
      AccessDeniedResponses.sendNoCluster(request, response, cluster);
    } else {
      problems.writeNegotiated(AccessDeniedResponses.NO_CLUSTER, request, response);
    }
  }

  private void deny(HttpServletRequest request, HttpServletResponse response, String advice)
      throws IOException, ServletException {
    if (PageType.of(request) == PageType.FACES && request.getMethod().equals("GET")) {
      AccessDeniedResponses.sendPage(request, response, advice);
    } else {
      problems.writeNegotiated(AccessDeniedResponses.forbidden(advice), request, response);
    }
  }
}
