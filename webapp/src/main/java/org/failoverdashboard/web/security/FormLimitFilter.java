package org.failoverdashboard.web.security;

import jakarta.inject.Inject;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.web.problem.Problem;
import org.failoverdashboard.web.problem.ProblemFactory;
import org.failoverdashboard.web.problem.ProblemWriter;

/**
 * Limits the size of form submissions and the number that are read concurrently. The container
 * reads a whole form on the first parameter access and blocks a thread meanwhile, so slow clients
 * could occupy all threads. This filter therefore reads each form first.
 */
public class FormLimitFilter extends HttpFilter {
  private static final long serialVersionUID = 1;
  private static final int MAX_CONCURRENT_FORMS = 12;
  private static final int MAX_PER_SENDER = 6;
  private static final int TOO_MANY_REQUESTS = 429;

  private static final Problem MALFORMED_FORM =
      Problem.of(
          "invalid-input",
          HttpServletResponse.SC_BAD_REQUEST,
          "Invalid input",
          "The form data is not correctly URL-encoded.");

  /** In bytes: a name, a password and what Faces adds. */
  private static final long MAX_ANONYMOUS_BYTES = 64L << 10;

  /** In bytes: an inventory of 1 MiB, where encoding may triple each character. */
  private static final long MAX_AUTHENTICATED_BYTES = 4L << 20;

  private static final String FORM_CONTENT_TYPE = "application/x-www-form-urlencoded";
  private static final String MULTIPART_PREFIX = "multipart/";
  private static final Problem LENGTH_REQUIRED =
      Problem.of(
          "length-required",
          HttpServletResponse.SC_LENGTH_REQUIRED,
          "Length Required",
          "A form submission requires a Content-Length header.");
  private static final Problem UNSUPPORTED_TYPE =
      Problem.of(
          "unsupported-media-type",
          HttpServletResponse.SC_UNSUPPORTED_MEDIA_TYPE,
          "Unsupported Media Type",
          "Send the form as " + FORM_CONTENT_TYPE + ", uncompressed and without files.");

  private final transient ConcurrencyLimiter anonymousLimiter =
      new ConcurrencyLimiter(MAX_CONCURRENT_FORMS, MAX_PER_SENDER);
  private final transient ConcurrencyLimiter userLimiter =
      new ConcurrencyLimiter(MAX_CONCURRENT_FORMS, MAX_PER_SENDER);
  @Inject private transient ProblemWriter problems;

  @Override
  protected void doFilter(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    Optional<Problem> refusal = isForm(request) ? readForm(request) : Optional.empty();
    if (refusal.isEmpty()) {
      chain.doFilter(request, response);
      return;
    }
    if (refusal.get().status() == TOO_MANY_REQUESTS) {
      response.setHeader("Retry-After", "1");
    }
    // Otherwise the server would wait for the rest of the body to reach the next request.
    response.setHeader("Connection", "close");
    problems.writeNegotiated(refusal.get(), request, response);
  }

  /** Reads the form; returns the error if it is rejected. */
  private Optional<Problem> readForm(HttpServletRequest request) throws IOException {
    Optional<Identity> identity = RequestIdentity.in(request);
    Optional<Problem> refusal = checkHeaders(request, identity.isPresent());
    if (refusal.isPresent()) {
      return refusal;
    }
    return identity.isPresent()
        ? readForm(request, userLimiter, identity.get().principal())
        : readForm(request, anonymousLimiter, request.getRemoteAddr());
  }

  private static Optional<Problem> readForm(
      HttpServletRequest request, ConcurrencyLimiter concurrencyLimiter, String sender)
      throws IOException {
    if (!concurrencyLimiter.tryAcquire(sender)) {
      return Optional.of(
          ProblemFactory.tooMany("Too many form submissions are in progress. Try again."));
    }
    try {
      if (request.getCharacterEncoding() == null) {
        request.setCharacterEncoding(StandardCharsets.UTF_8.name());
      }
      Objects.requireNonNull(request.getParameterMap());
      return Optional.empty();
    } catch (IllegalArgumentException decodeFailure) {
      return Optional.of(MALFORMED_FORM);
    } finally {
      concurrencyLimiter.release(sender);
    }
  }

  /** Ignores the case of the method, as the container does. */
  private static boolean isForm(HttpServletRequest request) {
    String contentType = contentType(request);
    return request.getMethod().equalsIgnoreCase("POST")
        && (contentType.startsWith(FORM_CONTENT_TYPE) || contentType.startsWith(MULTIPART_PREFIX));
  }

  /**
   * Checks the headers. The container allocates the declared length up front, and has no limit for
   * chunked or compressed bodies.
   *
   * @param authenticated whether the sender is authenticated
   * @return empty if the form may be read
   */
  private static Optional<Problem> checkHeaders(HttpServletRequest request, boolean authenticated) {
    if (contentType(request).startsWith(MULTIPART_PREFIX)
        || request.getHeader("Content-Encoding") != null) {
      return Optional.of(UNSUPPORTED_TYPE);
    }
    long contentLength = request.getContentLengthLong();
    if (contentLength < 0 || request.getHeader("Transfer-Encoding") != null) {
      return Optional.of(LENGTH_REQUIRED);
    }
    long maxBytes = authenticated ? MAX_AUTHENTICATED_BYTES : MAX_ANONYMOUS_BYTES;
    return contentLength > maxBytes ? Optional.of(tooLargeProblem(maxBytes)) : Optional.empty();
  }

  private static Problem tooLargeProblem(long maxBytes) {
    return Problem.of(
        "request-entity-too-large",
        HttpServletResponse.SC_REQUEST_ENTITY_TOO_LARGE,
        "Request Entity Too Large",
        "The form is larger than " + maxBytes + " bytes.");
  }

  private static String contentType(HttpServletRequest request) {
    String contentType = request.getContentType();
    return contentType == null ? "" : contentType.strip().toLowerCase(Locale.ROOT);
  }
}
