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
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.IdentityResolver;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.sharing.SharedCounters;
import org.failoverdashboard.web.company.SignInRefusedException;
import org.failoverdashboard.web.ldap.LdapAuthenticator;
import org.failoverdashboard.web.ldap.LdapUnavailableException;
import org.failoverdashboard.web.security.AuthenticationEvents.Rejection;

/**
 * Authenticates requests by password, API key, bearer token or cookie, and signs users in and out.
 */
@ApplicationScoped
public class AuthenticationService {
  private static final Duration ONE_SECOND = Duration.ofSeconds(1);

  /** The maximum that browsers accept (RFC 6265bis, 5.5). */
  private static final Duration COOKIE_LIFE = Duration.ofDays(400);

  private IdentityResolver identityResolver;
  private LoginThrottle loginThrottle;
  private AuthenticationEvents events;
  private SharedRateLimiter rate;
  private BrowserSessions sessions;
  private MicroProfileJwtVerifier verifier;
  private LdapAuthenticator directory;
  private boolean passwords;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected AuthenticationService() {}

  @Inject
  public AuthenticationService(
      IdentityResolver identityResolver,
      SharedCounters counts,
      AuthenticationEvents events,
      BrowserSessions sessions,
      MicroProfileJwtVerifier verifier,
      LdapAuthenticator directory,
      @Setting.Value(Setting.LIMITS_REQUESTS_PER_SECOND) int perSecond,
      @Setting.Value(Setting.SIGN_IN_PASSWORDS) boolean passwords,
      Time time) {
    this.identityResolver = identityResolver;
    this.loginThrottle = new LoginThrottle(counts, time);
    this.events = events;
    this.rate = new SharedRateLimiter(perSecond, counts, time);
    this.sessions = sessions;
    this.verifier = verifier;
    this.directory = directory;
    this.passwords = passwords;
  }

  /** Authenticates a request and applies the rate limit. */
  AuthenticationResult identify(HttpServletRequest request, HttpServletResponse response) {
    String header = request.getHeader("Authorization");
    if (header != null) {
      return counted(byHeader(header, request), request);
    }
    AuthenticationResult authenticationResult = byCookie(request, response);
    if (authenticationResult instanceof AuthenticationResult.Unauthenticated) {
      Optional<Identity> screen = screen(request, response);
      if (screen.isPresent()) {
        return counted(AuthenticationResult.of(screen), request);
      }
    }
    if (authenticationResult instanceof AuthenticationResult.Unauthenticated
        && sessions.forged(request)) {
      refused("An invalid session token", request);
    }
    return authenticationResult;
  }

  private AuthenticationResult byCookie(HttpServletRequest request, HttpServletResponse response) {
    Optional<Identity> known = sessions.byCookie(request);
    return known.isEmpty() && BrowserSessions.renewable(request)
        ? renewed(request, response)
        : counted(AuthenticationResult.of(known), request);
  }

  /**
   * Authenticates a wall display. Browsers cap cookie lifetimes, so each page load renews the
   * cookie.
   */
  private Optional<Identity> screen(HttpServletRequest request, HttpServletResponse response) {
    Optional<String> key = SessionCookies.SCREEN.read(request);
    Optional<Identity> who = key.flatMap(identityResolver::byKey).filter(Identity::isScreen);
    if (who.isPresent() && PageType.of(request) == PageType.FACES) {
      SessionCookies.SCREEN.write(request, response, key.get(), COOKIE_LIFE);
    }
    return who;
  }

  /** Renewal queries the control database, so the address is rate-limited first, and only once. */
  private AuthenticationResult renewed(HttpServletRequest request, HttpServletResponse response) {
    if (!rate.allows(request.getRemoteAddr())) {
      return new AuthenticationResult.Throttled(ONE_SECOND);
    }
    AuthenticationResult authenticationResult =
        AuthenticationResult.of(sessions.renewed(request, response));
    return authenticationResult instanceof AuthenticationResult.Authenticated
        ? counted(authenticationResult, request)
        : authenticationResult;
  }

