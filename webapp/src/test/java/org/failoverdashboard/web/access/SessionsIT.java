package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.system.RunningSystem;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sessions at the running program, as browsers and as thieves of cookies see them. */
@Tag("access")
final class SessionsIT {
  private static final String ME_PATH = "/api/v1/me";
  private static final int CONCURRENT_REQUESTS = 8;

  private final DashboardServer dashboardServer = RunningSystem.get().dashboard().program();
  private final Staff staff = new Staff(dashboardServer);
  private final Browser browser = new Browser(dashboardServer.uri());

  @BeforeEach
  void signIn() throws Exception {
    staff.createUser("session.jane", "viewer");
    HttpResponse<String> response = browser.signIn("session.jane", Staff.PASSWORD);
    assertThat(response.headers().allValues("Set-Cookie"))
        .hasSize(2)
        .allSatisfy(cookie ->
            assertThat(cookie).contains("HttpOnly", "SameSite=Strict", "Path=/", "Expires="));
  }

  @Test
  void signInIsAuditedWithUserAndAddress() {
    assertThat(staff.awaitEvents("access.session.begun"))
        .contains("session.jane signed in from 127.0.0.1");
  }

  @Test
  void tokenIsVerifiableWithPublishedKeys() throws Exception {
    String keys = new Browser(dashboardServer.uri()).get("/.well-known/jwks.json").body();

    var claims =
        new JwtConsumerBuilder()
            .setVerificationKeyResolver(
                new JwksVerificationKeyResolver(new JsonWebKeySet(keys).getJsonWebKeys()))
            .setJwsAlgorithmConstraints(new AlgorithmConstraints(ConstraintType.PERMIT, "ES256"))
            .setExpectedIssuer("failover-dashboard")
            .setExpectedAudience("failover-dashboard")
            .setRequireExpirationTime()
            .build()
            .processToClaims(browser.cookie(Browser.ACCESS_COOKIE));

    assertThat(claims.getSubject()).isEqualTo("session.jane");
    assertThat(claims.getExpirationTime().getValue() - claims.getIssuedAt().getValue())
        .isEqualTo(600);
    assertThat(keys).doesNotContain("\"d\"");
  }

  @Test
  void concurrentRenewalsGetTheSameNewRefreshToken() throws Exception {
    String before = browser.cookie(Browser.REFRESH_COOKIE);
    browser.removeCookie(Browser.ACCESS_COOKIE);

    List<CompletableFuture<HttpResponse<String>>> responses =
        IntStream.range(0, CONCURRENT_REQUESTS).mapToObj(_ -> browser.fetchAsync(ME_PATH)).toList();

    for (CompletableFuture<HttpResponse<String>> response : responses) {
      assertThat(response.get(20, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
    }
    assertThat(browser.cookie(Browser.REFRESH_COOKIE)).isNotEmpty().isNotEqualTo(before);
    assertThat(browser.get(ME_PATH).statusCode()).isEqualTo(200);
    assertThat(countRefreshTokens()).isEqualTo(2);
  }

  @Test
  void refreshTokenReuseRevokesSessionAndIsAudited() throws Exception {
    Browser thief = browser.withStolenCookie(Browser.REFRESH_COOKIE);
    browser.removeCookie(Browser.ACCESS_COOKIE);
    assertThat(browser.get(ME_PATH).statusCode()).isEqualTo(200);
    backdateTokenUse();

    assertThat(thief.get(ME_PATH).statusCode()).isEqualTo(401);

    assertThat(browser.get(ME_PATH).statusCode()).isEqualTo(401);
    browser.removeCookie(Browser.ACCESS_COOKIE);
    assertThat(browser.get(ME_PATH).statusCode()).isEqualTo(401);
    assertThat(staff.awaitEvents("access.session.replayed")).contains("session.jane", "127.0.0.1");
  }

  @Test
  void renewalByLegitimateUserDetectsStolenRefreshToken() throws Exception {
    Browser thief = browser.withStolenCookie(Browser.REFRESH_COOKIE);
    assertThat(thief.get(ME_PATH).statusCode()).isEqualTo(200);
    backdateTokenUse();
    browser.removeCookie(Browser.ACCESS_COOKIE);

    assertThat(browser.get(ME_PATH).statusCode()).isEqualTo(401);

    assertThat(thief.get(ME_PATH).statusCode()).isEqualTo(401);
  }

  @Test
  void signOutInvalidatesCopiedCookies() throws Exception {
    Browser accessCopy = browser.withStolenCookie(Browser.ACCESS_COOKIE);
    Browser refreshCopy = browser.withStolenCookie(Browser.REFRESH_COOKIE);
    assertThat(accessCopy.get(ME_PATH).statusCode()).isEqualTo(200);
    Visitor.Listening listening = browser.listen();
    assertThat(listening.first().get(20, TimeUnit.SECONDS)).contains("snapshot");
    Browser otherBrowser = new Browser(dashboardServer.uri());
    otherBrowser.signIn("session.jane", Staff.PASSWORD);

    String page = browser.get("/account").body();
    browser.send(FacesForm.parse(page, "session").withField("session:leave", ""));

    assertThat(browser.cookie(Browser.REFRESH_COOKIE)).isEmpty();
    assertThat(accessCopy.get(ME_PATH).statusCode()).isEqualTo(401);
    assertThat(refreshCopy.get(ME_PATH).statusCode()).isEqualTo(401);
    assertThat(listening.closed().get(5, TimeUnit.SECONDS)).isEqualTo(1008);
    assertThat(otherBrowser.get(ME_PATH).statusCode()).isEqualTo(200);
  }

  @Test
  void signOutEverywhereEndsAllSessions() throws Exception {
    Browser refreshCopy = browser.withStolenCookie(Browser.REFRESH_COOKIE);

    staff.admin().rest("POST", "/users/session.jane/sign-out", "");

    assertThat(browser.get(ME_PATH).statusCode()).isEqualTo(401);
    assertThat(refreshCopy.get(ME_PATH).statusCode()).isEqualTo(401);
  }

  @Test
  void webSocketHandshakeRenewsSession() throws Exception {
    String before = browser.cookie(Browser.REFRESH_COOKIE);
    browser.removeCookie(Browser.ACCESS_COOKIE);

    Visitor.Listening listening = browser.listen();

    assertThat(listening.first().get(20, TimeUnit.SECONDS)).contains("snapshot");
    assertThat(browser.cookie(Browser.REFRESH_COOKIE)).isNotEmpty().isNotEqualTo(before);
    assertThat(browser.get(ME_PATH).statusCode()).isEqualTo(200);
  }

  @Test
  void refreshTokensAndKeysAreNotStoredInPlaintext() throws Exception {
    SqlClient control = Programs.controlDatabase(dashboardServer);
    assertThat(control.number("select count(*) from refresh_token where hash like '%.%'")).isZero();
    assertThat(control.number("select count(*) from signing_key")).isPositive();
  }

  /** Moves the last use of this user's tokens one minute into the past. */
  private void backdateTokenUse() {
    Programs.controlDatabase(dashboardServer)
        .update(
            "update refresh_token set used_at = used_at - interval '1 minute'"
                + " where session in (select id from person_session where person = ?)",
            "session.jane");
  }

  private long countRefreshTokens() {
    return Programs.controlDatabase(dashboardServer)
        .number(
            "select count(*) from refresh_token where session ="
                + " (select id from person_session where person = 'session.jane'"
                + " order by ends_at desc limit 1)");
  }
}
