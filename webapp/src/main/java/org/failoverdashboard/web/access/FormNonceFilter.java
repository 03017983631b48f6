package org.failoverdashboard.web.access;

import jakarta.faces.application.ViewExpiredException;
import jakarta.inject.Inject;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebFilter;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.UUID;
import org.failoverdashboard.common.errors.ExceptionCauses;
import org.failoverdashboard.web.problem.Problem;
import org.failoverdashboard.web.problem.ProblemWriter;
import org.failoverdashboard.web.security.PageType;
import org.jspecify.annotations.Nullable;

/**
 * Rejects Faces form submissions without a valid view state or a well-formed nonce. PrimeFaces
 * checks its nonce only after the action has run, so this filter checks it first.
 */
@WebFilter(urlPatterns = "/*", asyncSupported = true)
public class FormNonceFilter extends HttpFilter {
  private static final long serialVersionUID = 1;
  private static final String NONCE_PARAMETER = "primefaces.nonce";
  private static final String VIEW_STATE_PARAMETER = "jakarta.faces.ViewState";

  private static final Problem INVALID_FORM_PROBLEM =
      Problem.of(
          "not-our-form",
          HttpServletResponse.SC_BAD_REQUEST,
          "Invalid form submission",
          "jakarta.faces.ViewState or primefaces.nonce is missing or invalid, or the request uses"
              + " Faces Ajax. Nothing was changed. Reload the page and submit the form again. API"
              + " clients should use /api/v1.");

  @Inject private transient ProblemWriter problems;

  @Override
  protected void doFilter(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    if (!isForm(request)) {
      chain.doFilter(request, response);
      return;
    }
    if (isPartialRequest(request) || !isNonce(request.getParameter(NONCE_PARAMETER))) {
      problems.writeNegotiated(INVALID_FORM_PROBLEM, request, response);
      return;
    }
    try {
      chain.doFilter(request, response);
    } catch (ServletException failure) {
      if (response.isCommitted()
          || ExceptionCauses.find(failure, ViewExpiredException.class).isEmpty()) {
        throw failure;
      }
      problems.writeNegotiated(INVALID_FORM_PROBLEM, request, response);
    }
  }

  /** Faces reads a form from any request that has its state, whatever the method. */
  private static boolean isForm(HttpServletRequest request) throws IOException {
    if (PageType.of(request) != PageType.FACES) {
      return false;
    }
    request.setCharacterEncoding(StandardCharsets.UTF_8.name());
    return request.getMethod().equals("POST")
        || isPartialRequest(request)
        || request.getParameter(VIEW_STATE_PARAMETER) != null;
  }

  /** No page uses Faces Ajax, and MyFaces does not limit the memory that its lists of IDs take. */
  private static boolean isPartialRequest(HttpServletRequest request) {
    return request.getHeader("Faces-Request") != null
        || request.getParameterMap().keySet().stream()
            .anyMatch(name -> name.startsWith("jakarta.faces.partial."));
  }

  /** As PrimeFaces makes them: a UUID in Base64. */
  private static boolean isNonce(@Nullable String text) {
    try {
      byte[] nonceBytes = Base64.getDecoder().decode(text == null ? "" : text);
      UUID.fromString(new String(nonceBytes, StandardCharsets.UTF_8));
      return true;
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }
}
