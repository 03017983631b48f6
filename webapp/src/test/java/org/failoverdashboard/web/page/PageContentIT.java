package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.system.RunningSystem.standbyOf;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.gson.JsonObject;
import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.BoundingBox;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Pattern;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests page content for healthy clusters and for a frozen standby. */
@Tag("pages")
final class PageContentIT extends BrowserFaultTestBase {
  /** Of {@link Chromium}'s visitors. */
  private static final ZoneId BROWSER_ZONE = ZoneId.of("Europe/Berlin");

  private static final DateTimeFormatter CLOCK_FORMAT = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");
  private static final int SECONDS_PER_DAY = 86_400;
  private static final Pattern LSN_PATTERN = Pattern.compile("[0-9A-F]+/[0-9A-F]+");

  /** How many pixels of the map are drawn in a colour of the style sheet, or nearly so. */
  private static final String COUNT_PIXELS_SCRIPT =
      """
      name => {
        const probe = document.createElement("span");
        probe.style.color = `var(--${name})`;
        document.body.append(probe);
        const [red, green, blue] = getComputedStyle(probe).color.match(/\\d+/g).map(Number);
        probe.remove();
        const canvas = document.querySelector("#map canvas");
        const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
        let count = 0;
        for (let at = 0; at < data.length; at += 4) {
          const off = Math.abs(data[at] - red) + Math.abs(data[at + 1] - green) + Math.abs(data[at + 2] - blue);
          if (data[at + 3] > 200 && off < 12) count++;
        }
        return count;
      }
      """;

  @BeforeEach
  void awaitHealthy() {
    system.dashboard().awaitHealthy();
  }

