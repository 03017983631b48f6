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
@Tag("slow")
final class ManyRegionsIT {
  private static final int COUNT = 1_000;

  /** In pixels: WCAG 2.2, 2.5.8. */
  private static final double SMALLEST_TARGET = 24;

  private static final long SEED = 20_261_124;
  private static final int SECONDS = 4;

  private final RunningSystem system = RunningSystem.get();
  private final JsonNode status = system.program().client().get("/api/v1/status");
  private final ManyRegions many = new ManyRegions(status, COUNT, SEED);

  @ParameterizedTest
  @EnumSource
  void showsReadableCellPerRegionWorstFirst(BrowserProfile browserProfile) {
    try (DashboardBrowser dashboardBrowser = signedIn(browserProfile)) {
      new FakeLiveSocket(dashboardBrowser, many::snapshot);
      openOverview(dashboardBrowser);
      assertThat(dashboardBrowser.find(".cell")).hasCount(COUNT);
      assertThat(dashboardBrowser.find(".cell").first()).hasAttribute("data-look", "Down");
      assertThat(dashboardBrowser.find("#clusters tr")).hasCount(50);
      assertThat(dashboardBrowser.find("#regions-wrong [data-state=failed] a").first())
          .hasText("place-0000");
      assertThat(dashboardBrowser.find("#regions-wrong [data-state=doubt] a")).hasCount(9);
      assertThat(cellWidth(dashboardBrowser)).isGreaterThanOrEqualTo(SMALLEST_TARGET);
      dashboardBrowser.screenshot("overview-1000");
      assertThat(dashboardBrowser.scrollsSideways()).isFalse();
      assertThat(dashboardBrowser.errors()).isEmpty();
    }
  }

  @Test
  void keepsRenderingAtHundredChangesPerSecond() {
    try (DashboardBrowser dashboardBrowser = signedIn(BrowserProfile.LIGHT)) {
      FakeLiveSocket fakeLiveSocket = new FakeLiveSocket(dashboardBrowser, many::snapshot);
      openOverview(dashboardBrowser);
      assertThat(dashboardBrowser.find(".cell")).hasCount(COUNT);
      Page page = dashboardBrowser.page();

      for (int tenth = 0; tenth < SECONDS * 10; tenth++) {
        for (int i = 0; i < 10; i++) {
          fakeLiveSocket.push(many.change());
        }
        page.waitForTimeout(100);
      }

      fakeLiveSocket.push(many.failure(1));
      assertThat(dashboardBrowser.find(".cell[data-region='place-0001']"))
          .hasAttribute("data-look", "Down");
      assertThat(dashboardBrowser.find(".cell")).hasCount(COUNT);
      assertThat(dashboardBrowser.errors()).isEmpty();
    }
  }

  /** From one centre to the next. */
  private static double cellWidth(DashboardBrowser dashboardBrowser) {
    return Double.parseDouble(dashboardBrowser.find(".comb").getAttribute("data-cell"));
  }

  private DashboardBrowser signedIn(BrowserProfile browserProfile) {
    return new DashboardBrowser(system, browserProfile).signIn("/incidents").awaitLive();
  }

  private static void openOverview(DashboardBrowser dashboardBrowser) {
    dashboardBrowser.open("/");
    assertThat(dashboardBrowser.find(".cell").nth(COUNT - 1)).isAttached();
    Object spent =
        dashboardBrowser
            .page()
            .evaluate(
                "() => { const [n] = performance.getEntriesByType('navigation');"
                    + " return { loaded: n.loadEventEnd, now: performance.now() }; }");
    System.out.println("1,000 cells stood " + ((Map<?, ?>) spent));
  }
}
