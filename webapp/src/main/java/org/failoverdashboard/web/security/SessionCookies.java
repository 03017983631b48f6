package org.failoverdashboard.web.security;

import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The HttpOnly, same-site cookies that authenticate a browser. Both token cookies last for the
 * whole session, because an expired access token still validates its refresh token while the
 * control database is unavailable.
 */
enum SessionCookies {
  ACCESS("failover_token"),
  REFRESH("failover_refresh"),
  /** The API key of a wall display. */
  SCREEN("failover_screen");

  private final String cookieName;

  SessionCookies(String cookieName) {
    this.cookieName = cookieName;
  }

  /** Returns whether the request has any authentication cookie. */
  static boolean hasAny(HttpServletRequest request) {
    return Stream.of(values()).anyMatch(cookie -> cookie.read(request).isPresent());
  }

  /** Returns whether the request has a user session cookie, valid or not. */
  static boolean hasSession(HttpServletRequest request) {
    return ACCESS.read(request).isPresent() || REFRESH.read(request).isPresent();
  }

  Optional<String> read(HttpServletRequest request) {
    Cookie[] cookies = request.getCookies();
    return cookies == null
        ? Optional.empty()
        : Stream.of(cookies)
            .filter(cookie -> cookie.getName().equals(cookieName))
            .map(Cookie::getValue)
            .findFirst();
  }

  void write(
      HttpServletRequest request, HttpServletResponse response, String token, Duration maxAge) {
    response.addCookie(buildCookie(request, token, (int) maxAge.toSeconds()));
  }

  void remove(HttpServletRequest request, HttpServletResponse response) {
    response.addCookie(buildCookie(request, "", 0));
  }

  private Cookie buildCookie(HttpServletRequest request, String value, int seconds) {
    Cookie cookie = new Cookie(cookieName, value);
    cookie.setHttpOnly(true);
    cookie.setSecure(request.isSecure());
    cookie.setAttribute("SameSite", "Strict");
    cookie.setPath("/");
    cookie.setMaxAge(seconds);
    return cookie;
  }
}
