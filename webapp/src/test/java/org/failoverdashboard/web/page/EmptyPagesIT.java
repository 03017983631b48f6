package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that empty states suggest a next step. */
@Tag("pages")
final class EmptyPagesIT extends BrowserTestBase {
  @Test
  void emptyOverviewShowsSetupChecklist() {
    dashboardBrowser.signIn("/incidents").awaitLive();
    String emptySnapshot = emptySnapshot();
    dashboardBrowser.page().routeWebSocket("**/ws/v1/live**", route -> route.send(emptySnapshot));
    dashboardBrowser.open("/").awaitLive();

    assertThat(dashboardBrowser.find("#setup li:visible")).hasCount(4);
    assertThat(dashboardBrowser.find("#map")).isHidden();
    dashboardBrowser.checkAccessibility("overview-empty");
    for (String next : List.of("Discover a cluster", "import an inventory", "enter one manually")) {
      dashboardBrowser.open("/").awaitLive();
      dashboardBrowser.find("#setup a:text-is('" + next + "')").click();
      assertThat(dashboardBrowser.find("[id='form']")).isVisible();
    }
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  @Test
  void filterWithoutMatchesSuggestsReset() {
    dashboardBrowser.signIn("/?text=nothing-like-it").awaitLive();

    assertThat(dashboardBrowser.find("#no-region")).containsText("Reset the filter to see all");
    assertThat(dashboardBrowser.find("#clusters-rest")).containsText("Reset the filter to see all");
    dashboardBrowser.open("/audit?text=nothing-like-it");
    assertThat(dashboardBrowser.find("main .nothing")).isVisible();
  }

  /** What the WebSocket says first where nothing is declared. */
  private String emptySnapshot() {
    JsonNode status = client.get("/api/v1/status");
    ObjectNode message = status.deepCopy();
    message.put("type", "snapshot").put("epoch", "empty").put("seq", 1);
    message.put("at", system.time().now().toString());
    for (String list : List.of("regions", "clusters", "incidents", "events", "instances")) {
      message.putArray(list);
    }
    return message.toString();
  }
}
