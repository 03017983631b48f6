package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.Media;
import java.util.List;
import java.util.regex.Pattern;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.FaultProxy;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the incident report after a real failover. */
@Tag("pages")
final class IncidentReportIT extends BrowserFaultTestBase {
  @Test
  void reportShowsIncidentAndAcceptsNotesAndFollowUps() {
    String id = triggerFailover();
    dashboardBrowser.signIn("/incidents/" + id).awaitLive();

    dashboardBrowser.find(".page-head .actions a").click();
    assertThat(dashboardBrowser.find("h1")).hasText("Incident report");
    assertThat(dashboardBrowser.find("#phases [data-phase='WRITABLE']")).isVisible();
    assertThat(dashboardBrowser.find("[data-key='rto']")).containsText("ms");
    assertThat(dashboardBrowser.find("[data-rule='primary-dead']").first())
        .containsText("reports primary down");
    assertThat(dashboardBrowser.find("#steps tbody tr").first()).isVisible();
    assertThat(dashboardBrowser.find("figure[data-node] path.lag").first())
        .hasAttribute("d", Pattern.compile("M.*"));
    assertThat(dashboardBrowser.find("#timeline [data-type='incident.promoted']").last())
        .isVisible();

    dashboardBrowser.field("text").fill("A fibre was cut\nnear the harbour.");
    dashboardBrowser.press("note");
    assertThat(dashboardBrowser.find("blockquote")).containsText("near the harbour");
    assertThat(dashboardBrowser.find("blockquote footer")).containsText("admin");

    dashboardBrowser.field("what").fill("Order a second fibre");
    dashboardBrowser.field("due").fill("soon");
    dashboardBrowser.press("add");
    assertThat(dashboardBrowser.fieldError("due")).containsText("must be a date such as");
    dashboardBrowser.field("due").fill("2026-12-24");
    dashboardBrowser.field("owner").fill("bob");
    dashboardBrowser.press("add");
    assertThat(dashboardBrowser.find("li[data-done='false']")).containsText("bob, due 2026-12-24");
    dashboardBrowser.checkAccessibility("incident-report");

    dashboardBrowser.field("how").fill("It lies in the ground");
    dashboardBrowser.press("done");
    assertThat(dashboardBrowser.find("li[data-done='true']")).containsText("It lies in the ground");
    assertThat(
            dashboardBrowser.find("#deeds li:is(:has-text('note added'), :has-text('follow up'))"))
        .hasCount(3);
    dashboardBrowser.page().emulateMedia(new Page.EmulateMediaOptions().setMedia(Media.PRINT));
    assertThat(dashboardBrowser.find(".bar")).isHidden();
    dashboardBrowser.screenshot("incident-report-print");
    assertThat(dashboardBrowser.errors()).isEmpty();
    assertRest(id);
  }

  @Test
  void asynchronousFailoverIncidentStaysOpenUntilRejoinAndLossReview() {
    system.dashboard().awaitHealthy();
    LabNode oldPrimary = system.catalog().primary().orElseThrow();
    // The former primary cannot rejoin while the other node's replication port is unreachable.
    FaultProxy replication = RunningSystem.standbyOf(system.catalog()).replicationProxy();
    Locator badges = dashboardBrowser.find("#badges");
    String id;
    replication.fault(LinkFault.CUT);
    try {
      oldPrimary.server().killHost();
      system.awaitCondition(
          "an unreviewed loss",
          () -> system.awaitEndedIncident(oldPrimary).path("loss_unreviewed").asBoolean());
      id = system.awaitEndedIncident(oldPrimary).path("id").asText();
      dashboardBrowser.signIn("/incidents").awaitLive();
      assertThat(dashboardBrowser.find("#list [data-id='" + id + "']"))
          .containsText(Pattern.compile("Review data loss.*Still open.*Failover"));
      dashboardBrowser.checkPageAtAllWidths("incidents-open");
      dashboardBrowser.open("/incidents/" + id + "/report");
      assertThat(dashboardBrowser.find(".facts [data-key=kind]")).hasText("Failover");
      assertThat(dashboardBrowser.find(".facts [data-key=state]"))
          .hasText("Open: data loss not reviewed, the cluster has not recovered fully");
      dashboardBrowser.open("/incidents/" + id + "#loss-review").awaitLive();
      assertThat(dashboardBrowser.find("#protection")).isVisible();
      assertThat(dashboardBrowser.find("#summary"))
          .containsText(
              Pattern.compile(
                  "Outage.*without writes.*Cause.*confirmed by.*Lost transactions.*record the review"));
      dashboardBrowser.checkPageAtAllWidths("incident-open");
    } finally {
      replication.heal();
    }
    system.awaitCondition("protection", () -> !badges.innerText().contains("Still open"));
    assertThat(oldPrimary.streamsFrom(system.catalog().primary().orElseThrow())).isTrue();
    assertThat(badges).hasText("Review data loss");
    system.awaitCondition("the loss alert", () -> isAlertOpen("loss-unreviewed"));

    submitLossReview(" ");
    assertThat(dashboardBrowser.find("#loss-review-error")).containsText("note is required");
    dashboardBrowser.screenshot("incident-review-error");
    String note = "Restored <b>12</b> orders";
    submitLossReview(note);
    assertThat(badges).hasText("Loss reviewed");
    assertThat(dashboardBrowser.find("#loss-review")).containsText(note + "Reviewed by admin");
    assertThat(dashboardBrowser.find("#loss-review-form")).isHidden();
    dashboardBrowser.screenshot("incident-reviewed");
    dashboardBrowser.open("/incidents/" + id + "/report");
    assertThat(dashboardBrowser.find("#loss-review")).containsText(note);
    assertThat(client.get("/api/v1/audit?actor=admin&object=catalog").findValuesAsText("reason"))
        .containsOnlyOnce(note);
    system.awaitCondition("the end of the loss alert", () -> !isAlertOpen("loss-unreviewed"));
  }

