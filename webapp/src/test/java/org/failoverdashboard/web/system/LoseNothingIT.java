package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.system.RunningSystem.standbyOf;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The order that has commits wait for a standby, on real servers. */
@Tag("operations")
final class LoseNothingIT extends UnchangedInventory {
  /**
   * Starts with three servers that commit asynchronously. One standby streams under a different
   * name.
   */
  @Test
  void enablesSynchronousCommitOnEveryServer() throws Exception {
    String path = "/clusters/orders/synchronous-replication";
    LabCluster orders = system.orders();
    LabNode standby = standbyOf(orders);
    assertThat(adminRestClient.post("/clusters/catalog/synchronous-replication", JSON, "{}").text())
        .contains("of the 2 required promotable standbys");
    assertThat(
            adminRestClient
                .send(adminRestClient.requestTo(path).GET())
                .json()
                .path("summary")
                .asText())
        .contains(standby.name(), "commits block");
    assertThat(adminRestClient.post(path + "?goal=zone", JSON, "{}").text())
        .contains("must be node, region, domain or bounded");
    try {
      set(standby, "synchronous_standby_names", "chosen");
      AdminRestClient.Answer rejection = adminRestClient.post(path, JSON, "{}");
      assertThat(rejection.status()).isEqualTo(409);
      assertThat(rejection.text()).contains("= 'chosen', which was not changed");

      for (LabNode node : orders.nodes()) {
        set(node, "synchronous_standby_names", "");
      }
      String upstream = showSetting(standby, "primary_conninfo");
      set(standby, "primary_conninfo", upstream + " application_name=elsewhere");
      AdminRestClient.Answer answer = adminRestClient.post(path, JSON, "{}");

      assertThat(answer.status()).as(answer.text()).isEqualTo(200);
      String names = answer.json().path("synchronous_standby_names").asText();
      assertThat(names).startsWith("ANY 1 (").contains('"' + standby.name() + '"');
      for (LabNode node : orders.nodes()) {
        awaitSetting(
            node,
            "synchronous_standby_names",
            ManagedStandbyNames.of(
                orders.nodes().stream()
                    .map(LabNode::name)
                    .filter(name -> !name.equals(node.name()))
                    .toList()));
      }
      assertThat(showSetting(standby, "primary_conninfo"))
          .contains("application_name='" + standby.name() + "'");

      AdminRestClient.Answer disableResponse =
          adminRestClient.send(adminRestClient.requestTo(path).DELETE());
      assertThat(disableResponse.text())
          .contains(standby.name() + ": restored synchronous_standby_names = ''");
      for (LabNode node : orders.nodes()) {
        awaitSetting(node, "synchronous_standby_names", "");
      }
      assertThat(
              adminRestClient.send(adminRestClient.requestTo(path).DELETE()).json().path("changes"))
          .isEmpty();
    } finally {
      for (LabNode node : orders.nodes()) {
        alterSystem(node, "RESET synchronous_standby_names");
      }
      system.dashboard().awaitHealthy();
    }
  }

  @Test
  void changesALossLimitAndItsGoalWhileCommitsContinue() throws Exception {
    String path = "/clusters/catalog/synchronous-replication";
    String bounded = path + "?goal=bounded&on_no_standby=continue";
    LabNode standby = standbyOf(system.catalog());
    LabNode primary = system.catalog().primary().orElseThrow();
    Function<Long, String> gated =
        limit -> new GatedList(null, List.of(standby.name()), limit).setting();
    for (String badInput :
        List.of(
            bounded + "&max_loss_bytes=0",
            bounded + "&max_loss_bytes=1MB",
            path + "?goal=node&max_loss_bytes=65536")) {
      AdminRestClient.Answer rejection = adminRestClient.post(badInput, JSON, "{}");
      assertThat(rejection.status()).as(rejection.text()).isEqualTo(400);
      assertThat(rejection.text()).contains("max_loss_bytes");
    }
    try {
      assertEnables(bounded + "&max_loss_bytes=1048576", primary, gated.apply(1L << 20), 1 << 20);
      assertEnables(path, primary, gated.apply(1L << 20), 1 << 20);
      JsonNode preview = adminRestClient.send(adminRestClient.requestTo(path).GET()).json();
      assertThat(preview.path("standbys")).map(JsonNode::asText).containsExactly(standby.name());
      assertEnables(path + "?max_loss_bytes=65536", primary, gated.apply(65_536L), 65_536);
      assertEnables(
          path + "?goal=node", primary, ManagedStandbyNames.of(List.of(standby.name())), 0);
      assertEnables(bounded, primary, gated.apply(16L << 20), 16 << 20);
    } finally {
      assertThat(adminRestClient.send(adminRestClient.requestTo(path).DELETE()).status())
          .isEqualTo(200);
      system.catalog().nodes().forEach(it -> awaitSetting(it, "synchronous_standby_names", ""));
      system.dashboard().awaitHealthy();
    }
  }

  private void assertEnables(String request, LabNode primary, String names, long limitBytes)
      throws Exception {
    AdminRestClient.Answer answer = adminRestClient.post(request, JSON, "{}");

    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    assertThat(answer.json().path("synchronous_standby_names").asText()).isEqualTo(names);
    assertThat(answer.json().path("max_loss_bytes").asLong()).isEqualTo(limitBytes);
    assertThat(showSetting(primary, "synchronous_standby_names")).isEqualTo(names);
    assertTimeoutPreemptively(
        Duration.ofSeconds(5),
        () -> SqlClient.on(primary).execute("SELECT pg_logical_emit_message(true, 'test', '')"));
  }

  private void set(LabNode node, String setting, String value) {
    alterSystem(node, "SET " + setting + " = '" + value.replace("'", "''") + "'");
    awaitSetting(node, setting, value);
  }

  private void awaitSetting(LabNode node, String setting, String value) {
    system.awaitCondition(
        setting + " = " + value + " on " + node.name(),
        () -> showSetting(node, setting).equals(value));
  }

  private static void alterSystem(LabNode node, String clause) {
    SqlClient.on(node).execute("ALTER SYSTEM " + clause, "SELECT pg_reload_conf()");
  }

  private static String showSetting(LabNode node, String setting) {
    return SqlClient.on(node).text("SHOW " + setting);
  }
}
