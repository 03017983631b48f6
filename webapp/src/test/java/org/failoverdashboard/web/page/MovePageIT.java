package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the progress page of an evacuation of 100 clusters. */
@Tag("regions")
final class MovePageIT {
  private static final int CLUSTER_COUNT = 100;

  private final RunningSystem system = RunningSystem.get();
  private final String id = system.ensureMove();
  private final Instant requestedAt = system.time().now().minusSeconds(60);
  private final List<String> sentActions = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @EnumSource(names = {"LIGHT", "PHONE"})
  void evacuationCanBePausedResumedAndRetried(BrowserProfile browserProfile) {
    try (DashboardBrowser dashboardBrowser = new DashboardBrowser(system, browserProfile)) {
      Page page = dashboardBrowser.page();
      page.route("**/api/v1/moves/" + id + "**", this::respond);
      dashboardBrowser.signIn("/moves/" + id).awaitLive();

      assertThat(dashboardBrowser.find("#clusters tbody tr")).hasCount(CLUSTER_COUNT);
      assertThat(dashboardBrowser.find("#figures")).containsText("60 of 100");
      assertThat(row(dashboardBrowser, 1))
          .containsText("its primary failed and was replaced: it is dead");
      assertThat(row(dashboardBrowser, 2)).containsText("c002-b has no way");
      assertThat(row(dashboardBrowser, 70)).containsText("another operation is pending or running");
      assertThat(row(dashboardBrowser, 0).locator(".course .outage")).hasCount(1);
      assertThat(row(dashboardBrowser, 99).locator(".course .outage")).hasCount(0);
      dashboardBrowser.checkPage("move-of-a-hundred");

      dashboardBrowser.find("[data-do=pause]").dblclick();
      assertThat(dashboardBrowser.find("#badges")).containsText("Paused");
      dashboardBrowser.find("[data-do=resume]").focus();
      page.keyboard().press("Enter");
      assertThat(dashboardBrowser.find("#badges")).containsText("In progress");
      assertThat(sentActions).containsExactly("pause", "resume");

      sentActions.add("end");
      assertThat(dashboardBrowser.find("#badges")).containsText("Incomplete");
      assertThat(dashboardBrowser.find("#figures")).containsText("Longest outage");
      dashboardBrowser.checkPage("move-of-a-hundred-ended");
      page.evaluate("window.print = () => { window.printed = true; }");
      dashboardBrowser.find("[data-do=print]").click();
      assertThat(page.evaluate("window.printed")).isEqualTo(true);
      dashboardBrowser.find("[data-do=retry]").click();
      assertThat(sentActions).doesNotContain("retry");
      dashboardBrowser.checkPage("move-confirmation");
      dashboardBrowser.find("dialog[open] [type=submit]").dblclick();
      assertThat(dashboardBrowser.find("#badges")).containsText("In progress");
      assertThat(sentActions).containsOnlyOnce("retry");
      assertThat(dashboardBrowser.errors()).isEmpty();
    }
  }

  private static Locator row(DashboardBrowser dashboardBrowser, int number) {
    return dashboardBrowser.find("tr[data-cluster=" + clusterName(number) + "]");
  }

  private void respond(Route route) {
    if (route.request().method().equals("POST")) {
      String url = route.request().url();
      sentActions.add(url.substring(url.lastIndexOf('/') + 1));
    }
    DashboardBrowser.respond(route, moveJson());
  }

  private String moveJson() {
    String last = sentActions.isEmpty() ? "" : sentActions.getLast();
    boolean ended = last.equals("end");
    String state = ended ? "LEFT_BEHIND" : last.equals("pause") ? "HELD" : "MOVING";
    return """
    {"move": {"id": "%s", "kind": "EVACUATE", "place": "eu-west-1", "regions": ["eu-west-1"],
       "reason": "new racks", "ordered_by": {"kind": "person", "name": "ann"}, "ordered_at": "%s",
       "state": "%s", "held": %s, "closed": true, "ended_at": %s, "clusters": [%s]},
     "moved": 60, "left": 1, "longest_ms": 340, "last_writable_ms": 59340, "outages": [%s]}
    """
        .formatted(
            id,
            requestedAt,
            state,
            last.equals("pause"),
            ended ? "\"" + requestedAt.plusSeconds(61) + "\"" : "null",
            joinItems(CLUSTER_COUNT, this::clusterJson),
            joinItems(61, this::outageJson));
  }

  private static String joinItems(int count, IntFunction<String> itemJson) {
    return IntStream.range(0, count).mapToObj(itemJson).collect(Collectors.joining(",\n"));
  }

  private static String clusterName(int number) {
    return "c%03d".formatted(number);
  }

  private String clusterJson(int number) {
    String name = clusterName(number);
    String state =
        number == 2 ? "LEFT" : number < 61 ? "MOVED" : number < 64 ? "MOVING" : "WAITING";
    String reason =
        switch (number) {
          case 1 -> "\"its primary failed and was replaced: it is dead\"";
          case 2 -> "\"c002-b has no way to its primary\"";
          case 70 -> "\"another operation is pending or running\"";
          default -> number < 61 ? "\"" + name + "-b becomes the primary\"" : "null";
        };
    return """
    {"cluster": "%s", "state": "%s", "home": "%s-a", "primary": "%s", "operation": null, "incident": null,
     "begun_at": %s, "ended_at": %s, "said": %s, "replaced": %s}
    """
        .formatted(
            name,
            state,
            name,
            name + (state.equals("MOVED") ? "-b" : "-a"),
            number < 64 ? "\"" + requestedAt.plusSeconds(number) + "\"" : "null",
            number < 61 ? "\"" + requestedAt.plusSeconds(number + 3) + "\"" : "null",
            reason,
            number == 1);
  }

  private String outageJson(int number) {
    return "{\"cluster\": \"%s\", \"rto_ms\": %d, \"rpo_bytes\": 0, \"writable_at\": \"%s\"}"
        .formatted(
            clusterName(number), 280 + number, requestedAt.plusSeconds(number).plusMillis(600));
  }
}
