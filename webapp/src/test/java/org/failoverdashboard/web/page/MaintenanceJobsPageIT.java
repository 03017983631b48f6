package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the maintenance jobs on the cluster page. */
@Tag("forms")
final class MaintenanceJobsPageIT extends BrowserTestBase {
  private LabNode primary;
  private LabNode standby;

  @BeforeEach
  void awaitHealthy() {
    system.dashboard().awaitHealthy();
    primary = system.catalog().primary().orElseThrow();
    standby = RunningSystem.standbyOf(system.catalog());
  }

  @Override
  void tidyUp() {
    system.catalog().rejoin(standby.name(), primary.name());
    system.dashboard().awaitHealthy();
  }

  @Test
  void rebuildsStandbyWhoseWalIsGone() throws IOException {
    standby.server().stop(StopMode.FAST);
    removeWal();
    standby.server().start();
    system.awaitCondition(
        "the standby lacks WAL",
        () ->
            Files.readString(standby.server().settings().log(), StandardCharsets.ISO_8859_1)
                .contains("has already been removed"));

    dashboardBrowser.signIn("/clusters/catalog").awaitLive();
    page.getByLabel("Actions for " + standby.name()).click();
    page.locator(".menu[open] [data-do=rebuild]").click();
    Locator dialog = page.locator("dialog[open]");
    dialog.getByLabel("Method").selectOption("rewind");
    assertThat(dialog.locator(".job-plan")).containsText("Save the diverged WAL");
    dialog.getByLabel("Method").selectOption("rebuild");
    submit("from a base backup", "REBUILD");
    page.getByText("Show the checks").click();
    assertThat(page.locator(".coverage [data-key=wal]")).containsText("can be absent");

    assertThat(standby.streamsFrom(primary)).isTrue();
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void restartsOnlyNodesWithAPendingRestart() {
    SqlClient.on(standby).execute("alter system set max_files_per_process = 999");
    system.awaitCondition(
        "the setting is pending",
        () ->
            client
                .get("/api/v1/clusters/catalog/versions")
                .toString()
                .contains("max_files_per_process"));
    dashboardBrowser.signIn("/clusters/catalog").awaitLive();
    Locator row = page.locator("[data-version=" + standby.name() + "]");
    assertThat(row).containsText("max_files_per_process: 1000 → 999");

    page.locator("[data-job-action=restart]").click();
    page.locator("#job-scope").selectOption("pending");
    assertThat(page.locator(".job-plan li")).hasCount(1);
    submit("Restart standby " + standby.name(), "RESTART");

    assertThat(row).not().containsText("Pending restart");
    assertThat(SqlClient.on(standby).text("show max_files_per_process")).isEqualTo("999");
    dashboardBrowser.checkPageAtAllWidths("maintenance-jobs");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void jobOfTheCommandLineShowsItsReportsAndCannotBeResumed() {
    String jobs = "/api/v1/clusters/catalog/jobs";
    client.send(
        "POST",
        jobs,
        "{\"kind\": \"CONFIGURE\", \"change\": \"Set work_mem = 64MB\", \"reason\": \"reports\"}");
    String jobPath = jobs + "/" + client.get(jobs).at("/items/0/id").asText();
    system.awaitCondition(
        "the step starts", () -> client.get(jobPath).at("/steps/0/started_at").isTextual());
    String report =
        """
        {"step_started_at": "%s", "sequence": %d, "state": "%s", "detail": "%s"}
        """;
    String startedAt = client.get(jobPath).at("/steps/0/started_at").asText();
    dashboardBrowser.signIn("/clusters/catalog").awaitLive();
    Locator job = page.locator("[data-job=CONFIGURE]");

    client.send(
        "POST",
        jobPath + "/report",
        report.formatted(startedAt, 1, "RUNNING", "Change <b>one</b>."));
    assertThat(job).containsText("Set work_mem = 64MB: Change <b>one</b>.");
    client.send(
        "POST", jobPath + "/report", report.formatted(startedAt, 2, "FAILED", "The host is gone."));
    assertThat(job).containsText("The host is gone.");

    assertThat(page.getByText("Resume job")).hasCount(0);
    assertThat(client.send("POST", jobPath + "/resume", "{\"reason\": \"a test\"}").status())
        .isEqualTo(409);
    dashboardBrowser.checkPageAtAllWidths("client-job");
    postAction("catalog", jobPath.substring(jobPath.indexOf("jobs/")) + "/cancel");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  private void submit(String plan, String kind) {
    Locator dialog = page.locator("dialog[open]");
    assertThat(dialog).containsText(plan);
    submitReason(dialog, "<b>weekly</b> work");
    Locator job = page.locator("[data-job=" + kind + "]");
    assertThat(job).containsText("<b>weekly</b> work");
    system.awaitCondition(
        "the end of the job", () -> !job.locator("header").innerText().contains("Running"));
    assertThat(job).containsText("is complete");
  }

  private void removeWal() {
    SqlClient sql = SqlClient.on(primary);
    for (int i = 0; i < 3; i++) {
      sql.execute("select pg_create_restore_point('later'), pg_switch_wal()");
    }
    String end = sql.text("select pg_current_wal_lsn()");
    system.awaitCondition(
        "the other standbys have the WAL",
        () ->
            "0"
                .equals(
                    sql.text(
                        "select count(*) from pg_stat_replication where flush_lsn < '"
                            + end
                            + "'")));
    try {
      sql.execute("alter system set wal_keep_size = 1", "select pg_reload_conf()");
      system.awaitCondition("the reload", () -> "1MB".equals(sql.text("show wal_keep_size")));
      sql.execute("checkpoint");
    } finally {
      sql.execute("alter system reset wal_keep_size", "select pg_reload_conf()");
    }
  }
}
