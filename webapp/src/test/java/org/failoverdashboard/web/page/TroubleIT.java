package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What must not be overlooked when much happens at once. */
@Tag("slow")
final class TroubleIT extends OneReader {
  private final Trouble trouble =
      new Trouble(system.program().client().get("/api/v1/status"), system.time().now());

  @Test
  void whatNeedsAnOperatorStandsAboveWhatEndedHoweverMuchIsNewer() {
    trouble.incidents(1, "BLOCKED").incidents(1, "RUNNING").incidents(7, "RESOLVED");
    told();

    Locator banners = reader.find("#incidents article");
    assertThat(banners).hasCount(5);
    assertThat(banners.first()).containsText("Needs an operator");
    assertThat(banners.nth(1)).containsText("Running");
    reader.screenshot("overview-trouble");
    assertThat(reader.violations()).isEmpty();
    reader.find("#incidents > p a").click();
    assertThat(reader.page()).hasURL(Pattern.compile(".*/incidents"));
    assertThat(reader.find("#list tr").first()).containsText("Needs an operator");
    assertThat(reader.errors()).isEmpty();
  }

  @Test
  void whatWaitsForAnOperatorIsCountedWhereThereIsNoRoomForAll() {
    trouble.incidents(7, "BLOCKED").incidents(1, "RUNNING");
    told();

    assertThat(reader.find("#incidents > p a"))
        .hasText("and 3 more incidents, 2 of them waiting for an operator");
  }

  @Test
  void aFrozenPageSaysThatIncidentsBegan() {
    Told told = told();
    reader.page().keyboard().press("f");
    assertThat(reader.find("#link")).containsText("Frozen");

    told.push(trouble.begun("RUNNING"));
    told.push(trouble.begun("BLOCKED"));

    assertThat(reader.find("#begun")).containsText("2 incidents began since.");
    assertThat(reader.page()).hasTitle(Pattern.compile("\\(2\\) .*"));
    assertThat(reader.find("#incidents article")).hasCount(0);
    assertThat(reader.violations()).isEmpty();
    reader.find("#begun button").click();
    assertThat(reader.find("#incidents article")).hasCount(2);
    assertThat(reader.find("#begun")).hasCount(0);
  }

  @Test
  void whatIsOnlySimulatedIsMarkedWhereverItIsCountedOrDrawn() {
    trouble.simulatedOutage();
    told();
    String region = trouble.firstRegion();

    Locator down = reader.find("#counters [data-key='Nodes down']");
    assertThat(down).containsText("1 simulated");
    assertThat(down).not().hasClass(Pattern.compile(".*count-failed.*"));
    Locator cell = reader.find(".cell[data-region='" + region + "']");
    assertThat(cell).hasClass(Pattern.compile(".*simulated.*"));
    assertThat(cell).containsText("simulated outage");
    assertThat(reader.find("#regions-wrong")).containsText(region + " (simulated outage)");
    reader.screenshot("overview-simulated");
    assertThat(reader.violations()).isEmpty();

    reader.open("/regions/" + region);
    assertThat(reader.find("#badges")).containsText("Simulated outage");
  }

  private Told told() {
    reader.signIn("/account").awaitLive();
    Told told = new Told(reader, trouble::snapshot);
    reader.open("/").awaitLive();
    return told;
  }
}
