package org.failoverdashboard.web.security;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.IdentityResolver;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.access.api.SessionClient;
import org.failoverdashboard.access.api.SessionRenewal;
import org.failoverdashboard.access.api.SessionService;
import org.failoverdashboard.access.api.SessionService.OidcSession;
import org.failoverdashboard.access.api.TokenSigningKeys;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.web.security.AccessTokens.Groups;
import org.jspecify.annotations.Nullable;

/**
 * Manages browser sessions through cookies. If the access token has expired, the refresh token
 * renews it during the same request, transparently to pages and scripts.
 */
@ApplicationScoped
public class BrowserSessions {
  private IdentityResolver identityResolver;
  private SessionService sessionService;
  private AccessTokens tokens;
  private Time time;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected BrowserSessions() {}

  @Inject
  public BrowserSessions(
      IdentityResolver identityResolver,
      SessionService sessionService,
      TokenSigningKeys keys,
      IdGenerator idGenerator,
      Time time) {
    this.identityResolver = identityResolver;
    this.sessionService = sessionService;
    this.tokens = new AccessTokens(keys, idGenerator, time);
    this.time = time;
  }

  /** Returns the user of a valid access token whose session is active. */
  Optional<Identity> findUserByToken(String token) {
    return tokens.verify(token).flatMap(payload -> currentIdentity(payload.session()));
  }

  /** Returns the user of the access token cookie. */
  Optional<Identity> findUserByCookie(HttpServletRequest request) {
    return SessionCookies.ACCESS.read(request).flatMap(this::findUserByToken);
  }

  /** Returns whether the cookie holds an invalid or long-expired access token. */
  boolean hasInvalidToken(HttpServletRequest request) {
    return SessionCookies.ACCESS
        .read(request)
        .filter(token -> tokens.verifyAllowingExpired(token).isEmpty())
        .isPresent();
  }

  static boolean isRenewable(HttpServletRequest request) {
    return SessionCookies.REFRESH.read(request).isPresent();
  }

  /** Renews the session with the refresh token cookie. Queries the control database. */
  Optional<Identity> renewSession(HttpServletRequest request, HttpServletResponse response) {
    return SessionCookies.REFRESH
        .read(request)
        .flatMap(refreshToken -> renewSession(refreshToken, request, response));
  }

  private Optional<Identity> renewSession(
      String refreshToken, HttpServletRequest request, HttpServletResponse response) {
    return switch (sessionService.renew(refreshToken, BrowserNames.client(request))) {
      case SessionRenewal.Renewed renewal -> continueSession(renewal, request, response);
      case SessionRenewal.DatabaseUnavailable _ ->
          continueWithoutDatabase(refreshToken, request, response);
      case SessionRenewal.Refused _ -> Optional.empty();
    };
  }

  /**
   * While the control database is unavailable, a refresh token stays valid together with the access
   * token that it was issued with.
   */
  private Optional<Identity> continueWithoutDatabase(
      String refreshToken, HttpServletRequest request, HttpServletResponse response) {
    return SessionCookies.ACCESS
        .read(request)
        .flatMap(tokens::verifyAllowingExpired)
        .filter(payload -> payload.renewal().equals(SessionRenewal.digest(refreshToken)))
        .flatMap(payload ->
            continueSession(
                new SessionRenewal.Renewed(payload.session(), refreshToken), request, response));
  }

  private Optional<Identity> continueSession(
      SessionRenewal.Renewed renewal, HttpServletRequest request, HttpServletResponse response) {
    Optional<Identity> identity = currentIdentity(renewal.session());
    identity.ifPresent(user -> writeCookies(renewal, user, request, response));
    return identity;
  }

  private Optional<Identity> currentIdentity(Session session) {
    return sessionService.isRevoked(session.id())
        ? Optional.empty()
        : identityResolver
            .current(session.user(), session.stamp())
            .map(identity -> identity.withSession(session));
  }

  /** Begins a session and sets its cookies. */
  void begin(Identity user, HttpServletRequest request, HttpServletResponse response) {
    writeCookies(sessionService.begin(user, BrowserNames.client(request)), user, request, response);
  }

