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
  Optional<Identity> byToken(String token) {
    return tokens.verify(token).flatMap(shown -> current(shown.session()));
  }

  /** Returns the user of the access token cookie. */
  Optional<Identity> byCookie(HttpServletRequest request) {
    return SessionCookies.ACCESS.read(request).flatMap(this::byToken);
  }

  /** Returns whether the cookie holds an invalid or long-expired access token. */
  boolean forged(HttpServletRequest request) {
    return SessionCookies.ACCESS
        .read(request)
        .filter(token -> tokens.verifyAllowingExpired(token).isEmpty())
        .isPresent();
  }

  static boolean renewable(HttpServletRequest request) {
    return SessionCookies.REFRESH.read(request).isPresent();
  }

  /** Renews the session with the refresh token cookie. Queries the control database. */
  Optional<Identity> renewed(HttpServletRequest request, HttpServletResponse response) {
    return SessionCookies.REFRESH
        .read(request)
        .flatMap(refresh -> renewed(refresh, request, response));
  }

  private Optional<Identity> renewed(
      String refresh, HttpServletRequest request, HttpServletResponse response) {
    return switch (sessionService.renew(refresh, BrowserNames.client(request))) {
      case SessionRenewal.Renewed on -> continueSession(on, request, response);
      case SessionRenewal.DatabaseUnavailable _ ->
          continueWithoutDatabase(refresh, request, response);
      case SessionRenewal.Refused _ -> Optional.empty();
    };
  }

  /**
   * While the control database is unavailable, a refresh token stays valid together with the access
   * token that it was issued with.
   */
  private Optional<Identity> continueWithoutDatabase(
      String refresh, HttpServletRequest request, HttpServletResponse response) {
    return SessionCookies.ACCESS
        .read(request)
        .flatMap(tokens::verifyAllowingExpired)
        .filter(shown -> shown.renewal().equals(SessionRenewal.digest(refresh)))
        .flatMap(shown ->
            continueSession(
                new SessionRenewal.Renewed(shown.session(), refresh), request, response));
  }

  private Optional<Identity> continueSession(
      SessionRenewal.Renewed on, HttpServletRequest request, HttpServletResponse response) {
    Optional<Identity> who = current(on.session());
    who.ifPresent(person -> write(on, person, request, response));
    return who;
  }

  private Optional<Identity> current(Session session) {
    return sessionService.isRevoked(session.id())
        ? Optional.empty()
        : identityResolver
            .current(session.person(), session.stamp())
            .map(who -> who.withSession(session));
  }

  /** Begins a session and sets its cookies. */
  void begin(Identity person, HttpServletRequest request, HttpServletResponse response) {
    write(sessionService.begin(person, BrowserNames.client(request)), person, request, response);
  }

  /**
   * Starts a session for an external user and sets its cookies.
   *
   * @param life the maximum session lifetime
   */
  public void beginExternal(
      Identity person,
      Duration life,
      @Nullable OidcSession oidcSession,
      HttpServletRequest request,
      HttpServletResponse response) {
    SessionClient client = BrowserNames.client(request);
    write(
        sessionService.beginExternal(person, life, oidcSession, client), person, request, response);
  }

  private void write(
      SessionRenewal.Renewed on,
      Identity person,
      HttpServletRequest request,
      HttpServletResponse response) {
    Duration left = Duration.between(time.now(), on.session().ends());
    String access =
        tokens.issue(new AccessTokens.Payload(on.session(), on.digest()), Groups.of(person));
    SessionCookies.ACCESS.write(request, response, access, left);
    SessionCookies.REFRESH.write(request, response, on.refreshToken(), left);
  }

  /** Ends the caller's session and removes its cookies. */
  void end(HttpServletRequest request, HttpServletResponse response) {
    RequestIdentity.in(request)
        .flatMap(who -> Optional.ofNullable(who.session()))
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
    private static final String UNKNOWN = "unknown";

    /** Names by marker. Browsers also send each other's markers, so the first match wins. */
    private static final Map<String, String> BROWSERS = new LinkedHashMap<>();

    private static final Map<String, String> SYSTEMS = new LinkedHashMap<>();

    /** The product token of other clients: {@code curl/8.5.0}. */
    private static final Pattern PRODUCT =
        Pattern.compile("^([A-Za-z][A-Za-z0-9._-]{0,39})(/| |$)");

    static {
      BROWSERS.put("Edg/", "Edge");
      BROWSERS.put("OPR/", "Opera");
      BROWSERS.put("Firefox/", "Firefox");
      BROWSERS.put("Chrome/", "Chrome");
      BROWSERS.put("CriOS/", "Chrome");
      BROWSERS.put("Safari/", "Safari");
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
      return new SessionClient(request.getRemoteAddr(), name(request.getHeader("User-Agent")));
    }

    /** Returns a name of at most about 50 characters. */
    static String name(@Nullable String userAgent) {
      String sent = userAgent == null ? "" : userAgent;
      Optional<String> browser = first(BROWSERS, sent);
      if (browser.isEmpty()) {
        Matcher product = PRODUCT.matcher(sent);
        return product.find() ? product.group(1) : UNKNOWN;
      }
      return browser.get() + first(SYSTEMS, sent).map(system -> " on " + system).orElse("");
    }

    private static Optional<String> first(Map<String, String> names, String sent) {
      return names.entrySet().stream()
          .filter(each -> sent.contains(each.getKey()))
          .map(Map.Entry::getValue)
          .findFirst();
    }
  }
}
