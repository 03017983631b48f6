package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.LoadState;
import java.util.List;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Opens the main pages and orders a switchover in the distribution's Firefox. */
@Tag("pages")
final class FirefoxIT {
  /**
   * The hash of "body {}". Playwright adds that style for a screenshot, and the policy blocks it.
   */
  private static final String SCREENSHOT_STYLE =
      "sha256-YjaKGiklmzC6wjXA513HAMmzus8VE61XCOT+SmwNZWA=";

  private final RunningSystem system = RunningSystem.get();

  @Test
  void mainPagesAndASwitchoverWork() {
    system.dashboard().awaitHealthy();
    try (Playwright playwright = Playwright.create();
        Browser firefox = launch(playwright);
        DashboardBrowser browser = open(firefox)) {
      browser.signIn("/inventory").awaitLive().checkPage("firefox-inventory");
      assertThat(browser.open("/").find("#map canvas").first()).isVisible();
      EveryPageIT.LIVE_PAGES.forEach((name, path) -> check(browser, name, path));
      check(browser, "audit", "/audit");

      LabNode primary = system.orders().primary().orElseThrow();
      browser.open("/clusters/orders").awaitLive();
      browser.find("#actions [data-do=switchover]").click();
      Locator dialog = browser.find("dialog[data-order=switchover]");
      assertThat(dialog).containsText("Ready to run");
      dialog.locator("[name=reason]").fill("from Firefox");
      dialog.locator("[data-do=order]").click();
      assertThat(dialog.locator("[data-state=COMPLETED]")).isVisible();
      assertThat(browser.find("[data-box='" + primary.name() + "']"))
          .hasAttribute("data-state", "STREAMING");
      check(browser, "incident", "/incidents/" + system.ensureOrdersIncident());

      assertThat(browser.errors()).allMatch(error -> error.contains(SCREENSHOT_STYLE));
    } finally {
      system.dashboard().awaitHealthy();
    }
  }

  private static void check(DashboardBrowser browser, String name, String path) {
    browser.open(path).awaitLive();
    // Leaving while a chart's module loads would be reported as an error.
    browser.page().waitForLoadState(LoadState.NETWORKIDLE);
    browser.checkPage("firefox-" + name);
  }

  /** This channel uses WebDriver BiDi, so it needs no patched build of Playwright's. */
  private static Browser launch(Playwright playwright) {
    return playwright
        .firefox()
        .launch(
            new BrowserType.LaunchOptions()
                .setChannel("moz-firefox")
                .setExecutablePath(Chromium.findOnPath(List.of("firefox-esr", "firefox"))));
  }

  private DashboardBrowser open(Browser firefox) {
    DashboardServer server = system.dashboard().program();
    Page page =
        firefox.newPage(
            new Browser.NewPageOptions()
                .setBaseURL(server.uri().toString())
                .setViewportSize(1_440, 900));
    page.setDefaultTimeout(60_000);
    return new DashboardBrowser(server, BrowserProfile.LIGHT, _ -> page);
  }
}
