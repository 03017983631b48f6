package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.page.DashboardBrowser.respond;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.SelectOption;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.web.system.AdminRestClient;
import org.failoverdashboard.web.system.RunningSystem;
import org.failoverdashboard.web.system.WebhookInbox;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests channel setup, routing, acknowledgment and silences using only the keyboard. */
@Tag("alerts")
final class AlertsPageIT {
  private static final String ALERTS =
      """
      {"open": [
         {"id": "0194f7a0-0000-7000-8000-000000000001", "key": "orders/primary-lost", "subject": "orders",
          "kind": "primary-lost", "severity": "CRITICAL", "cluster": "orders", "region": "eu-central-1", "tags": [],
          "summary": "The primary <b>orders-1</b> is lost, and nobody takes writes", "acknowledged": null,
          "remedy": "Usually a standby takes over. Where none may, <i>failover-refused</i> says why.",
          "opened_at": "2026-12-20T03:00:00Z", "resolved_at": null,
          "told": [{"channel": "on-call", "notice": "0194f7a0-0000-7000-8000-000000000009",
                    "first_at": "2026-12-20T03:00:05Z", "last_at": "2026-12-20T07:00:05Z", "over": false}]},
         {"id": "0194f7a0-0000-7000-8000-000000000002", "key": "catalog/lag", "subject": "catalog",
          "kind": "lag", "severity": "WARNING", "cluster": "catalog", "region": "us-west-2", "tags": [],
          "summary": "The standby catalog-2 is 7 min behind", "opened_at": "2026-12-20T02:00:00Z",
          "acknowledged": {"by": "ann", "at": "2026-12-20T02:10:00Z", "reason": "the disk is slow"},
          "resolved_at": null, "told": []},
         {"id": "0194f7a0-0000-7000-8000-000000000004", "key": "observer two/observer-lost", "subject": "observer two",
          "kind": "observer-lost", "severity": "WARNING", "cluster": null, "region": null, "tags": [],
          "summary": "The observer two is gone", "opened_at": "2026-12-20T02:00:00Z", "acknowledged": null,
          "resolved_at": null, "told": []}],
       "ended": [{"id": "0194f7a0-0000-7000-8000-000000000005", "severity": "WARNING", "cluster": "orders",
          "summary": "The standby orders-2 is 2 min behind", "told": [],
          "opened_at": "2026-12-19T02:00:00Z", "resolved_at": "2026-12-19T02:04:00Z"}],
       "silences": [{"id": "0194f7a0-0000-7000-8000-000000000003", "by": "bob", "reason": "a new rack",
          "begins_at": "2026-12-20T02:00:00Z", "ends_at": "2026-12-21T02:00:00Z",
          "matching": {"clusters": [], "regions": ["ap-southeast-2"], "tags": [], "kinds": [], "severities": []}}]}
      """;

  private final RunningSystem system = RunningSystem.get();
  private final List<String> requestBodies = new CopyOnWriteArrayList<>();

  /** What a failed test leaves would fail the next one. */
  @AfterEach
  void cleanUp() throws IOException, InterruptedException {
    AdminRestClient adminRestClient = new AdminRestClient(system.dashboard().program());
    adminRestClient.put("/alerting/routes", "0", "[]");
    adminRestClient.delete("/alerting/channels/alerts", "0");
    adminRestClient.delete("/alerting/channels/lead", "0");
  }

