package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests listing and revoking one's own sessions, and the idle timeout. */
@Tag("access")
final class OwnSessionsIT {
  private static final String ME_PATH = "/api/v1/me";
  private static final String SESSIONS_PATH = "/api/v1/me/sessions";
  private static final JsonMapper JSON = new JsonMapper();

  private final DashboardServer dashboardServer = RunningSystem.get().dashboard().program();
  private final Staff staff = new Staff(dashboardServer);
  private final Browser currentBrowser = new Browser(dashboardServer.uri());
  private final Browser otherBrowser = new Browser(dashboardServer.uri());

  @BeforeEach
  void signIn() throws Exception {
    staff.createUser("own.jane", "viewer");
    otherBrowser.signIn("own.jane", Staff.PASSWORD);
    currentBrowser.signIn("own.jane", Staff.PASSWORD);
  }

  @Test
  void aUserListsSessionsAndRevokesOne() throws Exception {
    JsonNode sessionList = sessions(currentBrowser);
    assertThat(sessionList.findValuesAsText("browser")).containsOnly("Java-http-client").hasSize(2);
    assertThat(sessionList.findValuesAsText("address")).containsOnly("127.0.0.1");
    assertThat(sessionList.findValuesAsText("current")).containsExactly("true", "false");
    assertThat(sessionList.findValuesAsText("begun_at")).doesNotContain("null");
    String other = sessionList.get(1).get("id").asText();
    Visitor.Listening listening = otherBrowser.listen();
    assertThat(listening.first().get(20, TimeUnit.SECONDS)).contains("snapshot");

    assertThat(currentBrowser.delete(SESSIONS_PATH + "/" + other).statusCode()).isEqualTo(204);

    assertThat(listening.closed().get(5, TimeUnit.SECONDS)).isEqualTo(1008);
    assertThat(otherBrowser.get(ME_PATH).statusCode()).isEqualTo(401);
    assertThat(sessions(currentBrowser)).hasSize(1);
    assertThat(currentBrowser.delete(SESSIONS_PATH + "/" + other).statusCode()).isEqualTo(404);
    assertThat(currentBrowser.delete(SESSIONS_PATH + "/nonsense").statusCode()).isEqualTo(400);
    staff.awaitEvents("own.jane ended one of their sessions");
  }

  @Test
  void sessionsOfOtherUsersAreInaccessible() throws Exception {
    String janeSessionId = sessions(currentBrowser).get(0).get("id").asText();
    staff.createUser("own.john", "admin");
    Browser john = new Browser(dashboardServer.uri());
    john.signIn("own.john", Staff.PASSWORD);

    assertThat(sessions(john)).hasSize(1);
    assertThat(john.delete(SESSIONS_PATH + "/" + janeSessionId).statusCode()).isEqualTo(404);

    assertThat(currentBrowser.get(ME_PATH).statusCode()).isEqualTo(200);
  }

  @Test
  void theAccountPageListsAndRevokesSessions() throws Exception {
    String other = sessions(currentBrowser).get(1).get("id").asText();
    String page = currentBrowser.get("/account").body();
    assertThat(page).contains("Java-http-client (current)", "127.0.0.1", "Expires");

    currentBrowser.send(
        FacesForm.parse(page, "revocation")
            .withField("revocation:session", PreviewDigest.of(List.of(other)))
            .withField("revocation:end", ""));

    assertThat(otherBrowser.get(ME_PATH).statusCode()).isEqualTo(401);
    assertThat(currentBrowser.get(ME_PATH).statusCode()).isEqualTo(200);
  }

  @Test
  void configuredAdministratorManagesOwnSessions() throws Exception {
    Browser admin = new Browser(dashboardServer.uri());
    admin.signIn("admin", dashboardServer.adminPassword());

    String id = sessions(admin).get(0).get("id").asText();
    assertThat(admin.delete(SESSIONS_PATH + "/" + id).statusCode()).isEqualTo(204);

    assertThat(admin.get(ME_PATH).statusCode()).isEqualTo(401);
  }

  @Test
  void anIdleSessionIsNotRenewed() throws Exception {
    backdateLastUse(otherBrowser, "131 minutes");
    otherBrowser.removeCookie(Browser.ACCESS_COOKIE);

    assertThat(otherBrowser.get(ME_PATH).statusCode()).isEqualTo(401);

    assertThat(currentBrowser.get(ME_PATH).statusCode()).isEqualTo(200);
  }

  @Test
  void anIdleSessionEndsUnlessAPageIsOpen() throws Exception {
    Visitor.Listening openSocket = currentBrowser.listen();
    assertThat(openSocket.first().get(20, TimeUnit.SECONDS)).contains("snapshot");
    backdateLastUse(currentBrowser, "119 minutes");
    backdateLastUse(otherBrowser, "131 minutes");

    Eventually.holds("the idle session ends", () -> otherBrowser.get(ME_PATH).statusCode() == 401);
    RunningSystem.get().awaitCondition("that the open page was kept as use", this::wasUsedRecently);

    assertThat(openSocket.closed()).isNotDone();
    currentBrowser.removeCookie(Browser.ACCESS_COOKIE);
    assertThat(currentBrowser.get(ME_PATH).statusCode()).isEqualTo(200);
  }

  private boolean wasUsedRecently() throws Exception {
    String sql =
        "select used_at > now() - interval '5 minutes' from person_session where id = '%s'";
    return Programs.controlDatabase(dashboardServer)
        .holds(sql.formatted(currentSessionId(currentBrowser)));
  }

  private void backdateLastUse(Browser browser, String interval) throws Exception {
    String sql =
        "update person_session set used_at = now() - cast(? as interval)"
            + " where id = cast(? as uuid)";
    assertThat(
            Programs.controlDatabase(dashboardServer)
                .update(sql, interval, currentSessionId(browser)))
        .isEqualTo(1);
  }

  private static String currentSessionId(Browser browser) throws Exception {
    for (JsonNode session : sessions(browser)) {
      if (session.get("current").asBoolean()) {
        return session.get("id").asText();
      }
    }
    throw new AssertionError("none of the sessions is the current one");
  }

  private static JsonNode sessions(Browser browser) throws Exception {
    HttpResponse<String> response = browser.get(SESSIONS_PATH);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JSON.readTree(response.body()).get("items");
  }
}
