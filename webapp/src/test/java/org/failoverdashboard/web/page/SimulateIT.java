package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.system.RunningSystem.standbyOf;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.BoundingBox;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.writers.LabWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests fault simulation in the browser, on lab nodes and on other nodes. */
@Tag("forms")
final class SimulateIT extends BrowserTestBase {
  /** The most that is real in a lab. */
  private static final int LAG_MS = 3_000;

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  @Override
  void tidyUp() {
    client.send("DELETE", "/api/v1/simulations", "");
    system.dashboard().awaitHealthy();
  }

  @Test
  void simulatedLagInLabAppearsInChartAndMapUntilStopped() {
    String before = client.get("/api/v1/inventory").asText();
    client.postYaml(IMPORT_PATH, before.replaceAll("lag_warning_ms: \\d+", "lag_warning_ms: 1000"));
    try {
      simulateAndStopLag(standbyOf(system.catalog()));
    } finally {
      client.postYaml(IMPORT_PATH, before);
    }
  }

  private void simulateAndStopLag(LabNode standby) {
    dashboardBrowser.signIn("/simulate");
    simulate("lag", "node:catalog/" + standby.name(), "90", "see what a late standby looks like");
    dashboardBrowser.field("lag_ms").fill(String.valueOf(LAG_MS));
    clickStart();

    assertThat(runningSimulations()).hasCount(1);
    assertThat(runningSimulations()).hasAttribute("data-real", "true");
    assertThat(runningSimulations()).containsText("lag of 3 s on node " + standby.name());
    assertThat(dashboardBrowser.find("#recent [data-type='simulation.started']").first())
        .containsText("lag of 3");
    dashboardBrowser.checkAccessibility("simulate-running");

    dashboardBrowser.open("/clusters/catalog/replication").awaitLive();
    Locator node = nodeRow(standby);
    assertThat(node).hasAttribute("data-state", "LAGGING");
    assertThat(node).containsText("Simulated lag");
    system.awaitCondition(
        "a stored sample with the simulated lag",
        () ->
            client
                .get("/api/v1/clusters/catalog/samples")
                .path("nodes")
                .valueStream()
                .filter(series -> series.path("name").asText().equals(standby.name()))
                .flatMap(series -> series.path("lag_ms").valueStream())
                .anyMatch(lag -> lag.asLong() > 2_500));
    assertDelayInTheChart(standby);
    dashboardBrowser.screenshot("cluster-lag");
    dashboardBrowser.openTab("Summary");
    assertThat(nodeBox(standby)).containsText("Simulated lag");

    dashboardBrowser.open("/").awaitLive();
    assertThat(dashboardBrowser.find("#map"))
        .hasAttribute("aria-label", Pattern.compile(".*Lagging by simulated lag.*"));
    assertThat(runningSimulations()).hasCount(1);
    dashboardBrowser.screenshot("overview-lag");

    runningSimulations().locator("[data-do=stop]").click();
    assertThat(runningSimulations()).hasCount(0);
    assertThat(dashboardBrowser.find("#map"))
        .not()
        .hasAttribute("aria-label", Pattern.compile(".*simulated.*"));
    dashboardBrowser.openDetails();
    assertThat(dashboardBrowser.find("#events [data-type='simulation.ended']").first()).isVisible();
    dashboardBrowser.open("/clusters/catalog/replication").awaitLive();
    assertThat(node).hasAttribute("data-state", "STREAMING");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  /** Checks the newest value in the legend of the replay delay chart. */
  private void assertDelayInTheChart(LabNode standby) {
    Locator chart = dashboardBrowser.find("#charts figure:has-text('Replay delay')");
    chart.locator(".u-over").scrollIntoViewIfNeeded();
    BoundingBox plot = chart.locator(".u-over").boundingBox();
    page.mouse().move(plot.x + plot.width - 2, plot.y + plot.height / 2);
    assertThat(chart.locator("tr:has-text('" + standby.name() + "') .u-value"))
        .hasText(Pattern.compile("[2-9](\\.\\d)? s"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "link", "region"})
  void simulatedFaultsAffectRealLabServersUntilStopped(String kind) {
    LabNode standby = standbyOf(system.catalog());
    Locator row = nodeRow(standby);
    dashboardBrowser.signIn("/simulate");
    try (LabWriter writer =
        LabWriter.start(system.catalog(), Duration.ofMillis(20), TIMEOUT, system.time())) {
      for (String fault : List.of("outage", "silence", "flapping", "partition")) {
        dashboardBrowser.open("/simulate").awaitLive();
        simulate(fault, target(kind, standby), "60", "to see a " + fault);
        clickStart();
        assertThat(runningSimulations()).hasAttribute("data-real", "true");
        assertThat(runningSimulations()).containsText(Pattern.compile("\\d+ s left"));

        dashboardBrowser.open("/clusters/catalog/replication").awaitLive();
        assertThat(row).containsText("Simulated " + fault);
        assertThat(row).not().hasAttribute("data-state", "STREAMING");
        dashboardBrowser.find("[data-do=stop-all]").click();
        assertThat(runningSimulations()).hasCount(0);
        assertThat(row).hasAttribute("data-state", "STREAMING");
        assertThat(row).not().containsText("Simulated");
      }
      assertThat(writer.latest()).isPresent();
    }
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  /** As the form's choices name it. */
  private String target(String kind, LabNode standby) {
    LabNode primary = system.catalog().primary().orElseThrow();
    return switch (kind) {
      case "node" -> "node:catalog/" + standby.name();
      case "link" -> "link:catalog/" + primary.name() + "/" + standby.name();
      default -> "region:" + standby.region();
    };
  }

  @Test
  void simulatedFaultOutsideLabChangesOnlyTheDisplay() {
    String before = client.get("/api/v1/inventory").asText();
    client.postYaml(IMPORT_PATH + "&check=false", system.externalInventory());
    try {
      dashboardBrowser.signIn("/simulate?fault=outage&target=node:far/far-1");
      assertThat(dashboardBrowser.field("fault")).hasValue("outage");
      assertThat(dashboardBrowser.field("target")).hasValue("node:far/far-1");
      dashboardBrowser.field("reason").fill("an exercise");
      clickStart();

      assertThat(runningSimulations()).hasAttribute("data-real", "false");
      assertThat(runningSimulations()).containsText("triggers no action");
      dashboardBrowser.open("/clusters/far/replication").awaitLive();
      assertThat(dashboardBrowser.find("#nodes-table tr[data-node='far-1']"))
          .containsText("Simulated outage");

      dashboardBrowser.find("[data-do=stop-all]").click();
      assertThat(runningSimulations()).hasCount(0);
      assertThat(dashboardBrowser.find("#nodes-table tr[data-node='far-1']"))
          .not()
          .containsText("Simulated outage");
    } finally {
      client.postYaml(IMPORT_PATH + "&prune=true", before);
    }
  }

  @Test
  void invalidFieldsAndUrlParametersShowErrors() {
    dashboardBrowser.signIn("/simulate");
    dashboardBrowser.field("fault").selectOption("lag");
    dashboardBrowser.field("lag_ms").fill("late");
    dashboardBrowser.field("duration_s").fill("9");
    clickStart();
    assertThat(dashboardBrowser.fieldError("lag_ms")).containsText("must be a whole number");

    dashboardBrowser.field("lag_ms").fill("3001");
    dashboardBrowser.field("duration_s").fill("60");
    dashboardBrowser.field("reason").fill("too late");
    dashboardBrowser
        .field("target")
        .selectOption("node:catalog/" + standbyOf(system.catalog()).name());
    clickStart();
    assertThat(dashboardBrowser.fieldError("lag_ms")).containsText("at most 3000 ms in a lab");

    dashboardBrowser.field("lag_ms").fill("70000");
    dashboardBrowser.field("duration_s").fill("0");
    dashboardBrowser.field("reason").fill(" ");
    dashboardBrowser.field("target").selectOption("");
    clickStart();
    assertThat(dashboardBrowser.fieldError("lag_ms"))
        .containsText("between 1 and 60000 ms, was 70000");
    assertThat(dashboardBrowser.fieldError("duration_s"))
        .containsText("between 1 and 3600 seconds");
    assertThat(dashboardBrowser.fieldError("target")).containsText("must be");
    assertThat(dashboardBrowser.fieldError("reason")).containsText("is required");
    assertThat(page.url()).endsWith("/simulate");
    assertThat(runningSimulations()).hasCount(0);
    dashboardBrowser.checkAccessibility("simulate-wrong");

    dashboardBrowser.open("/simulate?target=node:orders/nobody");
    assertThat(dashboardBrowser.find("main .notice").first())
        .containsText("There is no node:orders/nobody");
    dashboardBrowser.open("/simulate?fault=flood");
    assertThat(dashboardBrowser.find("main .notice").first()).containsText("Unknown fault: flood");
    assertThat(dashboardBrowser.errors()).isEmpty();
  }

  private void simulate(String fault, String target, String seconds, String reason) {
    dashboardBrowser.field("fault").selectOption(fault);
    dashboardBrowser.field("target").selectOption(target);
    dashboardBrowser.field("duration_s").fill(seconds);
    dashboardBrowser.field("reason").fill(reason);
  }

  private void clickStart() {
    dashboardBrowser.field("start").click();
  }

  private Locator runningSimulations() {
    return dashboardBrowser.find("[data-simulation]");
  }
}
