package org.failoverdashboard.web.problem;

import com.fasterxml.jackson.databind.ObjectMapper;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.failoverdashboard.web.security.PageType;

/** Writes problem responses from servlets and filters, outside JAX-RS. */
@ApplicationScoped
public class ProblemWriter {
  @Inject private ObjectMapper jsonMapper;

  /** Refuses a request for a page. Any client that accepts HTML gets a page. */
  public void writeNegotiated(
      Problem problem, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    // Browsers ask for HTML where they show the answer, and for nothing special in scripts.
    String acceptHeader = request.getHeader("Accept");
    if (acceptHeader != null && acceptHeader.contains("text/html")) {
      PlainPage.renderProblem(problem, request, response);
    } else {
      write(problem, request, response);
    }
  }

  /** Ends the response with a problem document, or with a page if a browser would show it. */
  public void write(Problem problem, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    if (PageType.isNavigation(request)) {
      PlainPage.renderProblem(problem, request, response);
      return;
    }
    byte[] body = jsonMapper.writeValueAsBytes(problem.at(request.getRequestURI()));
    response.setStatus(problem.status());
    writeBody(Problem.MEDIA_TYPE, body, response);
  }

  static void writeBody(String mediaType, byte[] body, HttpServletResponse response)
      throws IOException {
    response.setContentType(mediaType);
    response.setHeader("Cache-Control", "no-store");
    response.setContentLength(body.length);
    response.getOutputStream().write(body);
  }
}
