package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The program with a real standby of its control database: what it says of what it read where. */
@Tag("storage")
class ReadReplicaIT {
  private static final String HEADER = "Failover-Read-From";

  @AutoClose private final Deployment deployment = Deployment.temporary(Programs.REPOSITORY);

  @Test
  void reportsShowReadSourceAndLag() throws Exception {
    int port = Deployment.freePort();
    DashboardServer instance =
        deployment.startInstance(
            "instance",
            Map.of(
                "FAILOVER_REPLICA_HOST",
                "127.0.0.1",
                "FAILOVER_REPLICA_PORT",
                Integer.toString(port)));
    instance.awaitReady();
    AdminRestClient client = new AdminRestClient(instance);
    assertThat(client.get("/audit").header(HEADER)).isEqualTo("primary");

    PostgresServer standby =
        deployment.startStandby(Objects.requireNonNull(instance.database()), port);
    awaitReadSource(client, "replica; behind-ms=");
    assertThat(client.get("/reliability").header(HEADER)).startsWith("replica");
    assertThat(client.get("/regions").header(HEADER)).isEmpty();
    assertThat(client.page("/audit").text()).contains("Read from the replica, at most ");

    standby.killHost();
    assertThat(client.get("/audit").status()).isEqualTo(200);
    awaitReadSource(client, "primary");
    assertThat(client.page("/audit").text())
        .contains("Read from the primary: the replica cannot be used");
  }

  private static void awaitReadSource(AdminRestClient client, String prefix) throws Exception {
    Eventually.holds(
        "a read from " + prefix, () -> client.get("/audit").header(HEADER).startsWith(prefix));
  }
}
