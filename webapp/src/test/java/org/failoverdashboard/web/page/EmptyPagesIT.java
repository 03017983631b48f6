package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that empty states suggest a next step. */
final class EmptyPagesIT extends OneReader {
  @Test
  void emptyOverviewLinksToInventoryForms() {
    reader.signIn("/incidents").awaitLive();
    String nothing = nothing();
    reader.page().routeWebSocket("**/ws/v1/live**", route -> route.send(nothing));
    reader.open("/").awaitLive();

    assertThat(reader.find("#no-region")).containsText("No regions yet");
    assertThat(reader.find("#clusters-rest")).containsText("No clusters yet");
    assertThat(reader.find("#recent")).containsText("No incidents yet");
    assertThat(reader.find("#events")).containsText("No events yet");
    reader.screenshot("overview-empty");
    assertThat(reader.violations()).isEmpty();
    for (String next : List.of("Discover one", "import an inventory", "enter one manually")) {
      reader.open("/").awaitLive();
      reader.find("#clusters-rest a:text-is('" + next + "')").click();
      assertThat(reader.find("[id='form']")).isVisible();
    }
    reader.open("/").awaitLive();
    reader.find("#no-region a").first().click();
    assertThat(reader.find("h1")).containsText("New region");
    assertThat(reader.errors()).isEmpty();
  }

  @Test
  void filterWithoutMatchesSuggestsReset() {
    reader.signIn("/?text=nothing-like-it").awaitLive();

    assertThat(reader.find("#no-region")).containsText("Reset the filter to see all");
    assertThat(reader.find("#clusters-rest")).containsText("Reset the filter to see all");
    reader.open("/audit?text=nothing-like-it");
    assertThat(reader.find("main .nothing")).isVisible();
  }

  /** What the WebSocket says first where nothing is declared. */
  private String nothing() {
    JsonNode status = system.program().client().get("/api/v1/status");
    ObjectNode message = status.deepCopy();
    message.put("type", "snapshot").put("epoch", "empty").put("seq", 1);
    message.put("at", system.time().now().toString());
    for (String list : List.of("regions", "clusters", "incidents", "events", "observers")) {
      message.putArray(list);
    }
    return message.toString();
  }
}
