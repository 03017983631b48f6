package org.failoverdashboard.web.fleet;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.web.system.RunningSystem;
import org.failoverdashboard.web.system.TestDependents;
import org.failoverdashboard.web.system.TestHaproxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Spreads the agent checks of a real HAProxy over three instances. */
@Tag("instances")
@Tag("fault")
final class SharedAgentChecksIT extends FleetTestBase {
  @Test
  void everyInstanceReportsOnlyTheNodeThatIsReallyMissing(@TempDir Path directory)
      throws IOException {
    String configuration =
        Eventually.value(
            "a configuration with all instances",
            Eventually.TIMEOUT,
            () ->
                Optional.of(fleet.awaitLeader().client().get("/api/v1/haproxy").asText())
                    .filter(text ->
                        fleet.instances().stream()
                            .allMatch(it -> text.contains(":" + it.agentPort() + "\n"))));
    String standby = RunningSystem.standbyOf(fleet.orders()).name();
    try (TestHaproxy haproxy = new TestHaproxy(directory)) {
      haproxy.load(configuration.replaceAll("  server " + standby + " .*\n", ""));
      awaitFindings(List.of("load-balancer-incomplete " + standby));

      haproxy.load(configuration);
      awaitFindings(List.of());

      String primary = fleet.orders().primary().orElseThrow().name();
      haproxy.load(
          configuration.replaceAll(
              "  server (" + primary + " .*|instance-.*:" + fleet.awaitLeader().agentPort() + ")\n",
              ""));
      awaitFindings(List.of("primary-unrouted null"));
    }
    awaitFindings(List.of("load-balancer-lost null"));
    TestDependents.dismissStopped(fleet.awaitLeader().client(), "orders");
    awaitFindings(List.of());
  }

  private void awaitFindings(List<String> expected) {
    Eventually.holds(
        "the findings " + expected,
        () ->
            fleet.instances().stream()
                .allMatch(instance -> routingFindings(instance).equals(expected)));
  }

  private static List<String> routingFindings(FleetInstance instance) {
    return instance
        .client()
        .get("/api/v1/clusters/orders/readiness")
        .path("findings")
        .valueStream()
        .map(it -> it.path("check").asText() + " " + it.path("node").asText("null"))
        .filter(it -> it.matches("(load-balancer|primary-unrouted).*"))
        .toList();
  }
}
