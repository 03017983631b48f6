package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the error pages for unknown or invalid URLs. */
@Tag("long")
final class BadAddressesIT extends OneReader {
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
        "/access/people/nobody",
        "/clusters/orders/nodes",
        "/audit/nothing",
        "/no-such-page",
        "/no-such-page.xhtml"
      })
  void unknownUrlShowsNotFoundWithOverviewLink(String path) {
    reader.signIn("/").awaitLive();

    assertThat(reader.page().navigate(path).status()).isEqualTo(404);
    assertThat(reader.find("h1")).containsText("There is no");
    reader.find(".missing a").click();
    assertThat(reader.find("#clusters tr[data-cluster='orders']")).isVisible();
    assertThat(reader.errors()).isEmpty();
  }

  @Test
  void invalidTimeShowsErrorWithLiveViewLink() {
    reader.signIn("/clusters/orders?at=rubbish");

    assertThat(reader.find("#past-notice")).containsText("must be a time");
    reader.find("[data-do=now]").click();
    assertThat(reader.find("#past-notice")).hasCount(0);
    assertThat(reader.find("#nodes-table tbody tr")).hasCount(3);
  }

  @Test
  void unknownFilterValueShowsError() {
    reader.signIn("/?cluster=nobody&state=broken&tag=none").awaitLive();

    assertThat(reader.find("#filter-wrong"))
        .containsText(
            "There is no state called broken. There is no cluster called nobody. There is no tag"
                + " called none.");
    reader.find("#filter button").click();
    assertThat(reader.find("#filter-wrong")).isHidden();
    assertThat(reader.find("#clusters tr")).hasCount(2);
  }
}
