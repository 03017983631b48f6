package org.failoverdashboard.web.security;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.failoverdashboard.access.api.Identities;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.monitoring.api.sharing.SharedCounts;
import org.failoverdashboard.regions.api.time.Time;
import org.failoverdashboard.web.company.RefusedException;
import org.failoverdashboard.web.ldap.DirectoryAwayException;
import org.failoverdashboard.web.ldap.LdapPeople;
import org.failoverdashboard.web.security.AccessEvents.Rejection;

/**
 * Authenticates requests by password, API key, bearer token or cookie, and signs users in and out.
 */
@ApplicationScoped
public class SignIn {
  private static final Duration ONE_SECOND = Duration.ofSeconds(1);

  /** The maximum that browsers accept (RFC 6265bis, 5.5). */
  private static final Duration COOKIE_LIFE = Duration.ofDays(400);

  private Identities identities;
  private Attempts attempts;
  private AccessEvents events;
  private SharedRate rate;
  private BrowserSessions sessions;
  private MicroProfileJwtVerifier verifier;
  private LdapPeople directory;
  private boolean passwords;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected SignIn() {}

  @Inject
  public SignIn(
      Identities identities,
      SharedCounts counts,
      AccessEvents events,
      BrowserSessions sessions,
      MicroProfileJwtVerifier verifier,
      LdapPeople directory,
      @ConfigProperty(name = "failover.limits.requests-per-second", defaultValue = "1000")
          int perSecond,
      @ConfigProperty(name = "failover.sign.in.passwords", defaultValue = "true") boolean passwords,
      Time time) {
    this.identities = identities;
    this.attempts = new Attempts(counts, time);
    this.events = events;
    this.rate = new SharedRate(perSecond, counts, time);
    this.sessions = sessions;
    this.verifier = verifier;
    this.directory = directory;
    this.passwords = passwords;
  }

  /** Authenticates a request and applies the rate limit. */
  Answer identify(HttpServletRequest request, HttpServletResponse response) {
    String header = request.getHeader("Authorization");
    if (header != null) {
      return counted(byHeader(header, request), request);
    }
    Answer answer = byCookie(request, response);
    if (answer instanceof Answer.Unknown) {
      Optional<Identity> screen = screen(request, response);
      if (screen.isPresent()) {
        return counted(Answer.of(screen), request);
      }
    }
    if (answer instanceof Answer.Unknown && sessions.forged(request)) {
      refused("An invalid session token", request);
    }
    return answer;
  }

  private Answer byCookie(HttpServletRequest request, HttpServletResponse response) {
    Optional<Identity> known = sessions.byCookie(request);
    return known.isEmpty() && BrowserSessions.renewable(request)
        ? renewed(request, response)
        : counted(Answer.of(known), request);
  }

  /**
   * Authenticates a wall display. Browsers cap cookie lifetimes, so each page load renews the
   * cookie.
   */
  private Optional<Identity> screen(HttpServletRequest request, HttpServletResponse response) {
    Optional<String> key = SessionCookies.SCREEN.read(request);
    Optional<Identity> who = key.flatMap(identities::byKey).filter(Identity::isScreen);
    if (who.isPresent() && Pages.asked(request) == Pages.FACES) {
      SessionCookies.SCREEN.write(request, response, key.get(), COOKIE_LIFE);
    }
    return who;
  }

  /** Renewal queries the control database, so the address is rate-limited first, and only once. */
  private Answer renewed(HttpServletRequest request, HttpServletResponse response) {
    if (!rate.allows(request.getRemoteAddr())) {
      return new Answer.Wait(ONE_SECOND);
    }
    Answer answer = Answer.of(sessions.renewed(request, response));
    return answer instanceof Answer.Known ? counted(answer, request) : answer;
  }

  private Answer counted(Answer answer, HttpServletRequest request) {
    String counted =
        answer instanceof Answer.Known(Identity who) ? who.principal() : request.getRemoteAddr();
    return rate.allows(counted) ? answer : new Answer.Wait(ONE_SECOND);
  }

  /**
   * Exchanges request counts with other instances.
   *
   * @param perSecond the current limit; 0 for none
   */
  void shareRates(int perSecond) {
    rate.limit(perSecond);
    rate.share();
  }

  /** Authenticates HTTP Basic credentials, an API key or a bearer token. */
  private Answer byHeader(String header, HttpServletRequest request) {
    int space = header.indexOf(' ');
    String scheme = space < 0 ? header : header.substring(0, space);
    String rest = header.substring(space + 1).strip();
    return switch (scheme.toLowerCase(Locale.ROOT)) {
      case "bearer" -> byBearer(rest, request);
      case "basic" -> basic(rest, request.getRemoteAddr());
      default -> new Answer.Unknown();
    };
  }

