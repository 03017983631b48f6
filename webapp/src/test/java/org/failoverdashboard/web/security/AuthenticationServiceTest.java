package org.failoverdashboard.web.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.access.api.SessionClient;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.web.ldap.LdapAuthenticator;
import org.failoverdashboard.web.ldap.LdapUnavailableException;
import org.failoverdashboard.web.security.AccessTokens.Groups;
import org.failoverdashboard.web.security.AuthenticationEvents.Rejection;
import org.failoverdashboard.web.sso.SignInRefusedException;
import org.junit.jupiter.api.Test;

class AuthenticationServiceTest {
  private final ManualTime time = new ManualTime();
  private final FakeKeys keys = new FakeKeys();
  private final OnlyJane users = new OnlyJane();
  private final FakeSessions sessionStore = new FakeSessions(time);
  private final BrowserSessions sessions =
      new BrowserSessions(users, sessionStore, keys, UUID::randomUUID, time);
  private final ReportedRejections rejections = new ReportedRejections();
  private final List<String> sentToLiberty = new ArrayList<>();
  private final AuthenticationService authenticationService = createService(0);

  /** Liberty would write the damaged token to its log. */
  @Test
  void bearerTokenWithBadSignatureIsNotPassedToLibertyServer() {
    Exchange jane = new Exchange();
    sessions.begin(OnlyJane.JANE, jane.request(), jane.response());
    String token = jane.cookie(SessionCookies.ACCESS);
    String tamperedToken = token.substring(0, token.length() - 8) + "AAAAAAAA";

    assertThat(authenticate(Exchange.bearer(tamperedToken)))
        .isEqualTo(new AuthenticationResult.Unauthenticated());
    assertThat(authenticate(Exchange.bearer(token)))
        .isInstanceOf(AuthenticationResult.Authenticated.class);
    assertThat(sentToLiberty).containsExactly(token);
  }

  @Test
  void aBearerTokenAuthenticatesUntilItExpires() {
    SessionClient client = new SessionClient("10.0.0.1", "curl");
    Session session = new FakeSessions(time).begin(OnlyJane.JANE, client).session();
    Exchange bearer =
        Exchange.bearer(
            new AccessTokens(keys, UUID::randomUUID, time)
                .issue(new AccessTokens.Payload(session, "digest"), Groups.of(OnlyJane.JANE)));

    assertThat(authenticate(bearer))
        .isEqualTo(new AuthenticationResult.Authenticated(OnlyJane.JANE.withSession(session)));
    time.pass(Duration.ofMinutes(11));
    assertThat(rejections.kinds).isEmpty();
    assertThat(authenticate(bearer)).isEqualTo(new AuthenticationResult.Unauthenticated());
    assertThat(rejections.kinds).containsExactly(Rejection.Kind.INVALID_TOKEN);
  }

  /** A browser goes on sending what was good once: that is no attempt at anything. */
  @Test
  void aForgedCookieIsAuditedButAnExpiredOneIsNot() {
    Exchange jane = new Exchange();
    sessions.begin(OnlyJane.JANE, jane.request(), jane.response());
    Exchange expired = jane.copy();
    expired.removeCookie("failover_refresh");
    Exchange forger = new Exchange();
    SessionCookies.ACCESS.write(forger.request(), forger.response(), "a.b.c", Duration.ZERO);

    time.pass(Duration.ofMinutes(11));
    assertThat(authenticate(expired)).isEqualTo(new AuthenticationResult.Unauthenticated());
    assertThat(rejections.kinds).isEmpty();
    assertThat(authenticate(forger)).isEqualTo(new AuthenticationResult.Unauthenticated());
    assertThat(rejections.kinds).containsExactly(Rejection.Kind.INVALID_TOKEN);
  }

