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
@Tag("long")
final class EmptyRegionIT {
  /** Maximum number of Tab presses to reach a control. */
  private static final int TABS = 80;

  private final Regions regions = Regions.get();
  private final Reader reader = new Reader(regions.program().program(), Look.LIGHT);
  private final Page page = reader.page();

  @BeforeEach
  void allAreAtHome() {
    regions.allAtHome();
    PlaywrightAssertions.setDefaultAssertionTimeout(Regions.LIMIT.toMillis());
  }

  @AfterEach
  void leave() {
    reader.close();
  }

  @ParameterizedTest
  @CsvSource({"1440, 900", "390, 844"})
  void evacuatesAndFailsBackByKeyboard(int width, int height) {
    page.setViewportSize(width, height);
    reader.signIn("/regions/" + Regions.HOME).awaitLive();

    Locator dialog = press("evacuate", "new racks " + width);
    assertThat(dialog.locator("tr[data-cluster=shop]")).isVisible();
    assertThat(dialog.locator("tr[data-cluster=alone][data-blocked=true]"))
        .containsText("no standby to fail over to");
    reader.inspect("region-empty-dialog-" + width);
    page.keyboard().press("Enter");

    page.waitForURL("**/moves/*");
    reader.inspect("region-emptying-" + width);
    assertThat(reader.find("#badges")).containsText("Incomplete");
    assertThat(reader.find("#when")).containsText("new racks " + width);
    assertThat(reader.find("#clusters tr[data-cluster=alone]"))
        .containsText("no standby to fail over to");
    Locator shop = reader.find("#clusters tr[data-cluster=shop]");
    assertThat(shop).hasAttribute("data-state", "MOVED");
    assertThat(shop.locator("[data-label='Outage']")).containsText(Pattern.compile("\\d m?s"));
    reader.inspect("region-emptied-" + width);

    reader.open("/regions/" + Regions.HOME).awaitLive();
    assertThat(reader.find("#move")).containsText("closed");
    assertThat(reader.find("#move")).containsText("Primaries still in this region: alone");
    assertThat(reader.find("#actions [data-do=try-again]")).isVisible();
    reader.inspect("region-closed-" + width);
    press("return", "the racks are there");
    page.keyboard().press("Enter");

    page.waitForURL("**/moves/*");
    assertThat(reader.find("h1")).containsText("Fail back to " + Regions.HOME);
    assertThat(reader.find("#badges")).containsText("Completed");
    reader.inspect("region-home-" + width);
    assertThat(reader.errors()).isEmpty();
  }

  /** Opens the dialog, enters the reason and focuses the submit button. */
  private Locator press(String what, String reason) {
    tabTo("#actions [data-do=" + what + "]");
    page.keyboard().press("Enter");
    Locator dialog = page.locator("dialog[data-order=" + what + "]");
    assertThat(dialog.locator("[name=reason]")).isFocused();
    page.keyboard().type(reason);
    assertThat(dialog).containsText("would move");
    assertThat(dialog.locator("[name=reason]")).hasValue(reason);
    tabTo("dialog[open] [type=submit]");
    assertThat(dialog.getByRole(AriaRole.BUTTON)).hasCount(3);
    return dialog;
  }

  private void tabTo(String selector) {
    assertThat(reader.find(selector)).isVisible();
    reader.tabTo(selector, TABS);
  }
}
