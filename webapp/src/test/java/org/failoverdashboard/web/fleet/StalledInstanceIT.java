package org.failoverdashboard.web.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.monitoring.domain.NodeMonitor;
import org.failoverdashboard.web.access.Browser;
import org.failoverdashboard.web.lb.HaproxyAgent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stops threads inside one of three real instances. */
@Tag("instances")
@Tag("fault")
final class StalledInstanceIT extends FleetTestBase {

  @Test
  void leaderProbesAndFailsOverWhileItsCarrierThreadsArePinned() throws Exception {
    FleetInstance leader = fleet.awaitLeader();
    try (var suspender = new ThreadSuspender(leader, HaproxyAgent.class, "serveClient");
        LabWriter writer = fleet.startWriter()) {
      for (int i = 0; i < 2 * Runtime.getRuntime().availableProcessors(); i++) {
        assertThat(isAgentListening(leader)).isTrue();
        suspender.awaitThread();
      }
      LabNode oldPrimary = fleet.orders().primary().orElseThrow();

      oldPrimary.server().killHost();

      LabNode newPrimary = fleet.awaitNewPrimary(oldPrimary);
      fleet.awaitWritesOn(writer, newPrimary);
      fleet.awaitPrimaryOnAllInstances(newPrimary);
      assertThat(writer.lostRows(newPrimary)).isEmpty();
      assertThat(fleet.awaitLeader()).isEqualTo(leader);
      assertThat(healthStatus(leader, "live")).isEqualTo(200);
    }
  }

  @Test
  void watchdogRestartsTheStalledLeaderButNotAnIsolatedInstance() throws Exception {
    FleetInstance stalled = fleet.awaitLeader();
    FleetInstance isolated = fleet.instancesExcept(stalled).getFirst();
    FleetInstance healthy = fleet.instancesExcept(stalled).getLast();
    long stalledPid = stalled.liberty().pid();
    isolated.network().databaseProxy().fault(LinkFault.SILENT);
    fleet.orders().nodes().forEach(node -> isolated.injectFault(node, LinkFault.SILENT));
    // As ./failover start does.
    Thread.ofPlatform().daemon().start(stalled.liberty()::awaitEnd);

    try (var _ = new ThreadSuspender(stalled, NodeMonitor.class, "probe")) {
      Eventually.holds(
          "liveness to fail", Duration.ofSeconds(30), () -> healthStatus(stalled, "live") == 503);

      assertThat(healthStatus(stalled, "started")).isEqualTo(503);
      assertThat(healthStatus(stalled, "ready")).isEqualTo(503);
      Eventually.holds("the agent port to close", () -> !isAgentListening(stalled));
      Eventually.holds("a new leader", () -> fleet.awaitLeader().equals(healthy));
      assertThat(stalled.liberty().pid()).as("it resigned before its exit").isEqualTo(stalledPid);
      Eventually.holds("the restart", Eventually.STARTUP_TIMEOUT, stalled.liberty()::isReady);
    }

    assertThat(stalled.liberty().pid()).isNotEqualTo(stalledPid);
    assertThat(stalled.liberty().log().resolveSibling("failover/logs/stalled-threads.txt"))
        .content()
        .contains("NodeMonitor.probe");
    Eventually.holds(
        "the alert",
        () ->
            healthy
                .get("/api/v1/alerts")
                .toString()
                .contains(stalled + " stalled: probing stopped"));
    assertThat(healthStatus(isolated, "live")).isEqualTo(200);
  }

  private static int healthStatus(FleetInstance instance, String endpoint)
      throws IOException, InterruptedException {
    return new Browser(instance.liberty().uri()).get("/health/" + endpoint).statusCode();
  }

  private static boolean isAgentListening(FleetInstance instance) {
    try (var _ = new Socket(InetAddress.getLoopbackAddress(), instance.agentPort())) {
      return true;
    } catch (IOException refused) {
      return false;
    }
  }
}
