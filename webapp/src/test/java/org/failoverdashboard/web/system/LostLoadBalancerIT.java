package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.web.access.Visitor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which polls count as a load balancer, and what happens when they stop. */
@Tag("routing")
@Tag("fault")
final class LostLoadBalancerIT {
  private final RunningSystem system = RunningSystem.get();
  private final DashboardServer server = system.dashboard().program();
  private final DashboardClient client = system.dashboard().client();
  private final AdminRestClient rest = new AdminRestClient(server);

  @Test
  void alertsAndNeedsAnOverrideAlsoAfterARestart() throws Exception {
    system.dashboard().awaitHealthy();
    try (TestHaproxy haproxy = new TestHaproxy(system.directory("lost-haproxy"))) {
      haproxy.load(rest.get("/haproxy").text());
      system.awaitCondition(
          "the load balancer is active",
          () ->
              TestDependents.list(client, "orders")
                  .anyMatch(it -> it.toString().matches(".*LOAD_BALANCER.*ACTIVE.*")));
      assertThat(overrides("")).isEmpty();

      haproxy.load(rest.get("/haproxy?agents=127.0.0.1:" + PortAllocator.shared().next()).text());
      JsonNode alert = Eventually.value("an alert", Duration.ofMinutes(1), this::alert);
      assertThat(alert.path("summary").asText()).contains("load balancer 127.0.0.1");
      assertThat(overrides("")).containsExactly("target-not-ready");
      assertThat(overrides("\"target-not-ready\"")).isEmpty();

      server.liberty().kill();
      server.liberty().start();
      server.awaitReady();
      system.awaitCondition(
          "the override is needed", () -> overrides("").equals(List.of("target-not-ready")));
      assertThat(alert().map(it -> it.path("id"))).contains(alert.path("id"));

      haproxy.load(rest.get("/haproxy").text());
      system.awaitCondition("the alert ends", () -> alert().isEmpty() && overrides("").isEmpty());
    }
  }

  @Test
  void pollsWithoutTheTokenAreAnsweredAndReportedButDoNotCount() throws Exception {
    system.dashboard().awaitHealthy();
    system.dismissDependents();
    String standby = RunningSystem.standbyOf(system.orders()).name();
    String check = "/lb/v1/clusters/orders/nodes/" + standby + "/primary";
    Visitor poller = Visitor.anonymous(server.uri());
    system.awaitCondition(
        "a finding",
        () -> {
          for (String query : List.of("", "?token=guessed")) {
            assertThat(poller.page(check + query).body()).contains("is not the primary");
          }
          return !routingChecks().isEmpty();
        });

    assertThat(routingChecks()).containsOnly("load-balancer-ignored");
    assertThat(dryRun("").toString()).contains("from 127.0.0.1 have no valid token");
    assertThat(overrides("")).isEmpty();
    assertThat(TestDependents.list(client, "orders"))
        .noneMatch(it -> it.path("kind").asText().equals("LOAD_BALANCER"));
    system.awaitCondition("the finding ends", () -> routingChecks().isEmpty());
  }

  private List<String> routingChecks() {
    return client
        .get("/api/v1/clusters/orders/readiness")
        .path("findings")
        .findValuesAsText("check")
        .stream()
        .filter(it -> it.matches("load-balancer-i.*|primary-unrouted"))
        .toList();
  }

  /** Returns the overrides that a switchover needs besides the given ones. */
  private List<String> overrides(String given) {
    return dryRun(given).path("obstacles").findValuesAsText("lift");
  }

  private JsonNode dryRun(String overrides) {
    return client
        .send(
            "POST",
            "/api/v1/clusters/orders/switchover",
            "{\"reason\": \"test\", \"dry_run\": true, \"override\": [" + overrides + "]}")
        .body();
  }

  private Optional<JsonNode> alert() {
    return client
        .get("/api/v1/alerts")
        .path("open")
        .valueStream()
        .filter(it ->
            it.path("kind").asText().equals("load-balancer-lost")
                && it.path("cluster").asText().equals("orders"))
        .findFirst();
  }
}
