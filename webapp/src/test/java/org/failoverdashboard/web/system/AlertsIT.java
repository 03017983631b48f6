package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.network.LinkFault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What people have to know is caused for real. Every kind of channel hears of it once, in words for
 * the lock screen of a phone, and of its end. {@link LostRegionIT} does so for a whole region.
 */
@Tag("alerts")
final class AlertsIT {
  /** What lasts a minute is an alert, and what is gone for ten seconds is over. */
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** A phone shows no more of a message. */
  private static final int MAX_HEADLINE_LENGTH = 160;

  private final RunningSystem system = RunningSystem.get();
  private final AdminRestClient adminRestClient = new AdminRestClient(system.dashboard().program());

  @BeforeEach
  @AfterEach
  void awaitHealthy() {
    system.dashboard().awaitHealthy();
  }

  @Test
  void alertsOnLostPrimary() throws IOException, InterruptedException {
    try (NotificationReceivers notificationReceivers = createReceivers("orders", "failover")) {
      system.orders().primary().orElseThrow().server().killHost();

      awaitMessages(notificationReceivers, 1);
      system.dashboard().awaitHealthy();
      assertNotifiedOnce(notificationReceivers, " as primary: ");
    }
  }

  @Test
  void alertsOnLaggingStandby() throws IOException, InterruptedException, SQLException {
    LabCluster orders = system.orders();
    LabNode primary = orders.primary().orElseThrow();
    LabNode standby =
        orders.nodes().stream().filter(node -> !node.equals(primary)).findFirst().orElseThrow();
    try (NotificationReceivers notificationReceivers = createReceivers("orders", "lag")) {
      SqlClient.on(standby).execute("select pg_wal_replay_pause()");
      SqlClient.on(primary)
          .execute(
              "select pg_logical_emit_message(false, 'test', repeat('x', 1000000))"
                  + " from generate_series(1, 60)");

      awaitMessages(notificationReceivers, 1);
      SqlClient.on(standby).execute("select pg_wal_replay_resume()");
      assertNotifiedOnce(notificationReceivers, standby.name() + " is ");
    } finally {
      SqlClient.on(standby).execute("select pg_wal_replay_resume()");
    }
  }

  @Test
  void alertsOnSlowPrimary() throws IOException, InterruptedException {
    LabNode primary = system.catalog().primary().orElseThrow();
    try (NotificationReceivers notificationReceivers = createReceivers("catalog", "slow")) {
      // Step by step: whoever takes a second all at once gives no answer, and is told as that.
      for (int latencyMs : new int[] {80, 220, 600}) {
        primary.clientProxy().fault(LinkFault.delayed(Duration.ofMillis(latencyMs)));
        system.time().sleep(Duration.ofSeconds(4));
      }

      awaitMessages(notificationReceivers, 1);
      primary.clientProxy().heal();
      assertNotifiedOnce(notificationReceivers, "to respond");
    } finally {
      primary.clientProxy().heal();
    }
  }

  /** From the proof that a primary is lost to the message. */
  @Test
  @Tag("bench")
  void alertArrivesWithinASecond() throws IOException, InterruptedException {
    List<Duration> latencies = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      system.dashboard().awaitHealthy();
      try (NotificationReceivers notificationReceivers =
          createReceivers("orders", "primary-lost\", \"failover")) {
        system.orders().primary().orElseThrow().server().killHost();
        Eventually.holds("a message", () -> !notificationReceivers.webhookRequests().isEmpty());
        latencies.add(
            Duration.between(
                lastConfirmedAt(), notificationReceivers.webhookRequests().getFirst().at()));
      }
    }

    Duration median = latencies.stream().sorted().toList().get(2);
    System.out.printf(
        "Result: From a confirmed failure to its alert: median %d ms%n", median.toMillis());
    assertThat(median).as("median of %s", latencies).isLessThanOrEqualTo(Duration.ofSeconds(1));
  }

  /** When the last loss of a primary was proved. */
  private Instant lastConfirmedAt() throws IOException, InterruptedException {
    JsonNode last = adminRestClient.get("/incidents?limit=1").json().at("/items/0/phases");
    return last.valueStream()
        .filter(phase -> phase.path("phase").asText().equals("CONFIRMED"))
        .map(phase -> Instant.parse(phase.path("at").asText()))
        .findFirst()
        .orElseThrow();
  }

  private NotificationReceivers createReceivers(String cluster, String kind)
      throws IOException, InterruptedException {
    return new NotificationReceivers(
        adminRestClient,
        system.directory("hearers"),
        "{\"clusters\": [\"%s\"], \"kinds\": [\"%s\"]}".formatted(cluster, kind));
  }

  private void awaitMessages(NotificationReceivers notificationReceivers, int count) {
    Eventually.holds(
        count + " messages everywhere",
        TIMEOUT,
        () ->
            notificationReceivers.headlinesByChannel().values().stream()
                .allMatch(messages -> messages.size() >= count));
  }

  private void assertNotifiedOnce(NotificationReceivers notificationReceivers, String text) {
    awaitMessages(notificationReceivers, 2);
    assertThat(notificationReceivers.headlinesByChannel())
        .allSatisfy((channel, headlines) ->
            assertThat(headlines)
                .as(channel)
                .satisfiesExactly(
                    firing ->
                        assertThat(firing)
                            .matches("(Warning|Critical|Firing): .*")
                            .contains(text)
                            .hasSizeLessThan(MAX_HEADLINE_LENGTH),
                    resolved -> assertThat(resolved).startsWith("Resolved: ")));
  }
}
