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

/** The leader's process is killed while a user watches an evacuation in the browser. */
@Tag("instances")
@Tag("fault")
final class LeaderDiesInMoveIT extends FleetTestBase {
  /**
   * Long enough for a killed instance to restart or a former primary to be rebuilt on a busy
   * machine.
   */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final Chromium chromium = new Chromium();
  private String region = "";

  @BeforeEach
  void setUp() {
    PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());
    region = fleet.orders().primary().orElseThrow().region();
  }

  @AfterEach
  @Override
  void leaveWhole() {
    setNewMovesPaused(false);
    chromium.close();
    fleet.heal();
    Answer failbackResponse =
        fleet
            .awaitLeader()
            .client()
            .send("POST", "/api/v1/regions/" + region + "/return", "{\"reason\": \"it is over\"}");
    if (failbackResponse.status() < 300) {
      String movePath = "/api/v1/moves/" + failbackResponse.body().path("move").path("id").asText();
      Eventually.holds(
          "the way home",
          TIMEOUT,
          () -> fleet.awaitLeader().get(movePath).path("move").path("ended_at").isTextual());
      // The move ends before the former primary has rejoined.
      fleet.awaitHealthy();
    }
  }

  @Test
  void regionMovePageKeepsWorkingOnAnotherInstanceAfterLeaderDies() {
    FleetInstance leader = fleet.awaitLeader();
    Page leaderPage = leader.openPage(chromium, "/regions/" + region);
    // The leader is held in the middle for a moment only: nothing moves before both pages are
    // there.
    setNewMovesPaused(true);
    leaderPage.locator("[data-do=evacuate]").click();
    Locator dialog = leaderPage.locator("dialog[data-order=evacuate]");
    dialog.locator("[name=reason]").fill("new racks");
    dialog.locator("[type=submit]").click();
    leaderPage.waitForURL("**/moves/*");
    assertThat(leaderPage.locator("#badges")).containsText("Paused");
    setNewMovesPaused(false);
    String movePath = leaderPage.url().substring(leaderPage.url().indexOf("/moves/"));
    Page page = fleet.instancesExcept(leader).getFirst().openPage(chromium, movePath);
    leaderPage.evaluate("window.neverLeft = true");
    page.evaluate("window.neverLeft = true");

    try (FleetBreakpoint fleetBreakpoint = FleetBreakpoint.beforePublishing(fleet.database())) {
      page.locator("[data-do=resume]").click();
      Eventually.holds(
          "the leader in the middle of the switchover", TIMEOUT, fleetBreakpoint::isHit);

      leader.liberty().kill();
      fleetBreakpoint.abortWaiter();
    }

    assertDone(page);
    leader.liberty().start();
    assertDone(leaderPage);
  }

  private void setNewMovesPaused(boolean paused) {
    fleet
        .database()
        .execute(
            FleetControlDatabase.NAME, "alter table region_move alter held set default " + paused);
  }

  private static void assertDone(Page page) {
    assertThat(page.locator("#badges")).containsText("Completed");
    Locator ordersRow = page.locator("#clusters tr[data-cluster=" + InstanceFleet.ORDERS + "]");
    assertThat(ordersRow).hasAttribute("data-state", "MOVED");
    assertThat(ordersRow.locator("[data-label='Outage']")).containsText(Pattern.compile("\\d m?s"));
    assertThat(page.evaluate("window.neverLeft")).as("without a reload").isEqualTo(true);
  }
}