  private void submitLossReview(String note) {
    dashboardBrowser.find("#loss-review-note").fill(note);
    dashboardBrowser.find("#loss-review-form button").click();
  }

  private void assertRest(String id) {
    JsonNode report = client.get("/api/v1/incidents/" + id + "/report");

    assertThat(report.path("incident").path("id").asText()).isEqualTo(id);
    assertThat(report.path("decisions").findValuesAsText("rule")).contains("primary-dead");
    assertThat(report.path("decisions").get(0).path("votes")).isNotEmpty();
    assertThat(report.path("steps").findValuesAsText("step")).contains("PROMOTE");
    assertThat(report.path("notes").get(0).path("by").path("name").asText()).isEqualTo("admin");
    assertThat(report.path("follow_ups").get(0).path("due").asText()).isEqualTo("2026-12-24");
    assertThat(report.path("lag")).hasSize(2);
    assertThat(report.path("lag").get(0).path("points")).isNotEmpty();
    List<String> types = report.path("timeline").findValuesAsText("type");
    assertThat(types).contains("node.state_changed", "incident.note_added");
  }

  /** The incident lasts over 10 s, so durations must not be shown in milliseconds. */
  @Test
  void frozenPrimaryThatRecoversIsReportedAsAnOutage() {
    LabNode silentPrimary = system.catalog().primary().orElseThrow();
    dashboardBrowser.signIn("/").awaitLive();
    silentPrimary.server().pause();
    String incident;
    try {
      Locator banner =
          dashboardBrowser.find("#incidents [data-incident=BLOCKED]:has-text('catalog')");
      incident = banner.locator("h2 a").getAttribute("href");
      dashboardBrowser.page().waitForTimeout(11_000);
    } finally {
      silentPrimary.server().resume();
    }
    system.dashboard().awaitHealthy();
    assertThat(dashboardBrowser.find("#incidents")).not().containsText("Action required");

    dashboardBrowser.open(incident + "/report");
    assertThat(dashboardBrowser.find("#summary-title"))
        .containsText(silentPrimary.name() + " failed and recovered");
    assertThat(dashboardBrowser.find("[data-key=downtime]"))
        .containsText(Pattern.compile("up to \\d\\d"));
    assertThat(dashboardBrowser.find("main"))
        .not()
        .containsText(Pattern.compile("\\d\\d\\W?\\d{3} ms|FAILOVER|RECOVERED"));
    dashboardBrowser.screenshot("incident-report-recovered");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void invalidIncidentRequestReturnsProblemDetails() {
    String unknownIncidentPath = "/api/v1/incidents/00000000-0000-7000-8000-000000000000";

    assertThat(status("GET", unknownIncidentPath + "/report", "")).isEqualTo(404);
    assertThat(status("POST", unknownIncidentPath + "/notes", "{\"text\": \"x\"}")).isEqualTo(404);
    assertThat(status("GET", "/api/v1/incidents/7/report", "")).isEqualTo(400);
    assertThat(status("POST", unknownIncidentPath + "/notes", "{\"text\": \" \"}")).isIn(400, 404);
    assertThat(status("POST", unknownIncidentPath + "/notes", "null")).isEqualTo(400);
    assertThat(status("POST", unknownIncidentPath + "/follow-ups", "{\"due\": \"soon\"}"))
        .isEqualTo(400);
  }

  private int status(String method, String path, String body) {
    return client.send(method, path, body).status();
  }

  private String triggerFailover() {
    system.dashboard().awaitHealthy();
    LabNode oldPrimary = system.catalog().primary().orElseThrow();
    oldPrimary.server().killHost();
    system.dashboard().awaitHealthy();
    return system.awaitEndedIncident(oldPrimary).path("id").asText();
  }
}
