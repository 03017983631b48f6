package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.access.AccessRule.EntryPointType;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests an unavailable control database. Users still see the live state, even if they sign in
 * during the outage. Requests that need the database report the outage instead of an internal
 * error.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("access")
final class DatabaseUnavailableIT {
  private static final int UNAVAILABLE = 503;
  private static final String PROBLEM_TYPE = "urn:failover:problem:control-database-unavailable";
  private static final String USER_JSON =
      "{\"name\":\"away.new\",\"password\":\"a long one for somebody\",\"grants\":[\"viewer\"]}";
  private static final String KEY_JSON = "{\"name\":\"away-key\",\"grants\":[\"viewer\"]}";
  private static final String REGION_JSON =
      "{\"code\":\"away-2\",\"name\":\"Away\",\"latitude\":1,\"longitude\":1}";
  private static final String INVENTORY_JSON = Staff.inventoryJson("away", "nobody");

  private final RunningSystem system = RunningSystem.get();
  private final DashboardServer dashboardServer = start();
  private final PostgresServer database = Objects.requireNonNull(dashboardServer.database());
  private final Staff staff = new Staff(dashboardServer);
  private final Visitor admin = staff.admin();
  private final Browser jane = new Browser(dashboardServer.uri());

  private DashboardServer start() {
    return DashboardServer.start(
        Programs.freshSettings(
            system.directory("database-away"), Map.of("FAILOVER_PASSWORD_ITERATIONS", "1000")),
        system.time());
  }

  @BeforeAll
  void signInUser() throws Exception {
    dashboardServer.awaitReady();
    HttpResponse<String> importResponse =
        admin.rest("POST", "/inventory/import?dry_run=false&check=false", INVENTORY_JSON);
    assertThat(importResponse.statusCode()).as(importResponse.body()).isEqualTo(200);
    staff.createUser("away.jane", "viewer");
    jane.signIn("away.jane", Staff.PASSWORD);
  }

  @AfterAll
  void killServer() {
    dashboardServer.kill();
  }

  @AfterEach
  void restoreDatabase() throws Exception {
    if (database.isRunning()) {
      database.resume();
    } else {
      database.start();
    }
    system.awaitCondition("the program to work again", () -> !isOutageReported() && canWrite());
  }

  @Test
  void dashboardAndSignInWorkDuringOutage() throws Exception {
    stopDatabase();

    assertSeesDashboard(jane);
    Browser secondBrowser = new Browser(dashboardServer.uri());
    secondBrowser.signIn("away.jane", Staff.PASSWORD);
    assertSeesDashboard(secondBrowser);
    Browser unknownUser = new Browser(dashboardServer.uri());
    assertThat(unknownUser.signIn("away.jane", "wrong and long enough").statusCode())
        .isEqualTo(200);
    assertThat(unknownUser.get("/api/v1/me").statusCode()).isEqualTo(401);
    assertThat(jane.listen().first().get(20, TimeUnit.SECONDS)).contains("snapshot");
  }

  @Test
  void noRestOperationReturnsInternalError() throws Exception {
    stopDatabase();

    SoftAssertions softly = new SoftAssertions();
    for (AccessRule row : PermissionTable.all()) {
      if (row.way() == EntryPointType.REST) {
        String[] parts = row.name().split(" ", -1);
        HttpResponse<String> response = admin.rest(parts[0], fillPath(parts[1]), "{}");
        softly
            .assertThat(response.statusCode())
            .as(row.name() + response.body())
            .matches(status -> status < 500 || status == UNAVAILABLE);
      }
    }
    softly.assertAll();
  }

  @Test
  void noPageReturnsInternalError() throws Exception {
    stopDatabase();

    SoftAssertions softly = new SoftAssertions();
    for (AccessRule row : PermissionTable.all()) {
      if (row.way() == EntryPointType.PAGE) {
        String path = fillPath(row.name().replace("/**", "/openapi.json"));
        HttpResponse<String> response = admin.page(path);
        softly
            .assertThat(response.statusCode())
            .as(path + response.body())
            .matches(status -> status < 500 || status == UNAVAILABLE);
      }
    }
    softly.assertAll();
    assertUnavailable(admin.page("/inventory/regions/away-region"));
  }

