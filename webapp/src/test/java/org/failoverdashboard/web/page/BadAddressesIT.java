package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the error pages for unknown or invalid URLs. */
@Tag("forms")
final class BadAddressesIT extends BrowserTestBase {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "/clusters/nobody",
        "/clusters/%3Cscript%3E",
        "/regions/nowhere",
        "/incidents/1",
        "/incidents/018f0000-0000-7000-8000-000000000000",
        "/incidents/1/report",
        "/simulate/nothing",
        "/inventory/nothing",
        "/inventory/regions/nowhere",
        "/inventory/clusters/nobody",
        "/inventory/clusters/orders/nodes/nobody",
        "/access/nothing",
        "/access/users/nobody",
        "/clusters/orders/nodes",
        "/clusters/orders/no-tab",
        "/audit/nothing",
        "/no-such-page",
        "/no-such-page.xhtml"
      })
  void unknownUrlShowsNotFoundWithOverviewLink(String path) {
    dashboardBrowser.signIn("/").awaitLive();

    assertThat(dashboardBrowser.page().navigate(path).status()).isEqualTo(404);
    assertThat(dashboardBrowser.find("h1")).containsText("There is no");
    dashboardBrowser.find(".missing a").click();
    assertThat(dashboardBrowser.find("#clusters tr[data-cluster='orders']")).isVisible();
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void invalidTimeShowsErrorWithLiveViewLink() {
    dashboardBrowser.signIn("/clusters/orders?at=rubbish");

    assertThat(dashboardBrowser.find("#past-notice")).containsText("must be a time");
    dashboardBrowser.find("[data-do=now]").click();
    assertThat(dashboardBrowser.find("#past-notice")).hasCount(0);
    assertThat(dashboardBrowser.find("[data-box]")).hasCount(3);
  }

  @Test
  void unknownFilterValueShowsError() {
    dashboardBrowser.signIn("/?cluster=nobody&state=broken&tag=none").awaitLive();

    assertThat(dashboardBrowser.find("#filter-wrong"))
        .containsText(Pattern.compile("no state .*broken.*no cluster .*nobody.*no tag .*none"));
    dashboardBrowser.find("#filter button").click();
    assertThat(dashboardBrowser.find("#filter-wrong")).isHidden();
    assertThat(dashboardBrowser.find("#clusters tr")).hasCount(2);
  }
}
