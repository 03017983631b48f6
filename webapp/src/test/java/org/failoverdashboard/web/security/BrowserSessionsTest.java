package org.failoverdashboard.web.security;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.SessionService;
import org.failoverdashboard.access.api.TokenSigningKeys;
import org.failoverdashboard.fixtures.ManualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BrowserSessionsTest {
  private static final Duration PAST_TOKEN_EXPIRY =
      TokenSigningKeys.TOKEN_LIFETIME.plus(TokenSigningKeys.CLOCK_SKEW);

  private final ManualTime time = new ManualTime();
  private final OnlyJane users = new OnlyJane();
  private final FakeSessions sessionStore = new FakeSessions(time);
  private final BrowserSessions sessions =
      new BrowserSessions(users, sessionStore, new FakeKeys(), UUID::randomUUID, time);
  private final Exchange browser = new Exchange();

  @BeforeEach
  void signIn() {
    sessions.begin(OnlyJane.JANE, browser.request(), browser.response());
  }

  @Test
  void renewsSessionWhenAccessTokenExpires() {
    String accessToken = browser.cookie(SessionCookies.ACCESS);
    assertThat(authenticate(browser)).isPresent();
    assertThat(browser.cookie(SessionCookies.ACCESS)).isEqualTo(accessToken);

    time.pass(PAST_TOKEN_EXPIRY);

    assertThat(authenticate(browser).orElseThrow().until())
        .isEqualTo(time.now().minus(PAST_TOKEN_EXPIRY).plus(SessionService.MAX_LIFETIME));
    assertThat(browser.cookie(SessionCookies.ACCESS)).isNotEqualTo(accessToken);
    assertThat(browser.cookie(SessionCookies.REFRESH)).isEqualTo("refresh 2");
    assertThat(sessions.findUserByToken(accessToken)).isEmpty();
  }

  @Test
  void sessionLastsUntilItsExpiry() {
    for (Duration elapsed = Duration.ZERO;
        elapsed.plus(PAST_TOKEN_EXPIRY).compareTo(SessionService.MAX_LIFETIME) < 0;
        elapsed = elapsed.plus(PAST_TOKEN_EXPIRY)) {
      assertThat(authenticate(browser)).isPresent();
      time.pass(PAST_TOKEN_EXPIRY);
    }
    time.pass(PAST_TOKEN_EXPIRY);

    assertThat(sessions.findUserByToken(browser.cookie(SessionCookies.ACCESS))).isEmpty();
  }

  @Test
  void signOutInvalidatesCopiedCookies() {
    Exchange thief = browser.copy();
    Identity jane = authenticate(browser).orElseThrow();

    HttpServletRequest request = browser.request();
    RequestIdentity.attach(jane, request);
    sessions.end(request, browser.response());

    assertThat(browser.cookie(SessionCookies.ACCESS)).isEmpty();
    assertThat(authenticate(thief)).isEmpty();
    time.pass(PAST_TOKEN_EXPIRY);
    assertThat(authenticate(thief)).isEmpty();
  }

  @Test
  void changedSecurityStampEndsAllSessions() {
    users.stamp++;

    assertThat(authenticate(browser)).isEmpty();
  }

  @Test
  void sessionSurvivesDatabaseOutageOnlyWithBothTokens() {
    time.pass(PAST_TOKEN_EXPIRY);
    sessionStore.unavailable = true;

    Exchange onlyRefresh = browser.copy();
    onlyRefresh.removeCookie("failover_token");
    assertThat(authenticate(onlyRefresh)).isEmpty();
    Exchange onlyAccess = browser.copy();
    onlyAccess.removeCookie("failover_refresh");
    assertThat(authenticate(onlyAccess)).isEmpty();

    assertThat(authenticate(browser)).isPresent();
    assertThat(sessions.findUserByToken(browser.cookie(SessionCookies.ACCESS))).isPresent();
    assertThat(browser.cookie(SessionCookies.REFRESH)).isEqualTo("refresh 1");
  }

  @Test
  void rejectsRefreshTokenOfAnotherSession() {
    Exchange other = new Exchange();
    sessions.begin(OnlyJane.JANE, other.request(), other.response());
    time.pass(PAST_TOKEN_EXPIRY);
    sessionStore.unavailable = true;

    SessionCookies.REFRESH.write(
        other.request(), other.response(), browser.cookie(SessionCookies.REFRESH), Duration.ZERO);

    assertThat(authenticate(other)).isEmpty();
  }

  private Optional<Identity> authenticate(Exchange exchange) {
    HttpServletRequest request = exchange.request();
    return sessions
        .findUserByCookie(request)
        .or(() -> sessions.renewSession(request, exchange.response()));
  }
}
