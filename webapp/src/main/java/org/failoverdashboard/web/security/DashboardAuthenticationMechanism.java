package org.failoverdashboard.web.security;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.security.enterprise.AuthenticationStatus;
import jakarta.security.enterprise.authentication.mechanism.http.HttpAuthenticationMechanism;
import jakarta.security.enterprise.authentication.mechanism.http.HttpMessageContext;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.web.problem.Problem;
import org.failoverdashboard.web.problem.ProblemFactory;
import org.failoverdashboard.web.problem.ProblemWriter;
import org.failoverdashboard.web.security.AuthenticationEvents.Rejection;
import org.jspecify.annotations.Nullable;

/**
 * The Jakarta Security mechanism that authenticates every request. {@code web.xml} lists the public
 * paths; all others need an identity. Authorization is in the {@code web.access} package.
 */
@ApplicationScoped
public class DashboardAuthenticationMechanism implements HttpAuthenticationMechanism {
  /** The only container role. The application checks permissions itself. */
  private static final String SIGNED_IN = "signed-in";

  private static final Problem UNAUTHENTICATED =
      Problem.of(
          "unauthenticated",
          HttpServletResponse.SC_UNAUTHORIZED,
          "Sign in first",
          "Send HTTP Basic credentials or a bearer token, or sign in at /login.xhtml.");
  private static final Problem INVALID_CREDENTIALS =
      Problem.of(
          "unauthenticated",
          HttpServletResponse.SC_UNAUTHORIZED,
          "Wrong name or password",
          "The credentials in the Authorization header are invalid or have expired.");
  private static final Problem PASSWORD_EXPIRED =
      Problem.of(
          "password-expired",
          HttpServletResponse.SC_UNAUTHORIZED,
          "The password has expired",
          AuthenticationResult.Expired.ADVICE);
  private static final Problem CROSS_ORIGIN =
      Problem.of(
          "foreign-origin",
          HttpServletResponse.SC_FORBIDDEN,
          "Cross-site request rejected",
          "The request came from another site. Scripts that use the session cookie must"
              + " send the X-Requested-With header.");

  @Inject private ProblemWriter problems;
  @Inject private AuthenticationService authenticationService;
  @Inject private AuthenticationEvents events;

  @Override
  public AuthenticationStatus validateRequest(
      HttpServletRequest request, HttpServletResponse response, HttpMessageContext context) {
    if (SameOrigin.crossOrigin(request, SessionCookies.hasAny(request))) {
      events.rejected(crossOrigin(request));
      return refuseRequest(CROSS_ORIGIN, request, response);
    }
    if (!context.isProtected()) {
      return context.doNothing();
    }
    return switch (authenticationService.identify(request, response)) {
      case AuthenticationResult.Authenticated(Identity identity) ->
          context.notifyContainerAboutLogin(
              RequestIdentity.attach(identity, request), Set.of(SIGNED_IN));
      case AuthenticationResult.Throttled throttled -> {
        response.setHeader("Retry-After", Long.toString(throttled.seconds()));
        yield refuseRequest(
            ProblemFactory.tooMany(
                "Wait for the number of seconds in the Retry-After header, then try again."),
            request,
            response);
      }
      case AuthenticationResult.Expired _ -> refuseRequest(PASSWORD_EXPIRED, request, response);
      case AuthenticationResult.Unauthenticated _ -> requestCredentials(request, response);
    };
  }

  private static Rejection crossOrigin(HttpServletRequest request) {
    String clientAddress = request.getRemoteAddr();
    return new Rejection(
        Rejection.Kind.CROSS_ORIGIN,
        Rejection.UNKNOWN_USER,
        clientAddress,
        "Rejected a cross-site request from " + clientAddress);
  }

  private AuthenticationStatus requestCredentials(
      HttpServletRequest request, HttpServletResponse response) {
    if (isPage(request)) {
      return redirectToSignIn(request, response);
    }
    addChallenge(request, response);
    boolean anonymous = request.getHeader("Authorization") == null;
    return refuseRequest(anonymous ? UNAUTHENTICATED : INVALID_CREDENTIALS, request, response);
  }

  /**
   * Includes a form submitted after its session expired: the page can be reloaded after sign-in.
   */
  private static boolean isPage(HttpServletRequest request) {
    boolean pageLoad = request.getMethod().equals("GET") && PageType.of(request) != PageType.NONE;
    boolean formPost = request.getMethod().equals("POST") && PageType.of(request) == PageType.FACES;
    return (pageLoad || formPost) && request.getHeader("Authorization") == null;
  }

  private static AuthenticationStatus redirectToSignIn(
      HttpServletRequest request, HttpServletResponse response) {
    try {
      String query = request.getQueryString() == null ? "" : "?" + request.getQueryString();
      String next = URLEncoder.encode(request.getRequestURI() + query, StandardCharsets.UTF_8);
      String reasonParameter =
          SessionCookies.hasSession(request) ? "&" + SessionEndReason.OVER.query() : "";
      response.sendRedirect(
          request.getContextPath() + "/login.xhtml?next=" + next + reasonParameter);
      return AuthenticationStatus.SEND_CONTINUE;
    } catch (IOException disconnected) {
      throw new UncheckedIOException(disconnected);
    }
  }

  /** Omits the Basic challenge for browser scripts, because it would open a password dialog. */
  private static void addChallenge(HttpServletRequest request, HttpServletResponse response) {
    response.addHeader("WWW-Authenticate", "Bearer realm=\"failover-dashboard\"");
    if (request.getHeader("Sec-Fetch-Mode") == null) {
      response.addHeader(
          "WWW-Authenticate", "Basic realm=\"failover-dashboard\", charset=\"UTF-8\"");
    }
  }

  private AuthenticationStatus refuseRequest(
      Problem problem, HttpServletRequest request, HttpServletResponse response) {
    try {
      problems.write(problem, request, response);
      return AuthenticationStatus.SEND_FAILURE;
    } catch (IOException disconnected) {
      throw new UncheckedIOException(disconnected);
    }
  }

  /**
   * Detects cross-site requests that change state or open a WebSocket. It uses {@code
   * Sec-Fetch-Site} (W3C Fetch Metadata), or compares {@code Origin} with {@code Host} if that
   * header is missing.
   */
  static final class SameOrigin {
    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS", "TRACE");
    private static final Set<String> TRUSTED_FETCH_SITES = Set.of("same-origin", "none");

    private SameOrigin() {}

    /**
     * @param tokenFromCookie whether the request carries an authentication cookie
     */
    static boolean crossOrigin(HttpServletRequest request, boolean tokenFromCookie) {
      boolean webSocketUpgrade = "websocket".equalsIgnoreCase(request.getHeader("Upgrade"));
      if (SAFE_METHODS.contains(request.getMethod()) && !webSocketUpgrade) {
        return false;
      }
      String fetchSite = request.getHeader("Sec-Fetch-Site");
      if (fetchSite != null) {
        return !TRUSTED_FETCH_SITES.contains(fetchSite);
      }
      String origin = request.getHeader("Origin");
      if (origin != null) {
        return !originMatchesHost(origin, request.getHeader("Host"));
      }
      // Current browsers never get here. A script that uses cookies must send this header.
      return tokenFromCookie && request.getHeader("X-Requested-With") == null;
    }

    private static boolean originMatchesHost(String origin, @Nullable String host) {
      try {
        String authority = URI.create(origin).getRawAuthority();
        return authority != null && authority.equalsIgnoreCase(host);
      } catch (IllegalArgumentException malformed) {
        return false;
      }
    }
  }
}
