package org.failoverdashboard.web.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.system.ChannelTranscript;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses its own instances, because a new channel also receives the open alerts of earlier tests. */
@Tag("alerts")
@Tag("fault")
final class LostLeaderNotificationsIT {
  private static final InstanceFleet FLEET = new InstanceFleet(Programs.REPOSITORY);

  @AfterAll
  static void stop() {
    FLEET.close();
  }

  @BeforeEach
  void awaitNoAlerts() {
    FLEET.heal();
    Eventually.holds(
        "no open alerts",
        Duration.ofMinutes(2),
        () -> {
          DashboardClient client = FLEET.awaitLeader().client();
          RunningSystem.reviewLosses(client);
          return client.get("/api/v1/alerts").path("open").isEmpty();
        });
  }

  @Test
  void leaderIsLostWithAPrimary() throws InterruptedException, SQLException {
    FleetInstance leader = FLEET.awaitLeader();
    LabNode lost = FLEET.orders().primary().orElseThrow();
    try (var transcript = new ChannelTranscript(leader.client());
        LabWriter writer = FLEET.startWriter()) {
      cutPower(leader, lost);
      LabNode promoted = FLEET.awaitNewPrimary(lost);
      FLEET.awaitWritesOn(writer, promoted);
      assertThat(transcript.await(" replaced ").event().toString()).contains("/incidents/");
      transcript.await("is unresponsive");
      FLEET.time().sleep(Duration.ofSeconds(10));
      assertThat(transcript.headlines()).doesNotContain("Resolved", "Closed");

      leader.network().heal();
      leader.liberty().start();
      transcript.await("sends heartbeats again");
      lost.clientProxy().heal();
      FLEET.heal();
      transcript.await("Resolved: orders");
      // The lab's rejoin command does not inspect the WAL.
      transcript.await("Review the loss");

      assertThat(writer.lostRows(promoted)).isEmpty();
      // The new leader may finish the failover before it has sent the failure.
      String failure = "(?m)^Critical: orders: Writes are down.*" + lost.name() + ".*\n";
      assertThat(transcript.headlines().replaceFirst(failure, "").lines().limit(3))
          .satisfiesExactly(
              it ->
                  assertThat(it)
                      .startsWith("Warning: orders: " + promoted.name())
                      .contains("replaced " + lost.name(), "not yet ruled out", "Writes work"),
              it -> assertThat(it).startsWith("Warning:").endsWith(leader + " is unresponsive"),
              it -> assertThat(it).startsWith("Resolved:").contains(leader + " sends heartbeats"));
      assertThat(transcript.headlines())
          .containsPattern("Resolved: orders: .*new primary.*Writes work");
    }
  }

  @Test
  void lastInstanceReportsAClusterWithoutAPrimary() throws InterruptedException {
    FleetInstance leader = FLEET.awaitLeader();
    FleetInstance survivor = FLEET.instancesExcept(leader).getFirst();
    LabNode lost = FLEET.orders().primary().orElseThrow();
    try (var transcript = new ChannelTranscript(leader.client())) {
      // The other instances read the channels every ten seconds.
      FLEET.time().sleep(Duration.ofSeconds(12));
      Instant start = FLEET.time().now();
      survivor.network().databaseProxy().fault(LinkFault.SILENT);
      survivor.network().redisProxy().fault(LinkFault.SILENT);
      FLEET.instancesExcept(leader, survivor).forEach(it -> it.liberty().kill());
      cutPower(leader, lost);

      Instant reportedAt = transcript.await("No primary").at();

      System.out.printf(
          "Result: Notification without the control database after %d s%n",
          Duration.between(start, reportedAt).toSeconds());
      assertThat(transcript.headlines())
          .hasLineCount(1)
          .startsWith("Critical: orders: No primary")
          .contains("On " + survivor.name(), "failover emergency-failover orders --dry-run");
      lost.clientProxy().heal();
      FLEET.heal();
      transcript.await("is the primary. Writes work.");
    }
  }

  private static void cutPower(FleetInstance instance, LabNode node) {
    instance.liberty().kill();
    FLEET.instances().forEach(it -> it.injectFault(node, LinkFault.SILENT));
    node.replicationProxy().fault(LinkFault.SILENT);
    node.clientProxy().fault(LinkFault.SILENT);
  }
}
