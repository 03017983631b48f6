package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that forms show errors next to their fields and keep the input. */
@Tag("forms")
final class BadInputIT extends BrowserTestBase {
  BadInputIT() {
    super(BrowserProfile.PHONE);
  }

  @ParameterizedTest(name = "{0}: {1} = {2}")
  @CsvSource(
      delimiter = '|',
      emptyValue = "",
      textBlock =
          """
          /inventory/new-region          | code             | Not A Code       | save   | lower-case
          /inventory/new-region          | latitude         | ''               | save   | missing
          /inventory/new-region          | longitude        | 181              | save   | 180
          /inventory/new-cluster         | cluster          | Up Per           | save   | lower-case
          /inventory/new-cluster         | host             | ''               | save   | missing
          /inventory/new-cluster         | port             | 70000            | save   | 65535
          /inventory/new-cluster         | region           | ''               | save   | missing
          /inventory/clusters/orders      | silence_limit_ms | soon             | save   | number
          /inventory/clusters/orders      | max_loss_bytes   | -5               | save   | between
          /inventory/clusters/orders      | region_order     | nowhere-1        | save   | nowhere-1
          /inventory/clusters/orders      | approval_minutes | 1441             | save   | and 1 d
          /inventory/clusters/orders      | objective_percent | 100             | save   | below 100
          /inventory/clusters/orders      | observers_required | ''             | save   | required
          /inventory/clusters/orders      | confirm          | order            | delete | must be orders
          /inventory/clusters/orders/new-node | name        | Up Per           | save   | lower-case
          /inventory/clusters/orders/new-node | port        | x                | save   | number
          /inventory/clusters/orders/new-node | priority    | much             | save   | number
          /inventory/clusters/orders/new-node | password_reference | vault:x   | save   | env:
          /inventory/discover    | host             | ''               | find   | missing
          /inventory/discover    | port             | 0                | find   | 65535
          /inventory/discover    | regions          | without a sign   | find   | node = value
          /access/new-user              | name             | Not A Name       | save   | lower-case
          /access/new-user              | password         | short            | save   | 12 to 128
          /access/new-user              | grants           | boss             | save   | auditor
          /access/keys                    | name             | ''               | create | 1 to 63
          /access/keys                    | expires_in_days  | 367              | create | 366
          /access/keys                    | grants           | boss             | create | auditor
          /account                        | session          | ''               | end    | choose one
          /simulate                       | duration_s       | 3601             | start  | 3600
          """)
  void invalidFieldShowsErrorAndKeepsInput(
      String path, String name, String value, String button, String errorText) {
    dashboardBrowser.signIn(path).awaitLive();
    enter(name, value);
    dashboardBrowser.press(button);

    Locator message = dashboardBrowser.fieldError(name);
    assertThat(message).containsText(errorText);
    assertThat(page).hasURL(system.dashboard().program().uri() + path);
    if (!name.equals("password")) {
      assertThat(dashboardBrowser.field(name)).hasValue(value);
    }
    assertThat(dashboardBrowser.violations()).isEmpty();
    assertThat(dashboardBrowser.scrollsHorizontally()).isFalse();
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  private void enter(String name, String value) {
    if ((Boolean) dashboardBrowser.field(name).evaluate("field => field.matches('select')")) {
      dashboardBrowser.field(name).selectOption(value);
    } else if (dashboardBrowser.field(name).isHidden()) {
      // Behind a chooser; without scripts it is typed.
      dashboardBrowser.field(name).evaluate("(field, text) => { field.value = text; }", value);
    } else {
      dashboardBrowser.field(name).fill(value);
    }
  }

  @Test
  void clusterDialogsRejectInvalidReason() {
    dashboardBrowser.signIn("/clusters/orders").awaitLive();
    for (String kind : new String[] {"pause", "maintenance"}) {
      dashboardBrowser.startAction(kind);
      Locator dialog = dialog(kind);
      submitReason(dialog, "  ");
      assertThat(dialog.locator(".field .ui-message-error")).hasText("Enter a reason.");
      submitReason(dialog, "x".repeat(2_001));
      assertThat(dialog.locator(".field .ui-message-error")).containsText("characters");
      assertThat(dashboardBrowser.violations()).isEmpty();
      assertThat(dashboardBrowser.scrollsHorizontally()).isFalse();
      page.keyboard().press("Escape");
      assertThat(dialog).isHidden();
    }
    assertThat(dashboardBrowser.find("#badges")).not().containsText("Paused");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }
}
