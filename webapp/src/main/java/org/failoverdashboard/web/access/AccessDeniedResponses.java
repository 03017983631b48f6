package org.failoverdashboard.web.access;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.failoverdashboard.web.access.Authorizer.AccessDecision;
import org.failoverdashboard.web.problem.Problem;

/** Builds the error responses for requests that are not authorized. */
final class AccessDeniedResponses {
  static final Problem PASSWORD =
      Problem.of(
          "password-must-be-changed",
          403,
          "Change your password first",
          "Your password is temporary. POST /api/v1/me/password with old_password and"
              + " password, or open /account.");

  static final Problem CLUSTER_NOT_FOUND =
      Problem.of(
          "not-found",
          404,
          "Not found",
          "The cluster does not exist, or you do not have permission to see it.");

  private AccessDeniedResponses() {}

  /**
   * @param advice which role to request, and from whom
   */
  static Problem forbidden(String advice) {
    return Problem.of("forbidden", 403, "Not allowed", "Your roles do not allow this. " + advice);
  }

  /** Shows the not-found page for a cluster that the user may not see. */
  static void sendClusterNotFound(
      HttpServletRequest request, HttpServletResponse response, String cluster)
      throws IOException, ServletException {
    request.setAttribute("missing", "There is no cluster called " + cluster);
    request.setAttribute(
        "advice", "It may have been deleted, or you may not have permission to see it.");
    response.setStatus(HttpServletResponse.SC_NOT_FOUND);
    request.getRequestDispatcher("/missing.xhtml").forward(request, response);
  }

  /** Shows the access-denied page. */
  static void sendAccessDeniedPage(
      HttpServletRequest request, HttpServletResponse response, String advice)
      throws IOException, ServletException {
    request.setAttribute("missing", "Access denied");
    request.setAttribute("advice", "Your roles do not allow it. " + advice);
    response.setStatus(HttpServletResponse.SC_FORBIDDEN);
    request.getRequestDispatcher("/missing.xhtml").forward(request, response);
  }

  /**
   * Returns the error for a decision, or empty if the request is allowed.
   *
   * @param advice which role to request, and from whom
   */
  static Optional<Problem> toProblem(AccessDecision decision, Supplier<String> advice) {
    return switch (decision) {
      case ALLOWED -> Optional.empty();
      case CHANGE_PASSWORD_FIRST -> Optional.of(PASSWORD);
      case HIDDEN -> Optional.of(CLUSTER_NOT_FOUND);
      case DENIED, UNKNOWN -> Optional.of(forbidden(advice.get()));
    };
  }
}
