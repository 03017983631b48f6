package org.failoverdashboard.web.page;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the circuit breaker's notice and release, with three of five clusters unreachable. */
@Tag("forms")
final class CircuitBreakerPageIT extends BrowserTestBase {

  /** A cluster on a closed port. */
  private static final String DEAD_CLUSTER_YAML =
      """
        - name: gone-%1$d
          policy: {automatic_failover: false}
          nodes:
            - {name: gone-%1$d-a, region: %2$s, role: primary, host: 127.0.0.1, port: %1$d, user: failover, password: "none"}
      """;

  /** No one place explains it. */
  private static final List<String> REGIONS = List.of("eu-west-1", "us-west-2", "ap-northeast-1");

  private static final int CLUSTER_COUNT = REGIONS.size();

  private final String before = client.get("/api/v1/inventory").asText();

  @BeforeEach
  void loseAThirdOfTheFleet() {
    String clusters =
        IntStream.rangeClosed(1, CLUSTER_COUNT)
            .mapToObj(port -> DEAD_CLUSTER_YAML.formatted(port, REGIONS.get(port - 1)))
            .collect(Collectors.joining());
    client.postYaml(IMPORT_PATH, "clusters:\n" + clusters);
  }

  @Override
  void tidyUp() {
    client.postYaml(IMPORT_PATH + "&prune=true", before);
    system.dashboard().awaitHealthy();
  }

  @Test
  void trippedBreakerIsShownOnEveryPageAndReleasedWithAReason() {
    dashboardBrowser.signIn("/audit").awaitLive();
    Locator notice = dashboardBrowser.find("#notices [data-key=storm_brake]");
    assertThat(notice).containsText("of 5 clusters are failing at once");
    assertThat(notice).containsText("Automatic failover is blocked");
    dashboardBrowser.screenshot("storm-brake");

    notice.locator("button").click();
    Locator dialog = dashboardBrowser.find("dialog[data-order=storm-brake]");
    dialog.locator("[type=submit]").click();
    assertThat(dialog).containsText("Enter a reason.");
    dashboardBrowser.checkAccessibility("dialog-storm-brake");
    submitReason(dialog, "these three are being moved");

    assertThat(dialog).isHidden();
    assertThat(notice).hasCount(0);
    assertThat(client.get("/api/v1/circuit-breaker").path("on").asBoolean()).isFalse();

    assertThat(dashboardBrowser.find("#incidents .edge-failed")).hasCount(CLUSTER_COUNT);
    client.postYaml(IMPORT_PATH + "&prune=true", before);
    assertThat(dashboardBrowser.find("#incidents .edge-failed")).hasCount(0);
    assertThat(dashboardBrowser.errors()).isEmpty();
  }
}
