package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabPgBouncer;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.edits.PoolerForm;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A declared PgBouncer that reaches the primary through HAProxy, so it is only paused. */
@Tag("routing")
@Tag("fault")
final class PoolerBeforeHaproxyIT {
  private static final String CLUSTER_PATH = "/api/v1/clusters/orders";

  private final RunningSystem system = RunningSystem.get();
  private final DashboardClient client = system.dashboard().client();
  private final LabCluster orders = system.orders();

  @Test
  void switchoverFailsNoTransaction() throws Exception {
    system.dashboard().awaitHealthy();
    LabNode oldPrimary = orders.primary().orElseThrow();
    try (TestHaproxy haproxy = new TestHaproxy(system.directory("pooled-haproxy"))) {
      haproxy.load(new AdminRestClient(system.dashboard().program()).get("/haproxy").text());
      HostPort route =
          new HostPort("127.0.0.1", haproxy.port(routing().path("haproxy_port").asInt()));
      try (LabPgBouncer pooler = new LabPgBouncer(orders.spec().directory(), orders, _ -> route)) {
        declarePoolers(List.of(pooler.form(false)));
        system.awaitCondition(
            "the pooler leads to the primary",
            () -> routing().findValuesAsText("routed_to").contains(oldPrimary.name()));
        writeDuringSwitchover(pooler, oldPrimary);
      } finally {
        declarePoolers(List.of());
        // That import reset the omitted policy and tags.
        system.dashboard().importInventory(Programs::withoutCoolDown);
      }
    }
  }

  private void writeDuringSwitchover(LabPgBouncer pooler, LabNode oldPrimary) throws SQLException {
    try (Connection connection = pooler.connect()) {
      DashboardClient.Answer answer =
          client.send("POST", CLUSTER_PATH + "/switchover", "{\"reason\": \"test\"}");
      assertThat(answer.status()).as("%s", answer.body()).isEqualTo(202);
      String operationPath = "/api/v1/operations/" + answer.body().at("/operation/id").asText();
      while (!client.get(operationPath).hasNonNull("ended_at")) {
        Sql.execute(connection, "select pg_sleep(0.02), lo_create(0)");
      }
      String port =
          Sql.one(
              connection, "select current_setting('port'), lo_create(0)", row -> row.getString(1));
      assertThat(port).isNotEqualTo(Integer.toString(oldPrimary.server().port()));
    }
  }

  private JsonNode routing() {
    return client.get(CLUSTER_PATH + "/clients");
  }

  private void declarePoolers(List<PoolerForm> poolers) {
    ClusterForm cluster =
        new ClusterForm("orders", null, null, null, null, null, poolers, null, null, null);
    system
        .dashboard()
        .importInventory(inventory -> new InventoryForm(inventory.regions(), List.of(cluster)));
  }
}
