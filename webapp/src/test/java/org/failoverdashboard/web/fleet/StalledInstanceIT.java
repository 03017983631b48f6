package org.failoverdashboard.web.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.monitoring.domain.NodeMonitor;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.lb.HaproxyAgent;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stops threads inside one of three real instances. */
@Tag("fault")
@Tag("slow")
final class StalledInstanceIT {
  @AutoClose private static InstanceFleet fleet;

  @BeforeAll
  static void start() {
    fleet = new InstanceFleet(Programs.REPOSITORY);
  }

  @BeforeEach
  void awaitHealthy() {
    fleet.heal();
  }

  @Test
  void leaderProbesAndFailsOverWhileItsCarrierThreadsArePinned() throws Exception {
    FleetInstance leader = fleet.leader();
    try (ThreadSuspender agent = new ThreadSuspender(leader, HaproxyAgent.class, "serve");
        LabWriter writer = fleet.writer()) {
      for (int i = 0; i < 2 * Runtime.getRuntime().availableProcessors(); i++) {
        assertThat(agentListens(leader)).isTrue();
        agent.awaitThread();
      }
      LabNode killed = fleet.orders().primary().orElseThrow();

      killed.server().killHost();

      LabNode promoted = fleet.awaitNewPrimary(killed);
      fleet.awaitWritesOn(writer, promoted);
      fleet.awaitShownByAll(promoted);
      assertThat(writer.lostRows(promoted)).isEmpty();
      assertThat(fleet.leader()).isEqualTo(leader);
      assertThat(health(leader, "live")).isEqualTo(200);
    }
  }

  @Test
  void watchdogRestartsTheStalledLeaderButNotAnIsolatedInstance() throws Exception {
    FleetInstance stalled = fleet.leader();
    FleetInstance isolated = fleet.observersBut(stalled).getFirst();
    FleetInstance healthy = fleet.observersBut(stalled).getLast();
    long stalledPid = stalled.liberty().pid();
    isolated.network().toDatabase().fault(LinkFault.SILENT);
    fleet.orders().nodes().forEach(node -> isolated.fault(node, LinkFault.SILENT));
    // As ./failover start does.
    Thread.ofPlatform().daemon().start(stalled.liberty()::awaitEnd);

    try (var _ = new ThreadSuspender(stalled, NodeMonitor.class, "probe")) {
      Eventually.holds(
          "liveness to fail", Duration.ofSeconds(30), () -> health(stalled, "live") == 503);

      assertThat(health(stalled, "started")).isEqualTo(503);
      assertThat(health(stalled, "ready")).isEqualTo(503);
      Eventually.holds("the agent port to close", () -> !agentListens(stalled));
      Eventually.holds("a new leader", () -> fleet.leader().equals(healthy));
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
    assertThat(health(isolated, "live")).isEqualTo(200);
  }

  private static int health(FleetInstance instance, String endpoint)
      throws IOException, InterruptedException {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      HttpRequest request =
          HttpRequest.newBuilder(instance.liberty().uri().resolve("/health/" + endpoint)).build();
      return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }
  }

  private static boolean agentListens(FleetInstance instance) {
    try (var _ = new Socket(InetAddress.getLoopbackAddress(), instance.agentPort())) {
      return true;
    } catch (IOException refused) {
      return false;
    }
  }
}
