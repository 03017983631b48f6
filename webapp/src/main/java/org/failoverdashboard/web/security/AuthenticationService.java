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
import org.failoverdashboard.web.ldap.LdapAuthenticator;
import org.failoverdashboard.web.ldap.LdapUnavailableException;
import org.failoverdashboard.web.security.AuthenticationEvents.Rejection;
import org.failoverdashboard.web.sso.SignInRefusedException;

/**
 * Authenticates requests by password, API key, bearer token or cookie, and signs users in and out.
 */
@ApplicationScoped
public class AuthenticationService {
  private static final Duration ONE_SECOND = Duration.ofSeconds(1);

  /** The maximum that browsers accept (RFC 6265bis, 5.5). */
  private static final Duration COOKIE_LIFETIME = Duration.ofDays(400);

  private IdentityResolver identityResolver;
  private LoginThrottle loginThrottle;
  private AuthenticationEvents events;
  private SharedRateLimiter rate;
  private BrowserSessions sessions;
  private MicroProfileJwtVerifier verifier;
  private LdapAuthenticator directory;
  private boolean passwordsEnabled;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected AuthenticationService() {}

  @Inject
  public AuthenticationService(
      IdentityResolver identityResolver,
      SharedCounters counters,
      AuthenticationEvents events,
      BrowserSessions sessions,
      MicroProfileJwtVerifier verifier,
      LdapAuthenticator directory,
      @Setting.Value(Setting.LIMITS_REQUESTS_PER_SECOND) int requestsPerSecond,
      @Setting.Value(Setting.SIGN_IN_PASSWORDS) boolean passwordsEnabled,
      Time time) {
    this.identityResolver = identityResolver;
    this.loginThrottle = new LoginThrottle(counters, time);
    this.events = events;
    this.rate = new SharedRateLimiter(requestsPerSecond, counters, time);
    this.sessions = sessions;
    this.verifier = verifier;
    this.directory = directory;
    this.passwordsEnabled = passwordsEnabled;
  }

  /** Authenticates a request and applies the rate limit. */
  AuthenticationResult identify(HttpServletRequest request, HttpServletResponse response) {
    String authorizationHeader = request.getHeader("Authorization");
    if (authorizationHeader != null) {
      return applyRateLimit(authenticateHeader(authorizationHeader, request), request);
    }
    AuthenticationResult authenticationResult = authenticateCookie(request, response);
    if (authenticationResult instanceof AuthenticationResult.Unauthenticated) {
      Optional<Identity> wallDisplay = authenticateDisplay(request, response);
      if (wallDisplay.isPresent()) {
        return applyRateLimit(AuthenticationResult.of(wallDisplay), request);
      }
    }
    if (authenticationResult instanceof AuthenticationResult.Unauthenticated
        && sessions.hasInvalidToken(request)) {
      recordInvalidToken("An invalid session token", request);
    }
    return authenticationResult;
  }

  private AuthenticationResult authenticateCookie(
      HttpServletRequest request, HttpServletResponse response) {
    Optional<Identity> identity = sessions.findUserByCookie(request);
    return identity.isEmpty() && BrowserSessions.isRenewable(request)
        ? renewSession(request, response)
        : applyRateLimit(AuthenticationResult.of(identity), request);
  }

  /**
   * Authenticates a wall display. Browsers cap cookie lifetimes, so each page load renews the
   * cookie.
   */
  private Optional<Identity> authenticateDisplay(
      HttpServletRequest request, HttpServletResponse response) {
    Optional<String> key = SessionCookies.SCREEN.read(request);
    Optional<Identity> identity = key.flatMap(identityResolver::byKey).filter(Identity::isScreen);
    if (identity.isPresent() && PageType.of(request) == PageType.FACES) {
      SessionCookies.SCREEN.write(request, response, key.get(), COOKIE_LIFETIME);
    }
    return identity;
  }

  /** Renewal queries the control database, so the address is rate-limited first, and only once. */
  private AuthenticationResult renewSession(
      HttpServletRequest request, HttpServletResponse response) {
    if (!rate.allows(request.getRemoteAddr())) {
      return new AuthenticationResult.Throttled(ONE_SECOND);
    }
    AuthenticationResult authenticationResult =
        AuthenticationResult.of(sessions.renewSession(request, response));
    return authenticationResult instanceof AuthenticationResult.Authenticated
        ? applyRateLimit(authenticationResult, request)
        : authenticationResult;
  }

  private AuthenticationResult applyRateLimit(
      AuthenticationResult authenticationResult, HttpServletRequest request) {
    String rateKey =
        authenticationResult instanceof AuthenticationResult.Authenticated(Identity identity)
            ? identity.principal()
            : request.getRemoteAddr();
    return rate.allows(rateKey)
        ? authenticationResult
        : new AuthenticationResult.Throttled(ONE_SECOND);
  }

  /**
   * Exchanges request counts with other instances.
   *
   * @param requestsPerSecond the current limit; 0 for none
   */
  void shareRates(int requestsPerSecond) {
    rate.setLimit(requestsPerSecond);
    rate.syncCounts();
  }

  /** Authenticates HTTP Basic credentials, an API key or a bearer token. */
  private AuthenticationResult authenticateHeader(String header, HttpServletRequest request) {
    int spaceIndex = header.indexOf(' ');
    String scheme = spaceIndex < 0 ? header : header.substring(0, spaceIndex);
    String credentials = header.substring(spaceIndex + 1).strip();
    return switch (scheme.toLowerCase(Locale.ROOT)) {
      case "bearer" -> authenticateBearer(credentials, request);
      case "basic" -> authenticateBasic(credentials, request.getRemoteAddr());
      default -> new AuthenticationResult.Unauthenticated();
    };
  }

