package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.system.RunningSystem.standbyOf;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.BoundingBox;
import java.sql.SQLException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests time range charts at desktop and phone sizes. */
@Tag("pages")
final class RangeChartsIT extends BrowserTestBase {
  private static final Pattern FIXED_RANGE_PATTERN = Pattern.compile(".*[?&]from=.*&to=.*");

  @Test
  void timeRangeCanBeSelectedZoomedAndShared() {
    system.ensureOrdersIncident();
    dashboardBrowser.signIn("/clusters/orders/replication").awaitLive();
    assertThat(dashboardBrowser.find("#charts")).isVisible();
    selectRange("Hour");

    assertThat(dashboardBrowser.find("#charts")).isHidden();
    assertThat(page).hasURL(Pattern.compile(".*\\?range=hour"));
    assertThat(dashboardBrowser.find(".range-charts .u-over")).hasCount(4);
    assertThat(dashboardBrowser.find("ol [data-mark]:has(a[href*='/incidents/'])").first())
        .isVisible();
    assertThat(dashboardBrowser.find(".since-when")).containsText("longest delay");
    assertThat(dashboardBrowser.find("#stage-charts .u-legend").first()).containsText("Replay");
    dashboardBrowser.checkPageAtAllWidths("over-an-hour");

    Locator plot = dashboardBrowser.find(".range-charts .u-over").first();
    plot.scrollIntoViewIfNeeded();
    BoundingBox box = plot.boundingBox();
    page.mouse().move(box.x + box.width * 0.5, box.y + 20);
    page.mouse().down();
    page.mouse().move(box.x + box.width * 0.99, box.y + 40);
    page.mouse().up();
    assertThat(page).hasURL(FIXED_RANGE_PATTERN);
    String zoomedUrl = page.url();

    dashboardBrowser.find(".range-charts .plot").first().focus();
    page.keyboard().press("-");
    assertThat(page).not().hasURL(zoomedUrl);
    page.goBack();
    assertThat(page).hasURL(zoomedUrl);

    try (DashboardBrowser other = new DashboardBrowser(system, BrowserProfile.DARK)) {
      other.signIn(zoomedUrl.substring(zoomedUrl.indexOf("/clusters"))).awaitLive();
      assertThat(other.find(".range-charts .u-over")).hasCount(4);
      assertThat(other.find("[data-mark]")).hasCount(dashboardBrowser.find("[data-mark]").count());
      other.checkAccessibility("over-a-stretch");
    }
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void comparesClustersAndRejectsUnknownName() {
    dashboardBrowser.signIn("/clusters/orders?range=hour");
    page.waitForURL("**/clusters/orders/replication?range=hour");
    dashboardBrowser.awaitLive();
    assertThat(dashboardBrowser.find(".range-charts .u-over")).hasCount(4);
    dashboardBrowser.find(".ranges summary").click();
    compareWith("catalogue");
    assertThat(dashboardBrowser.find(".range-charts [role=alert]"))
        .containsText("no cluster or node called");
    compareWith("catalog");

    assertThat(page).hasURL(Pattern.compile(".*with=catalog"));
    assertThat(dashboardBrowser.find(".range-charts .u-legend").first())
        .containsText("catalog/" + system.catalog().nodes().getFirst().name());
    dashboardBrowser.checkPageAtAllWidths("compared");
    dashboardBrowser.find("[data-without=catalog]").click();
    assertThat(dashboardBrowser.find(".range-charts .u-legend").first())
        .not()
        .containsText("catalog");
  }

  @Test
  void regionAndNodePagesShowTheirOwnCharts() {
    LabNode node = system.catalog().nodes().getFirst();
    dashboardBrowser.signIn("/regions/" + node.region()).awaitLive();
    assertThat(dashboardBrowser.find(".range-charts .u-legend").first()).containsText(node.name());
    dashboardBrowser.checkPageAtAllWidths("region-over-time");

    dashboardBrowser
        .open("/inventory/clusters/catalog/nodes/" + node.name() + "?range=day")
        .awaitLive();
    assertThat(dashboardBrowser.find(".range-charts .u-legend").first()).containsText(node.name());
    dashboardBrowser.checkPageAtAllWidths("node-over-time");
  }

  @Test
  void chartsShowWhenStandbyStartedLagging() throws SQLException {
    LabNode standby = standbyOf(system.catalog());
    SqlClient.on(standby).execute("select pg_wal_replay_pause()");
    try {
      system.await(
          "a standby that lags",
          () -> {
            JsonNode lagAnnotations = client.get("/api/v1/clusters/catalog/marks").path("late");
            return lagAnnotations.isEmpty() ? Optional.empty() : Optional.of(lagAnnotations);
          });
      dashboardBrowser.signIn("/clusters/catalog/replication").awaitLive();

      assertThat(dashboardBrowser.find(".since-when"))
          .containsText(
              Pattern.compile(
                  standby.name() + " has been lagging since .*\\d\\d:\\d\\d.* more than"));
      dashboardBrowser.checkPageAtAllWidths("lags-since");
    } finally {
      SqlClient.on(standby).execute("select pg_wal_replay_resume()");
      system.dashboard().awaitHealthy();
    }
  }

  private void selectRange(String label) {
    dashboardBrowser.find(".ranges button:text-is('" + label + "')").click();
  }

  private void compareWith(String name) {
    dashboardBrowser.find(".ranges [name=with]").fill(name);
    page.keyboard().press("Enter");
  }
}
