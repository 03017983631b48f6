package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.sql.Connection;
import java.util.Map;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes real servers, and follows the result to the page, the CLI and the alerts. */
@Tag("forms")
final class SettingsAndSafeguardsIT extends BrowserTestBase {
  private final SqlClient control = Programs.controlDatabase(system.dashboard().program());

  @Test
  void differencesAreShownWithoutSecrets() throws Exception {
    system.awaitCondition(
        "both standbys are compared", () -> readiness().at("/settings/compared").size() == 2);
    assertThat(system.runCli("readiness orders")).contains("No differences.");
    SqlClient standby = SqlClient.on(RunningSystem.standbyOf(system.orders()));
    Map<String, String> changes =
        Map.of(
            "timezone",
            "Asia/Tokyo",
            "work_mem",
            "9MB",
            "archive_command",
            "push s3cret",
            "log_line_prefix",
            "<b>%m</b>");
    try {
      changes.forEach((name, value) ->
          standby.execute(
              "alter system set %s = '%s'".formatted(name, value), "select pg_reload_conf()"));
      system.awaitCondition(
          "all are listed", () -> readiness().at("/settings/differences").size() == changes.size());

      assertThat(readiness().toString()).doesNotContain("s3cret");
      assertThat(system.runCli("readiness orders"))
          .contains("settings-differ on", "(hidden)")
          .containsPattern("timezone .* Asia/Tokyo .* queries would behave");
      dashboardBrowser.signIn("/clusters/orders").awaitLive();
      dashboardBrowser.openTab("Readiness");
      assertThat(dashboardBrowser.find("[data-parameter=timezone]")).containsText("Matters");
      assertThat(dashboardBrowser.find("[data-parameter=log_line_prefix]"))
          .containsText("<b>%m</b>");
      dashboardBrowser.screenshot("setting-differences");
    } finally {
      changes
          .keySet()
          .forEach(
              name -> standby.execute("alter system reset " + name, "select pg_reload_conf()"));
      system.awaitCondition(
          "none is left", () -> readiness().at("/settings/differences").isEmpty());
    }
  }

  /** The row is all that remains of an archiving primary after a promotion and a restart. */
  @Test
  void stoppedArchivingAlertsUntilAccepted() throws Exception {
    control.execute(
        "insert into safeguard select id, 'ARCHIVING' from cluster where name = 'orders'");
    try {
      dashboardBrowser.signIn("/clusters/orders").awaitLive();
      system.awaitCondition("the alert opens", () -> isAlertOpen("archiving-stopped"));
      assertThat(dashboardBrowser.find("main")).containsText("archive_mode is off");
      dashboardBrowser.screenshot("archiving-stopped");

      dashboardBrowser.find("[data-do=accept-no-archiving]:visible").first().click();
      dashboardBrowser.find("#accept-no-archiving-reason").fill("backups use snapshots");
      dashboardBrowser.find("dialog[open] [type=submit]").click();

      system.awaitCondition("the alert ends", () -> !isAlertOpen("archiving-stopped"));
      assertThat(system.runCli("accept-no-archiving orders --reason again"))
          .contains("nothing to accept");
    } finally {
      control.execute("delete from safeguard where kind = 'ARCHIVING'");
    }
  }

  @Test
  void anotherManagerAlertsWhileItIsPresent() throws Exception {
    system.awaitCondition(
        "the protection is recorded",
        () ->
            control.number(
                    "select count(*) from safeguard join cluster on id = cluster_id where name = 'orders'")
                == 1);
    try (Connection superuser =
        RunningSystem.standbyOf(system.orders()).server().connect("postgres")) {
      superuser.setClientInfo("ApplicationName", "Patroni");
      system.awaitCondition(
          "the alert opens",
          () -> readiness().path("watched_only").asBoolean() && isAlertOpen("protection-lost"));
    }
    system.awaitCondition(
        "the alert ends",
        () -> !readiness().path("watched_only").asBoolean() && !isAlertOpen("protection-lost"));
  }

  private JsonNode readiness() {
    return client.get("/api/v1/clusters/orders/readiness?now=true");
  }
}
