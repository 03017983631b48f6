package org.failoverdashboard.web.page;

import jakarta.inject.Inject;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Set;
import org.failoverdashboard.web.page.Subjects.Subject;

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
      "/simulate",
      "/audit",
      "/errors"
    })
public class PageAddresses extends HttpServlet {
  private static final long serialVersionUID = 1;
  private static final String REPORT = "/report";

  /** Collection URLs that redirect to the overview. */
  private static final Set<String> ON_OVERVIEW = Set.of("/clusters", "/regions", "/moves");

  @Inject private transient Subjects subjects;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    String name = request.getPathInfo() == null ? "" : request.getPathInfo().substring(1);
    String kind = request.getServletPath();
    if (name.isEmpty() && ON_OVERVIEW.contains(kind)) {
      response.sendRedirect(request.getContextPath() + "/");
      return;
    }
    subject(kind, name).show(request, response);
  }

  /** Accepts POST because every page contains the sign-out form. */
  @Override
  protected void doPost(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    doGet(request, response);
  }

  private Subject subject(String kind, String name) {
    return switch (kind) {
      case "/clusters" -> subjects.cluster(name);
      case "/regions" -> subjects.region(name);
      case "/moves" -> subjects.move(name);
      case "/readiness" -> Subject.of("/readiness.xhtml", "");
      case "/alerts" -> Subject.of("/alerts.xhtml", "");
      case "/simulate" -> Subject.of("/simulate.xhtml", "");
      case "/audit" -> Subject.of("/audit.xhtml", "");
      case "/errors" -> Subject.of("/errors.xhtml", "");
      default -> name.isEmpty() ? Subject.of("/incidents.xhtml", "") : incident(name);
    };
  }

  private Subject incident(String name) {
    return name.endsWith(REPORT)
        ? subjects
            .incident(name.substring(0, name.length() - REPORT.length()))
            .at("/incident-report.xhtml")
        : subjects.incident(name);
  }
}
