package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stops a standby under each kind of retention limit, and writes WAL until it is lost. */
@Tag("rejoin")
final class WalRemovalIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** The limit that each cluster reaches first. */
  private static final Map<String, String> LIMIT_SETTINGS =
      Map.of(
          "policy",
          "slot_limit_bytes",
          "server",
          "max_slot_wal_keep_size",
          "idle",
          "idle_replication_slot_timeout",
          "slotless",
          "wal_keep_size");

  private final Path directory = TempDirectories.passable("wal-removal");
  private final Time time = new SystemTime();

  @AfterEach
  void deleteDirectory() {
    TempDirectories.delete(directory);
  }

  @Test
  void alertsBeforeAndAfterEachKindOfWalLoss() throws InterruptedException {
    List<LabSpec> specs =
        List.of(
            spec("policy", "max_slot_wal_keep_size", "-1"),
            spec("server", "max_slot_wal_keep_size", "32MB"),
            spec("idle", "idle_replication_slot_timeout", "45s"),
            spec("slotless", "wal_keep_size", "32MB"));
    try (LabDashboard dashboard =
        LabDashboard.start(
            Programs.labOptions(directory, Map.of()), specs, Programs::withoutCoolDown, time)) {
      DashboardClient client = dashboard.client();
      List<LabCluster> clusters = dashboard.lab().clusters();
      limitSlots(client);
      clusters.stream().filter(it -> !it.name().equals("slotless")).forEach(WalRemovalIT::useSlot);
      // Slot maintenance must have learned the slot's owner, which it shows by dropping this copy.
      SqlClient owner = SqlClient.on(dashboard.lab().cluster("policy").nodes().getLast());
      owner.execute("select pg_create_physical_replication_slot('standby')");
      Eventually.holds(
          "the owner is known",
          () -> owner.number("select count(*) from pg_replication_slots") == 0);
      time.sleep(Duration.ofSeconds(3)); // A more recent readiness check would be reused.
      for (LabCluster cluster : clusters) {
        assertThat(forecasts(client, cluster)).isEmpty();
        cluster.nodes().getLast().server().killHost();
      }
      for (LabCluster cluster : clusters) {
        Eventually.holds(
            "a forecast for " + cluster.name(), () -> !forecasts(client, cluster).isEmpty());
      }
      LabCluster server = dashboard.lab().cluster("server");
      assertThat(
              forecasts(client, server).at("/0/remaining_bytes").asLong()
                  - primary(server).number("select safe_wal_size from pg_replication_slots"))
          .isBetween(-20_000L, 20_000L);

      clusters.forEach(cluster -> writeWal(cluster, 20));
      for (LabCluster cluster : clusters) {
        assertThat(awaitAlert(client, cluster, "wal-at-risk"))
            .contains(LIMIT_SETTINGS.get(cluster.name()));
        assertThat(
                primary(cluster)
                    .number(
                        "select count(restart_lsn) from pg_replication_slots where invalidation_reason is null"))
            .isEqualTo(cluster.name().equals("slotless") ? 0 : 1);
        assertThat(forecasts(client, cluster).at("/0/state").asText()).isEqualTo("AT_RISK");
      }

      clusters.forEach(cluster -> writeWal(cluster, 20));
      for (LabCluster cluster : clusters) {
        Eventually.holds(
            "the loss in " + cluster.name(),
            TIMEOUT,
            () -> {
              time.sleep(Duration.ofSeconds(1));
              primary(cluster).execute("checkpoint");
              return forecasts(client, cluster).at("/0/state").asText().equals("LOST");
            });
      }
      for (LabCluster cluster : clusters) {
        assertThat(awaitAlert(client, cluster, "wal-lost"))
            .startsWith(cluster.nodes().getLast().name());
      }
    }
  }

  /** With paused replay, a standby keeps receiving WAL, but does not reconnect. */
  @Test
  void alertsAtOnceWhenAPausedStandbyLosesItsConnection() {
    List<LabSpec> specs = List.of(spec("paused", "wal_keep_size", "32MB"));
    try (LabDashboard dashboard =
        LabDashboard.start(
            Programs.labOptions(directory, Map.of()), specs, Programs::withoutCoolDown, time)) {
      DashboardClient client = dashboard.client();
      LabCluster cluster = dashboard.lab().cluster("paused");
      SqlClient.on(cluster.nodes().getLast()).execute("select pg_wal_replay_pause()");
      writeWal(cluster, 1);
      assertThat(forecasts(client, cluster)).isEmpty();

      primary(cluster).execute("select pg_terminate_backend(pid, 5000) from pg_stat_replication");
      writeWal(cluster, 25);

      // Another readiness check is not requested, because the forecast must not wait for one.
      Eventually.holds(
          "a forecast",
          Duration.ofSeconds(10),
          () ->
              client
                  .get("/api/v1/clusters/paused/readiness")
                  .at("/wal_removal/0/state")
                  .asText()
                  .equals("AT_RISK"));
      assertThat(awaitAlert(client, cluster, "wal-at-risk")).contains("wal_keep_size");
    }
  }

  private LabSpec spec(String name, String setting, String value) {
    return LabSpec.asynchronous(name, directory.resolve(name), "eu-west-1", "us-west-2")
        .with(Map.of("wal_keep_size", "8MB"))
        .with(Map.of(setting, value));
  }

  private static void limitSlots(DashboardClient client) {
    String path = "/api/v1/clusters/policy/policy";
    DashboardClient.Answer policy = client.send("GET", path, "");
    String policyJson = ((ObjectNode) policy.body()).put("slot_limit_bytes", 32 << 20).toString();
    assertThat(client.replace(path, policy.version(), policyJson).status()).isEqualTo(200);
  }

  private static void useSlot(LabCluster cluster) {
    primary(cluster).execute("select pg_create_physical_replication_slot('standby', true)");
    SqlClient.on(cluster.nodes().getLast())
        .execute("alter system set primary_slot_name = 'standby'", "select pg_reload_conf()");
    Eventually.holds(
        "the slot is active",
        () -> primary(cluster).holds("select active from pg_replication_slots"));
  }

  private static void writeWal(LabCluster cluster, int megabytes) {
    primary(cluster)
        .execute(
            "select pg_logical_emit_message(true, 'test', repeat('x', 1 << 20)) from generate_series(1, "
                + megabytes
                + ")",
            "checkpoint");
  }

  private static SqlClient primary(LabCluster cluster) {
    return SqlClient.on(cluster.nodes().getFirst());
  }

  private static JsonNode forecasts(DashboardClient client, LabCluster cluster) {
    return client
        .get("/api/v1/clusters/" + cluster.name() + "/readiness?now=true")
        .required("wal_removal");
  }

  private static String awaitAlert(DashboardClient client, LabCluster cluster, String kind) {
    return Eventually.value(
        kind + " for " + cluster.name(),
        Eventually.TIMEOUT,
        () ->
            client.get("/api/v1/alerts").findParents("kind").stream()
                .filter(it ->
                    it.path("kind").asText().equals(kind)
                        && it.path("cluster").asText().equals(cluster.name()))
                .map(it -> it.path("summary").asText())
                .findFirst());
  }
}
