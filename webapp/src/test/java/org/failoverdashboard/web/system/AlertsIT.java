package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.system.RunningSystem.standbyOf;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.network.LinkFault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Causes real alert conditions. Every channel type must receive each alert and its resolution once,
 * in text that fits a phone's lock screen. {@link LostRegionIT} does the same for a whole region.
 */
@Tag("alerts")
final class AlertsIT {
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
  @Tag("smoke")
  void alertsOnLostPrimary() throws IOException, InterruptedException {
    try (NotificationReceivers notificationReceivers = createReceivers("orders", "failover")) {
      system.orders().primary().orElseThrow().server().killHost();

      notificationReceivers.awaitMessages(1);
      system.dashboard().awaitHealthy();
      assertNotifiedOnce(notificationReceivers, " as primary: ");
    }
  }

  @Test
  void alertsOnLaggingStandby() throws IOException, InterruptedException, SQLException {
    LabCluster orders = system.orders();
    LabNode primary = orders.primary().orElseThrow();
    LabNode standby = standbyOf(orders);
    try (NotificationReceivers notificationReceivers = createReceivers("orders", "lag")) {
      SqlClient.on(standby).execute("select pg_wal_replay_pause()");
      SqlClient.on(primary)
          .execute(
              "select pg_logical_emit_message(false, 'test', repeat('x', 1000000))"
                  + " from generate_series(1, 60)");

      notificationReceivers.awaitMessages(1);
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
      // Raise the latency gradually. A sudden delay of a second would be reported as an
      // unresponsive primary.
      for (int latencyMs : new int[] {80, 220, 600}) {
        primary.clientProxy().fault(LinkFault.delayed(Duration.ofMillis(latencyMs)));
        system.time().sleep(Duration.ofSeconds(4));
      }

      notificationReceivers.awaitMessages(1);
      primary.clientProxy().heal();
      assertNotifiedOnce(notificationReceivers, "to respond");
    } finally {
      primary.clientProxy().heal();
    }
  }

  private NotificationReceivers createReceivers(String cluster, String kind)
      throws IOException, InterruptedException {
    return new NotificationReceivers(
        adminRestClient,
        system.directory("receivers"),
        "{\"clusters\": [\"%s\"], \"kinds\": [\"%s\"]}".formatted(cluster, kind));
  }

  private void assertNotifiedOnce(NotificationReceivers notificationReceivers, String text) {
    notificationReceivers.awaitMessages(2);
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
