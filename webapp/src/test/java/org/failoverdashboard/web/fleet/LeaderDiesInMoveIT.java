package org.failoverdashboard.web.fleet;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.time.Duration;
import java.util.regex.Pattern;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.DashboardClient.Answer;
import org.failoverdashboard.web.page.Chromium;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Somebody watches a region being emptied, and the leader's process is killed meanwhile. */
@Tag("long")
@Tag("fault")
final class LeaderDiesInMoveIT extends FleetTestBase {
  /** Until a killed observer runs again, or an old primary was copied, on a busy machine. */
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final Chromium chromium = new Chromium();
  private String region = "";

  @BeforeEach
  void begin() {
    PlaywrightAssertions.setDefaultAssertionTimeout(LIMIT.toMillis());
    region = fleet.orders().primary().orElseThrow().region();
  }

  @AfterEach
  @Override
  void leaveWhole() {
    holdWhatIsOrdered(false);
    chromium.close();
    fleet.heal();
    Answer back =
        fleet
            .leader()
            .client()
            .send("POST", "/api/v1/regions/" + region + "/return", "{\"reason\": \"it is over\"}");
    if (back.status() < 300) {
      String move = "/api/v1/moves/" + back.body().path("move").path("id").asText();
      Eventually.holds(
          "the way home",
          LIMIT,
          () -> fleet.leader().get(move).path("move").path("ended_at").isTextual());
    }
  }

  @Test
  void itsPageGoesOnAtAnyObserver() {
    FleetInstance leader = fleet.leader();
    Page atLeader = leader.open(chromium, "/regions/" + region);
    // The leader is held in the middle for a moment only: nothing moves before both pages are
    // there.
    holdWhatIsOrdered(true);
    atLeader.locator("[data-do=evacuate]").click();
    Locator dialog = atLeader.locator("dialog[data-order=evacuate]");
    dialog.locator("[name=reason]").fill("new racks");
    dialog.locator("[type=submit]").click();
    atLeader.waitForURL("**/moves/*");
    assertThat(atLeader.locator("#badges")).containsText("Paused");
    holdWhatIsOrdered(false);
    String move = atLeader.url().substring(atLeader.url().indexOf("/moves/"));
    Page page = fleet.observersBut(leader).getFirst().open(chromium, move);
    atLeader.evaluate("window.neverLeft = true");
    page.evaluate("window.neverLeft = true");

    try (FleetBreakpoint fleetBreakpoint = FleetBreakpoint.beforePublishing(fleet.database())) {
      page.locator("[data-do=go-on]").click();
      Eventually.holds("the leader in the middle of the switchover", LIMIT, fleetBreakpoint::held);

      leader.liberty().kill();
      fleetBreakpoint.turnBack();
    }

    assertDone(page);
    leader.liberty().start();
    assertDone(atLeader);
  }

  private void holdWhatIsOrdered(boolean held) {
    fleet
        .database()
        .execute(
            FleetControlDatabase.NAME, "alter table region_move alter held set default " + held);
  }

  private static void assertDone(Page page) {
    assertThat(page.locator("#badges")).containsText("Completed");
    Locator orders = page.locator("#clusters tr[data-cluster=" + InstanceFleet.ORDERS + "]");
    assertThat(orders).hasAttribute("data-state", "MOVED");
    assertThat(orders.locator("[data-label='Outage']")).containsText(Pattern.compile("\\d m?s"));
    assertThat(page.evaluate("window.neverLeft")).as("without a reload").isEqualTo(true);
  }
}
