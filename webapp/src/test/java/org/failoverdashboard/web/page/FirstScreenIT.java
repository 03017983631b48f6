package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.assertions.LocatorAssertions.HasCountOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With real faults, the state, the cause and the next action are current and need no scrolling. */
@Tag("pages")
final class FirstScreenIT extends BrowserFaultTestBase {
  /** Keeps the page busy, and records the last render that called the node a live primary. */
  private static final String WATCH_BUSY_PAGE_SCRIPT =
      """
      node => {
        window.lastLiveAsPrimary = Date.now();
        const link = document.getElementById("link");
        new MutationObserver(() => {
          const isPrimary = document.querySelector(`[data-box="${node}"]`).dataset.state === "PRIMARY";
          if (isPrimary && link.textContent.includes("Live")) window.lastLiveAsPrimary = Date.now();
        }).observe(link, { subtree: true, childList: true, characterData: true });
        const work = () => {
          for (const end = performance.now() + 250; performance.now() < end; );
          requestAnimationFrame(work);
        };
        work();
      }
      """;

  /** The page calls a state live for three seconds. The rest allows for a throttled render. */
  private static final long LIVE_LIMIT_MS = 5_000;

  @Test
  void healthyClusterShowsStatusSummaryAndTopology() {
    dashboardBrowser.signIn("/clusters/orders");
    assertThat(verdict()).containsText("Ready for failover");
    dashboardBrowser.assertOnFirstScreen("healthy", "#verdict", ".next-step", "#topology .box");

    dashboardBrowser.open("/");
    assertThat(page.locator("#map canvas").first()).isVisible();
    // The incidents of earlier tests keep their banners for two minutes.
    assertThat(page.locator("article.incident"))
        .hasCount(0, new HasCountOptions().setTimeout(180_000));
    dashboardBrowser.assertOnFirstScreen("healthy-overview", "#headline", "#clusters tr");
    assertThat(page.locator("#filter")).isHidden();
    assertThat(page.locator(".comb-card")).isHidden();
    assertThat(
            (Integer)
                page.evaluate(
                    """
                    () => Math.round(document.querySelector("main").getBoundingClientRect().bottom
                      - document.querySelector("#headline").getBoundingClientRect().top
                      + document.querySelector(".bar").offsetHeight + 14)
                    """))
        .as("height of the healthy overview")
        .isLessThanOrEqualTo(900);
    assertThat(page.locator("tr[data-cluster=orders] .sparkline")).containsText("Highest lag");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void blockedFailoverShowsCauseAndOffersForcedFailover() {
    LabNode primary = system.catalog().primary().orElseThrow();
    dashboardBrowser.signIn("/clusters/catalog").awaitLive();
    primary.server().pause();
    try {
      assertThat(verdict()).containsText("Action required");
      assertSituation("failover-blocked", primary.name(), "Fail over …");
      nextAction().click();
      assertThat(page.locator("dialog[open] [name=override]")).isVisible();
      dashboardBrowser.assertOnFirstScreen(
          "force-failover", "dialog[open] [data-do=order]", ".rehearsed .doubt");
    } finally {
      primary.server().resume();
    }
  }

  @Test
  void blockedCommitsShowCauseAndOfferToCommitWithoutAStandby() {
    List<LabNode> standbys =
        system.orders().nodes().stream().filter(node -> !node.isPrimary()).toList();
    dashboardBrowser.signIn("/clusters/orders").awaitLive();
    standbys.forEach(standby -> standby.server().stop(StopMode.IMMEDIATE));
    try {
      assertSituation("commits-blocked", "standb", "Commit without a standby …");
    } finally {
      standbys.forEach(standby -> standby.server().start());
    }
  }

  @Test
  void failingRejoinShowsTheCommandsErrorAndOffersARetry() throws IOException {
    Path command = system.directory("").resolve("rejoin.sh");
    String originalScript = Files.readString(command);
    dashboardBrowser.signIn("/clusters/orders").awaitLive();
    Files.writeString(
        command,
        "echo 'psql: error: connection failed: fe_sendauth: no password supplied' >&2; exit 1");
    try {
      system.orders().primary().orElseThrow().server().killHost();
      assertSituation("rejoin-failing", "no password supplied", "Retry now …");
      assertThat(page.locator("#open-incident")).containsText("Open incident");

      dashboardBrowser.open("/");
      assertThat(page.locator("#attention")).containsText("no password supplied");
      dashboardBrowser.assertOnFirstScreen(
          "rejoin-failing-overview", "#attention [data-key=orders]", "#attention [data-do=rejoin]");
      page.locator("#attention [data-do=rejoin]").click();
      assertThat(page.locator("dialog[open]")).isVisible();
    } finally {
      Files.writeString(command, originalScript);
    }
  }

  @Test
  void dataLossStaysInHeadlineAfterClusterRecovers() {
    LabNode primary = system.catalog().primary().orElseThrow();
    LabNode standby = RunningSystem.standbyOf(system.catalog());
    dashboardBrowser.signIn("/clusters/catalog").awaitLive();
    standby.server().stop(StopMode.FAST);
    SqlClient.on(primary).execute("create table lost as select generate_series(1, 20000)");
    String end = SqlClient.on(primary).text("select pg_current_wal_lsn()");
    system.awaitCondition(
        "the dashboard has observed the write",
        () ->
            system.dashboard().status(system.catalog()).findValues("position").stream()
                .anyMatch(lsn ->
                    !lsn.isNull()
                        && SqlClient.on(primary)
                            .holds("select '%s'::pg_lsn >= '%s'".formatted(lsn.asText(), end))));
    primary.server().killHost();
    standby.server().start();

    assertThat(verdict().locator("> :first-child")).containsText("Data lost");
    assertSituation("data-lost", "lost at least", "Review data loss");
    nextAction().click();
    assertThat(page.locator("#loss-review")).isVisible();
  }

  @Test
  void throttledPageNeverLabelsStaleStateAsLive() {
    LabNode primary = system.orders().primary().orElseThrow();
    dashboardBrowser.signIn("/clusters/orders").awaitLive();
    JsonObject throttling = new JsonObject();
    throttling.addProperty("rate", 4);
    page.context().newCDPSession(page).send("Emulation.setCPUThrottlingRate", throttling);
    page.evaluate(WATCH_BUSY_PAGE_SCRIPT, primary.name());
    // A backlog needs time to build up.
    page.waitForTimeout(10_000);

    primary.server().killHost();
    system.awaitCondition(
        "a new primary",
        () ->
            !system
                .dashboard()
                .status(system.orders())
                .path("primary")
                .asText()
                .equals(primary.name()));
    long replacedAt = system.time().now().toEpochMilli();

    assertThat(page.locator("[data-state=PRIMARY]:not([data-box='" + primary.name() + "'])"))
        .isVisible();
    assertThat(((Number) page.evaluate("window.lastLiveAsPrimary")).longValue())
        .isLessThan(replacedAt + LIVE_LIMIT_MS);
  }

  private void assertSituation(String name, String cause, String action) {
    assertThat(nextAction()).hasText(action);
    assertThat(verdict()).containsText(cause);
    // The cause lies between the first line and the action.
    dashboardBrowser.assertOnFirstScreen(
        name, "#verdict > :first-child", "[data-verdict]", ".next-step");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  private Locator verdict() {
    return page.locator("#verdict");
  }

  private Locator nextAction() {
    return page.locator(".next-step > .button");
  }
}
