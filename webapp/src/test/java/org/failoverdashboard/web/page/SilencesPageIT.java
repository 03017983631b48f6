package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Creates and ends silences on the cluster page and the alerts page. */
@Tag("alerts")
final class SilencesPageIT extends BrowserTestBase {
  private static final String SILENCES = "/api/v1/alerting/silences";

  @Override
  void tidyUp() {
    Programs.controlDatabase(system.dashboard().program()).execute("delete from archive_gap");
    for (JsonNode silence : client.get(SILENCES).path("items")) {
      client.send("DELETE", SILENCES + "/" + silence.path("id").asText(), "");
    }
  }

  @Test
  void clusterSilenceMarksALaterAlertUntilItIsEnded() {
    dashboardBrowser.signIn("/clusters/orders/history").awaitLive();
    dashboardBrowser.startAction("silence-cluster");
    assertThat(dialog("silence")).containsText("alerts of orders.");
    dashboardBrowser.checkPageAtAllWidths("dialog-silence");
    submitReason(dialog("silence"), "new disks");
    assertThat(page.locator("#silences")).containsText("by admin: new disks");

    Programs.controlDatabase(system.dashboard().program())
        .execute(
            """
            insert into archive_gap select id, 'former', '1', 1, 5, false, 8, 16777216, 8, 'NONE', 0
            from cluster where name = 'orders'
            """);
    dashboardBrowser.open("/alerts").awaitLive();
    Locator alert = page.locator("[data-alert='orders/archive-gap']");
    assertThat(alert).containsText("Silenced until");
    String end = client.get(SILENCES).at("/items/0/ends_at").asText();
    assertThat(alert.locator("time[datetime='" + end + "']")).isVisible();
    dashboardBrowser.checkPageAtAllWidths("alerts-silenced");

    dashboardBrowser.open("/clusters/orders").awaitLive();
    assertThat(alert).containsText("Silenced until");
    dashboardBrowser.checkPageAtAllWidths("cluster-silenced");
    page.locator("#silences [data-do=end-silence]").click();
    assertThat(page.locator("#silences")).isHidden();
    assertThat(alert).not().containsText("Silenced");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void newSilenceNeedsAScopeAndSendsEveryFilter() {
    dashboardBrowser.signIn("/alerts").awaitLive();
    page.locator("[data-do=new-silence]").click();
    Locator dialog = dialog("new-silence");
    submitReason(dialog, "new racks");
    assertThat(dialog.getByText("Choose a cluster, or")).isVisible();

    dialog.locator("[name=clusters]").selectOption("catalog");
    assertThat(dialog).containsText("all alerts of catalog");
    assertThat(dialog.locator("[name=subjects]")).hasCount(0);
    dialog.locator("[name=clusters]").selectOption("*");

    String instance = client.get("/api/v1/status").at("/observers/0/name").asText();
    Map<String, String> filters =
        Map.of(
            "severities", "WARNING",
            "kinds", "lag",
            "regions", "us-west-2",
            "tags", "tier-2",
            "subjects", "observer " + instance);
    filters.forEach((name, value) -> dialog.locator("[name=" + name + "]").selectOption(value));
    dialog.locator("[name=lasts]").selectOption("at");
    dialog.locator("[name=until]").fill("2099-01-01T00:00");
    dialog.locator("[name=until]").press("Enter");
    assertThat(dialog).containsText("at most 90 days");
    dashboardBrowser.checkPageAtAllWidths("dialog-new-silence");
    dialog.locator("[name=lasts]").selectOption("240");
    dialog.locator("[type=submit]").click();

    assertThat(page.locator("[data-silence]")).containsText("about observer " + instance);
    JsonNode silence = client.get(SILENCES).at("/items/0");
    filters.forEach((name, value) ->
        assertThat(silence.path("matching").path(name).path(0).asText()).isEqualTo(value));
    assertThat(
            Duration.between(
                Instant.parse(silence.path("begins_at").asText()),
                Instant.parse(silence.path("ends_at").asText())))
        .hasHours(4);
    assertThat(dashboardBrowser.errors()).isEmpty();
  }
}
