package org.failoverdashboard.web.request;

import jakarta.inject.Inject;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.events.CurrentRequest;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.web.log.LogFields;
import org.jspecify.annotations.Nullable;

/**
 * Assigns an ID to each request, or keeps the caller's ID. The ID appears in the response, in
 * events and in log records.
 */
public class RequestIdFilter extends HttpFilter {
  static final String HEADER = "X-Request-Id";
  private static final long serialVersionUID = 1;

  @Inject private transient IdGenerator idGenerator;

  @Override
  protected void doFilter(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    UUID requestId = parseOrGenerateId(request.getHeader(HEADER));
    response.setHeader(HEADER, requestId.toString());
    try {
      CurrentRequest.runWithId(
          requestId,
          () -> {
            LogFields.during(
                Map.of("request", requestId.toString()), () -> chain.doFilter(request, response));
            return null;
          });
    } catch (IOException | ServletException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new ServletException(e);
    }
  }

  /** What is no UUID is another system's own matter. */
  private UUID parseOrGenerateId(@Nullable String header) {
    try {
      return header == null ? idGenerator.next() : UUID.fromString(header);
    } catch (IllegalArgumentException e) {
      return idGenerator.next();
    }
  }
}
