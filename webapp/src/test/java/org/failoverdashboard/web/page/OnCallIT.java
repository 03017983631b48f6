package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.lab.DashboardClient.Answer;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests on-call workflows against real faults: pages must be accurate and offer the next action, at
 * desktop and phone sizes.
 */
@Tag("forms")
final class OnCallIT extends BrowserFaultTestBase {
  /** One that ended a moment ago is shown beside it. */
  private static final String OPEN_INCIDENT_SELECTOR =
      "#incidents article:is([data-incident=RUNNING], [data-incident=BLOCKED])";

  private static final String FULL_DISK_PREVIEW =
      """
      {"outcome": "FAIL_OVER", "reason": "ordered", "would_promote": "catalog-2", "loss": "nothing",
       "loss_excluded": true, "candidates": [], "obstacles": [%s]}
      """;

  private static final String FULL_DISK_BLOCKER =
      """
      {"id": "no-room", "reason": "make room on its disk", "remedy": null, "lift": "no-room",
       "risk": "A standby's disk may be as full.", "acts": []}
      """;

  @Test
  @Tag("smoke")
  void unresponsivePrimaryFailsOverAfterOverride() {
    LabNode silentPrimary = system.catalog().primary().orElseThrow();
    dashboardBrowser.signIn("/").awaitLive();
    Page backgroundTab = openBackgroundTab();
    silentPrimary.server().pause();
    try {
      Locator banner = dashboardBrowser.find(OPEN_INCIDENT_SELECTOR + ":has-text('catalog')");
      assertThat(banner).containsText("Action required");
      assertThat(backgroundTab).hasTitle(Pattern.compile("\\(\\d+\\) Overview.*"));
      banner.locator("[data-key=act]").click();

      Locator dialog = dialog("failover");
      assertThat(dialog).containsText("split brain");
      assertVisibleAtAllWidths("on-call-silent", dialog.locator("[name=override]"));
      dialog.locator("[name=override]").check();
      assertThat(dialog).containsText("Ready to run");
      dialog.locator("[name=confirm]").fill("catalog");
      dialog.locator("[name=reason]").fill("the region is dark");
      dialog.locator("[data-do=order]").click();
      assertThat(dialog.locator("[data-state=COMPLETED]")).isVisible();
      assertThat(backgroundTab).hasTitle(Pattern.compile("^Overview"));
      dialog.locator("a[href*='/incidents/']").click();
      assertThat(dashboardBrowser.find("#summary [data-key='Lost transactions']"))
          .containsText(Pattern.compile("cannot be ruled out|at least|lost transaction"));
      assertVisibleAtAllWidths(
          "on-call-not-proved", dashboardBrowser.find("#summary [data-key='Lost transactions']"));
    } finally {
      silentPrimary.server().resume();
    }
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  /** Opens the overview as a background tab, where browsers do not render. */
  private Page openBackgroundTab() {
    Page backgroundTab = page.context().newPage();
    backgroundTab.addInitScript("window.requestAnimationFrame = () => 0");
    backgroundTab.navigate("/");
    return backgroundTab;
  }

  @Test
  void stalledCommitsIncidentEndsAfterCommitWithoutStandby() throws SQLException {
    LabNode primary = system.orders().primary().orElseThrow();
    List<LabNode> standbys =
        system.orders().nodes().stream().filter(node -> node != primary).toList();
    dashboardBrowser.signIn("/").awaitLive();
    long before = downtime();
    standbys.forEach(standby -> standby.server().stop(StopMode.IMMEDIATE));
    try {
      Locator banner = dashboardBrowser.find(OPEN_INCIDENT_SELECTOR + ":has-text('orders')");
      assertThat(banner).containsText("Action required");
      assertThat(banner).containsText("writes are stalled on " + primary.name());
      assertThat(dashboardBrowser.find("#headline")).containsText("Writes are down: 1 cluster");
      assertThat(page).hasTitle(Pattern.compile("\\(1\\) .*"));
      assertThat(downtime()).isGreaterThan(before);
      assertVisibleAtAllWidths("on-call-stalled", banner.locator("[data-key=act]"));
      banner.locator("[data-do=take]").click();
      assertThat(banner).containsText("You acknowledged");
      String incident = banner.locator("h2 a").getAttribute("href");

      dashboardBrowser.open("/clusters/orders?do=switchover");
      assertThat(dialog("switchover")).containsText("Start " + standbys.getFirst().name());
      dialog("switchover").locator("[data-do=commit-alone]").click();
      Locator dialog = dialog("commit-alone");
      assertThat(dialog).containsText("commits are lost");
      dialog.locator("[name=reason]").fill("shops have to sell");
      assertVisibleAtAllWidths("on-call-alone", dialog.locator("[data-do=order]"));
      dialog.locator("[data-do=order]").click();
      assertThat(dialog.locator("[data-state=COMPLETED]")).isVisible();
      assertThat(dashboardBrowser.find("#verdict [data-verdict]"))
          .not()
          .containsText("Action required");
      dashboardBrowser.open(incident + "/report");
      assertThat(dashboardBrowser.find("#summary-title"))
          .containsText("writes were stalled on " + primary.name());
    } finally {
      standbys.forEach(standby -> standby.server().start());
      restoreSynchronousCommit(primary);
    }
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  private static void restoreSynchronousCommit(LabNode primary) {
    SqlClient.on(primary).execute("alter system reset synchronous_standby_names");
    SqlClient.on(primary).execute("select pg_reload_conf()");
  }

  private long downtime() {
    return client
        .get("/api/v1/reliability")
        .path("clusters")
        .valueStream()
        .filter(cluster -> cluster.path("cluster").asText().equals("orders"))
        .mapToLong(cluster -> cluster.path("downtime_ms").asLong())
        .sum();
  }

  @Test
  void switchoverPromotesPreviewedTarget() {
    LabNode primary = system.orders().primary().orElseThrow();
    dashboardBrowser.signIn("/clusters/orders?do=switchover").awaitLive();
    for (LabNode standby : system.orders().nodes()) {
      if (standby != primary) {
        dialog("switchover").locator("[name=target]").selectOption(standby.name());
        assertThat(dialog("switchover").locator(".rehearsed b").first())
            .hasText(standby.name() + " becomes the primary");
      }
    }
    String last = dialog("switchover").locator("[name=target]").inputValue();
    assertVisibleAtAllWidths("on-call-switchover", dialog("switchover").locator("[data-do=order]"));
    dialog("switchover").locator("[name=reason]").fill("new kernel");
    dialog("switchover").locator("[data-do=order]").click();

    assertThat(dialog("switchover").locator("[data-state=COMPLETED]")).isVisible();
    assertThat(dashboardBrowser.find("[data-box='" + last + "']"))
        .hasAttribute("data-state", "PRIMARY");
    dashboardBrowser.open("/clusters/orders/readiness");
    assertThat(dashboardBrowser.find("#coverage [data-key=drill] time")).isVisible();
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void clusterWithoutFailoverCandidateIsNotShownAsHealthy() throws SQLException {
    LabNode standby = RunningSystem.standbyOf(system.catalog());
    dashboardBrowser.signIn("/").awaitLive();
    SqlClient.on(standby).execute("select pg_wal_replay_pause()");
    try {
      Locator row = dashboardBrowser.find("tr[data-cluster=catalog]");
      assertThat(row.locator("[data-label=Protection]")).hasText("Not ready for failover");
      assertThat(dashboardBrowser.find("#attention [data-key=catalog]")).containsText("paused");
      assertThat(dashboardBrowser.find("#headline"))
          .containsText("Not ready for failover: 1 cluster");
      assertVisibleAtAllWidths("on-call-not-ready", row.locator("[data-label=Service] .badge"));
    } finally {
      SqlClient.on(standby).execute("select pg_wal_replay_resume()");
    }
    assertThat(dashboardBrowser.find("tr[data-cluster=catalog] [data-label=Protection]"))
        .containsText("Ready");
  }

  @Test
  void clusterWithoutStandbyCannotFailOver() {
    String before = client.get("/api/v1/inventory").asText();
    client.postYaml(IMPORT_PATH + "&check=false", system.externalInventory());
    try {
      dashboardBrowser.signIn("/").awaitLive();
      Locator state = dashboardBrowser.find("tr[data-cluster=far] [data-label=Service]");
      assertThat(dashboardBrowser.find("tr[data-cluster=far] [data-label=Protection]"))
          .hasText("Not ready for failover");
      assertThat(state).hasAttribute("title", "far-1 accepts writes and has no standby");
      assertVisibleAtAllWidths("on-call-alone-from-the-start", state.locator(".badge"));
    } finally {
      client.postYaml(IMPORT_PATH + "&prune=true", before);
    }
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void pauseShowsRequesterAndExpires() {
    dashboardBrowser.signIn("/clusters/orders?do=pause").awaitLive();
    assertThat(dialog("pause").locator("[name=lasts]")).hasValue("60");
    dialog("pause").locator("[name=reason]").fill("moving the site");
    dialog("pause").locator("[name=lasts]").selectOption("at");
    dialog("pause").locator("[type=submit]").click();
    assertThat(dialog("pause")).containsText("Choose a time in the future.");
    dialog("pause").locator("[name=lasts]").selectOption("60");
    assertVisibleAtAllWidths("on-call-pause", dialog("pause").locator("[name=lasts]"));
    dialog("pause").locator("[type=submit]").click();
    assertThat(dialog("pause")).isHidden();

    dashboardBrowser.open("/").awaitLive();
    Locator notice = dashboardBrowser.find("[data-paused=orders]");
    assertThat(notice).containsText(Pattern.compile("until .*Set by admin: moving the site"));
    assertThat(dashboardBrowser.find("tr[data-cluster=orders] [data-label=Protection]"))
        .containsText("Paused");
    assertVisibleAtAllWidths(
        "on-call-paused",
        dashboardBrowser.find("tr[data-cluster=orders] [data-label=Service] .badge"));

    String expiresAt = system.time().now().plusSeconds(5).toString();
    String renewalJson = "{\"reason\": \"almost done\", \"until\": \"" + expiresAt + "\"}";
    String path = "/api/v1/clusters/orders/pause";
    assertThat(client.send("POST", path, renewalJson).status()).isEqualTo(200);

    assertThat(notice).hasCount(0);
    dashboardBrowser.openDetails();
    assertThat(dashboardBrowser.find("#events")).containsText("set by admin has expired");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void pausedClusterCanBeResumedFromIncidentPage() {
    LabNode deadPrimary = system.catalog().primary().orElseThrow();
    String reasonJson = "{\"reason\": \"moving the site\"}";
    client.send("POST", "/api/v1/clusters/catalog/pause", reasonJson);
    dashboardBrowser.signIn("/").awaitLive();
    deadPrimary.server().killHost();

    Locator banner = dashboardBrowser.find(OPEN_INCIDENT_SELECTOR + ":has-text('catalog')");
    assertThat(banner).containsText("Action required");
    assertThat(banner.locator("[data-key=act]")).hasText("Resume automatic actions …");
    banner.locator("h2 a").click();
    Locator currentStatus = dashboardBrowser.find("#present");
    assertThat(currentStatus).containsText("Writes are down");
    assertThat(currentStatus.locator("[data-box='" + deadPrimary.name() + "']"))
        .containsText("Down");
    assertThat(dashboardBrowser.find("#player .said")).not().containsText("Healthy");
    assertVisibleAtAllWidths("on-call-present", currentStatus.locator("[data-key=failover]"));

    dashboardBrowser.find("#acts [data-key=act]").click();
    submitReason(dialog("pause"), "shops have to sell");
    assertThat(dashboardBrowser.find("#badges")).not().containsText("Writes are down");
    assertThat(dashboardBrowser.find("#verdict [data-verdict]"))
        .not()
        .containsText("Action required");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void cooldownShowsCountdownAndCanBeOverridden() {
    try {
      dashboardBrowser.signIn("/").awaitLive();
      LabNode first = system.orders().primary().orElseThrow();
      first.server().killHost();
      assertThat(dashboardBrowser.find("#incidents article:has-text('" + first.name() + " →')"))
          .isVisible();
      system.dashboard().awaitHealthy();
      // Not before: the failover of another test would hold back the first one.
      setCoolDown(Duration.ofHours(1));
      LabNode second = system.orders().primary().orElseThrow();
      second.server().killHost();

      Locator banner =
          dashboardBrowser.find(
              OPEN_INCIDENT_SELECTOR + ":has-text('primary " + second.name() + "')");
      assertThat(banner).containsText("Automatic failover in");
      assertVisibleAtAllWidths("on-call-cool-down", banner.locator("[data-key=act]"));
      banner.locator("[data-key=act]").click();
      dialog("failover").locator("[name=override][value=cool-down]").check();
      assertThat(dialog("failover")).containsText("Ready to run");
      dialog("failover").locator("[name=confirm]").fill("orders");
      dialog("failover").locator("[name=reason]").fill("shops have to sell");
      dialog("failover").locator("[data-do=order]").click();
      assertThat(dialog("failover").locator("[data-state=COMPLETED]")).isVisible();
    } finally {
      setCoolDown(Duration.ZERO);
    }
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  /** What the rules say of a full disk is tried with them; here is how it is shown. */
  @Test
  void failoverOnFullDiskRequiresOverride() {
    page.route(
        "**/clusters/catalog/failover",
        route ->
            DashboardBrowser.respond(
                route,
                FULL_DISK_PREVIEW.formatted(
                    route.request().postData().contains("no-room") ? "" : FULL_DISK_BLOCKER)));
    dashboardBrowser.signIn("/clusters/catalog?do=failover").awaitLive();

    Locator dialog = dialog("failover");
    assertThat(dialog).containsText("Not possible");
    assertThat(dialog).containsText("Make room on its disk");
    assertVisibleAtAllWidths("on-call-no-room", dialog.locator("[name=override]"));
    dialog.locator("[name=override]").check();
    assertThat(dialog).containsText("Ready to run");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  private void setCoolDown(Duration duration) {
    String path = "/api/v1/clusters/orders/policy";
    Answer now = client.send("GET", path, "");
    ObjectNode policy = now.body().deepCopy();
    policy.put("cool_down_ms", duration.toMillis());
    assertThat(client.replace(path, now.version(), policy.toString()).status()).isEqualTo(200);
  }
}
