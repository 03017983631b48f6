package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.failoverdashboard.web.fleet.Await;
import org.failoverdashboard.web.system.Inbox;
import org.failoverdashboard.web.system.Rest;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests channel setup, routing, acknowledgment and silences using only the keyboard. */
@Tag("long")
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
       "ended": [],
       "silences": [{"id": "0194f7a0-0000-7000-8000-000000000003", "by": "bob", "reason": "a new rack",
          "begins_at": "2026-12-20T02:00:00Z", "ends_at": "2026-12-21T02:00:00Z",
          "matching": {"clusters": [], "regions": ["ap-southeast-2"], "tags": [], "kinds": [], "severities": []}}]}
      """;

  private final RunningSystem system = RunningSystem.get();
  private final List<String> sent = new CopyOnWriteArrayList<>();

  /** What a failed test leaves would fail the next one. */
  @AfterEach
  void forget() throws IOException, InterruptedException {
    Rest rest = new Rest(system.program().program());
    rest.put("/alerting/routes", "0", "[]");
    rest.delete("/alerting/channels/alerts", "0");
    rest.delete("/alerting/channels/lead", "0");
  }

  @ParameterizedTest
  @EnumSource(names = {"LIGHT", "PHONE"})
  void managesChannelsRoutesAndAlertsByKeyboard(Look look) {
    try (Inbox inbox = Inbox.open();
        Reader reader = new Reader(system, look)) {
      Page page = reader.page();
      page.route("**/api/v1/alerts", route -> answer(route, ALERTS));
      page.route("**/api/v1/alerts/*/acknowledge", this::take);
      page.route("**/api/v1/alerting/silences", this::take);
      reader.signIn("/alerts").awaitLive();

      reader.fill("address", inbox.address().toString());
      reader.field("save").press("Enter");
      assertThat(reader.find("table")).containsText(inbox.address().getAuthority());
      reader.fill("address", inbox.address() + "/another");
      reader.field("save").press("Enter");
      assertThat(reader.find("main")).containsText("enter alerts to update the existing channel");
      assertThat(reader.find("table")).containsText(inbox.address().getAuthority());
      reader.field("channel").selectOption("alerts");
      reader.field("test").press("Enter");
      assertThat(reader.find("#tried")).containsText("Test notification delivered");
      assertThat(inbox.letters().getFirst().event().path("version").asText()).isEqualTo("4");

      assertThat(reader.find("#alerts")).containsText("The primary <b>orders-1</b> is lost");
      assertThat(reader.find("#alerts")).containsText("ann acknowledged this alert at");
      assertThat(reader.find("#alerts")).containsText(": the disk is slow");
      assertThat(reader.find("#alerts")).containsText("<i>failover-refused</i> says why");
      assertThat(reader.find("#alerts [data-alert='orders/primary-lost'] time[datetime*=':05Z']"))
          .hasCount(2);
      assertThat(reader.find("#open-alerts")).hasText("3 open");
      reader.screenshot("alerts-open");
      assertThat(reader.violations()).isEmpty();
      assertThat(reader.scrollsSideways()).isFalse();
      assertThat(reader.find("[data-do=acknowledge]").first()).hasText("Acknowledge");
      page.waitForResponse(
          "**/acknowledge", () -> reader.find("[data-do=acknowledge]").first().press("Enter"));
      assertThat(sent).containsExactly("{}");

      reader.find("[data-alert^='observer two'] [data-do=silence]").press("Enter");
      page.keyboard().press("Tab");
      page.keyboard().type("it moves");
      page.keyboard().press("Tab");
      page.keyboard().press("Enter");
      assertThat(reader.find("dialog[open]")).hasCount(0);
      assertThat(sent.getLast())
          .contains("\"kinds\":[\"observer-lost\"],\"subjects\":[\"observer two\"]");

      reader.fill("address", inbox.address() + "/lead");
      reader.fill("name", "lead");
      reader.field("save").press("Enter");
      assertThat(reader.find("table")).containsText("lead");
      reader.fill("channels", "alerts");
      reader.fill("kinds", "lagg");
      reader.field("add-route").press("Enter");
      assertThat(reader.find("main")).containsText("lagg is not an alert kind");
      reader.fill("kinds", "lag, slow");
      reader.fill("escalate_minutes", "15");
      reader.fill("escalate_to", "lead");
      reader.field("add-route").press("Enter");
      assertThat(reader.find("#routes"))
          .hasText(
              "Alerts of kind lag or slow: alerts; if unacknowledged for 15 min, escalate"
                  + " to lead");
      reader.screenshot("alerts-routes");
      assertThat(reader.violations()).isEmpty();
      assertThat(reader.scrollsSideways()).isFalse();

      reader.fill("kind", "lag");
      reader.fill("cluster", "orders");
      reader.field("preview").press("Enter");
      assertThat(reader.find("#hearers"))
          .containsText("Channels notified of lag: alerts, lead (if unacknowledged for 15 min).");
      reader.field("route").selectOption("1");
      reader.field("delete-route").press("Enter");
      assertThat(reader.find("#routes")).hasCount(0);
      reader.field("channel").selectOption("lead");
      reader.press("delete");
      reader.fill("kind", "no-such-kind");
      reader.field("preview").press("Enter");
      assertThat(reader.find("main")).containsText("must be an alert kind from docs/alerts.md");

      reader.field("channel").selectOption("alerts");
      reader.press("delete");
      assertThat(reader.find("main")).containsText("No channels are configured");
      assertThat(reader.errors()).isEmpty();
    }
  }

  /** Uses a real alert, which is then acknowledged and silenced. */
  @Test
  void failingChannelShowsDeliveryError() {
    try (Inbox inbox = Inbox.open();
        Reader reader = new Reader(system, Look.PHONE)) {
      inbox.answerNext(500);
      inbox.answerNext(500);
      reader.signIn("/alerts").awaitLive();
      reader.fill("address", inbox.address().toString());
      reader.field("save").press("Enter");
      system.orders().primary().orElseThrow().server().killHost();

      awaitThatItGoes(reader, "The receiver returned HTTP 500");
      awaitThatItGoes(reader, "No delivery errors");
      assertThat(inbox.letters()).hasSizeGreaterThan(2);
      lookAfter(reader, "orders/failover");
      reader.field("channel").selectOption("alerts");
      reader.press("delete");
      system.program().awaitHealthy();
    }
  }

  /** By the keyboard alone, and as REST has it afterwards. */
  private void lookAfter(Reader reader, String key) {
    String alert = "[data-alert='" + key + "']";
    reader.find(alert + " [data-do=acknowledge]").press("Enter");
    assertThat(reader.find(alert)).containsText("You acknowledged this alert at");
    reader.find(alert + " [data-do=silence]").press("Enter");
    reader.page().keyboard().press("Tab");
    reader.page().keyboard().type("a new host");
    reader.page().keyboard().press("Tab");
    reader.page().keyboard().press("Enter");
    assertThat(reader.find("[data-silence]")).containsText("by admin: a new host");
    assertThat(reader.scrollsSideways()).isFalse();

    JsonNode known = system.program().client().get("/api/v1/alerts");
    // It is over by itself once the old primary is back.
    assertThat(Stream.of("open", "ended").flatMap(list -> known.path(list).valueStream()))
        .filteredOn(it -> it.path("key").asText().equals(key))
        .extracting(it -> it.at("/acknowledged/by").asText())
        .containsOnlyOnce("admin");
    assertThat(known.at("/silences/0/matching/clusters/0").asText()).isEqualTo("orders");
    assertThat(known.at("/silences/0/matching/kinds/0").asText()).isEqualTo("failover");
    reader.find("[data-do=end-silence]").press("Enter");
    assertThat(reader.find("[data-silence]")).hasCount(0);
  }

  private void awaitThatItGoes(Reader reader, String how) {
    new Await(system.time())
        .until(
            how,
            () -> {
              reader.page().reload();
              return reader.find("td[data-label='Status']").textContent().equals(how);
            });
  }

  @ParameterizedTest
  @EnumSource(names = {"DARK", "PHONE"})
  void clusterPageShowsOnlyItsOwnAlerts(Look look) {
    try (Reader reader = new Reader(system, look)) {
      Page page = reader.page();
      page.route("**/api/v1/alerts", route -> answer(route, ALERTS));
      page.route("**/api/v1/alerts/*/acknowledge", this::take);
      reader.signIn("/clusters/orders").awaitLive();

      assertThat(reader.find("#alerts h2")).hasText("1 open alert");
      assertThat(reader.find("#alerts")).containsText("The primary <b>orders-1</b> is lost");
      reader.screenshot("alerts-cluster");
      assertThat(reader.violations()).isEmpty();
      assertThat(reader.scrollsSideways()).isFalse();
      page.waitForResponse(
          "**/acknowledge", () -> reader.find("[data-do=acknowledge]").first().press("Enter"));
      assertThat(sent).containsExactly("{}");
      assertThat(reader.errors()).isEmpty();
    }
  }

  private void take(Route route) {
    sent.add(route.request().postData());
    answer(route, "{}");
  }

  private static void answer(Route route, String json) {
    route.fulfill(
        new Route.FulfillOptions().setStatus(200).setContentType("application/json").setBody(json));
  }
}