  private AuthenticationResult counted(
      AuthenticationResult authenticationResult, HttpServletRequest request) {
    String counted =
        authenticationResult instanceof AuthenticationResult.Authenticated(Identity who)
            ? who.principal()
            : request.getRemoteAddr();
    return rate.allows(counted)
        ? authenticationResult
        : new AuthenticationResult.Throttled(ONE_SECOND);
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
  private AuthenticationResult byHeader(String header, HttpServletRequest request) {
    int space = header.indexOf(' ');
    String scheme = space < 0 ? header : header.substring(0, space);
    String rest = header.substring(space + 1).strip();
    return switch (scheme.toLowerCase(Locale.ROOT)) {
      case "bearer" -> byBearer(rest, request);
      case "basic" -> basic(rest, request.getRemoteAddr());
      default -> new AuthenticationResult.Unauthenticated();
    };
  }

  private AuthenticationResult byBearer(String token, HttpServletRequest request) {
    Optional<Identity> apiKey = identityResolver.byKey(token);
    AuthenticationResult authenticationResult =
        apiKey.isPresent() ? AuthenticationResult.of(apiKey) : byAccessToken(token);
    if (authenticationResult instanceof AuthenticationResult.Unauthenticated) {
      refused("An invalid, expired or revoked API key or token", request);
    }
    return authenticationResult;
  }

  /** Accepts a token only if its session is active and MicroProfile JWT verifies it. */
  private AuthenticationResult byAccessToken(String token) {
    Optional<Identity> user = sessions.byToken(token);
    if (user.isEmpty()) {
      return new AuthenticationResult.Unauthenticated();
    }
    return switch (verifier.verify(token)) {
      case VALID -> AuthenticationResult.of(user);
      case INVALID -> new AuthenticationResult.Unauthenticated();
      case BUSY -> new AuthenticationResult.Throttled(ONE_SECOND);
    };
  }

  private void refused(String what, HttpServletRequest request) {
    String address = request.getRemoteAddr();
    events.rejected(
        new Rejection(
            Rejection.Kind.INVALID_TOKEN,
            Rejection.UNKNOWN_USER,
            address,
            what + " was received from " + address));
  }

  /**
   * Starts a session if the credentials match a local or LDAP user.
   *
   * @throws LdapUnavailableException if they match no local user and LDAP is unavailable
   * @throws SignInRefusedException if they match an LDAP user who may not sign in
   */
  public AuthenticationResult signIn(
      String user, String password, HttpServletRequest request, HttpServletResponse response)
      throws SignInRefusedException {
    AuthenticationResult authenticationResult =
        throttled(
            user,
            request.getRemoteAddr(),
            () -> {
              Optional<Identity> screen = screen(user, password);
              return screen.isPresent() ? screen : person(user, password);
            });
    if (authenticationResult instanceof AuthenticationResult.Authenticated(Identity screen)
        && screen.isScreen()) {
      SessionCookies.SCREEN.write(request, response, password, COOKIE_LIFE);
      events.signedIn(screen, request.getRemoteAddr());
    } else if (authenticationResult
        instanceof AuthenticationResult.Authenticated(Identity person)) {
      begin(person, request, response);
      identityResolver.recordSignIn(person.name());
      events.signedIn(person, request.getRemoteAddr());
    }
    return authenticationResult;
  }

  /**
   * A local password check takes a third of a second, so other names go to LDAP first. A local
   * user's password is sent to LDAP only if it is wrong. A rejection takes equally long for every
   * name.
   */
  private Optional<Identity> person(String user, String password) throws SignInRefusedException {
    if (identityResolver.hasPassword(user)) {
      Optional<Identity> here = known(user, password);
      return here.isPresent() ? here : directory.byPassword(user, password);
    }
    try {
      Optional<Identity> there = directory.byPassword(user, password);
      return there.isPresent() ? there : known(user, password);
    } catch (LdapUnavailableException away) {
      known(user, password); // keeps the timing uniform
      throw away;
    }
  }

  /** Authenticates a wall display by its key name, with the secret as the password. */
  private Optional<Identity> screen(String name, String key) {
    return identityResolver.byKey(key).filter(who -> who.isScreen() && who.name().equals(name));
  }

  public void signOut(HttpServletRequest request, HttpServletResponse response) {
    sessions.end(request, response);
  }

  private AuthenticationResult basic(String encoded, String address) {
    try {
      String pair = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
      int colon = pair.indexOf(':');
      return colon < 0
          ? new AuthenticationResult.Unauthenticated()
          : byPassword(pair.substring(0, colon), pair.substring(colon + 1), address);
    } catch (IllegalArgumentException notBase64) {
      return new AuthenticationResult.Unauthenticated();
    }
  }

  private void begin(Identity person, HttpServletRequest request, HttpServletResponse response) {
    if (directory.isLdapUser(person)) {
      sessions.beginExternal(person, directory.sessionLifetime(), null, request, response);
    } else {
      sessions.begin(person, request, response);
    }
  }

  private <E extends Exception> AuthenticationResult throttled(
      String user, String address, LoginThrottle.CredentialCheck<E> credentialCheck) throws E {
    AuthenticationResult authenticationResult =
        loginThrottle.attempt(user, address, credentialCheck);
    return switch (authenticationResult) {
      case AuthenticationResult.Authenticated(Identity who) ->
          identityResolver.isPasswordExpired(who)
              ? new AuthenticationResult.Expired()
              : authenticationResult;
      case AuthenticationResult.Unauthenticated _ -> {
        events.wrongPassword(user, address);
        yield authenticationResult;
      }
      case AuthenticationResult.Throttled _ -> {
        events.lockedOut(user, address);
        yield authenticationResult;
      }
      case AuthenticationResult.Expired _ -> authenticationResult;
    };
  }

  private Optional<Identity> known(String user, String password) {
    return passwords ? identityResolver.byPassword(user, password) : Optional.empty();
  }

  /** Returns whether local or LDAP password sign-in is enabled. */
  public boolean acceptsPasswords() {
    return passwords || directory.isConfigured();
  }

  /** Checks a local password, with throttling and an audit event on failure. */
  public AuthenticationResult byPassword(String user, String password, String address) {
    return throttled(user, address, () -> known(user, password));
  }
}
