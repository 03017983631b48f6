package org.failoverdashboard.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks every page with axe and takes screenshots in light, dark and phone layouts. */
@Tag("pages")
final class EveryPageIT {
  /** Two rows, and one, in pixels. */
  private static final double MAX_BAR_HEIGHT = 100;

  private static final double MAX_DESKTOP_BAR_HEIGHT = 56;

  static final Map<String, String> LIVE_PAGES = new LinkedHashMap<>();
  private static final Map<String, String> PAGES = new LinkedHashMap<>();

  static {
    LIVE_PAGES.put("overview", "/");
    LIVE_PAGES.put("cluster", "/clusters/orders");
    LIVE_PAGES.put("cluster-replication", "/clusters/orders/replication");
    for (String tab : List.of("readiness", "clients", "history", "settings")) {
      PAGES.put("cluster-" + tab, "/clusters/orders/" + tab);
    }
    LIVE_PAGES.put("region", "/regions/eu-central-1");
    LIVE_PAGES.put("incidents", "/incidents");
    LIVE_PAGES.put("kiosk", "/?kiosk");
    LIVE_PAGES.put("readiness", "/readiness");
    LIVE_PAGES.put("alerts", "/alerts");
    LIVE_PAGES.put("simulate", "/simulate");
    PAGES.put("missing", "/clusters/nobody");
    PAGES.put("inventory", "/inventory");
    PAGES.put("inventory-region", "/inventory/regions/eu-central-1");
    PAGES.put("inventory-new-region", "/inventory/new-region");
    PAGES.put("inventory-new-node", "/inventory/clusters/orders/new-node");
    PAGES.put("inventory-cluster", "/inventory/clusters/orders");
    PAGES.put("inventory-new-cluster", "/inventory/new-cluster");
    PAGES.put("inventory-node", "/inventory/clusters/orders/nodes/orders-us-east-1");
    PAGES.put("inventory-discover", "/inventory/discover");
    PAGES.put("inventory-import", "/inventory/import");
    PAGES.put("inventory-pooler", "/inventory/clusters/orders/clients?edit=pooler");
    PAGES.put("inventory-dns", "/inventory/clusters/orders/clients?edit=dns");
    PAGES.put("inventory-standby", "/inventory/clusters/orders/standby");
    PAGES.put("alert-settings", "/settings/alerts");
    PAGES.put("access", "/access");
    PAGES.put("access-keys", "/access/keys");
    PAGES.put("access-user", "/access/new-user");
    PAGES.put("account", "/account");
    PAGES.put("audit", "/audit");
    PAGES.put("errors", "/errors");
  }

  /** Finds states and cells that lack a label or a shape. */
  private static final String UNLABELED_BADGES_SCRIPT =
      """
      () => [...document.querySelectorAll(".badge, .cell a")]
        .filter((state) => state.checkVisibility())
        .filter((state) => !state.querySelector("path.sign[d], svg path[d]") || !(state.textContent.trim() || state.ariaLabel))
        .map(({ outerHTML }) => outerHTML)
      """;

  private final RunningSystem system = RunningSystem.get();

  @ParameterizedTest
  @EnumSource(names = {"LIGHT", "DARK"})
  void everyPageIsAccessibleOnDesktop(BrowserProfile browserProfile) {
    everyPageIsAccessibleFitsScreenAndRunsWithoutErrors(browserProfile);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"LIGHT", "DARK"})
  @Tag("smoke")
  void everyPageIsAccessibleFitsScreenAndRunsWithoutErrors(BrowserProfile browserProfile) {
    system.dashboard().awaitHealthy();
    try (DashboardBrowser dashboardBrowser = new DashboardBrowser(system, browserProfile)) {
      dashboardBrowser.open("/login.xhtml");
      SoftAssertions softly = new SoftAssertions();
      checkPage(softly, dashboardBrowser, "login");
      dashboardBrowser.signIn("/");
      LIVE_PAGES.forEach((name, path) -> {
        dashboardBrowser.open(path).awaitLive();
        // Two seconds of what is live.
        dashboardBrowser.page().waitForTimeout(2_000);
        checkPage(softly, dashboardBrowser, name);
      });
      PAGES.forEach((name, path) -> {
        dashboardBrowser.open(path).awaitLive();
        checkPage(softly, dashboardBrowser, name);
      });
      String incident = system.ensureIncident();
      for (String page : new String[] {"", "/report"}) {
        dashboardBrowser.open("/incidents/" + incident + page).awaitLive();
        checkPage(softly, dashboardBrowser, "incident" + page.replace('/', '-'));
      }
      dashboardBrowser.open("/moves/" + system.ensureMove()).awaitLive();
      checkPage(softly, dashboardBrowser, "move");
      checkDialogs(softly, dashboardBrowser);
      softly
          .assertThat(barHeight(dashboardBrowser))
          .as("height of the bar")
          .isLessThan(MAX_BAR_HEIGHT);
      softly.assertAll();
      assertThat(dashboardBrowser.errors()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1_366, 1_920})
  void everyPageFitsDesktopScreens(int width) {
    for (BrowserProfile browserProfile :
        new BrowserProfile[] {BrowserProfile.LIGHT, BrowserProfile.DARK}) {
      try (DashboardBrowser dashboardBrowser = new DashboardBrowser(system, browserProfile)) {
        dashboardBrowser.page().setViewportSize(width, 900);
        dashboardBrowser.signIn("/");
        LIVE_PAGES.forEach((name, path) -> {
          dashboardBrowser.open(path).awaitLive();
          assertThat(barHeight(dashboardBrowser)).as(name).isLessThan(MAX_DESKTOP_BAR_HEIGHT);
          assertThat(dashboardBrowser.scrollsHorizontally()).as(name).isFalse();
          dashboardBrowser.screenshot(name + "-" + width);
        });
      }
    }
  }

  private static void checkDialogs(SoftAssertions softly, DashboardBrowser dashboardBrowser) {
    dashboardBrowser.open("/").awaitLive();
    for (String dialog : new String[] {"search", "display", "keys", "past"}) {
      if (dialog.equals("search")) {
        dashboardBrowser.find("[data-do=search]").first().click();
      } else {
        dashboardBrowser.selectInUserMenu(dialog);
      }
      checkPage(softly, dashboardBrowser, "dialog-" + dialog);
      dashboardBrowser.page().keyboard().press("Escape");
    }
  }

  private static double barHeight(DashboardBrowser dashboardBrowser) {
    return dashboardBrowser.find(".bar").boundingBox().height;
  }

  private static void checkPage(
      SoftAssertions softly, DashboardBrowser dashboardBrowser, String name) {
    dashboardBrowser.screenshot(name);
    softly.assertThat(dashboardBrowser.violations()).as(name).isEmpty();
    softly
        .assertThat((List<?>) dashboardBrowser.page().evaluate(UNLABELED_BADGES_SCRIPT))
        .as(name)
        .isEmpty();
    softly.assertThat(dashboardBrowser.scrollsHorizontally()).as(name + " is too wide").isFalse();
  }
}
