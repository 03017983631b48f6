package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Degrades a region of the lab, and follows it through the pages, the API and the policy. */
@Tag("regions")
final class DegradedRegionIT {
  private static final String REGION = "us-east-1";
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Path directory = TempDirectories.passable("failover-degraded");
  private final LabDashboard dashboard =
      LabDashboard.start(
          Programs.labOptions(directory, Map.of("FAILOVER_PASSWORD_ITERATIONS", "1000")),
          List.of(
              LabSpec.synchronous(
                  "orders", directory.resolve("orders"), REGION, "eu-central-1", "eu-west-1")),
          UnaryOperator.identity(),
          new SystemTime());
  private final DashboardClient client = dashboard.client();

  @AfterEach
  void stop() {
    dashboard.close();
    TempDirectories.delete(directory);
  }

  @Test
  void reportsTheRegionOnceAndLeavesItWhenThePolicyAllows() {
    dashboard.lab().startWriters(Duration.ofMillis(100), Duration.ofSeconds(5));
    Eventually.holds(
        "the normal of both links",
        TIMEOUT,
        () ->
            client.get("/api/v1/links").findValues("normal_ms").stream()
                    .filter(JsonNode::isNumber)
                    .count()
                == 2);
    client.send(
        "POST",
        "/api/v1/simulations",
        """
        {"fault": "degradation", "target": "region:us-east-1", "duration_s": 600, "reason": "packet loss"}\
        """);

    await("the alert", () -> alerts().contains("region us-east-1/region-degraded"));
    assertThat(status().at("/diagnosis/kind").asText()).isEqualTo("HEALTHY");
    await(
        "the advice",
        () -> status().at("/degradation/action").asText().equals("Evacuate us-east-1."));
    checkPages();
    assertThat(status().path("primary").asText()).contains(REGION);

    client.postYaml(
        "/api/v1/inventory/import?dry_run=false",
        client
            .get("/api/v1/inventory")
            .asText()
            .replace("evacuate_after_ms: 0", "evacuate_after_ms: 1000"));
    await("the switchover", () -> status().path("primary").asText().contains("eu-"));

    client.send("DELETE", "/api/v1/simulations", "");
    await(
        "the recovery",
        () ->
            status().path("degradation").isNull()
                && !alerts().contains("region us-east-1/region-degraded"));
    assertThat(status().path("primary").asText()).contains("eu-");
    assertThat(
            client
                .get("/api/v1/incidents")
                .path("items")
                .valueStream()
                .filter(it -> it.hasNonNull("degradation"))
                .map(it -> it.path("state").asText()))
        .containsExactly("RECOVERED");
    assertThat(client.get("/api/v1/links?hours=1").findValuesAsText("state")).contains("DEGRADED");
    assertThat(client.get("/api/v1/reliability").path("clusters")).hasSize(1);
  }

  private void checkPages() {
    try (DashboardBrowser browser =
        new DashboardBrowser(dashboard.program(), BrowserProfile.LIGHT)) {
      browser.signIn("/").awaitLive();
      assertThat(browser.find("#clusters")).containsText("Network degraded");
      browser.openDetails();
      assertThat(browser.find("#links [data-link-state=DEGRADED]").first()).isVisible();
      assertThat(browser.find("#incidents")).containsText("expected pause");
      browser.checkPageAtAllWidths("degraded-overview");

      browser.find("#incidents [data-do=take]").click();
      Eventually.holds(
          "the acknowledged alert",
          () ->
              client
                  .get("/api/v1/alerts")
                  .path("open")
                  .valueStream()
                  .anyMatch(it -> it.hasNonNull("acknowledged")));
      browser.find("#incidents h2 a").click();
      assertThat(browser.find("#summary")).containsText("Evacuate us-east-1.");
      browser.checkPageAtAllWidths("degraded-incident");
      browser.find("a[href$='/report']").click();
      assertThat(browser.find("#summary-title")).hasText("Degradation of region us-east-1");

      browser.open("/clusters/orders").awaitLive();
      browser.checkPageAtAllWidths("degraded-cluster");
      browser.find(".next-step a").click();
      assertThat(browser.find("dialog[open]")).containsText("1 cluster would move");
      assertThat(browser.errors()).isEmpty();
    }
  }

  private void await(String what, BooleanSupplier condition) {
    Eventually.holds(
        () -> what + "; links: " + client.get("/api/v1/links") + "; alerts: " + alerts(),
        TIMEOUT,
        condition::getAsBoolean);
  }

  private JsonNode status() {
    return client.get("/api/v1/clusters/orders/status");
  }

  private List<String> alerts() {
    return client.get("/api/v1/alerts").path("open").findValuesAsText("key");
  }
}
