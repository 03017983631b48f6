package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.LoadState;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the dashboard in a browser against a real installation. */
@Tag("pages")
final class DashboardIT extends BrowserFaultTestBase {
  @Test
  @Tag("smoke")
  void primaryFailureShowsIncidentWithoutReload() {
    dashboardBrowser.signIn("/");
    assertThat(clusterRow("orders")).hasAttribute("data-diagnosis", "HEALTHY");
    page.evaluate("window.sameDocument = true");
    clusterRow("catalog").locator("th a").focus();

    LabNode oldPrimary = system.orders().primary().orElseThrow();
    Locator banner = page.locator("article.incident[data-key='" + failOver(oldPrimary) + "']");

    assertThat(banner).isVisible();
    assertThat(banner).containsText(oldPrimary.name() + " →");
    // Recent incidents of other tests can collapse the banner, which hides its phases.
    assertThat(banner.locator(".figures")).containsText(Pattern.compile("Outage\\s*\\d"));
    assertThat(clusterRow("orders")).hasAttribute("data-diagnosis", "HEALTHY");
    assertThat(clusterRow("catalog").locator("th a")).isFocused();
    assertThat(page.evaluate("window.sameDocument")).isEqualTo(true);
    clusterRow("catalog").locator("th a").blur();
    dashboardBrowser.screenshot("overview-incident");

    banner.locator("h2 a").click();
    assertThat(dashboardBrowser.find("#headline")).containsText(oldPrimary.name() + " →");
    Locator promotedPhase = dashboardBrowser.find("#phases [data-phase='PROMOTED']");
    assertThat(promotedPhase.locator(".elapsed")).hasText(Pattern.compile("[\\d.\u202f]+ m?s"));
    assertThat(promotedPhase.locator(".took")).hasText(Pattern.compile("\\+[\\d.\u202f]+ m?s"));
    assertThat(dashboardBrowser.find("#summary > :first-child"))
        .containsText(Pattern.compile("Outage[\\d.]+ m?s"));
    assertThat(dashboardBrowser.find("#summary [data-key='Lost transactions']"))
        .containsText("None");
    Locator decision = dashboardBrowser.find("#decisions [data-rule='primary-dead']").first();
    assertThat(decision).containsText("reports primary down");
    assertThat(decision).containsText("Candidates");
    assertThat(dashboardBrowser.find("#events [data-type='failover.step_intended']").first())
        .isVisible();
    page.waitForLoadState(LoadState.NETWORKIDLE);
    dashboardBrowser.screenshot("incident");
    dashboardBrowser.assertOnFirstScreen("incident", "#summary");
    page.keyboard().press("/");
    page.keyboard().type("incident orders");
    assertThat(dashboardBrowser.find("#found [role=option]:has-text('orders 20')").first())
        .isVisible();
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void clusterPageShowsNewPrimaryAndRejoinedStandby() {
    dashboardBrowser.signIn("/clusters/catalog/replication");
    assertThat(nodeRows("STREAMING")).hasCount(1);
    page.evaluate("window.sameDocument = true");

    LabNode oldPrimary = system.catalog().primary().orElseThrow();
    oldPrimary.server().killHost();

    assertThat(nodeRow(oldPrimary)).not().hasAttribute("data-state", "PRIMARY");
    assertThat(nodeRows("PRIMARY")).hasCount(1);
    assertThat(nodeRow(oldPrimary)).hasAttribute("data-state", "STREAMING");
    assertThat(nodeRow(oldPrimary).locator("[data-label='Flushed']")).containsText("0/");
    assertThat(dashboardBrowser.find("#charts canvas")).hasCount(4);
    awaitFailoverMark("#charts canvas");
    awaitFailoverMark("#stage-charts canvas");
    dashboardBrowser.checkPageAtAllWidths("charts-after-failover");
    assertThat(page.evaluate("window.sameDocument")).isEqualTo(true);
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  /** Only failover marks have the color of failure. */
  private void awaitFailoverMark(String canvasSelector) {
    page.waitForFunction(
        """
        (selector) => {
          const mark = document.querySelector("[data-mark=FAILOVER] .mark");
          const canvas = document.querySelector(selector);
          if (!mark || !canvas) return false;
          const rgb = getComputedStyle(mark).color.match(/\\d+/g).map(Number);
          const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, 10);
          return data.some((_, at) => rgb.every((value, channel) => data[at + channel] === value));
        }
        """,
        canvasSelector,
        new Page.WaitForFunctionOptions().setPollingInterval(250));
  }

  @Test
  void legendShowsCurrentValuesAndIsolatesSeriesByKeyboard() {
    dashboardBrowser.signIn("/clusters/orders/replication").awaitLive();
    Locator legend = dashboardBrowser.find("#charts figure:has-text('Probe round trip') .u-legend");
    assertThat(legend.locator(".u-value").last()).hasText(Pattern.compile("\\d.*s"));

    legend.locator("button").first().press("Enter");
    assertThat(legend.locator("[aria-pressed=true]")).hasCount(1);
    assertThat(dashboardBrowser.violations()).isEmpty();
    page.keyboard().press("Enter");
    assertThat(legend.locator("[aria-pressed=true]")).hasCount(3);
  }

  @Test
  void showsEveryRegionWithItsState() {
    dashboardBrowser.signIn("/?state=healthy");

    for (String region :
        List.of("eu-central-1", "us-east-1", "ap-southeast-2", "eu-west-1", "us-west-2")) {
      assertThat(dashboardBrowser.find(".cell[data-region='" + region + "']"))
          .hasAttribute("data-look", "Healthy");
    }
    assertThat(dashboardBrowser.find("#map canvas").first()).isVisible();
  }

  @Test
  void regionPageListsNodesOfAllClusters() {
    dashboardBrowser.signIn("/regions/us-west-2");

    assertThat(dashboardBrowser.find("#nodes-table tbody tr")).hasCount(1);
    assertThat(dashboardBrowser.find("#nodes-table [data-label='Cluster'] a")).hasText("catalog");
  }

  @Test
  void filterIsKeptInUrl() {
    dashboardBrowser.signIn("/?cluster=catalog");

    assertThat(dashboardBrowser.find("#clusters tr")).hasCount(1);
    assertThat(dashboardBrowser.find("#headline")).containsText("Writes work: 1 cluster");
    assertThat(dashboardBrowser.find(".filtered")).isVisible();
    dashboardBrowser.find("#filter [name=text]").fill("us-west");
    assertThat(dashboardBrowser.find(".cell")).hasCount(1);
    assertThat(page.url()).contains("text=us-west").contains("cluster=catalog");
    page.reload();
    assertThat(dashboardBrowser.find("#filter [name=text]")).hasValue("us-west");
    assertThat(dashboardBrowser.find(".cell")).hasCount(1);
    dashboardBrowser.find("#filter button").click();
    assertThat(dashboardBrowser.find("#clusters tr")).hasCount(2);
    assertThat(dashboardBrowser.find(".filtered")).isHidden();
  }

  @Test
  void searchAndShortcutsWorkByKeyboard() {
    dashboardBrowser.signIn("/").awaitLive();

    page.keyboard().press("/");
    page.keyboard().type("us-west");
    assertThat(dashboardBrowser.find("#found [aria-selected=true]")).containsText("us-west-2");
    page.keyboard().press("Enter");
    page.waitForURL("**/regions/us-west-2");

    dashboardBrowser.awaitLive();
    page.keyboard().press("?");
    assertThat(dashboardBrowser.find("#keys")).isVisible();
    page.keyboard().press("Escape");
    assertThat(dashboardBrowser.find("#keys")).isHidden();
    page.keyboard().press("g");
    page.keyboard().press("i");
    page.waitForURL("**/incidents");
  }

  @Test
  void searchOpensClusterActionDialog() {
    dashboardBrowser.signIn("/").awaitLive();

    page.keyboard().press("/");
    page.keyboard().type("maintenance catalog");
    assertThat(dashboardBrowser.find("#found [aria-selected=true]"))
        .containsText("Maintenance in catalog");
    page.keyboard().press("Enter");

    assertThat(dashboardBrowser.find("dialog[data-order=maintenance]")).isVisible();
    assertThat(page).hasURL(Pattern.compile(".*/clusters/catalog"));
  }

  @Test
  void arrowKeysMoveThroughRegionGrid() {
    dashboardBrowser.signIn("/?state=healthy").awaitLive();
    Locator first = dashboardBrowser.find(".cell a").first();

    first.focus();
    page.keyboard().press("ArrowRight");

    assertThat(dashboardBrowser.find(".cell a").nth(1)).isFocused();
    assertThat(dashboardBrowser.find(".cell a[tabindex='0']")).hasCount(1);
  }

  @Test
  void keyboardShortcutFreezesAndResumesLiveUpdates() {
    dashboardBrowser.signIn("/").awaitLive();

    page.keyboard().press("f");
    assertThat(dashboardBrowser.find("#link")).containsText("Frozen");
    page.keyboard().press("f");
    assertThat(dashboardBrowser.find("#link")).containsText("Live");
  }

  @Test
  void userMenuWorksByKeyboard() {
    dashboardBrowser.signIn("/").awaitLive();
    assertThat(dashboardBrowser.find(".bar .button:visible")).hasCount(2);

    dashboardBrowser.tabTo("#user-menu summary", 15);
    page.keyboard().press("Enter");
    dashboardBrowser.assertOnFirstScreen("user-menu", "#link", "#user-menu > div");
    dashboardBrowser.tabTo("[data-do=display]", 3);
    page.keyboard().press("Enter");
    assertThat(dashboardBrowser.find("#display")).isVisible();
    page.keyboard().press("Escape");

    assertThat(dashboardBrowser.find("#user-menu summary")).isFocused();
    assertThat(dashboardBrowser.find("#user-menu > div")).isHidden();
  }

  @Test
  void topBarAndCountersFitWithLongNamesWhileReconnecting() {
    dashboardBrowser.signIn("/").awaitLive();
    page.context().setOffline(true);
    assertThat(dashboardBrowser.find("#link")).containsText("Reconnecting");
    // Measures in the same task, before the next render restores the text.
    String fitsLongName =
        """
        (element) => {
          element.textContent = "billing_production_europe_west";
          return element.scrollWidth <= element.clientWidth;
        }
        """;
    dashboardBrowser.find("#user-menu summary span").evaluate(fitsLongName);

    for (int width : new int[] {390, 800, 1_440}) {
      page.setViewportSize(width, 900);
      dashboardBrowser.find("#clusters th a").last().evaluate(fitsLongName);
      assertThat(dashboardBrowser.find(".bar").boundingBox().height)
          .isLessThan(width == 390 ? 100 : 56);
      assertThat(dashboardBrowser.scrollsHorizontally()).isFalse();
    }
  }

  @Test
  void themePersistsAcrossPages() {
    dashboardBrowser.signIn("/").awaitLive();

    dashboardBrowser.selectInUserMenu("display");
    page.getByLabel("Dark").check();
    dashboardBrowser.open("/incidents").awaitLive();

    assertThat(dashboardBrowser.find("html")).hasAttribute("data-theme", "dark");
  }

  @Test
  void signInRedirectsToRequestedUrl() {
    dashboardBrowser.signIn("/clusters/orders?kiosk");

    page.waitForURL("**/clusters/orders?kiosk");
    assertThat(dashboardBrowser.find("html")).hasAttribute("data-kiosk", "");
  }

  @Test
  void signInNeverRedirectsToAnotherSite() {
    dashboardBrowser.signIn("/login.xhtml?next=//elsewhere.example/").awaitLive();

    assertThat(page.url()).isEqualTo(system.dashboard().program().uri() + "/");
  }

  @Test
  void failedSignInDoesNotRevealWhetherUserExists() {
    dashboardBrowser.open("/").submitCredentials("admin", "wrong");
    String knownUserMessage = page.locator(".wrong").innerText();
    dashboardBrowser.open("/").submitCredentials("nobody", "wrong");

    assertThat(page.locator(".wrong")).hasText(knownUserMessage);
    assertThat(page.context().cookies()).noneMatch(cookie -> cookie.name.contains("token"));
  }

  @Test
  void pagesRequireSignInAfterSignOut() {
    dashboardBrowser.signIn("/");
    assertThat(clusterRow("orders")).isVisible();

    dashboardBrowser.selectInUserMenu("leave");
    assertThat(page.locator("input[type=password]")).isVisible();
    page.navigate("/incidents");

    assertThat(page.locator("input[type=password]")).isVisible();
  }

  @Test
  void showsDataAgeWhileOfflineAndReconnects() {
    dashboardBrowser.signIn("/");
    assertThat(page.locator("#link")).containsText("Live");

    page.context().setOffline(true);
    page.evaluate("window.sameDocument = true");
    assertThat(page.locator("#stale")).containsText("s old");
    page.context().setOffline(false);

    assertThat(page.locator("#stale")).hasCount(0);
    assertThat(page.locator("#link")).containsText("Live");
    assertThat(page.evaluate("window.sameDocument")).isEqualTo(true);
  }

  @Test
  void chartsBackfillAfterReconnect() {
    dashboardBrowser.signIn("/clusters/orders/replication").awaitLive();
    assertThat(dashboardBrowser.find("#charts canvas")).hasCount(4);

    page.context().setOffline(true);
    assertThat(page.locator("#stale")).containsText(Pattern.compile("([6-9]|\\d\\d) s old"));

    page.waitForResponse(
        response -> response.url().endsWith("/clusters/orders/samples") && response.ok(),
        () -> page.context().setOffline(false));
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void chartsRetryFailedRequest() {
    page.route("**/clusters/orders/samples", Route::abort, new Page.RouteOptions().setTimes(1));

    page.waitForResponse(
        response -> response.url().endsWith("/clusters/orders/samples") && response.ok(),
        () -> dashboardBrowser.signIn("/clusters/orders/replication"));

    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  private Locator clusterRow(String name) {
    return page.locator("#clusters tr[data-cluster='" + name + "']");
  }

  private Locator nodeRows(String state) {
    return page.locator("#nodes-table tr[data-state='" + state + "']");
  }

  /** Kills the primary, and returns the ID of the resulting incident after it has ended. */
  private String failOver(LabNode primary) {
    List<String> earlierIds = client.get("/api/v1/incidents").path("items").findValuesAsText("id");
    primary.server().killHost();
    return Eventually.value(
        "a new incident",
        Eventually.TIMEOUT,
        () ->
            Optional.of(system.awaitEndedIncident(primary).path("id").asText())
                .filter(id -> !earlierIds.contains(id)));
  }
}
