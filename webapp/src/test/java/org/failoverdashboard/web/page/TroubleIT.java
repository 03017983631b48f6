package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that urgent incidents stay visible when there are many. */
@Tag("slow")
final class TroubleIT extends OneReader {
  private final Trouble trouble =
      new Trouble(system.program().client().get("/api/v1/status"), system.time().now());

  @Test
  void blockedIncidentsSortAboveNewerOnes() {
    trouble.incidents(1, "BLOCKED").incidents(1, "RUNNING").incidents(7, "RESOLVED");
    told();

    Locator banners = reader.find("#incidents article");
    assertThat(banners).hasCount(5);
    assertThat(banners.first()).containsText("Action required");
    assertThat(banners.nth(1)).containsText("Active");
    reader.screenshot("overview-trouble");
    assertThat(reader.violations()).isEmpty();
    reader.find("#incidents > p a").click();
    assertThat(reader.page()).hasURL(Pattern.compile(".*/incidents"));
    assertThat(reader.find("#list tr").first()).containsText("Action required");
    assertThat(reader.errors()).isEmpty();
  }

  @Test
  void overflowCountsBlockedIncidents() {
    trouble.incidents(7, "BLOCKED").incidents(1, "RUNNING");
    told();

    assertThat(reader.find("#incidents > p a"))
        .hasText("and 3 more incidents, 2 of them waiting for an operator");
  }

  @Test
  void frozenPageAnnouncesNewIncidents() {
    Told told = told();
    reader.page().keyboard().press("f");
    assertThat(reader.find("#link")).containsText("Frozen");

    told.push(trouble.begun("RUNNING"));
    told.push(trouble.begun("BLOCKED"));

    assertThat(reader.find("#begun"))
        .containsText("2 incidents started since the page was frozen.");
    assertThat(reader.page()).hasTitle(Pattern.compile("\\(2\\) .*"));
    assertThat(reader.find("#incidents article")).hasCount(0);
    assertThat(reader.violations()).isEmpty();
    reader.find("#begun button").click();
    assertThat(reader.find("#incidents article")).hasCount(2);
    assertThat(reader.find("#begun")).hasCount(0);
  }

  @Test
  void simulatedFaultsAreLabeledEverywhere() {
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