  private AuthenticationResult authenticateBearer(String token, HttpServletRequest request) {
    Optional<Identity> keyIdentity = identityResolver.byKey(token);
    AuthenticationResult authenticationResult =
        keyIdentity.isPresent()
            ? AuthenticationResult.of(keyIdentity)
            : authenticateAccessToken(token);
    if (authenticationResult instanceof AuthenticationResult.Unauthenticated) {
      recordInvalidToken("An invalid, expired or revoked API key or token", request);
    }
    return authenticationResult;
  }

  /** Accepts a token only if its session is active and MicroProfile JWT verifies it. */
  private AuthenticationResult authenticateAccessToken(String token) {
    Optional<Identity> user = sessions.findUserByToken(token);
    if (user.isEmpty()) {
      return new AuthenticationResult.Unauthenticated();
    }
    return switch (verifier.verify(token)) {
      case VALID -> AuthenticationResult.of(user);
      case INVALID -> new AuthenticationResult.Unauthenticated();
      case BUSY -> new AuthenticationResult.Throttled(ONE_SECOND);
    };
  }

  private void recordInvalidToken(String description, HttpServletRequest request) {
    String clientAddress = request.getRemoteAddr();
    events.rejected(
        new Rejection(
            Rejection.Kind.INVALID_TOKEN,
            Rejection.UNKNOWN_USER,
            clientAddress,
            description + " was received from " + clientAddress));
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
        attemptWithThrottle(
            user,
            request.getRemoteAddr(),
            () -> {
              Optional<Identity> wallDisplay = authenticateDisplay(user, password);
              return wallDisplay.isPresent() ? wallDisplay : authenticatePassword(user, password);
            });
    if (authenticationResult instanceof AuthenticationResult.Authenticated(Identity displayIdentity)
        && displayIdentity.isScreen()) {
      SessionCookies.SCREEN.write(request, response, password, COOKIE_LIFETIME);
      events.signedIn(displayIdentity, request.getRemoteAddr());
    } else if (authenticationResult
        instanceof AuthenticationResult.Authenticated(Identity identity)) {
      beginSession(identity, request, response);
      identityResolver.recordSignIn(identity.name());
      events.signedIn(identity, request.getRemoteAddr());
    }
    return authenticationResult;
  }

  /**
   * A local password check takes a third of a second, so other names go to LDAP first. A local
   * user's password is sent to LDAP only if it is wrong. A rejection takes equally long for every
   * name.
   */
  private Optional<Identity> authenticatePassword(String user, String password)
      throws SignInRefusedException {
    if (identityResolver.hasPassword(user)) {
      Optional<Identity> localUser = checkLocalPassword(user, password);
      return localUser.isPresent() ? localUser : directory.byPassword(user, password);
    }
    try {
      Optional<Identity> ldapUser = directory.byPassword(user, password);
      return ldapUser.isPresent() ? ldapUser : checkLocalPassword(user, password);
    } catch (LdapUnavailableException unavailable) {
      checkLocalPassword(user, password); // keeps the timing uniform
      throw unavailable;
    }
  }

  /** Authenticates a wall display by its key name, with the secret as the password. */
  private Optional<Identity> authenticateDisplay(String name, String key) {
    return identityResolver
        .byKey(key)
        .filter(identity -> identity.isScreen() && identity.name().equals(name));
  }

  public void signOut(HttpServletRequest request, HttpServletResponse response) {
    sessions.end(request, response);
  }

  private AuthenticationResult authenticateBasic(String encoded, String address) {
    try {
      String credentials = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
      int colonIndex = credentials.indexOf(':');
      return colonIndex < 0
          ? new AuthenticationResult.Unauthenticated()
          : byPassword(
              credentials.substring(0, colonIndex), credentials.substring(colonIndex + 1), address);
    } catch (IllegalArgumentException notBase64) {
      return new AuthenticationResult.Unauthenticated();
    }
  }

  private void beginSession(
      Identity identity, HttpServletRequest request, HttpServletResponse response) {
    if (directory.isLdapUser(identity)) {
      sessions.beginExternal(identity, directory.sessionLifetime(), null, request, response);
    } else {
      sessions.begin(identity, request, response);
    }
  }

  private <E extends Exception> AuthenticationResult attemptWithThrottle(
      String user, String address, LoginThrottle.CredentialCheck<E> credentialCheck) throws E {
    AuthenticationResult authenticationResult =
        loginThrottle.attempt(user, address, credentialCheck);
    return switch (authenticationResult) {
      case AuthenticationResult.Authenticated(Identity identity) ->
          identityResolver.isPasswordExpired(identity)
              ? new AuthenticationResult.Expired()
              : authenticationResult;
      case AuthenticationResult.Unauthenticated _ -> {
        events.wrongPassword(user, address);
        yield authenticationResult;
      }
      case AuthenticationResult.Throttled _ -> {
        events.recordLockout(user, address);
        yield authenticationResult;
      }
      case AuthenticationResult.Expired _ -> authenticationResult;
    };
  }

  private Optional<Identity> checkLocalPassword(String user, String password) {
    return passwordsEnabled ? identityResolver.byPassword(user, password) : Optional.empty();
  }

  /** Returns whether local or LDAP password sign-in is enabled. */
  public boolean acceptsPasswords() {
    return passwordsEnabled || directory.isConfigured();
  }

  /** Checks a local password, with throttling and an audit event on failure. */
  public AuthenticationResult byPassword(String user, String password, String address) {
    return attemptWithThrottle(user, address, () -> checkLocalPassword(user, password));
  }
}
