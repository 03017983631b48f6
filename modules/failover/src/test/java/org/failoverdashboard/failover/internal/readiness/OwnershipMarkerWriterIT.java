package org.failoverdashboard.failover.internal.readiness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.failover.internal.LabServers.ask;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.readiness.OwnershipMarker;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.failover.internal.LabServers;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Holds on real servers, by a user who has nothing but the roles of docs/roles.sql. */
@Timeout(120)
final class OwnershipMarkerWriterIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final OwnershipMarker OURS =
      new OwnershipMarker(new UUID(1, 1), new UUID(3, 3), 0, 7, "o'ne");
  private static final OwnershipMarker THEIRS =
      new OwnershipMarker(new UUID(2, 2), new UUID(3, 3), 1, 3, "two");

  @TempDir private static Path directory;
  private static LabCluster cluster;
  private static LabNode primary;
  private static LabNode standby;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        LabCluster.start(
            LabSpec.synchronous("orders", directory, "eu-west-1", "us-east-1"), new SystemTime());
    primary = cluster.nodes().get(0);
    standby = cluster.nodes().get(1);
    execute(
        primary,
        "create role actor login password 'a'",
        "grant failover_act to actor",
        "create role other login password 'a'",
        "grant failover_act to other");
  }

  @AfterAll
  static void end() {
    cluster.close();
  }

  @Test
  void markerReplicatesAndRejectsStaleOverwrite() throws Exception {
    assertThat(write("actor", "", OURS)).isTrue();
    assertThat(holds(primary)).containsExactly(OURS);
    await(() -> !holds(standby).isEmpty());
    assertThat(holds(standby)).containsExactly(OURS);

    assertThat(write("actor", "", THEIRS)).as("seen before ours was there").isFalse();
    assertThat(write("other", OURS.text(), THEIRS)).isTrue();
    assertThat(holds(primary)).containsExactlyInAnyOrder(OURS, THEIRS);
  }

  @Test
  void writesNoMarkerOnFencedServer() throws Exception {
    String names = ask(primary, "show synchronous_standby_names").replace("'", "''");
    String fence = "\"failover-dashboard: nobody, fenced\"";
    execute(
        primary,
        "alter system set synchronous_standby_names = '" + fence + "'",
        "select pg_reload_conf()");
    await(() -> ask(primary, "show synchronous_standby_names").equals(fence));
    String before = String.join("\n", texts(primary));

    assertThat(write("actor", before, THEIRS)).isFalse();

    execute(
        primary,
        "alter system set synchronous_standby_names = '" + names + "'",
        "select pg_reload_conf()");
  }

  /** Each by what it leaves on its servers. */
  @Test
  void detectsOtherFailoverManagers() throws Exception {
    assertThat(managers()).isEmpty();
    try (Connection patroni = primary.server().connect("postgres");
        Statement statement = patroni.createStatement()) {
      statement.execute("set application_name = 'Patroni heartbeat'");
      statement.execute("select pg_create_physical_replication_slot('pgautofailover_standby_7')");
      statement.execute("select pg_create_physical_replication_slot('stolon_0a1b2c3d')");
      statement.execute("alter system set cnpg.config_sha256 = '0'");
      statement.execute("select pg_reload_conf()");

      await(() -> managers().size() == 4);
      assertThat(managers())
          .containsExactlyInAnyOrder("CloudNativePG", "pg_auto_failover", "Patroni", "stolon");

      statement.execute("select pg_drop_replication_slot('pgautofailover_standby_7')");
      statement.execute("select pg_drop_replication_slot('stolon_0a1b2c3d')");
      statement.execute("alter system reset cnpg.config_sha256");
    }
  }

  @FunctionalInterface
  private interface Condition {
    boolean holds() throws SQLException;
  }

  private static void await(Condition condition) throws Exception {
    Eventually.holds("the ownership marker", TIMEOUT, condition::holds);
  }

  private static List<String> managers() throws SQLException {
    return facts(primary, Kind.MANAGER);
  }

  private static List<OwnershipMarker> holds(LabNode server) throws SQLException {
    List<OwnershipMarker> holds = new ArrayList<>();
    texts(server).forEach(text -> holds.add(OwnershipMarker.parse(text).orElseThrow()));
    return holds;
  }

  private static List<String> texts(LabNode server) throws SQLException {
    return facts(server, Kind.HOLD).stream().sorted().toList();
  }

  private static List<String> facts(LabNode server, Kind kind) throws SQLException {
    try (LabServers.Connections connections = new LabServers.Connections("actor", "a")) {
      ServerInspection found =
          connections.withNewConnection(
              node(server), TIMEOUT, connection -> ReadinessQueries.ask(connection, node(server)));
      return found.all(kind).map(Fact::name).toList();
    }
  }

  private static boolean write(String role, String before, OwnershipMarker ownershipMarker)
      throws SQLException {
    try (LabServers.Connections connections = new LabServers.Connections(role, "a")) {
      return connections.withNewConnection(
          node(primary),
          TIMEOUT,
          connection -> OwnershipMarkerWriter.write(connection, before, ownershipMarker.text()));
    }
  }
}
