package org.failoverdashboard.web.page;

import jakarta.inject.Inject;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.web.page.PageResolver.ResolvedPage;

/**
 * Routes readable URLs such as {@code /clusters/orders} to their views. An unknown resource gets a
 * 404 page with an explanation.
 */
@WebServlet(
    urlPatterns = {
      "/clusters/*",
      "/regions/*",
      "/moves/*",
      "/incidents/*",
      "/readiness",
      "/alerts",
      "/settings/alerts",
      "/simulate",
      "/audit",
      "/errors"
    })
public class DashboardPageServlet extends HttpServlet {
  private static final long serialVersionUID = 1;
  private static final String REPORT_SUFFIX = "/report";
  private static final Pattern CLUSTER_TAB_PATTERN =
      Pattern.compile("([^/]+)/(replication|readiness|clients|history|settings)");

  /** Collection URLs that redirect to the overview. */
  private static final Set<String> OVERVIEW_PATHS = Set.of("/clusters", "/regions", "/moves");

  @Inject private transient PageResolver pageResolver;
  @Inject private transient AuditPage auditPage;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    String subPath = request.getPathInfo() == null ? "" : request.getPathInfo().substring(1);
    String servletPath = request.getServletPath();
    if (subPath.isEmpty() && OVERVIEW_PATHS.contains(servletPath)) {
      response.sendRedirect(request.getContextPath() + "/");
      return;
    }
    Optional<String> export = auditExportPath(request);
    if (export.isPresent()) {
      response.sendRedirect(request.getContextPath() + export.get());
      return;
    }
    if (servletPath.equals("/clusters")) {
      Matcher tabMatcher = CLUSTER_TAB_PATTERN.matcher(subPath);
      boolean hasTab = tabMatcher.matches();
      request.setAttribute("tab", hasTab ? tabMatcher.group(2) : "summary");
      subPath = hasTab ? tabMatcher.group(1) : subPath;
    }
    resolvePage(servletPath, subPath).render(request, response);
  }

  /** The audit page's export buttons submit its filter form. */
  private Optional<String> auditExportPath(HttpServletRequest request) {
    return request.getServletPath().equals("/audit") && request.getMethod().equals("GET")
        ? Optional.ofNullable(request.getParameter("export"))
            .filter(format -> !format.isEmpty())
            .flatMap(auditPage::exportPath)
        : Optional.empty();
  }

  /** Accepts POST because every page contains the sign-out form. */
  @Override
  protected void doPost(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    doGet(request, response);
  }

  private ResolvedPage resolvePage(String kind, String name) {
    return switch (kind) {
      case "/clusters" -> pageResolver.cluster(name);
      case "/regions" -> pageResolver.region(name);
      case "/moves" -> pageResolver.move(name);
      case "/readiness" -> ResolvedPage.of("/readiness.xhtml", "");
      case "/alerts" -> ResolvedPage.of("/alerts.xhtml", "");
      case "/settings/alerts" -> ResolvedPage.of("/alert-settings.xhtml", "");
      case "/simulate" -> ResolvedPage.of("/simulate.xhtml", "");
      case "/audit" -> ResolvedPage.of("/audit.xhtml", "");
      case "/errors" -> ResolvedPage.of("/errors.xhtml", "");
      default ->
          name.isEmpty() ? ResolvedPage.of("/incidents.xhtml", "") : resolveIncidentPage(name);
    };
  }

  private ResolvedPage resolveIncidentPage(String name) {
    return name.endsWith(REPORT_SUFFIX)
        ? pageResolver
            .incident(name.substring(0, name.length() - REPORT_SUFFIX.length()))
            .withView("/incident-report.xhtml")
        : pageResolver.incident(name);
  }
}
