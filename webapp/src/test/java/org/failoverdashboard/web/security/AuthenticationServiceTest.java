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
import org.failoverdashboard.web.company.SignInRefusedException;
import org.failoverdashboard.web.ldap.LdapAuthenticator;
import org.failoverdashboard.web.ldap.LdapUnavailableException;
import org.failoverdashboard.web.security.AccessTokens.Groups;
import org.failoverdashboard.web.security.AuthenticationEvents.Rejection;
import org.junit.jupiter.api.Test;

class AuthenticationServiceTest {
  private final ManualTime time = new ManualTime();
  private final FakeKeys keys = new FakeKeys();
  private final OnlyJane people = new OnlyJane();
  private final FakeSessions stored = new FakeSessions(time);
  private final BrowserSessions sessions =
      new BrowserSessions(people, stored, keys, UUID::randomUUID, time);
  private final ToldRejections rejections = new ToldRejections();
  private final List<String> sentToLiberty = new ArrayList<>();
  private final AuthenticationService authenticationService = signIn(0);

  /** Liberty would write the damaged token to its log. */
  @Test
  void aBearerTokenWithABadSignatureIsNotSentToLiberty() {
    Exchange jane = new Exchange();
    sessions.begin(OnlyJane.JANE, jane.request(), jane.response());
    String token = jane.cookie(SessionCookies.ACCESS);
    String damaged = token.substring(0, token.length() - 8) + "AAAAAAAA";

    assertThat(answer(Exchange.bearer(damaged)))
        .isEqualTo(new AuthenticationResult.Unauthenticated());
    assertThat(answer(Exchange.bearer(token)))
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

    assertThat(answer(bearer))
        .isEqualTo(new AuthenticationResult.Authenticated(OnlyJane.JANE.withSession(session)));
    time.pass(Duration.ofMinutes(11));
    assertThat(rejections.told).isEmpty();
    assertThat(answer(bearer)).isEqualTo(new AuthenticationResult.Unauthenticated());
    assertThat(rejections.told).containsExactly(Rejection.Kind.INVALID_TOKEN);
  }

  /** A browser goes on sending what was good once: that is no attempt at anything. */
  @Test
  void aForgedCookieIsAuditedButAnExpiredOneIsNot() {
    Exchange jane = new Exchange();
    sessions.begin(OnlyJane.JANE, jane.request(), jane.response());
    Exchange late = jane.copy();
    late.forget("failover_refresh");
    Exchange forger = new Exchange();
    SessionCookies.ACCESS.write(forger.request(), forger.response(), "a.b.c", Duration.ZERO);

    time.pass(Duration.ofMinutes(11));
    assertThat(answer(late)).isEqualTo(new AuthenticationResult.Unauthenticated());
    assertThat(rejections.told).isEmpty();
    assertThat(answer(forger)).isEqualTo(new AuthenticationResult.Unauthenticated());
    assertThat(rejections.told).containsExactly(Rejection.Kind.INVALID_TOKEN);
  }

  @Test
  void renewalsAreRateLimitedBeforeTheDatabaseQuery() {
    AuthenticationService slow = signIn(1);
    Exchange thief = new Exchange();
    SessionCookies.REFRESH.write(thief.request(), thief.response(), "used before", Duration.ZERO);
    Exchange jane = new Exchange();
    sessions.begin(OnlyJane.JANE, jane.request(), jane.response());
    Exchange renewing = jane.copy();
    renewing.forget("failover_token");

    assertThat(answer(slow, thief)).isEqualTo(new AuthenticationResult.Unauthenticated());
    assertThat(answer(slow, thief)).isEqualTo(new AuthenticationResult.Unauthenticated());
    assertThat(answer(slow, thief)).isInstanceOf(AuthenticationResult.Throttled.class);
    assertThat(answer(slow, renewing)).isInstanceOf(AuthenticationResult.Throttled.class);
    assertThat(stored.asked()).isEqualTo(2);

    assertThat(answer(slow, jane)).isInstanceOf(AuthenticationResult.Authenticated.class);
    time.pass(Duration.ofSeconds(1));
    assertThat(answer(slow, renewing)).isInstanceOf(AuthenticationResult.Authenticated.class);
  }

  /** A hash takes a third of a second; a refusal takes one for every name. */
  @Test
  void aNonLocalNameIsCheckedInLdapFirst() throws SignInRefusedException {
    List<String> asked = new ArrayList<>();
    OnlyJane here =
        new OnlyJane() {
          @Override
          public Optional<Identity> byPassword(String name, String password) {
            asked.add("here");
            return Optional.empty();
          }
        };
    LdapAuthenticator there =
        new LdapAuthenticator() {
          @Override
          public Optional<Identity> byPassword(String user, String password) {
            asked.add("there");
            if (password.equals("while away")) {
              throw new LdapUnavailableException("ldap.example.com", new IOException("no answer"));
            }
            return Optional.of(OnlyJane.JANE).filter(_ -> user.equals("lena"));
          }
        };
    AuthenticationService either = signIn(here, there, 0);
    Exchange browser = new Exchange();

    assertThat(either.signIn("lena", "right", browser.request(), browser.response()))
        .isInstanceOf(AuthenticationResult.Authenticated.class);
    assertThat(asked).containsExactly("there");
    asked.clear();
    either.signIn("nobody", "any", browser.request(), browser.response());
    assertThat(asked).containsExactly("there", "here");
    asked.clear();
    assertThatThrownBy(
            () -> either.signIn("nobody", "while away", browser.request(), browser.response()))
        .isInstanceOf(LdapUnavailableException.class);
    assertThat(asked).containsExactly("there", "here");
    asked.clear();
    either.signIn("jane", "wrong", browser.request(), browser.response());
    assertThat(asked).containsExactly("here", "there");
  }

  private AuthenticationResult answer(Exchange exchange) {
    return answer(authenticationService, exchange);
  }

  private static AuthenticationResult answer(AuthenticationService asked, Exchange exchange) {
    return asked.identify(exchange.request(), exchange.response());
  }

  private AuthenticationService signIn(int perSecond) {
    return signIn(people, new LdapAuthenticator(), perSecond);
  }

  private AuthenticationService signIn(OnlyJane here, LdapAuthenticator there, int perSecond) {
    var verifier = new MicroProfileJwtVerifier(sentToLiberty::add, Duration.ZERO);
    return new AuthenticationService(
        here, new CountsOfAll(), rejections, sessions, verifier, there, perSecond, true, time);
  }

  private static final class ToldRejections extends AuthenticationEvents {
    private final List<Rejection.Kind> told = new ArrayList<>();

    @Override
    void wrongPassword(String user, String address) {}

    @Override
    public void signedIn(Identity person, String address) {}

    @Override
    void rejected(Rejection rejection) {
      told.add(rejection.kind());
    }
  }
}