  private Answer byBearer(String token, HttpServletRequest request) {
    Optional<Identity> apiKey = identities.byKey(token);
    Answer answer = apiKey.isPresent() ? Answer.of(apiKey) : byAccessToken(token);
    if (answer instanceof Answer.Unknown) {
      refused("An invalid, expired or revoked API key or token", request);
    }
    return answer;
  }

  /** Accepts a token only if its session is active and MicroProfile JWT verifies it. */
  private Answer byAccessToken(String token) {
    Optional<Identity> user = sessions.byToken(token);
    if (user.isEmpty()) {
      return new Answer.Unknown();
    }
    return switch (verifier.verify(token)) {
      case VALID -> Answer.of(user);
      case INVALID -> new Answer.Unknown();
      case BUSY -> new Answer.Wait(ONE_SECOND);
    };
  }

  private void refused(String what, HttpServletRequest request) {
    String address = request.getRemoteAddr();
    events.rejected(
        new Rejection(
            Rejection.Kind.INVALID_TOKEN,
            Rejection.NOBODY,
            address,
            what + " was received from " + address));
  }

  /**
   * Starts a session if the credentials match a local or LDAP user.
   *
   * @throws DirectoryAwayException if they match no local user and LDAP is unavailable
   * @throws RefusedException if they match an LDAP user who may not sign in
   */
  public Answer enter(
      String user, String password, HttpServletRequest request, HttpServletResponse response)
      throws RefusedException {
    Answer answer =
        guessed(
            user,
            request.getRemoteAddr(),
            () -> {
              Optional<Identity> screen = screen(user, password);
              return screen.isPresent() ? screen : person(user, password);
            });
    if (answer instanceof Answer.Known(Identity screen) && screen.isScreen()) {
      SessionCookies.SCREEN.write(request, response, password, COOKIE_LIFE);
      events.signedIn(screen, request.getRemoteAddr());
    } else if (answer instanceof Answer.Known(Identity person)) {
      begin(person, request, response);
      identities.signedIn(person.name());
      events.signedIn(person, request.getRemoteAddr());
    }
    return answer;
  }

  /**
   * A local password check takes a third of a second, so other names go to LDAP first. A local
   * user's password is sent to LDAP only if it is wrong. A rejection takes equally long for every
   * name.
   */
  private Optional<Identity> person(String user, String password) throws RefusedException {
    if (identities.hasPassword(user)) {
      Optional<Identity> here = known(user, password);
      return here.isPresent() ? here : directory.byPassword(user, password);
    }
    try {
      Optional<Identity> there = directory.byPassword(user, password);
      return there.isPresent() ? there : known(user, password);
    } catch (DirectoryAwayException away) {
      known(user, password); // keeps the timing uniform
      throw away;
    }
  }

  /** Authenticates a wall display by its key name, with the secret as the password. */
  private Optional<Identity> screen(String name, String key) {
    return identities.byKey(key).filter(who -> who.isScreen() && who.name().equals(name));
  }

  public void leave(HttpServletRequest request, HttpServletResponse response) {
    sessions.end(request, response);
  }

  private Answer basic(String encoded, String address) {
    try {
      String pair = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
      int colon = pair.indexOf(':');
      return colon < 0
          ? new Answer.Unknown()
          : byPassword(pair.substring(0, colon), pair.substring(colon + 1), address);
    } catch (IllegalArgumentException notBase64) {
      return new Answer.Unknown();
    }
  }

  private void begin(Identity person, HttpServletRequest request, HttpServletResponse response) {
    if (directory.isOf(person)) {
      sessions.beginVouched(person, directory.life(), null, request, response);
    } else {
      sessions.begin(person, request, response);
    }
  }

  private <E extends Exception> Answer guessed(String user, String address, Attempts.Look<E> look)
      throws E {
    Answer answer = attempts.guess(user, address, look);
    return switch (answer) {
      case Answer.Known(Identity who) -> identities.expired(who) ? new Answer.Expired() : answer;
      case Answer.Unknown _ -> {
        events.wrongPassword(user, address);
        yield answer;
      }
      case Answer.Wait _ -> {
        events.lockedOut(user, address);
        yield answer;
      }
      case Answer.Expired _ -> answer;
    };
  }

  private Optional<Identity> known(String user, String password) {
    return passwords ? identities.byPassword(user, password) : Optional.empty();
  }

  /** Returns whether local or LDAP password sign-in is enabled. */
  public boolean takesPasswords() {
    return passwords || directory.isThere();
  }

  /** Checks a local password, with throttling and an audit event on failure. */
  public Answer byPassword(String user, String password, String address) {
    return guessed(user, address, () -> known(user, password));
  }
}
