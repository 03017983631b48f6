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
import org.failoverdashboard.access.api.Client;
import org.failoverdashboard.access.api.Identities;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Renewal;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.access.api.Sessions;
import org.failoverdashboard.access.api.Sessions.Origin;
import org.failoverdashboard.access.api.TokenKeys;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;
import org.failoverdashboard.web.security.Tokens.Groups;
import org.jspecify.annotations.Nullable;

/**
 * Carries sessions between browsers and the program. A request whose access token has ended is
 * answered like any other: its refresh token is used up on the way, and the answer brings the next
 * pair. Pages and scripts know nothing of it.
 */
@ApplicationScoped
public class BrowserSessions {
  private Identities identities;
  private Sessions sessions;
  private Tokens tokens;
  private Time time;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected BrowserSessions() {}

  @Inject
  public BrowserSessions(
      Identities identities, Sessions sessions, TokenKeys keys, Ids ids, Time time) {
    this.identities = identities;
    this.sessions = sessions;
    this.tokens = new Tokens(keys, ids, time);
    this.time = time;
  }

  /** Whom an access token names now. */
  Optional<Identity> byToken(String token) {
    return tokens.verify(token).flatMap(shown -> current(shown.session()));
  }

  /** Whom the cookie with the access token names now. */
  Optional<Identity> byCookie(HttpServletRequest request) {
    return SessionCookies.ACCESS.read(request).flatMap(this::byToken);
  }

  /** Whether the cookie holds what was never an access token of ours, or one of long ago. */
  boolean forged(HttpServletRequest request) {
    return SessionCookies.ACCESS
        .read(request)
        .filter(token -> tokens.verifyEnded(token).isEmpty())
        .isPresent();
  }

  static boolean renewable(HttpServletRequest request) {
    return SessionCookies.REFRESH.read(request).isPresent();
  }

  /** Whose session the cookie with the refresh token renews; asks the control database. */
  Optional<Identity> renewed(HttpServletRequest request, HttpServletResponse response) {
    return SessionCookies.REFRESH
        .read(request)
        .flatMap(refresh -> renewed(refresh, request, response));
  }

  private Optional<Identity> renewed(
      String refresh, HttpServletRequest request, HttpServletResponse response) {
    return switch (sessions.renew(refresh, BrowserNames.client(request))) {
      case Renewal.Renewed on -> goOn(on, request, response);
      case Renewal.Away _ -> goOnUnasked(refresh, request, response);
      case Renewal.Refused _ -> Optional.empty();
    };
  }

  /**
   * While the control database is away the same refresh token goes on, for whoever shows it
   * together with the access token that it was given with.
   */
  private Optional<Identity> goOnUnasked(
      String refresh, HttpServletRequest request, HttpServletResponse response) {
    return SessionCookies.ACCESS
        .read(request)
        .flatMap(tokens::verifyEnded)
        .filter(shown -> shown.renewal().equals(Renewal.digest(refresh)))
        .flatMap(shown -> goOn(new Renewal.Renewed(shown.session(), refresh), request, response));
  }

  private Optional<Identity> goOn(
      Renewal.Renewed on, HttpServletRequest request, HttpServletResponse response) {
    Optional<Identity> who = current(on.session());
    who.ifPresent(person -> write(on, person, request, response));
    return who;
  }

  private Optional<Identity> current(Session session) {
    return sessions.ended(session.id())
        ? Optional.empty()
        : identities.current(session.person(), session.stamp()).map(who -> who.by(session));
  }

  /** Begins a session and sets its cookies. */
  void begin(Identity person, HttpServletRequest request, HttpServletResponse response) {
    write(sessions.begin(person, BrowserNames.client(request)), person, request, response);
  }

  /**
   * Begins the session of somebody whom another program vouches for, and sets its cookies.
   *
   * @param life at most
   */
  public void beginVouched(
      Identity person,
      Duration life,
      @Nullable Origin origin,
      HttpServletRequest request,
      HttpServletResponse response) {
    Client client = BrowserNames.client(request);
    write(sessions.beginVouched(person, life, origin, client), person, request, response);
  }

  private void write(
      Renewal.Renewed on,
      Identity person,
      HttpServletRequest request,
      HttpServletResponse response) {
    Duration left = Duration.between(time.now(), on.session().ends());
    String access = tokens.issue(new Tokens.Payload(on.session(), on.digest()), Groups.of(person));
    SessionCookies.ACCESS.write(request, response, access, left);
    SessionCookies.REFRESH.write(request, response, on.refreshToken(), left);
  }

  /** Ends the session of whoever asks, and removes its cookies. */
  void end(HttpServletRequest request, HttpServletResponse response) {
    RequestIdentity.in(request)
        .flatMap(who -> Optional.ofNullable(who.session()))
        .ifPresent(sessions::end);
    SessionCookies.ACCESS.remove(request, response);
    SessionCookies.REFRESH.remove(request, response);
    SessionCookies.SCREEN.remove(request, response);
  }

  /**
   * By what name people know what they browse with. Anybody may send any {@code User-Agent}: it
   * tells people their own sessions apart, and decides nothing.
   */
  static final class BrowserNames {
    private static final String UNKNOWN = "unknown";

    /** By what they send; most send what others send as well, so the first one found counts. */
    private static final Map<String, String> BROWSERS = new LinkedHashMap<>();

    private static final Map<String, String> SYSTEMS = new LinkedHashMap<>();

    /** What programs begin with: {@code curl/8.5.0}. */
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

    static Client client(HttpServletRequest request) {
      return new Client(request.getRemoteAddr(), name(request.getHeader("User-Agent")));
    }

    /** At most some 50 characters, whatever was sent. */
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
