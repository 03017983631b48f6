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
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests scheduling, canceling and running a scheduled switchover. */
@Tag("forms")
final class ScheduledSwitchoverPageIT extends BrowserTestBase {
  private static final String SCHEDULES_PATH = "/api/v1/clusters/catalog/scheduled-switchovers";

  @BeforeEach
  void awaitHealthy() {
    system.dashboard().awaitHealthy();
  }

  @Override
  void tidyUp() {
    client
        .get("/api/v1/scheduled-switchovers")
        .path("items")
        .valueStream()
        .filter(schedule -> schedule.path("state").asText().equals("TO_COME"))
        .forEach(schedule ->
            client.send(
                "POST",
                SCHEDULES_PATH + "/" + schedule.path("id").asText() + "/cancel",
                "{\"reason\": \"the test is over\"}"));
    system.dashboard().awaitHealthy();
  }

  @Test
  void scheduledSwitchoverAppearsOnOverviewAndCanBeCanceled() {
    dashboardBrowser.signIn("/clusters/catalog").awaitLive();
    dashboardBrowser.startAction("set");
    Locator dialog = dialog("set");
    dialog.locator("[name=at]").fill("2020-01-01T00:00");
    submitReason(dialog, "a new kernel");
    assertThat(dialog).containsText("Choose a time in the future.");
    dashboardBrowser.checkPageAtAllWidths("switchover-set-dialog");
    dialog.locator("[name=at]").fill(LocalDate.now(ZoneOffset.UTC).plusDays(3) + "T03:04");
    dialog.locator("[type=submit]").click();
    assertThat(dialog).isHidden();

    Locator scheduleNotice = dashboardBrowser.find("[data-appointment=catalog]");
    assertThat(scheduleNotice)
        .containsText(Pattern.compile("Switchover scheduled.*03:04.*admin.*a new kernel"));
    dashboardBrowser.open("/").awaitLive();
    assertThat(scheduleNotice).containsText("a new kernel");
    dashboardBrowser.checkPageAtAllWidths("switchover-set");
    assertThat(client.send("POST", SCHEDULES_PATH, scheduleJson(Duration.ofHours(1))).status())
        .isEqualTo(409);

    scheduleNotice.locator("[data-do=call-off]").click();
    submitReason(page.locator("dialog[data-order=call-off]"), "no kernel yet");
    assertThat(scheduleNotice).hasCount(0);
    dashboardBrowser.open("/clusters/catalog").awaitLive();
    assertThat(scheduleNotice).containsText("Canceled by admin: no kernel yet");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void scheduledSwitchoverRunsOnceWhenDue() {
    LabNode before = system.catalog().primary().orElseThrow();
    JsonNode scheduled =
        client.send("POST", SCHEDULES_PATH, scheduleJson(Duration.ofSeconds(5))).body();
    String path = SCHEDULES_PATH + "/" + scheduled.path("id").asText();

    JsonNode triggered =
        system.await(
            "a switchover that was set",
            () ->
                Optional.of(client.get(path))
                    .filter(now -> now.path("state").asText().equals("KEPT")));
    String operation = "/api/v1/operations/" + triggered.path("operation").asText();
    JsonNode finished =
        system.await(
            "its end",
            () ->
                Optional.of(client.get(operation))
                    .filter(now ->
                        now.path("state")
                            .asText()
                            .matches("COMPLETED|REFUSED|FAILED|ABANDONED|EXPIRED")));
    assertThat(finished.path("state").asText()).as(finished.toString()).isEqualTo("COMPLETED");

    assertThat(finished.path("new_primary").asText()).isNotEqualTo(before.name());
    assertThat(client.send("POST", path + "/cancel", "{\"reason\": \"late\"}").status())
        .isEqualTo(409);
  }

  @Test
  void blockerIsShownWithoutCancelingSwitchover() {
    JsonNode scheduled =
        client.send("POST", SCHEDULES_PATH, scheduleJson(Duration.ofHours(1))).body();
    String path = SCHEDULES_PATH + "/" + scheduled.path("id").asText();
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

  private String scheduleJson(Duration delay) {
    return "{\"at\": \"%s\", \"reason\": \"a new kernel\"}"
        .formatted(system.time().now().plus(delay));
  }
}
