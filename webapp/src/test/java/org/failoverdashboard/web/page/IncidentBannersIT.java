package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that urgent incidents stay visible when there are many. */
@Tag("pages")
final class IncidentBannersIT extends BrowserTestBase {
  private final IncidentMessageFixture messageFixture =
      new IncidentMessageFixture(client.get("/api/v1/status"), system.time().now());

  @Test
  void blockedIncidentsSortAboveNewerOnes() {
    messageFixture
        .addIncidents(1, "BLOCKED")
        .addIncidents(1, "RUNNING")
        .addIncidents(7, "RESOLVED");
    openWithFakeSocket();

    Locator banners = dashboardBrowser.find("#incidents article");
    assertThat(banners).hasCount(5);
    assertThat(banners.first()).containsText("Action required");
    assertThat(banners.nth(1)).containsText("Active");
    dashboardBrowser.checkAccessibility("overview-trouble");
    dashboardBrowser.find("#incidents > p a").click();
    assertThat(dashboardBrowser.page()).hasURL(Pattern.compile(".*/incidents"));
    assertThat(dashboardBrowser.find("#list tr").first()).containsText("Action required");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void overflowLinkCountsHiddenBlockedIncidents() {
    messageFixture.addIncidents(7, "BLOCKED").addIncidents(1, "RUNNING");
    openWithFakeSocket();

    assertThat(dashboardBrowser.find("#incidents > p a"))
        .hasText("and 3 more incidents, 2 of them waiting for an operator");
  }

  @Test
  void frozenPageAnnouncesNewIncidents() {
    FakeLiveSocket fakeLiveSocket = openWithFakeSocket();
    dashboardBrowser.page().keyboard().press("f");
    assertThat(dashboardBrowser.find("#link")).containsText("Frozen");

    fakeLiveSocket.push(messageFixture.incidentMessage("RUNNING"));
    fakeLiveSocket.push(messageFixture.incidentMessage("BLOCKED"));

    assertThat(dashboardBrowser.find("#begun")).containsText("2 incidents started");
    assertThat(dashboardBrowser.page()).hasTitle(Pattern.compile("\\(2\\) .*"));
    assertThat(dashboardBrowser.find("#incidents article")).hasCount(0);
    assertThat(dashboardBrowser.violations()).isEmpty();
    dashboardBrowser.find("#begun button").click();
    assertThat(dashboardBrowser.find("#incidents article")).hasCount(2);
    assertThat(dashboardBrowser.find("#begun")).hasCount(0);
  }

  @Test
  void simulatedFaultsAreLabeledEverywhere() {
    messageFixture.addSimulatedOutage();
    openWithFakeSocket();
    String region = messageFixture.firstRegion();
    dashboardBrowser.open("/?text=" + region);

    assertThat(dashboardBrowser.find("#headline")).containsText("Writes work");
    Locator cell = dashboardBrowser.find(".cell[data-region='" + region + "']");
    assertThat(cell).hasClass(Pattern.compile(".*simulated.*"));
    assertThat(cell).containsText("simulated outage");
    assertThat(dashboardBrowser.find("#regions-wrong"))
        .containsText(region + " (simulated outage)");
    dashboardBrowser.checkAccessibility("overview-simulated");

    dashboardBrowser.open("/regions/" + region);
    assertThat(dashboardBrowser.find("#badges")).containsText("Simulated outage");
  }

  private FakeLiveSocket openWithFakeSocket() {
    dashboardBrowser.signIn("/account").awaitLive();
    FakeLiveSocket fakeLiveSocket = new FakeLiveSocket(dashboardBrowser, messageFixture::snapshot);
    dashboardBrowser.open("/").awaitLive();
    return fakeLiveSocket;
  }
}