  @Test
  void writesReturnDatabaseUnavailableProblem() throws Exception {
    stopDatabase();

    assertUnavailable(admin.rest("POST", "/users", USER_JSON));
    assertUnavailable(admin.rest("PUT", "/users/away.jane", "{\"disabled\":true}"));
    assertUnavailable(admin.rest("DELETE", "/users/away.jane", ""));
    assertUnavailable(admin.rest("POST", "/keys", KEY_JSON));
    assertUnavailable(admin.rest("POST", "/regions", REGION_JSON));
    assertUnavailable(admin.rest("GET", "/events", ""));
    assertUnavailable(admin.rest("GET", "/audit", ""));
    assertUnavailable(
        admin.rest(
            "POST", "/clusters/away/pause", "{\"reason\":\"to try what happens without it\"}"));
  }

  @Test
  void unsavedFormIsRedisplayedWithReason() throws Exception {
    FacesForm form =
        FacesForm.parse(admin.page("/access/new-user").body())
            .withField("form:name", "away.form")
            .withField("form:password", "a long one for somebody")
            .withField("form:grants", "viewer")
            .press("save");
    stopDatabase();

    HttpResponse<String> response = admin.sendAsBrowser(form);

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).containsIgnoringCase("control database");
    assertThat(response.body()).contains("away.form");
  }

  /**
   * The control database failed over, and the instance reconnected while the address still led to
   * the former primary, now a standby. Those connections would stay open after the address has
   * moved.
   */
  @Test
  void dropsDatabaseConnectionsWhenDatabaseBecomesStandby() throws Exception {
    execute("alter database failover set default_transaction_read_only = on");
    execute("select pg_terminate_backend(pid) from pg_stat_activity where datname = 'failover'");
    system.awaitCondition("it to write no more", () -> !canWrite());

    execute("alter database failover reset default_transaction_read_only");

    system.awaitCondition("it to write again", this::canWrite);
  }

  private void execute(String sql) {
    SqlClient.on(database, "postgres").execute(sql);
  }

  /** The database host accepts connections but does not respond. Requests must not wait long. */
  @Test
  void dashboardWorksWhileDatabaseHangs() throws Exception {
    database.pause();
    awaitOutage();

    assertSeesDashboard(jane);
    assertUnavailable(admin.rest("POST", "/users", USER_JSON));
    assertUnavailable(admin.rest("GET", "/events", ""));
  }

  /**
   * Kubernetes and load balancers remove an instance that fails this check. A shared dependency
   * must not remove all instances at once.
   */
  @Test
  void livenessCheckPassesWhileServingFromMemory() throws Exception {
    stopDatabase();

    assertThat(jane.get("/health/ready").statusCode()).isEqualTo(UNAVAILABLE);
    assertThat(jane.get("/health/started").statusCode()).isEqualTo(200);
    assertThat(jane.get("/health/live").statusCode()).isEqualTo(200);
  }

  private void stopDatabase() throws Exception {
    database.stop(StopMode.FAST);
    awaitOutage();
  }

  private void awaitOutage() throws Exception {
    system.awaitCondition("it to be noticed", this::isOutageReported);
  }

  private boolean isOutageReported() throws Exception {
    return admin.rest("GET", "/status", "").body().contains("\"control_database\"");
  }

  /** Whether a user can be created. An attempt may still get a stale connection from the pool. */
  private boolean canWrite() throws Exception {
    try {
      staff.createWithTemporaryPassword("away.after", "viewer");
      return true;
    } catch (AssertionError failure) {
      return false;
    }
  }

  private static void assertSeesDashboard(Browser browser) throws Exception {
    assertThat(browser.get("/").body()).contains("away.jane");
    assertThat(browser.get("/api/v1/me").body()).contains("away.jane");
    assertThat(browser.get("/api/v1/clusters/away/status").statusCode()).isEqualTo(200);
  }

  private static void assertUnavailable(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(UNAVAILABLE);
    assertThat(response.body()).contains(PROBLEM_TYPE);
    assertThat(response.headers().firstValue("Retry-After")).isPresent();
  }

  /** With the names of what is there. */
  private static String fillPath(String path) {
    return path.replace("/clusters/{}", "/clusters/away")
        .replace("/nodes/{}", "/nodes/away-1")
        .replace("/regions/{}", "/regions/away-region")
        .replace("/users/{}", "/users/away.jane")
        .replace("{}", "0190b5a0-0000-7000-8000-000000000000");
  }
}
