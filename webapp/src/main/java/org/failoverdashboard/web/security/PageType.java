package org.failoverdashboard.web.security;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Classifies a request as a Faces page, the API documentation or neither, each with its Content
 * Security Policy.
 */
public enum PageType {
  /** Made by Faces, which brings a script policy with a nonce of its own (primefaces.CSP). */
  FACES(
      "frame-ancestors 'none'; base-uri 'self'; object-src 'none'; form-action 'self';"
          + " connect-src 'self'; img-src 'self' data:; font-src 'self'; style-src 'self';"
          + " frame-src 'none'; worker-src 'none'; media-src 'none'"),
  /** The description of the REST interface, and the scripts and styles that it loads. */
  API(
      "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:;"
          + " object-src 'none'; base-uri 'self'; frame-ancestors 'none'"),
  /** No page at all. */
  NONE("default-src 'none'; frame-ancestors 'none'");

  /** Path prefixes of APIs and static resources. */
  private static final List<String> API_PREFIXES =
      List.of(
          "/api/",
          "/ws/",
          "/lb/",
          "/sd/",
          "/health",
          "/metrics",
          "/openapi",
          "/assets/",
          "/webjars/",
          "/jakarta.faces.resource/");

  private static final List<String> PAGE_PREFIXES =
      List.of(
          "/clusters",
          "/regions",
          "/moves",
          "/incidents",
          "/readiness",
          "/alerts",
          "/settings",
          "/inventory",
          "/simulate",
          "/access",
          "/account",
          "/audit",
          "/errors");

  /** A local path. Backslashes are excluded because browsers read them as slashes. */
  private static final Pattern LOCAL_PATH_PATTERN =
      Pattern.compile("/(?![/\\\\])[^\\\\\\p{Cntrl}]*");

  private final String policy;

  PageType(String policy) {
    this.policy = policy;
  }

  /** Returns the Content Security Policy. */
  String policy() {
    return policy;
  }

  /** Classifies a request. An unknown path is a page only if the client accepts HTML. */
  public static PageType of(HttpServletRequest request) {
    String path = request.getRequestURI().substring(request.getContextPath().length());
    if (path.startsWith("/openapi/ui")) {
      return API;
    }
    if (API_PREFIXES.stream().anyMatch(path::startsWith)) {
      return NONE;
    }
    return isPage(path) || acceptsHtml(request) ? FACES : NONE;
  }

  /**
   * Returns whether a browser will show or download the response. Browsers send {@code
   * Sec-Fetch-Mode} only to secure origins. {@code text/html} proves nothing, because some HTTP
   * libraries accept it by default.
   */
  public static boolean isNavigation(HttpServletRequest request) {
    return "navigate".equals(request.getHeader("Sec-Fetch-Mode"))
        || ("1".equals(request.getHeader("Upgrade-Insecure-Requests")) && acceptsHtml(request));
  }

  private static boolean isPage(String path) {
    return path.isEmpty()
        || path.equals("/")
        || path.endsWith(".xhtml")
        || PAGE_PREFIXES.stream().anyMatch(path::startsWith);
  }

  private static boolean acceptsHtml(HttpServletRequest request) {
    String acceptHeader = request.getHeader("Accept");
    return acceptHeader != null && acceptHeader.contains("text/html");
  }

  /**
   * Returns a safe redirect target after sign-in, never on another host.
   *
   * @param requested the untrusted requested path, or null
   */
  public static String localPathOr(@Nullable String requested, String fallback) {
    return requested != null && LOCAL_PATH_PATTERN.matcher(requested).matches()
        ? requested
        : fallback;
  }
}
