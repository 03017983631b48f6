package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Page;
import java.util.Map;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The overview of a thousand regions, whose messages come from the test instead of the server. */
@Tag("pages")
final class ManyRegionsIT {
  private static final int REGION_COUNT = 1_000;

  /** In pixels: WCAG 2.2, 2.5.8. */
  private static final double MIN_TARGET_SIZE = 24;

  private static final long SEED = 20_261_124;
  private static final int DURATION_SECONDS = 4;

  private final RunningSystem system = RunningSystem.get();
  private final JsonNode status = system.dashboard().client().get("/api/v1/status");
  private final ManyRegions many = new ManyRegions(status, REGION_COUNT, SEED);

  @ParameterizedTest
  @EnumSource
  void showsOneReadableCellPerRegionSortedWorstFirst(BrowserProfile browserProfile) {
    try (DashboardBrowser dashboardBrowser = signIn(browserProfile)) {
      new FakeLiveSocket(dashboardBrowser, many::snapshot);
      openOverview(dashboardBrowser);
      assertThat(dashboardBrowser.find(".cell")).hasCount(REGION_COUNT);
      assertThat(dashboardBrowser.find(".cell").first()).hasAttribute("data-look", "Down");
      assertThat(dashboardBrowser.find("#clusters tr")).hasCount(10);
      assertThat(dashboardBrowser.find("#regions-wrong [data-state=failed] a").first())
          .hasText("place-0000");
      assertThat(dashboardBrowser.find("#regions-wrong [data-state=doubt] a")).hasCount(9);
      assertThat(cellWidth(dashboardBrowser)).isGreaterThanOrEqualTo(MIN_TARGET_SIZE);
      dashboardBrowser.screenshot("overview-1000");
      assertThat(dashboardBrowser.scrollsHorizontally()).isFalse();
      assertThat(dashboardBrowser.errors()).isEmpty();
    }
  }

  @Test
  void keepsRenderingAtHundredChangesPerSecond() {
    try (DashboardBrowser dashboardBrowser = signIn(BrowserProfile.LIGHT)) {
      FakeLiveSocket fakeLiveSocket = new FakeLiveSocket(dashboardBrowser, many::snapshot);
      openOverview(dashboardBrowser);
      assertThat(dashboardBrowser.find(".cell")).hasCount(REGION_COUNT);
      Page page = dashboardBrowser.page();

      for (int tick = 0; tick < DURATION_SECONDS * 10; tick++) {
        for (int i = 0; i < 10; i++) {
          fakeLiveSocket.push(many.randomChange());
        }
        page.waitForTimeout(100);
      }

      fakeLiveSocket.push(many.failureMessage(1));
      assertThat(dashboardBrowser.find(".cell[data-region='place-0001']"))
          .hasAttribute("data-look", "Down");
      assertThat(dashboardBrowser.find(".cell")).hasCount(REGION_COUNT);
      assertThat(dashboardBrowser.errors()).isEmpty();
    }
  }

  /** From one centre to the next. */
  private static double cellWidth(DashboardBrowser dashboardBrowser) {
    return Double.parseDouble(dashboardBrowser.find(".comb").getAttribute("data-cell"));
  }

  private DashboardBrowser signIn(BrowserProfile browserProfile) {
    return new DashboardBrowser(system, browserProfile).signIn("/incidents").awaitLive();
  }

  private static void openOverview(DashboardBrowser dashboardBrowser) {
    dashboardBrowser.open("/");
    assertThat(dashboardBrowser.find(".cell").nth(REGION_COUNT - 1)).isAttached();
    Object timing =
        dashboardBrowser
            .page()
            .evaluate(
                "() => { const [n] = performance.getEntriesByType('navigation');"
                    + " return { loaded: n.loadEventEnd, now: performance.now() }; }");
    System.out.println("1,000 cells stood " + ((Map<?, ?>) timing));
  }
}
