package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import java.util.regex.Pattern;
import org.failoverdashboard.web.region.Regions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests region evacuation and failback at desktop and phone sizes. */
@Tag("regions")
final class EvacuationPageIT {
  /** Maximum number of Tab presses to reach a control. */
  private static final int MAX_TAB_PRESSES = 80;

  private final Regions regions = Regions.get();
  private final DashboardBrowser dashboardBrowser =
      new DashboardBrowser(regions.dashboard().program(), BrowserProfile.LIGHT);
  private final Page page = dashboardBrowser.page();

  @BeforeEach
  void restorePrimaries() {
    regions.restorePrimaries();
    PlaywrightAssertions.setDefaultAssertionTimeout(Regions.TIMEOUT.toMillis());
  }

  @AfterEach
  void closeBrowser() {
    dashboardBrowser.close();
  }

  @ParameterizedTest
  @CsvSource({"1440, 900", "390, 844"})
  void evacuatesAndFailsBackByKeyboard(int width, int height) {
    page.setViewportSize(width, height);
    dashboardBrowser.signIn("/regions/" + Regions.HOME_REGION).awaitLive();

    Locator dialog = openActionDialog("evacuate", "new racks " + width);
    assertThat(dialog.locator("tr[data-cluster=shop]")).isVisible();
    assertThat(dialog.locator("tr[data-cluster=alone][data-blocked=true]"))
        .containsText("has no standby");
    dashboardBrowser.checkPage("region-empty-dialog-" + width);
    page.keyboard().press("Enter");

    page.waitForURL("**/moves/*");
    dashboardBrowser.checkPage("region-emptying-" + width);
    assertThat(dashboardBrowser.find("#badges")).containsText("Incomplete");
    assertThat(dashboardBrowser.find("#when")).containsText("new racks " + width);
    assertThat(dashboardBrowser.find("#clusters tr[data-cluster=alone]"))
        .containsText("has no standby");
    Locator shopRow = dashboardBrowser.find("#clusters tr[data-cluster=shop]");
    assertThat(shopRow).hasAttribute("data-state", "MOVED");
    assertThat(shopRow.locator("[data-label='Outage']")).containsText(Pattern.compile("\\d m?s"));
    dashboardBrowser.checkPage("region-emptied-" + width);

    dashboardBrowser.open("/regions/" + Regions.HOME_REGION).awaitLive();
    assertThat(dashboardBrowser.find("#move")).containsText("closed");
    assertThat(dashboardBrowser.find("#move"))
        .containsText("Primaries still in this region: alone");
    assertThat(dashboardBrowser.find("#actions [data-do=retry]")).isVisible();
    dashboardBrowser.checkPage("region-closed-" + width);
    openActionDialog("return", "the racks are there");
    page.keyboard().press("Enter");

    page.waitForURL("**/moves/*");
    assertThat(dashboardBrowser.find("h1")).containsText("Fail back to " + Regions.HOME_REGION);
    assertThat(dashboardBrowser.find("#badges")).containsText("Completed");
    dashboardBrowser.checkPage("region-home-" + width);
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  /** Opens the dialog, enters the reason and focuses the submit button. */
  private Locator openActionDialog(String action, String reason) {
    tabTo("#actions [data-do=" + action + "]");
    page.keyboard().press("Enter");
    Locator dialog = page.locator("dialog[data-order=" + action + "]");
    assertThat(dialog.locator("[name=reason]")).isFocused();
    page.keyboard().type(reason);
    assertThat(dialog).containsText("would move");
    assertThat(dialog.locator("[name=reason]")).hasValue(reason);
    tabTo("dialog[open] [type=submit]");
    assertThat(dialog.getByRole(AriaRole.BUTTON)).hasCount(3);
    return dialog;
  }

  private void tabTo(String selector) {
    assertThat(dashboardBrowser.find(selector)).isVisible();
    dashboardBrowser.tabTo(selector, MAX_TAB_PRESSES);
  }
}
