package org.failoverdashboard.web.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.access.api.Client;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Session;
import org.failoverdashboard.lab.fixture.ManualTime;
import org.failoverdashboard.web.company.RefusedException;
import org.failoverdashboard.web.ldap.DirectoryAwayException;
import org.failoverdashboard.web.ldap.LdapPeople;
import org.failoverdashboard.web.security.AccessEvents.Rejection;
import org.failoverdashboard.web.security.Tokens.Groups;
import org.junit.jupiter.api.Test;

class SignInTest {
  private final ManualTime time = new ManualTime();
  private final FakeKeys keys = new FakeKeys();
  private final OnlyJane people = new OnlyJane();
  private final FakeSessions stored = new FakeSessions(time);
  private final BrowserSessions sessions =
      new BrowserSessions(people, stored, keys, UUID::randomUUID, time);
  private final ToldRejections rejections = new ToldRejections();
  private final List<String> sentToLiberty = new ArrayList<>();
  private final SignIn signIn = signIn(0);

  /** Liberty would write the damaged token to its log. */
  @Test
  void aBearerTokenWithABadSignatureIsNotSentToLiberty() {
    Exchange jane = new Exchange();
    sessions.begin(OnlyJane.JANE, jane.request(), jane.response());
    String token = jane.cookie(SessionCookies.ACCESS);
    String damaged = token.substring(0, token.length() - 8) + "AAAAAAAA";

    assertThat(answer(Exchange.bearer(damaged))).isEqualTo(new Answer.Unknown());
    assertThat(answer(Exchange.bearer(token))).isInstanceOf(Answer.Known.class);
    assertThat(sentToLiberty).containsExactly(token);
  }

  @Test
  void aBearerTokenAuthenticatesUntilItExpires() {
    Client client = new Client("10.0.0.1", "curl");
    Session session = new FakeSessions(time).begin(OnlyJane.JANE, client).session();
    Exchange bearer =
        Exchange.bearer(
            new Tokens(keys, UUID::randomUUID, time)
                .issue(new Tokens.Payload(session, "digest"), Groups.of(OnlyJane.JANE)));

    assertThat(answer(bearer)).isEqualTo(new Answer.Known(OnlyJane.JANE.by(session)));
    time.pass(Duration.ofMinutes(11));
    assertThat(rejections.told).isEmpty();
    assertThat(answer(bearer)).isEqualTo(new Answer.Unknown());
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
    assertThat(answer(late)).isEqualTo(new Answer.Unknown());
    assertThat(rejections.told).isEmpty();
    assertThat(answer(forger)).isEqualTo(new Answer.Unknown());
    assertThat(rejections.told).containsExactly(Rejection.Kind.INVALID_TOKEN);
  }

  @Test
  void renewalsAreRateLimitedBeforeTheDatabaseQuery() {
    SignIn slow = signIn(1);
    Exchange thief = new Exchange();
    SessionCookies.REFRESH.write(thief.request(), thief.response(), "used before", Duration.ZERO);
    Exchange jane = new Exchange();
    sessions.begin(OnlyJane.JANE, jane.request(), jane.response());
    Exchange renewing = jane.copy();
    renewing.forget("failover_token");

    assertThat(answer(slow, thief)).isEqualTo(new Answer.Unknown());
    assertThat(answer(slow, thief)).isEqualTo(new Answer.Unknown());
    assertThat(answer(slow, thief)).isInstanceOf(Answer.Wait.class);
    assertThat(answer(slow, renewing)).isInstanceOf(Answer.Wait.class);
    assertThat(stored.asked()).isEqualTo(2);

    assertThat(answer(slow, jane)).isInstanceOf(Answer.Known.class);
    time.pass(Duration.ofSeconds(1));
    assertThat(answer(slow, renewing)).isInstanceOf(Answer.Known.class);
  }

  /** A hash takes a third of a second; a refusal takes one for every name. */
  @Test
  void aNonLocalNameIsCheckedInLdapFirst() throws RefusedException {
    List<String> asked = new ArrayList<>();
    OnlyJane here =
        new OnlyJane() {
          @Override
          public Optional<Identity> byPassword(String name, String password) {
            asked.add("here");
            return Optional.empty();
          }
        };
    LdapPeople there =
        new LdapPeople() {
          @Override
          public Optional<Identity> byPassword(String user, String password) {
            asked.add("there");
            if (password.equals("while away")) {
              throw new DirectoryAwayException("ldap.example.com", new IOException("no answer"));
            }
            return Optional.of(OnlyJane.JANE).filter(_ -> user.equals("lena"));
          }
        };
    SignIn either = signIn(here, there, 0);
    Exchange browser = new Exchange();

    assertThat(either.enter("lena", "right", browser.request(), browser.response()))
        .isInstanceOf(Answer.Known.class);
    assertThat(asked).containsExactly("there");
    asked.clear();
    either.enter("nobody", "any", browser.request(), browser.response());
    assertThat(asked).containsExactly("there", "here");
    asked.clear();
    assertThatThrownBy(
            () -> either.enter("nobody", "while away", browser.request(), browser.response()))
        .isInstanceOf(DirectoryAwayException.class);
    assertThat(asked).containsExactly("there", "here");
    asked.clear();
    either.enter("jane", "wrong", browser.request(), browser.response());
    assertThat(asked).containsExactly("here", "there");
  }

  private Answer answer(Exchange exchange) {
    return answer(signIn, exchange);
  }

  private static Answer answer(SignIn asked, Exchange exchange) {
    return asked.identify(exchange.request(), exchange.response());
  }

  private SignIn signIn(int perSecond) {
    return signIn(people, new LdapPeople(), perSecond);
  }

  private SignIn signIn(OnlyJane here, LdapPeople there, int perSecond) {
    var verifier = new MicroProfileJwtVerifier(sentToLiberty::add, Duration.ZERO);
    return new SignIn(
        here, new CountsOfAll(), rejections, sessions, verifier, there, perSecond, true, time);
  }

  private static final class ToldRejections extends AccessEvents {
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