  @Test
  void overviewShowsFrozenStandbyInMapTableAndProblems() {
    LabNode standby = standbyOf(system.catalog());
    dashboardBrowser.signIn("/").awaitLive();
    assertThat(dashboardBrowser.find("#headline")).containsText("Writes work: 2 clusters");
    dashboardBrowser.openDetails();
    assertThat(dashboardBrowser.find("#events li time").first()).isVisible();
    assertThat(dashboardBrowser.find("#observers li").first()).containsText("Monitoring");
    awaitOnMap("good", true);
    assertThat(countPixels("failed")).isZero();

    standby.server().pause();
    try {
      assertThat(dashboardBrowser.find("#attention [data-key=catalog]"))
          .containsText(Pattern.compile("Writes work.*" + standby.name()));
      assertThat(dashboardBrowser.find("#headline"))
          .containsText("Not ready for failover: 1 cluster");
      assertThat(dashboardBrowser.find("#clusters tr").first()).containsText("0 of 1 streaming");
      awaitOnMap("failed", true);
      assertThat(dashboardBrowser.find("#map"))
          .hasAttribute("aria-label", Pattern.compile(".*1 failed.*"));
      dashboardBrowser.screenshot("overview-down");
      screenshotWithoutColors("overview-down-without-colours");
      assertSearchLeadsTo(standby);
      dashboardBrowser.openTab("Replication");
      assertThat(nodeRow(standby).locator("[data-label='Last seen']"))
          .hasText(Pattern.compile("\\d+ s ago|.* min .*ago"));
    } finally {
      standby.server().resume();
    }

    assertThat(nodeRow(standby)).hasAttribute("data-state", "STREAMING");
    dashboardBrowser.open("/").awaitLive();
    awaitOnMap("failed", false);
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  /** Simulates total color blindness, under which states must differ by text and shape. */
  private void screenshotWithoutColors(String name) {
    emulateVision("achromatopsia");
    dashboardBrowser.screenshot(name);
    emulateVision("none");
  }

  private void emulateVision(String deficiency) {
    CDPSession devtools = page.context().newCDPSession(page);
    JsonObject parameters = new JsonObject();
    parameters.addProperty("type", deficiency);
    devtools.send("Emulation.setEmulatedVisionDeficiency", parameters);
  }

  /** The row is there only after the page has come: the browser has to be sent to it. */
  private void assertSearchLeadsTo(LabNode node) {
    page.keyboard().press("Control+k");
    page.keyboard().type(node.name());
    assertThat(dashboardBrowser.find("#found [aria-selected=true]"))
        .containsText("standby of catalog");
    page.keyboard().press("Enter");
    page.waitForURL("**/clusters/catalog#" + node.name());
    assertThat(dashboardBrowser.find(".box:target")).hasAttribute("data-box", node.name());
    assertThat(nodeBox(node)).isInViewport();
  }

  @Test
  void clusterPageShowsTopologyLagPredictionAndPolicy() {
    LabNode primary = system.orders().primary().orElseThrow();
    LabNode standby = standbyOf(system.orders());
    dashboardBrowser.signIn("/clusters/orders").awaitLive();

    assertThat(nodeBox(primary)).containsText(Pattern.compile("primary · timeline \\d+"));
    assertThat(nodeBox(standby)).containsText(Pattern.compile("standby · timeline \\d+"));
    assertThat(dashboardBrowser.find(".branch:has([data-box='" + standby.name() + "']) .told"))
        .containsText("quorum");
    assertThat(nodeBox(standby).locator(".address")).hasText(Pattern.compile(".+:\\d+"));

    dashboardBrowser.openTab("Replication");
    assertThat(nodeRow(standby).locator("[data-label='Sync']")).hasText("quorum");
    for (String stage : new String[] {"Sent", "Written", "Flushed", "Replayed"}) {
      assertThat(nodeRow(standby).locator("[data-label='" + stage + "']")).hasText(LSN_PATTERN);
    }
    assertThat(nodeRow(standby).locator("[data-label='Lag']"))
        .hasText(Pattern.compile("[\\d.]+ .?B"));
    assertThat(nodeRow(standby).locator("[data-label='Delay']"))
        .hasText(Pattern.compile("[\\d.]+ m?s"));

    dashboardBrowser.openTab("Readiness");
    assertThat(dashboardBrowser.find("#what-if [data-outcome='FAIL_OVER']"))
        .containsText("Best candidate: orders-");
    assertThat(dashboardBrowser.find("#what-if [data-key='risk']"))
        .containsText("no acknowledged commit is lost");
    assertThat(dashboardBrowser.find("#what-if")).containsText("Candidates (best first)");

    dashboardBrowser.openTab("Clients");
    assertThat(dashboardBrowser.find("#connect")).containsText("HAProxy");

    dashboardBrowser.openTab("Settings");
    assertThat(dashboardBrowser.find("#policy [data-key='max_loss_bytes']")).containsText("16 MB");
    assertThat(dashboardBrowser.find("#policy [data-key='cool_down_ms']")).containsText("0 ms");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void chartsCombineStoredAndLiveSamples() {
    dashboardBrowser.signIn("/incidents").awaitLive();
    Instant openedAt = system.time().now();
    dashboardBrowser.open("/clusters/orders/replication").awaitLive();
    Locator plot = dashboardBrowser.find("#charts .u-over").first();

    long before =
        system.await(
            "the legend to show historical data",
            () -> legendAgeSeconds(plot, openedAt, 0.01).filter(seconds -> seconds > 3));
    system.await(
        "what came since",
        () -> legendAgeSeconds(plot, openedAt, 0.99).filter(seconds -> seconds < 0));

    assertThat(before).isLessThan(700);
    assertThat(dashboardBrowser.find("#charts .u-legend").first()).containsText("orders-us-east-1");
  }

  /** Returns how many seconds the legend's time under the pointer precedes the reference time. */
  private Optional<Long> legendAgeSeconds(Locator plot, Instant reference, double fraction) {
    plot.scrollIntoViewIfNeeded();
    BoundingBox box = plot.boundingBox();
    page.mouse().move(box.x + box.width * fraction, box.y + box.height / 2);
    String legendText = dashboardBrowser.find("#charts .u-legend .u-value").first().innerText();
    if (!legendText.matches("\\d\\d:\\d\\d:\\d\\d")) {
      return Optional.empty();
    }
    long elapsed =
        LocalTime.parse(legendText)
            .until(LocalTime.ofInstant(reference, BROWSER_ZONE), ChronoUnit.SECONDS);
    return Optional.of(
        Math.floorMod(elapsed + SECONDS_PER_DAY / 2, SECONDS_PER_DAY) - SECONDS_PER_DAY / 2L);
  }

  @Test
  void checklistReportsTheGeneratedCertificate() {
    dashboardBrowser.signIn("/readiness");

    assertThat(dashboardBrowser.find("#checklist"))
        .containsText(Pattern.compile("self-signed certificate, issued by .*CN=.* until 2\\d{3}-"));
  }

  @Test
  void regionPageShowsImpactOfRegionFailure() {
    LabNode primary = system.orders().primary().orElseThrow();
    dashboardBrowser.signIn("/regions/" + primary.region()).awaitLive();

    assertThat(nodeRow(primary)).hasAttribute("data-state", "PRIMARY");
    Locator ordersRow = dashboardBrowser.find("#dark tr[data-cluster='orders']");
    // Earlier tests may have moved the primary out of the only instance's region.
    boolean losesInstance = primary.region().equals(RunningSystem.HOME_REGION);
    assertThat(ordersRow).hasAttribute("data-outcome", losesInstance ? "REFUSE" : "FAIL_OVER");
    assertThat(ordersRow).containsText("its primary");
    assertThat(ordersRow.locator("[data-label='Promoted']")).containsText("orders-");
    assertThat(ordersRow.locator("[data-label='Promoted']")).not().hasText(primary.name());
    assertThat(ordersRow.locator("[data-label='Data at risk']")).hasText("0 B");
    assertThat(ordersRow.locator("[data-label='Blocked by']"))
        .containsText(losesInstance ? "not-enough-observers" : "nothing");

    dashboardBrowser.open("/regions/" + RunningSystem.HOME_REGION).awaitLive();
    assertThat(dashboardBrowser.find("#parts-there")).containsText("no failover would start");
    assertThat(dashboardBrowser.find("#parts-there")).containsText("Redis");
    assertThat(dashboardBrowser.find("#parts-there")).not().containsText("control database");

    dashboardBrowser.open("/readiness").awaitLive();
    Locator region = dashboardBrowser.find("#regions tr[data-region='" + primary.region() + "']");
    if (losesInstance) {
      assertThat(region.locator("[data-label='May need an operator']")).containsText("orders");
    } else {
      assertThat(region.locator("[data-label='Automatic failovers']")).not().hasText("0");
      assertThat(region.locator("[data-label='May need an operator']"))
          .not()
          .containsText("orders");
    }
    JsonNode fleetReadiness = client.get("/api/v1/readiness");
    assertThat(fleetReadiness.path("sentence").asText())
        .matches("[12] of 2 clusters are ready for failover; \\d needs? attention");
    assertThat(fleetReadiness.path("items").findValuesAsText("cluster")).contains("orders");
    JsonNode clusterReadiness = client.get("/api/v1/clusters/orders/readiness");
    assertThat(clusterReadiness.path("ready").asBoolean()).isTrue();
    assertThat(clusterReadiness.path("findings"))
        .allSatisfy(finding -> assertThat(finding.path("consequence").asText()).isNotEmpty());
  }

  @Test
  void changesMadeWhilePageIsFrozenAppearOnResume() {
    dashboardBrowser.signIn("/clusters/catalog").awaitLive();
    try (DashboardBrowser other = new DashboardBrowser(system, BrowserProfile.DARK)) {
      other.signIn("/clusters/catalog").awaitLive();
      dashboardBrowser.selectInUserMenu("freeze");
      postAction("catalog", "pause");
      assertThat(other.find("#badges")).containsText("Paused");
      assertThat(dashboardBrowser.find("#badges")).not().containsText("Paused");

      dashboardBrowser.selectInUserMenu("freeze");
      assertThat(dashboardBrowser.find("#badges")).containsText("Paused");
    } finally {
      postAction("catalog", "resume");
    }
    assertThat(dashboardBrowser.find("#badges")).not().containsText("Paused");
  }

  @Test
  void timesUseSelectedTimeZone() {
    dashboardBrowser.signIn("/").awaitLive();
    dashboardBrowser.openDetails();
    dashboardBrowser.selectInUserMenu("freeze");
    Locator time = dashboardBrowser.find("#events li time").first();
    Instant timestamp = Instant.parse(time.getAttribute("datetime"));

    assertThat(time).hasText(formatTime(timestamp, BROWSER_ZONE));
    assertThat(time)
        .hasAttribute(
            "title", Pattern.compile(".* " + formatTime(timestamp, ZoneOffset.UTC) + " UTC"));
    dashboardBrowser.selectInUserMenu("display");
    page.getByLabel("UTC").check();

    assertThat(time).hasText(formatTime(timestamp, ZoneOffset.UTC));
  }

  @Test
  void wallDisplayHasNoControls() {
    dashboardBrowser.signIn("/?kiosk").awaitLive();

    assertThat(dashboardBrowser.find("#headline")).isVisible();
    assertThat(dashboardBrowser.find("#link")).containsText("Live");
    assertThat(dashboardBrowser.find("nav")).isHidden();
    assertThat(dashboardBrowser.find("#filter")).isHidden();
    assertThat(dashboardBrowser.find(".bar button:visible")).hasCount(0);
  }

  private static String formatTime(Instant timestamp, ZoneId zone) {
    return CLOCK_FORMAT.format(timestamp.atZone(zone));
  }

  /** The map comes behind everything else on the page. */
  private void awaitOnMap(String color, boolean present) {
    assertThat(dashboardBrowser.find("#map canvas").first()).isVisible();
    system.await(
        color + " on the map: " + present,
        () -> Optional.of(countPixels(color)).filter(count -> count > 0 == present));
  }

  private int countPixels(String color) {
    return (Integer) page.evaluate(COUNT_PIXELS_SCRIPT, color);
  }
}
