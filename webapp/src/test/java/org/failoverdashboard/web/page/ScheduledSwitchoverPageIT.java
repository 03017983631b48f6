package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.regex.Pattern;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests scheduling, canceling and running a scheduled switchover. */
@Tag("slow")
final class ScheduledSwitchoverPageIT extends BrowserTestBase {
  private static final String OF_CATALOG = "/api/v1/clusters/catalog/appointments";

  private final DashboardClient client = system.program().client();

  @BeforeEach
  void beginHealthy() {
    system.program().awaitHealthy();
  }

  @Override
  void tidyUp() {
    client
        .get("/api/v1/appointments")
        .path("items")
        .valueStream()
        .filter(each -> each.path("state").asText().equals("TO_COME"))
        .forEach(each ->
            client.send(
                "POST",
                OF_CATALOG + "/" + each.path("id").asText() + "/call-off",
                "{\"reason\": \"the test is over\"}"));
    system.program().awaitHealthy();
  }

  @Test
  void scheduledSwitchoverAppearsOnOverviewAndCanBeCanceled() {
    dashboardBrowser.signIn("/clusters/catalog").awaitLive();
    dashboardBrowser.startAction("set");
    Locator dialog = page.locator("dialog[data-order=set]");
    dialog.locator("[name=at]").fill("2020-01-01T00:00");
    dialog.locator("[name=reason]").fill("a new kernel");
    dialog.locator("[type=submit]").click();
    assertThat(dialog).containsText("Choose a time in the future.");
    dashboardBrowser.inspectEverywhere("switchover-set-dialog");
    dialog.locator("[name=at]").fill(LocalDate.now(ZoneOffset.UTC).plusDays(3) + "T03:04");
    dialog.locator("[type=submit]").click();
    assertThat(dialog).isHidden();

    Locator shown = dashboardBrowser.find("[data-appointment=catalog]");
    assertThat(shown)
        .containsText(Pattern.compile("Switchover scheduled.*03:04.*admin.*a new kernel"));
    dashboardBrowser.open("/").awaitLive();
    assertThat(shown).containsText("a new kernel");
    dashboardBrowser.inspectEverywhere("switchover-set");
    assertThat(client.send("POST", OF_CATALOG, at(Duration.ofHours(1))).status()).isEqualTo(409);

    shown.locator("[data-do=call-off]").click();
    page.locator("dialog[data-order=call-off] [name=reason]").fill("no kernel yet");
    page.locator("dialog[data-order=call-off] [type=submit]").click();
    assertThat(shown).hasCount(0);
    dashboardBrowser.open("/clusters/catalog").awaitLive();
    assertThat(shown).containsText("Canceled by admin: no kernel yet");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void scheduledSwitchoverRunsOnceWhenDue() {
    LabNode before = system.catalog().primary().orElseThrow();
    JsonNode set = client.send("POST", OF_CATALOG, at(Duration.ofSeconds(5))).body();
    String path = OF_CATALOG + "/" + set.path("id").asText();

    JsonNode kept =
        system.await(
            "a switchover that was set",
            () ->
                Optional.of(client.get(path))
                    .filter(now -> now.path("state").asText().equals("KEPT")));
    String operation = "/api/v1/operations/" + kept.path("operation").asText();
    JsonNode done =
        system.await(
            "its end",
            () ->
                Optional.of(client.get(operation))
                    .filter(now ->
                        now.path("state")
                            .asText()
                            .matches("COMPLETED|REFUSED|FAILED|ABANDONED|EXPIRED")));
    assertThat(done.path("state").asText()).as(done.toString()).isEqualTo("COMPLETED");

    assertThat(done.path("new_primary").asText()).isNotEqualTo(before.name());
    assertThat(client.send("POST", path + "/call-off", "{\"reason\": \"late\"}").status())
        .isEqualTo(409);
  }

  @Test
  void blockerIsShownWithoutCancelingSwitchover() {
    JsonNode set = client.send("POST", OF_CATALOG, at(Duration.ofHours(1))).body();
    String path = OF_CATALOG + "/" + set.path("id").asText();
    client.send("POST", "/api/v1/clusters/catalog/pause", "{\"reason\": \"to see it\"}");
    try {
      JsonNode blocked =
          system.await(
              "what is in its way",
              () ->
                  Optional.of(client.get(path))
                      .filter(now -> now.path("obstacle").asText().contains("paused")));
      assertThat(blocked.path("state").asText()).isEqualTo("TO_COME");
      dashboardBrowser.signIn("/clusters/catalog").awaitLive();
      assertThat(dashboardBrowser.find("[data-obstacle=catalog]"))
          .containsText("Currently blocked");
    } finally {
      client.send("POST", "/api/v1/clusters/catalog/resume", "{\"reason\": \"it was seen\"}");
    }
  }

  private String at(Duration ahead) {
    return "{\"at\": \"%s\", \"reason\": \"a new kernel\"}"
        .formatted(system.time().now().plus(ahead));
  }
}
