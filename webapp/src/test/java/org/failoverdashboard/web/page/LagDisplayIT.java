package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the pages and the CLI explain real lag, with the demo's lag warning and load. */
@Tag("pages")
final class LagDisplayIT extends BrowserTestBase {
  private final String inventory = client.get("/api/v1/inventory").asText();
  private final LabNode standby = RunningSystem.standbyOf(system.catalog());
  private final LabWriter writer =
      LabWriter.start(
          system.catalog(), Duration.ofMillis(100), Duration.ofSeconds(2), system.time());

  @BeforeEach
  void lowerTheLagWarning() {
    client.postYaml(
        IMPORT_PATH,
        inventory.replaceAll(
            "lag_warning_ms: \\d+", "lag_warning_ms: " + DemoTopology.LAG_WARNING_MS));
  }

  @Override
  void tidyUp() throws Exception {
    writer.close();
    client.send("DELETE", "/api/v1/simulations", "");
    SqlClient.on(standby).execute("select pg_wal_replay_resume()");
    client.postYaml(IMPORT_PATH, inventory);
    system.dashboard().awaitHealthy();
  }

  @Test
  void simulatedLagShowsItsCauseAndForecast() throws Exception {
    Instant start = system.time().now();
    simulate("lag");

    dashboardBrowser.open("/clusters/catalog").awaitLive();
    assertExplains("#verdict", "Lag: Network");
    dashboardBrowser.screenshot("lag-summary");
    dashboardBrowser.open("/").awaitLive();
    assertExplains("#attention [data-key=catalog]", "Lag: Network");
    dashboardBrowser.screenshot("lag-overview");
    assertThat(system.runCli("list")).contains("Cause: Network. Not catching up.");
    assertThat(system.runCli("show catalog"))
        .containsSubsequence("Cause:", "Network", "Stages:", "Not catching up", "Remedy:");

    String samplesPath =
        "/api/v1/clusters/catalog/nodes/%s/samples?stages=true&from=%s"
            .formatted(standby.name(), start);
    system.awaitCondition(
        "stored lag in the write stage",
        () ->
            client.get(samplesPath).findValues("write_bytes").stream()
                .anyMatch(bytes -> bytes.asLong() > 1_000));
    dashboardBrowser.open("/clusters/catalog/replication").awaitLive();
    assertExplains("#lag", "Lag: Network");
    assertThat(dashboardBrowser.find("#stage-charts [data-key='" + standby.name() + "'] canvas"))
        .isVisible();
    dashboardBrowser.checkPageAtAllWidths("lag-replication");

    dashboardBrowser.find("[data-do=stop-all]").click();
    assertThat(dashboardBrowser.find("#lag")).isHidden();
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void suggestedSqlStatementResumesPausedReplay() throws Exception {
    SqlClient.on(standby).execute("select pg_wal_replay_pause()");
    page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.DARK));
    dashboardBrowser.signIn("/clusters/catalog").awaitLive();
    assertExplains("#verdict", "Lag: Paused replay");
    dashboardBrowser.checkPageAtAllWidths("lag-paused-summary");
    dashboardBrowser.openTab("Replication");
    assertExplains("#lag", "Lag: Paused replay");
    dashboardBrowser.checkPageAtAllWidths("lag-paused-replication");

    SqlClient.on(standby).execute(dashboardBrowser.find("#lag .statement code").textContent());

    assertThat(dashboardBrowser.find("#lag")).isHidden();
  }

  @Test
  void disconnectedStandbyShowsForecastOfWalRemoval() throws Exception {
    simulate("outage");
    String forecast = standby.name() + " can lose the WAL it needs";

    system.awaitCondition(
        "a forecast",
        () ->
            !client
                .get("/api/v1/clusters/catalog/readiness?now=true")
                .path("wal_removal")
                .isEmpty());
    assertThat(system.runCli("readiness catalog")).contains("WAL removal: " + forecast);
    assertThat(system.runCli("show catalog")).contains(forecast);
    dashboardBrowser.open("/clusters/catalog/replication").awaitLive();
    assertThat(dashboardBrowser.find("#lag")).containsText(forecast);
    dashboardBrowser.screenshot("wal-removal-replication");
  }

  @Test
  void readinessReportsAReplayBacklogUntilItIsReplayed() throws Exception {
    SqlClient primary = SqlClient.on(system.catalog().primary().orElseThrow());
    SqlClient replica = SqlClient.on(standby);
    replica.execute("alter system set recovery_min_apply_delay = '1h'", "select pg_reload_conf()");
    try {
      system.awaitCondition(
          "delayed replay",
          () ->
              replica.holds(
                  "select count(*) > 0 from pg_stat_activity where wait_event = 'RecoveryApplyDelay'"));
      primary.execute(
          "select pg_logical_emit_message(true, 'test', repeat('x', 1 << 20)) from generate_series(1, 24)");

      system.awaitCondition("the finding", this::hasBacklogFinding);
      assertThat(system.runCli("readiness catalog")).contains("MB of WAL to replay");
    } finally {
      replica.execute("alter system reset recovery_min_apply_delay", "select pg_reload_conf()");
    }
    system.awaitCondition("the end of the finding", () -> !hasBacklogFinding());
  }

  private boolean hasBacklogFinding() {
    return client
        .get("/api/v1/clusters/catalog/readiness")
        .findValuesAsText("check")
        .contains("replay-backlog");
  }

  private void simulate(String fault) {
    dashboardBrowser.signIn("/simulate?fault=" + fault + "&target=node:catalog/" + standby.name());
    dashboardBrowser.field("duration_s").fill("300");
    dashboardBrowser.field("reason").fill("see the forecast");
    dashboardBrowser.field("start").click();
    assertThat(dashboardBrowser.find("[data-simulation]")).hasCount(1);
  }

  private void assertExplains(String selector, String cause) {
    Locator element = dashboardBrowser.find(selector);
    assertThat(element).containsText(cause);
    assertThat(element).containsText("Not catching up");
  }
}