  /**
   * Starts a session for an external user and sets its cookies.
   *
   * @param lifetime the maximum session lifetime
   */
  public void beginExternal(
      Identity user,
      Duration lifetime,
      @Nullable OidcSession oidcSession,
      HttpServletRequest request,
      HttpServletResponse response) {
    SessionClient client = BrowserNames.client(request);
    writeCookies(
        sessionService.beginExternal(user, lifetime, oidcSession, client), user, request, response);
  }

  private void writeCookies(
      SessionRenewal.Renewed renewal,
      Identity user,
      HttpServletRequest request,
      HttpServletResponse response) {
    Duration remainingLifetime = Duration.between(time.now(), renewal.session().ends());
    String accessToken =
        tokens.issue(
            new AccessTokens.Payload(renewal.session(), renewal.digest()), Groups.of(user));
    SessionCookies.ACCESS.write(request, response, accessToken, remainingLifetime);
    SessionCookies.REFRESH.write(request, response, renewal.refreshToken(), remainingLifetime);
  }

  /** Ends the caller's session and removes its cookies. */
  void end(HttpServletRequest request, HttpServletResponse response) {
    RequestIdentity.in(request)
        .flatMap(identity -> Optional.ofNullable(identity.session()))
        .ifPresent(sessionService::end);
    SessionCookies.ACCESS.remove(request, response);
    SessionCookies.REFRESH.remove(request, response);
    SessionCookies.SCREEN.remove(request, response);
  }

  /**
   * Derives a short browser name from {@code User-Agent}. The header is untrusted, so the name is
   * used only for display.
   */
  static final class BrowserNames {
    private static final String UNKNOWN_BROWSER = "unknown";

    /** Names by marker. Browsers also send each other's markers, so the first match wins. */
    private static final Map<String, String> BROWSER_NAMES = new LinkedHashMap<>();

    private static final Map<String, String> SYSTEMS = new LinkedHashMap<>();

    /** The product token of other clients: {@code curl/8.5.0}. */
    private static final Pattern PRODUCT_PATTERN =
        Pattern.compile("^([A-Za-z][A-Za-z0-9._-]{0,39})(/| |$)");

    static {
      BROWSER_NAMES.put("Edg/", "Edge");
      BROWSER_NAMES.put("OPR/", "Opera");
      BROWSER_NAMES.put("Firefox/", "Firefox");
      BROWSER_NAMES.put("Chrome/", "Chrome");
      BROWSER_NAMES.put("CriOS/", "Chrome");
      BROWSER_NAMES.put("Safari/", "Safari");
      SYSTEMS.put("Android", "Android");
      SYSTEMS.put("iPhone", "iPhone");
      SYSTEMS.put("iPad", "iPad");
      SYSTEMS.put("Windows", "Windows");
      SYSTEMS.put("Mac OS X", "macOS");
      SYSTEMS.put("CrOS", "ChromeOS");
      SYSTEMS.put("Linux", "Linux");
    }

    private BrowserNames() {}

    static SessionClient client(HttpServletRequest request) {
      return new SessionClient(
          request.getRemoteAddr(), describeUserAgent(request.getHeader("User-Agent")));
    }

    /** Returns a name of at most about 50 characters. */
    static String describeUserAgent(@Nullable String userAgent) {
      String header = userAgent == null ? "" : userAgent;
      Optional<String> browser = firstMatch(BROWSER_NAMES, header);
      if (browser.isEmpty()) {
        Matcher productMatcher = PRODUCT_PATTERN.matcher(header);
        return productMatcher.find() ? productMatcher.group(1) : UNKNOWN_BROWSER;
      }
      return browser.get() + firstMatch(SYSTEMS, header).map(system -> " on " + system).orElse("");
    }

    private static Optional<String> firstMatch(Map<String, String> names, String userAgent) {
      return names.entrySet().stream()
          .filter(entry -> userAgent.contains(entry.getKey()))
          .map(Map.Entry::getValue)
          .findFirst();
    }
  }
}
