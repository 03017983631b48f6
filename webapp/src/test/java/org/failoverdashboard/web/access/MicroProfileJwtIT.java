package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.util.Base64;
import java.util.Optional;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.remote.OtherServer;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Another Open Liberty takes our access tokens by MicroProfile JWT, with nothing of ours in it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("access")
final class MicroProfileJwtIT {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String VIEWER_PATH = "seen";
  private static final String OPERATOR_PATH = "operated";

  private final RunningSystem system = RunningSystem.get();
  private final DashboardServer dashboardServer = system.dashboard().program();
  private final Staff staff = new Staff(dashboardServer);
  private final OtherServer other;

  MicroProfileJwtIT() throws IOException {
    other = OtherServer.start(system, jwksUri());
  }

  @AfterAll
  void stopServer() {
    other.close();
  }

  @Test
  void externalServerAuthorizesRequestsByTokenRole() throws Exception {
    String viewerToken = createUserToken("jwt.vera", "viewer");
    String operatorToken = createUserToken("jwt.olaf", "operator:orders");

    var response = other.get(OtherServer.SAME_AUDIENCE_APP, VIEWER_PATH, viewerToken);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    assertThat(response.body()).startsWith("jwt.vera by ").doesNotContain("null");
    assertThat(status(OPERATOR_PATH, viewerToken)).isEqualTo(403);

    assertThat(other.get(OtherServer.SAME_AUDIENCE_APP, OPERATOR_PATH, operatorToken).body())
        .isEqualTo("jwt.olaf in [operator:orders]");
    assertThat(status(VIEWER_PATH, operatorToken)).isEqualTo(403);
    assertThat(status(VIEWER_PATH, "")).isEqualTo(401);
  }

  @Test
  void temporaryPasswordTokenHasNoRoles() throws Exception {
    staff.createWithTemporaryPassword("jwt.nina", "viewer");

    assertThat(status(VIEWER_PATH, signInForToken("jwt.nina", Staff.TEMPORARY_PASSWORD)))
        .isEqualTo(403);
  }

  @Test
  void rejectsTamperedToken() throws Exception {
    String token = createUserToken("jwt.vera", "viewer");
    assertThat(status(VIEWER_PATH, token)).isEqualTo(200);

    assertThat(status(OPERATOR_PATH, withForgedRole(token))).isEqualTo(401);
  }

  /** First at who must refuse it: Liberty remembers a token that any application verified. */
  @Test
  void rejectsTokenForAnotherAudience() throws Exception {
    String token = createUserToken("jwt.vera", "viewer");

    assertThat(other.get(OtherServer.OTHER_AUDIENCE_APP, VIEWER_PATH, token).statusCode())
        .isEqualTo(401);
    assertThat(status(VIEWER_PATH, token)).isEqualTo(200);
  }

  @Test
  void externalServerFetchesRotatedSigningKey() throws Exception {
    String before = createUserToken("jwt.vera", "viewer");
    assertThat(status(VIEWER_PATH, before)).isEqualTo(200);

    rotateKey();
    String after =
        system.await("a token of the next key", () -> tokenFromNewKey("jwt.vera", before));

    assertThat(status(VIEWER_PATH, after)).isEqualTo(200);
    assertThat(status(VIEWER_PATH, before)).isEqualTo(200);
  }

  private int status(String path, String token) throws IOException {
    return other.get(OtherServer.SAME_AUDIENCE_APP, path, token).statusCode();
  }

  private String createUserToken(String name, String grant)
      throws IOException, InterruptedException {
    staff.createUser(name, grant);
    return signInForToken(name, Staff.PASSWORD);
  }

  private String signInForToken(String name, String password)
      throws IOException, InterruptedException {
    Browser browser = new Browser(dashboardServer.uri());
    browser.signIn(name, password);
    assertThat(browser.isSignedIn()).isTrue();
    return browser.cookie(Browser.ACCESS_COOKIE);
  }

  /** That token with the role that its owner would like to have. */
  private static String withForgedRole(String token) throws IOException {
    String[] parts = token.split("\\.");
    ObjectNode claims = (ObjectNode) JSON.readTree(Base64.getUrlDecoder().decode(parts[1]));
    claims.putArray("groups").add("operator:orders");
    String forgedPayload =
        Base64.getUrlEncoder().withoutPadding().encodeToString(JSON.writeValueAsBytes(claims));
    return parts[0] + "." + forgedPayload + "." + parts[2];
  }

  /** As if a day had passed: the next key is made, published, and signs. */
  private void rotateKey() throws Exception {
    String before = fetchJwks();
    updateOneRow(
        """
        update signing_key set signs_from = signs_from - interval '2 days'
         where signs_from = (select max(signs_from) from signing_key)\
        """);
    system.await("the next key", () -> Optional.of(fetchJwks()).filter(now -> !now.equals(before)));
    updateOneRow(
        "update signing_key set signs_from = now() - interval '1 second' where signs_from > now()");
  }

  private Optional<String> tokenFromNewKey(String name, String before)
      throws IOException, InterruptedException {
    return Optional.of(signInForToken(name, Staff.PASSWORD))
        .filter(token -> !header(token).equals(header(before)));
  }

  private static String header(String token) {
    return token.substring(0, token.indexOf('.'));
  }

  private String fetchJwks() throws IOException, InterruptedException {
    return new Browser(dashboardServer.uri()).get(jwksUri().getPath()).body();
  }

  private URI jwksUri() {
    return dashboardServer.uri().resolve("/.well-known/jwks.json");
  }

  private void updateOneRow(String sql) {
    assertThat(Programs.controlDatabase(dashboardServer).update(sql)).isEqualTo(1);
  }
}
