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
  private static final Problem WRONG =
      Problem.of(
          "unauthenticated",
          HttpServletResponse.SC_UNAUTHORIZED,
          "Wrong name or password",
          "The credentials in the Authorization header are invalid or have expired.");
  private static final Problem EXPIRED =
      Problem.of(
          "password-expired",
          HttpServletResponse.SC_UNAUTHORIZED,
          "The password has expired",
          AuthenticationResult.Expired.ADVICE);
  private static final Problem FOREIGN =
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
    if (SameOrigin.foreign(request, SessionCookies.any(request))) {
      events.rejected(foreign(request));
      return refuse(FOREIGN, request, response);
    }
    if (!context.isProtected()) {
      return context.doNothing();
    }
    return switch (authenticationService.identify(request, response)) {
      case AuthenticationResult.Authenticated(Identity who) ->
          context.notifyContainerAboutLogin(
              RequestIdentity.attach(who, request), Set.of(SIGNED_IN));
      case AuthenticationResult.Throttled throttled -> {
        response.setHeader("Retry-After", Long.toString(throttled.seconds()));
        yield refuse(
            ProblemFactory.tooMany(
                "Wait for the number of seconds in the Retry-After header, then try again."),
            request,
            response);
      }
      case AuthenticationResult.Expired _ -> refuse(EXPIRED, request, response);
      case AuthenticationResult.Unauthenticated _ -> requestCredentials(request, response);
    };
  }

  private static Rejection foreign(HttpServletRequest request) {
    String address = request.getRemoteAddr();
    return new Rejection(
        Rejection.Kind.CROSS_ORIGIN,
        Rejection.UNKNOWN_USER,
        address,
        "Rejected a cross-site request from " + address);
  }

  private AuthenticationStatus requestCredentials(
      HttpServletRequest request, HttpServletResponse response) {
    if (isPage(request)) {
      return redirect(request, response);
    }
    challenge(request, response);
    boolean anonymous = request.getHeader("Authorization") == null;
    return refuse(anonymous ? UNAUTHENTICATED : WRONG, request, response);
  }

  /**
   * Includes a form submitted after its session expired: the page can be reloaded after sign-in.
   */
  private static boolean isPage(HttpServletRequest request) {
    boolean read = request.getMethod().equals("GET") && PageType.of(request) != PageType.NONE;
    boolean sent = request.getMethod().equals("POST") && PageType.of(request) == PageType.FACES;
    return (read || sent) && request.getHeader("Authorization") == null;
  }

  private static AuthenticationStatus redirect(
      HttpServletRequest request, HttpServletResponse response) {
    try {
      String query = request.getQueryString() == null ? "" : "?" + request.getQueryString();
      String next = URLEncoder.encode(request.getRequestURI() + query, StandardCharsets.UTF_8);
      String why = SessionCookies.anySession(request) ? "&" + SessionEndReason.OVER.query() : "";
      response.sendRedirect(request.getContextPath() + "/login.xhtml?next=" + next + why);
      return AuthenticationStatus.SEND_CONTINUE;
    } catch (IOException gone) {
      throw new UncheckedIOException(gone);
    }
  }

  /** Omits the Basic challenge for browser scripts, because it would open a password dialog. */
  private static void challenge(HttpServletRequest request, HttpServletResponse response) {
    response.addHeader("WWW-Authenticate", "Bearer realm=\"failover-dashboard\"");
    if (request.getHeader("Sec-Fetch-Mode") == null) {
      response.addHeader(
          "WWW-Authenticate", "Basic realm=\"failover-dashboard\", charset=\"UTF-8\"");
    }
  }

  private AuthenticationStatus refuse(
      Problem problem, HttpServletRequest request, HttpServletResponse response) {
    try {
      problems.write(problem, request, response);
      return AuthenticationStatus.SEND_FAILURE;
    } catch (IOException gone) {
      throw new UncheckedIOException(gone);
    }
  }

  /**
   * Detects cross-site requests that change state or open a WebSocket. It uses {@code
   * Sec-Fetch-Site} (W3C Fetch Metadata), or compares {@code Origin} with {@code Host} if that
   * header is missing.
   */
  static final class SameOrigin {
    private static final Set<String> READING = Set.of("GET", "HEAD", "OPTIONS", "TRACE");
    private static final Set<String> OWN_SITES = Set.of("same-origin", "none");

    private SameOrigin() {}

    /**
     * @param tokenFromCookie whether the request carries an authentication cookie
     */
    static boolean foreign(HttpServletRequest request, boolean tokenFromCookie) {
      boolean webSocket = "websocket".equalsIgnoreCase(request.getHeader("Upgrade"));
      if (READING.contains(request.getMethod()) && !webSocket) {
        return false;
      }
      String site = request.getHeader("Sec-Fetch-Site");
      if (site != null) {
        return !OWN_SITES.contains(site);
      }
      String origin = request.getHeader("Origin");
      if (origin != null) {
        return !matches(origin, request.getHeader("Host"));
      }
      // Current browsers never get here. A script that uses cookies must send this header.
      return tokenFromCookie && request.getHeader("X-Requested-With") == null;
    }

    private static boolean matches(String origin, @Nullable String host) {
      try {
        String authority = URI.create(origin).getRawAuthority();
        return authority != null && authority.equalsIgnoreCase(host);
      } catch (IllegalArgumentException nonsense) {
        return false;
      }
    }
  }
}