  @ParameterizedTest
  @EnumSource(names = {"LIGHT", "PHONE"})
  void managesChannelsRoutesAndAlertsByKeyboard(BrowserProfile browserProfile) {
    try (WebhookInbox inbox = WebhookInbox.open();
        DashboardBrowser dashboardBrowser = new DashboardBrowser(system, browserProfile)) {
      Page page = dashboardBrowser.page();
      page.route("**/api/v1/alerts", route -> respond(route, ALERTS));
      page.route("**/api/v1/alerts/*/acknowledge", this::recordRequest);
      page.route("**/api/v1/alerting/silences", this::recordRequest);
      dashboardBrowser.signIn("/alerts").awaitLive();
      assertThat(dashboardBrowser.find("#no-channels")).isVisible();
      page.getByText("Alert settings").press("Enter");

      dashboardBrowser.fill("address", inbox.address().toString());
      dashboardBrowser.field("save").press("Enter");
      assertThat(dashboardBrowser.find("table")).containsText(inbox.address().getAuthority());
      dashboardBrowser.fill("address", inbox.address() + "/another");
      dashboardBrowser.field("save").press("Enter");
      assertThat(dashboardBrowser.find("main")).containsText("enter alerts to update");
      assertThat(dashboardBrowser.find("table")).containsText(inbox.address().getAuthority());
      dashboardBrowser.field("channel").selectOption("alerts");
      dashboardBrowser.field("test").press("Enter");
      assertThat(dashboardBrowser.find("#result")).containsText("Test notification delivered");
      assertThat(inbox.requests().getFirst().event().path("version").asText()).isEqualTo("4");

      dashboardBrowser.open("/alerts").awaitLive();
      assertThat(dashboardBrowser.find("#no-channels, #form")).hasCount(0);
      assertThat(dashboardBrowser.find("#alerts"))
          .containsText("The primary <b>orders-1</b> is lost");
      assertThat(dashboardBrowser.find("#alerts")).containsText("ann acknowledged this alert at");
      assertThat(dashboardBrowser.find("#alerts")).containsText(": the disk is slow");
      assertThat(dashboardBrowser.find("#alerts")).containsText("<i>failover-refused</i> says why");
      assertThat(
              dashboardBrowser.find(
                  "#alerts [data-alert='orders/primary-lost'] time[datetime*=':05Z']"))
          .hasCount(2);
      assertThat(dashboardBrowser.find("#open-alerts")).hasText("3 open");
      dashboardBrowser.checkPage("alerts-open");
      assertThat(dashboardBrowser.find("[data-do=acknowledge]").first()).hasText("Acknowledge");
      page.waitForResponse(
          "**/acknowledge",
          () -> dashboardBrowser.find("[data-do=acknowledge]").first().press("Enter"));
      assertThat(requestBodies).containsExactly("{}");

      dashboardBrowser.find("[data-alert^='observer two'] [data-do=silence]").press("Enter");
      page.keyboard().press("Tab");
      page.keyboard().type("it moves");
      page.keyboard().press("Tab");
      page.keyboard().press("Enter");
      assertThat(dashboardBrowser.find("dialog[open]")).hasCount(0);
      assertThat(requestBodies.getLast())
          .contains("\"kinds\":[\"observer-lost\"],\"subjects\":[\"observer two\"]");

      dashboardBrowser.open("/settings/alerts").awaitLive();
      dashboardBrowser.fill("address", inbox.address() + "/lead");
      dashboardBrowser.fill("name", "lead");
      dashboardBrowser.field("save").press("Enter");
      assertThat(dashboardBrowser.find("table")).containsText("lead");
      dashboardBrowser.fill("channels", "alerts");
      dashboardBrowser.fill("kinds", "lagg");
      dashboardBrowser.field("add-route").press("Enter");
      assertThat(dashboardBrowser.find("main")).containsText("lagg is not an alert kind");
      dashboardBrowser.fill("kinds", "lag, slow");
      dashboardBrowser.fill("escalate_minutes", "15");
      dashboardBrowser.fill("escalate_to", "lead");
      dashboardBrowser.field("add-route").press("Enter");
      assertThat(dashboardBrowser.find("#routes"))
          .hasText(Pattern.compile("^[^;]*lag or slow: alerts; .*15 min, escalate to lead\\s*$"));
      dashboardBrowser.checkPage("alerts-routes");

      deleteChannel(dashboardBrowser, "lead");
      assertThat(dashboardBrowser.find("#deletion")).containsText("is used by route 1");
      dashboardBrowser.fill("kind", "lag");
      dashboardBrowser.fill("cluster", "orders");
      dashboardBrowser.field("preview").press("Enter");
      assertThat(dashboardBrowser.find("#hearers"))
          .containsText("Channels notified of lag: alerts, lead (if unacknowledged for 15 min).");
      dashboardBrowser.field("route").selectOption(new SelectOption().setIndex(1));
      dashboardBrowser.confirmAndPress("delete-route");
      assertThat(dashboardBrowser.find("#routes")).hasCount(0);
      dashboardBrowser.fill("channels", "alerts");
      dashboardBrowser.fill("clusters", "ordres");
      dashboardBrowser.field("add-route").press("Enter");
      assertThat(dashboardBrowser.find("#routes ~ .notice")).containsText("cluster ordres");
      dashboardBrowser.field("route").selectOption(new SelectOption().setIndex(1));
      dashboardBrowser.confirmAndPress("delete-route");
      assertThat(dashboardBrowser.find("#routes")).hasCount(0);
      deleteChannel(dashboardBrowser, "lead");
      dashboardBrowser.fill("kind", "no-such-kind");
      dashboardBrowser.field("preview").press("Enter");
      assertThat(dashboardBrowser.find("main")).containsText("must be an alert kind");

      deleteChannel(dashboardBrowser, "alerts");
      assertThat(dashboardBrowser.find("main")).containsText("No channels are configured");
      assertThat(dashboardBrowser.errors()).isEmpty();
    }
  }

