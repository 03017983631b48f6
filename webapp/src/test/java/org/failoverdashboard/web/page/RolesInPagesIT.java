package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests user management and role-dependent page content. */
@Tag("access")
final class RolesInPagesIT extends BrowserTestBase {
  private static final String TEMPORARY_PASSWORD = "given by somebody else 1";
  private static final String PASSWORD = "chosen by myself 2 alone";

  @Test
  void viewerHasReadOnlyAccessUntilDeleted() {
    dashboardBrowser.signIn("/access/new-user");
    dashboardBrowser.fill("name", "page.viewer");
    dashboardBrowser.fill("password", "short");
    setGrants("viewer, boss");
    dashboardBrowser.press("save");
    assertThat(page.locator("main")).containsText("12 to 128 characters");
    assertThat(page.locator("main")).containsText("viewer, operator, admin or auditor");
    dashboardBrowser.fill("password", TEMPORARY_PASSWORD);
    setGrants("operator:ordesr");
    dashboardBrowser.press("save");
    assertThat(dashboardBrowser.fieldError("grants")).containsText("Did you mean orders?");
    assertThat(page.getByLabel("Scope of role 1")).containsText("ordesr (no such cluster)");
    dashboardBrowser.fill("password", TEMPORARY_PASSWORD);
    page.getByLabel("Scope of role 1").selectOption("");
    page.locator("[aria-label='Role 1']").selectOption("viewer");
    dashboardBrowser.checkAccessibility("rights-chosen");
    dashboardBrowser.press("save");
    page.waitForURL("**/access");
    assertThat(page.getByText("must change password").first()).isVisible();
    assertThat(dashboardBrowser.violations()).isEmpty();

    try (DashboardBrowser other = new DashboardBrowser(system, BrowserProfile.DARK)) {
      assertReadOnly(other);
      other.open("/clusters/orders").awaitLive();
      dashboardBrowser.open("/access/users/page.viewer");
      assertThat(dashboardBrowser.violations()).isEmpty();
      dashboardBrowser.fill("confirm", "page.viewer");
      dashboardBrowser.press("delete");
      page.waitForURL("**/access");
      assertThat(page.locator("td, th").getByText("page.viewer")).hasCount(0);

      assertSignedOutAndBackIn(other);
    }
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  /** The page that was open finds out by itself, says so, and is there again afterwards. */
  private void assertSignedOutAndBackIn(DashboardBrowser other) {
    other.page().waitForURL("**/login.xhtml**");
    assertThat(other.find("#ended")).containsText("expired or was revoked");
    other.checkAccessibility("session-over");
    other.open("/");
    assertThat(other.find("#ended")).containsText("expired or was revoked");
    other.page().goBack();
    other.submitCredentials("admin", system.dashboard().program().adminPassword());
    other.page().waitForURL("**/clusters/orders");
  }

  /** As a browser without scripts would send it. */
  private void setGrants(String grants) {
    dashboardBrowser.field("grants").evaluate("(field, text) => { field.value = text; }", grants);
  }

  @Test
  void accessReviewListsPermittedUsers() {
    dashboardBrowser.signIn("/access?could=act&on=orders#could");

    assertThat(page.locator("#could")).containsText("admin");
    assertThat(page.locator("#deed")).hasValue("act");
    assertThat(page.locator("#where")).hasValue("orders");
    dashboardBrowser.checkAccessibility("who-could");
  }

  @Test
  void wallDisplayStaysSignedInAndIsReadOnly() {
    dashboardBrowser.signIn("/access/keys");
    dashboardBrowser.fill("name", "wall");
    page.getByLabel("Wall display key").check();
    dashboardBrowser.press("create");
    String secret = page.locator("#secret").innerText();
    assertThat(page.locator("main")).containsText("Sign in with the username wall");
    assertThat(page.locator("tr:has-text('wall') [data-label=Expires]")).hasText("never");
    dashboardBrowser.checkAccessibility("keys-screen");

    try (DashboardBrowser wallDisplay = new DashboardBrowser(system, BrowserProfile.DARK)) {
      wallDisplay.open("/?kiosk");
      wallDisplay.submitCredentials("wall", secret);
      wallDisplay.awaitLive();
      assertThat(wallDisplay.page().locator("#link")).containsText("Live");
      double cookieExpiry =
          wallDisplay.page().context().cookies().stream()
              .filter(cookie -> cookie.name.equals("failover_screen"))
              .findFirst()
              .orElseThrow()
              .expires;
      assertThat(Instant.ofEpochSecond((long) cookieExpiry))
          .isAfter(system.time().now().plus(Duration.ofDays(390)));
      assertThat(wallDisplay.page().navigate("/simulate").status()).isEqualTo(403);
      assertThat(wallDisplay.page().locator("main"))
          .containsText(Pattern.compile("Ask .*admin.* for the role operator"));

      dashboardBrowser.field("revoked_key").selectOption("wall");
      dashboardBrowser.fill("confirm", "wall");
      dashboardBrowser.press("revoke");
      wallDisplay.page().waitForURL("**/login.xhtml**");
      wallDisplay.open("/?kiosk");
      assertThat(wallDisplay.find("input[type=password]")).isVisible();
    }
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  private static void assertReadOnly(DashboardBrowser other) {
    Page viewerPage = other.page();
    other.open("/");
    other.submitCredentials("page.viewer", TEMPORARY_PASSWORD);
    viewerPage.waitForURL("**/account");
    assertThat(other.violations()).isEmpty();
    viewerPage.locator("[id='form:old_password']").fill(TEMPORARY_PASSWORD);
    viewerPage.locator("[id='form:password']").fill(PASSWORD);
    viewerPage.locator("[id='form:again']").fill(PASSWORD);
    viewerPage.locator("[id='form:change']").click();
    viewerPage.waitForURL("**/login.xhtml**");
    assertThat(viewerPage.locator("#ended")).containsText("Your password was changed");
    other.submitCredentials("page.viewer", PASSWORD);

    other.open("/clusters/orders").awaitLive();
    assertThat(viewerPage.locator("#term")).containsText("term");
    assertThat(viewerPage.locator("#actions > *")).hasCount(0);
    assertThat(viewerPage.locator(".bar nav")).not().containsText("Simulate");
    assertThat(viewerPage.locator(".bar nav")).not().containsText("Access");
    assertThat(viewerPage.navigate("/simulate").status()).isEqualTo(403);
    assertThat(viewerPage.locator("h1")).containsText("Access denied");
    assertThat(other.violations()).isEmpty();
    assertThat(other.errors()).isEmpty();
  }
}
