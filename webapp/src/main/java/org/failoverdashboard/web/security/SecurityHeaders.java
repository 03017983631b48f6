package org.failoverdashboard.web.security;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/**
 * Adds security and caching headers to every response. It is declared in {@code web.xml} so that it
 * runs before any filter that may reject a request.
 */
public class SecurityHeaders extends HttpFilter {
  private static final long serialVersionUID = 1;

  @Override
  protected void doFilter(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    PageType page = PageType.of(request);
    response.setHeader("Content-Security-Policy", page.policy());
    response.setHeader("X-Content-Type-Options", "nosniff");
    response.setHeader("X-Frame-Options", "DENY");
    response.setHeader("Referrer-Policy", "no-referrer");
    response.setHeader("Cross-Origin-Opener-Policy", "same-origin");
    response.setHeader("Cross-Origin-Resource-Policy", "same-origin");
    response.setHeader("Cache-Control", cacheControl(request, page));
    if (request.isSecure()) {
      response.setHeader("Strict-Transport-Security", "max-age=31536000");
    }
    chain.doFilter(request, response);
  }

  /**
   * Script chunks have content-hashed names and are immutable. Other assets are revalidated each
   * time.
   */
  private static String cacheControl(HttpServletRequest request, PageType page) {
    if (request.getRequestURI().startsWith(request.getContextPath() + "/assets/part-")) {
      return "max-age=31536000, immutable";
    }
    return page == PageType.FACES ? "no-store" : "no-cache";
  }
}