  /** Uses a real alert, which is then acknowledged and silenced. */
  @Test
  void failingChannelShowsDeliveryError() {
    try (WebhookInbox inbox = WebhookInbox.open();
        DashboardBrowser dashboardBrowser = new DashboardBrowser(system, BrowserProfile.PHONE)) {
      inbox.queueStatus(500);
      inbox.queueStatus(500);
      dashboardBrowser.signIn("/settings/alerts").awaitLive();
      dashboardBrowser.fill("address", inbox.address().toString());
      dashboardBrowser.field("save").press("Enter");
      system.orders().primary().orElseThrow().server().killHost();

      awaitDeliveryStatus(dashboardBrowser, "The receiver returned HTTP 500");
      awaitDeliveryStatus(dashboardBrowser, "No delivery errors");
      assertThat(inbox.requests()).hasSizeGreaterThan(2);
      dashboardBrowser.open("/alerts").awaitLive();
      handleAlert(dashboardBrowser, "orders/failover");
      dashboardBrowser.open("/settings/alerts").awaitLive();
      deleteChannel(dashboardBrowser, "alerts");
      system.dashboard().awaitHealthy();
    }
  }

  /** By the keyboard alone, and as REST has it afterwards. */
  private void handleAlert(DashboardBrowser dashboardBrowser, String key) {
    String alertSelector = "[data-alert='" + key + "']";
    dashboardBrowser.find(alertSelector + " [data-do=acknowledge]").press("Enter");
    assertThat(dashboardBrowser.find(alertSelector)).containsText("You acknowledged this alert at");
    dashboardBrowser.find(alertSelector + " [data-do=silence]").press("Enter");
    dashboardBrowser.tabTo("dialog[open] [name=reason]", 2);
    dashboardBrowser.page().keyboard().type("a new host");
    dashboardBrowser.page().keyboard().press("Tab");
    dashboardBrowser.page().keyboard().press("Enter");
    assertThat(dashboardBrowser.find("[data-silence]")).containsText("by admin: a new host");
    assertThat(dashboardBrowser.scrollsHorizontally()).isFalse();

    JsonNode alerts = system.dashboard().client().get("/api/v1/alerts");
    // It is over by itself once the old primary is back.
    assertThat(Stream.of("open", "ended").flatMap(list -> alerts.path(list).valueStream()))
        .filteredOn(it -> it.path("key").asText().equals(key))
        .extracting(it -> it.at("/acknowledged/by").asText())
        .containsOnlyOnce("admin");
    assertThat(alerts.at("/silences/0/matching/clusters/0").asText()).isEqualTo("orders");
    assertThat(alerts.at("/silences/0/matching/kinds/0").asText()).isEqualTo("failover");
    dashboardBrowser.find("[data-do=end-silence]").press("Enter");
    assertThat(dashboardBrowser.find("[data-silence]")).hasCount(0);
  }

  private static void deleteChannel(DashboardBrowser dashboardBrowser, String name) {
    dashboardBrowser.field("deleted_channel").selectOption(name);
    dashboardBrowser.fill("confirm", name);
    dashboardBrowser.press("delete");
  }

  private void awaitDeliveryStatus(DashboardBrowser dashboardBrowser, String status) {
    Eventually.holds(
        status,
        () -> {
          dashboardBrowser.page().reload();
          return dashboardBrowser.find("td[data-label='Status']").textContent().equals(status);
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"DARK", "PHONE"})
  void clusterPageShowsOnlyItsOwnAlerts(BrowserProfile browserProfile) {
    try (DashboardBrowser dashboardBrowser = new DashboardBrowser(system, browserProfile)) {
      Page page = dashboardBrowser.page();
      page.route("**/api/v1/alerts", route -> respond(route, ALERTS));
      page.route("**/api/v1/alerts/*/acknowledge", this::recordRequest);
      dashboardBrowser.signIn("/clusters/orders").awaitLive();

      assertThat(dashboardBrowser.find("#alerts h2")).hasText("1 open alert");
      assertThat(dashboardBrowser.find("#alerts"))
          .containsText("The primary <b>orders-1</b> is lost");
      dashboardBrowser.checkPage("alerts-cluster");
      page.waitForResponse(
          "**/acknowledge",
          () -> dashboardBrowser.find("[data-do=acknowledge]").first().press("Enter"));
      assertThat(requestBodies).containsExactly("{}");
      assertThat(dashboardBrowser.errors()).isEmpty();
    }
  }

  private void recordRequest(Route route) {
    requestBodies.add(route.request().postData());
    respond(route, "{}");
  }
}
