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
import org.failoverdashboard.web.elsewhere.OtherServer;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Another Open Liberty takes our access tokens by MicroProfile JWT, with nothing of ours in it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class MicroProfileJwtIT {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String SEEN = "seen";
  private static final String OPERATED = "operated";

  private final RunningSystem system = RunningSystem.get();
  private final DashboardServer dashboardServer = system.program().program();
  private final Staff staff = new Staff(dashboardServer);
  private final OtherServer other;

  MicroProfileJwtIT() throws IOException {
    other = OtherServer.start(system, keys());
  }

  @AfterAll
  void end() {
    other.close();
  }

  @Test
  void whoHasTheRoleIsLetInUnderTheirNameAndWhoHasNotIsRefused() throws Exception {
    String viewer = token("jwt.vera", "viewer");
    String operator = token("jwt.olaf", "operator:orders");

    var seen = other.get(OtherServer.OURS, SEEN, viewer);
    assertThat(seen.statusCode()).as(seen.body()).isEqualTo(200);
    assertThat(seen.body()).startsWith("jwt.vera by ").doesNotContain("null");
    assertThat(status(OPERATED, viewer)).isEqualTo(403);

    assertThat(other.get(OtherServer.OURS, OPERATED, operator).body())
        .isEqualTo("jwt.olaf in [operator:orders]");
    assertThat(status(SEEN, operator)).isEqualTo(403);
    assertThat(status(SEEN, "")).isEqualTo(401);
  }

  @Test
  void whoHasToChangeThePasswordFirstHasNoRoleElsewhereEither() throws Exception {
    staff.hire("jwt.nina", "viewer");

    assertThat(status(SEEN, signedIn("jwt.nina", Staff.GIVEN))).isEqualTo(403);
  }

  @Test
  void aTokenThatWasChangedIsRefused() throws Exception {
    String token = token("jwt.vera", "viewer");
    assertThat(status(SEEN, token)).isEqualTo(200);

    assertThat(status(OPERATED, promoted(token))).isEqualTo(401);
  }

  /** First at who must refuse it: Liberty remembers a token that any application verified. */
  @Test
  void aTokenIsRefusedWhereAnotherAudienceIsWanted() throws Exception {
    String token = token("jwt.vera", "viewer");

    assertThat(other.get(OtherServer.THEIRS, SEEN, token).statusCode()).isEqualTo(401);
    assertThat(status(SEEN, token)).isEqualTo(200);
  }

  @Test
  void aKeyThatCameLaterIsFetched() throws Exception {
    String before = token("jwt.vera", "viewer");
    assertThat(status(SEEN, before)).isEqualTo(200);

    rotate();
    String after =
        system.await("a token of the next key", () -> signedByAnother("jwt.vera", before));

    assertThat(status(SEEN, after)).isEqualTo(200);
    assertThat(status(SEEN, before)).isEqualTo(200);
  }

  private int status(String path, String token) throws IOException {
    return other.get(OtherServer.OURS, path, token).statusCode();
  }

  private String token(String name, String grant) throws IOException, InterruptedException {
    staff.employ(name, grant);
    return signedIn(name, Staff.OWN);
  }

  private String signedIn(String name, String password) throws IOException, InterruptedException {
    Browser browser = new Browser(dashboardServer.uri());
    browser.signIn(name, password);
    assertThat(browser.isSignedIn()).isTrue();
    return browser.cookie(Browser.ACCESS);
  }

  /** That token with the role that its owner would like to have. */
  private static String promoted(String token) throws IOException {
    String[] parts = token.split("\\.");
    ObjectNode claims = (ObjectNode) JSON.readTree(Base64.getUrlDecoder().decode(parts[1]));
    claims.putArray("groups").add("operator:orders");
    String changed =
        Base64.getUrlEncoder().withoutPadding().encodeToString(JSON.writeValueAsBytes(claims));
    return parts[0] + "." + changed + "." + parts[2];
  }

  /** As if a day had passed: the next key is made, published, and signs. */
  private void rotate() throws Exception {
    String before = published();
    control(
        """
        update signing_key set signs_from = signs_from - interval '2 days'
         where signs_from = (select max(signs_from) from signing_key)\
        """);
    system.await("the next key", () -> Optional.of(published()).filter(now -> !now.equals(before)));
    control(
        "update signing_key set signs_from = now() - interval '1 second' where signs_from > now()");
  }

  private Optional<String> signedByAnother(String name, String before)
      throws IOException, InterruptedException {
    return Optional.of(signedIn(name, Staff.OWN))
        .filter(token -> !header(token).equals(header(before)));
  }

  private static String header(String token) {
    return token.substring(0, token.indexOf('.'));
  }

  private String published() throws IOException, InterruptedException {
    return new Browser(dashboardServer.uri()).get(keys().getPath()).body();
  }

  private URI keys() {
    return dashboardServer.uri().resolve("/.well-known/jwks.json");
  }

  private void control(String change) {
    assertThat(Programs.control(dashboardServer).update(change)).isEqualTo(1);
  }
}
