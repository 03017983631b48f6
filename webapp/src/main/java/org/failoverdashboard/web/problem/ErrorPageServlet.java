package org.failoverdashboard.web.problem;

import jakarta.inject.Inject;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;

/**
 * Renders errors that no other handler caught. It replaces Liberty's error page, which exposes
 * class names and source locations.
 */
@WebServlet("/failed")
public class ErrorPageServlet extends HttpServlet {
  private static final long serialVersionUID = 1;
  private static final String RETRY_AFTER_SECONDS = "5";

  @Inject private transient ProblemWriter problems;

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    if (request.getDispatcherType() != DispatcherType.ERROR) {
      response.sendError(HttpServletResponse.SC_NOT_FOUND);
      return;
    }
    Object failure = request.getAttribute(RequestDispatcher.ERROR_EXCEPTION);
    Object status = request.getAttribute(RequestDispatcher.ERROR_STATUS_CODE);
    Optional<Problem> unavailableProblem =
        failure instanceof Throwable thrown
            ? ProblemFactory.findUnavailableProblem(thrown)
            : Optional.empty();
    if (unavailableProblem.isPresent()) {
      response.setHeader("Retry-After", RETRY_AFTER_SECONDS);
    }
    Problem problem =
        unavailableProblem.orElseGet(() -> problemFor(status instanceof Integer code ? code : 500));
    problems.writeNegotiated(problem, originalRequest(request), response);
  }

  static Problem problemFor(int status) {
    return status < HttpServletResponse.SC_INTERNAL_SERVER_ERROR
        ? Problem.of(
            "bad-request", status, "Bad request", "Check the URL and the headers of the request.")
        : Problem.of(
            "internal-error", status, "Internal server error", "See the server log for details.");
  }

  private static HttpServletRequest originalRequest(HttpServletRequest request) {
    Object originalUri = request.getAttribute(RequestDispatcher.ERROR_REQUEST_URI);
    return new HttpServletRequestWrapper(request) {
      @Override
      public String getRequestURI() {
        return Objects.toString(originalUri, super.getRequestURI());
      }
    };
  }
}