  @Test
  void renewalsAreRateLimitedBeforeTheDatabaseQuery() {
    AuthenticationService limitedService = createService(1);
    Exchange thief = new Exchange();
    SessionCookies.REFRESH.write(thief.request(), thief.response(), "used before", Duration.ZERO);
    Exchange jane = new Exchange();
    sessions.begin(OnlyJane.JANE, jane.request(), jane.response());
    Exchange renewing = jane.copy();
    renewing.removeCookie("failover_token");

    assertThat(authenticate(limitedService, thief))
        .isEqualTo(new AuthenticationResult.Unauthenticated());
    assertThat(authenticate(limitedService, thief))
        .isEqualTo(new AuthenticationResult.Unauthenticated());
    assertThat(authenticate(limitedService, thief))
        .isInstanceOf(AuthenticationResult.Throttled.class);
    assertThat(authenticate(limitedService, renewing))
        .isInstanceOf(AuthenticationResult.Throttled.class);
    assertThat(sessionStore.renewalCount()).isEqualTo(2);

    assertThat(authenticate(limitedService, jane))
        .isInstanceOf(AuthenticationResult.Authenticated.class);
    time.pass(Duration.ofSeconds(1));
    assertThat(authenticate(limitedService, renewing))
        .isInstanceOf(AuthenticationResult.Authenticated.class);
  }

  /** A hash takes a third of a second; a refusal takes one for every name. */
  @Test
  void nonLocalUserNameIsCheckedInLdapFirst() throws SignInRefusedException {
    List<String> calls = new ArrayList<>();
    OnlyJane localUsers =
        new OnlyJane() {
          @Override
          public Optional<Identity> byPassword(String name, String password) {
            calls.add("here");
            return Optional.empty();
          }
        };
    LdapAuthenticator ldap =
        new LdapAuthenticator() {
          @Override
          public Optional<Identity> byPassword(String user, String password) {
            calls.add("there");
            if (password.equals("during an outage")) {
              throw new LdapUnavailableException("ldap.example.com", new IOException("no answer"));
            }
            return Optional.of(OnlyJane.JANE).filter(_ -> user.equals("lena"));
          }
        };
    AuthenticationService service = createService(localUsers, ldap, 0);
    Exchange browser = new Exchange();

    assertThat(service.signIn("lena", "right", browser.request(), browser.response()))
        .isInstanceOf(AuthenticationResult.Authenticated.class);
    assertThat(calls).containsExactly("there");
    calls.clear();
    service.signIn("nobody", "any", browser.request(), browser.response());
    assertThat(calls).containsExactly("there", "here");
    calls.clear();
    assertThatThrownBy(() ->
            service.signIn("nobody", "during an outage", browser.request(), browser.response()))
        .isInstanceOf(LdapUnavailableException.class);
    assertThat(calls).containsExactly("there", "here");
    calls.clear();
    service.signIn("jane", "wrong", browser.request(), browser.response());
    assertThat(calls).containsExactly("here", "there");
  }

  private AuthenticationResult authenticate(Exchange exchange) {
    return authenticate(authenticationService, exchange);
  }

  private static AuthenticationResult authenticate(
      AuthenticationService service, Exchange exchange) {
    return service.identify(exchange.request(), exchange.response());
  }

  private AuthenticationService createService(int requestsPerSecond) {
    return createService(users, new LdapAuthenticator(), requestsPerSecond);
  }

  private AuthenticationService createService(
      OnlyJane localUsers, LdapAuthenticator ldap, int requestsPerSecond) {
    var verifier = new MicroProfileJwtVerifier(sentToLiberty::add, Duration.ZERO);
    return new AuthenticationService(
        localUsers,
        new CountsOfAll(),
        rejections,
        sessions,
        verifier,
        ldap,
        requestsPerSecond,
        true,
        time);
  }

  private static final class ReportedRejections extends AuthenticationEvents {
    private final List<Rejection.Kind> kinds = new ArrayList<>();

    @Override
    void wrongPassword(String user, String address) {}

    @Override
    public void signedIn(Identity identity, String address) {}

    @Override
    void rejected(Rejection rejection) {
      kinds.add(rejection.kind());
    }
  }
}
