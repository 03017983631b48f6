package org.failoverdashboard.failover.internal.readiness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.failover.internal.LabServers.queryValue;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.postgres.Sql;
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
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Holds on real servers, by a user who has nothing but the roles of docs/roles.sql. */
@Timeout(120)
@Tag("monitoring")
final class OwnershipMarkerWriterIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final OwnershipMarker OWN_MARKER =
      new OwnershipMarker(new UUID(1, 1), new UUID(3, 3), 0, 7, "o'ne");
  private static final OwnershipMarker FOREIGN_MARKER =
      new OwnershipMarker(new UUID(2, 2), new UUID(3, 3), 1, 3, "two");

  @TempDir private static Path directory;
  @AutoClose private static LabCluster cluster;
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

  @Test
  void markerReplicatesAndRejectsStaleOverwrite() throws Exception {
    assertThat(writeMarker("actor", "", OWN_MARKER)).isTrue();
    assertThat(holds(primary)).containsExactly(OWN_MARKER);
    await(() -> !holds(standby).isEmpty());
    assertThat(holds(standby)).containsExactly(OWN_MARKER);

    assertThat(writeMarker("actor", "", FOREIGN_MARKER)).as("seen before ours was there").isFalse();
    assertThat(writeMarker("other", OWN_MARKER.text(), FOREIGN_MARKER)).isTrue();
    assertThat(holds(primary)).containsExactlyInAnyOrder(OWN_MARKER, FOREIGN_MARKER);
  }

  @Test
  void writesNoMarkerOnFencedServer() throws Exception {
    String names = queryValue(primary, "show synchronous_standby_names").replace("'", "''");
    String fencingValue = "\"failover-dashboard: nobody, fenced\"";
    execute(
        primary,
        "alter system set synchronous_standby_names = '" + fencingValue + "'",
        "select pg_reload_conf()");
    await(() -> queryValue(primary, "show synchronous_standby_names").equals(fencingValue));
    String before = String.join("\n", markerTexts(primary));

    assertThat(writeMarker("actor", before, FOREIGN_MARKER)).isFalse();

    execute(
        primary,
        "alter system set synchronous_standby_names = '" + names + "'",
        "select pg_reload_conf()");
  }

  /** Each by what it leaves on its servers. */
  @Test
  void detectsOtherFailoverManagers() throws Exception {
    assertThat(managers()).isEmpty();
    try (Connection patroniConnection = primary.server().connect("postgres");
        Statement statement = patroniConnection.createStatement()) {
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
    List<OwnershipMarker> markers = new ArrayList<>();
    markerTexts(server).forEach(text -> markers.add(OwnershipMarker.parse(text).orElseThrow()));
    return markers;
  }

  private static List<String> markerTexts(LabNode server) throws SQLException {
    return facts(server, Kind.HOLD).stream().sorted().toList();
  }

  private static List<String> facts(LabNode server, Kind kind) throws SQLException {
    try (LabServers.Connections connections = new LabServers.Connections("actor", "a")) {
      ServerInspection inspection =
          connections.withNewConnection(
              node(server),
              TIMEOUT,
              connection -> ReadinessQueries.collectFacts(connection, node(server)));
      return inspection.all(kind).map(Fact::name).toList();
    }
  }

  private static boolean writeMarker(String role, String before, OwnershipMarker ownershipMarker)
      throws SQLException {
    try (LabServers.Connections connections = new LabServers.Connections(role, "a")) {
      return connections.withNewConnection(
          node(primary),
          TIMEOUT,
          connection -> OwnershipMarkerWriter.write(connection, before, ownershipMarker.text()));
    }
  }

  @Test
  void databaseOwnerCannotMarkTheClusterAsManagedElsewhere() throws Exception {
    String forged = new OwnershipMarker(new UUID(9, 9), new UUID(3, 3), 99, 99, "app").text();
    List<String> markersBefore = markerTexts(primary);
    List<String> managersBefore = managers();
    execute(primary, "create role app login password 'a'", "create database shop owner app");
    try (Connection app = primary.server().connect("shop", "app", "a")) {
      for (String scope : List.of("role app", "role app in database template0", "database shop")) {
        Sql.execute(app, "alter %s set application_name = '%s'".formatted(scope, forged));
      }
      assertThat(markerTexts(primary)).isEqualTo(markersBefore);

      Sql.execute(
          app,
          "set application_name = 'Patroni'",
          "alter database shop set application_name = 'Patroni restapi'");
      try (Connection superuser = primary.server().connect("shop")) {
        // The driver always sends a name. A libpq client without one would get the database's.
        superuser.setClientInfo("ApplicationName", "Patroni restapi");
        assertThat(managers()).isSubsetOf(managersBefore);
      }
      for (String sql :
          List.of(
              "alter database shop set cnpg.config_sha256 = '0'",
              "select pg_create_physical_replication_slot('stolon_1')")) {
        assertThatThrownBy(() -> Sql.execute(app, sql)).hasMessageContaining("permission denied");
      }
    }
  }

  @Test
  void advisoryLockOfOrdinaryLoginDoesNotBlockTheMarker() throws Exception {
    execute(
        primary,
        "create role locker login password 'a'",
        "create role third login password 'a' in role failover_act");
    try (Connection locker = primary.server().connect("postgres", "locker", "a")) {
      Sql.execute(locker, "select pg_advisory_lock(hashtext('failover-dashboard'))");
      assertThat(writeMarker("third", String.join("\n", markerTexts(primary)), OWN_MARKER))
          .isTrue();
    } finally {
      execute(primary, "drop role third");
    }
  }

  @Test
  void markerCountsIfItsRoleMayPromoteInAnotherDatabase() throws Exception {
    String marker = new OwnershipMarker(new UUID(8, 8), new UUID(3, 3), 0, 1, "ops").text();
    execute(
        primary,
        "create role promoters",
        "create role ops in role promoters",
        "create database ops",
        "alter role ops in database template0 set application_name = '" + marker + "'");
    try (Connection superuser = primary.server().connect("ops")) {
      assertThat(markerTexts(primary)).doesNotContain(marker);
      Sql.execute(superuser, "grant execute on function pg_promote to promoters");
      assertThat(markerTexts(primary)).contains(marker);
    } finally {
      execute(primary, "drop role ops");
    }
  }
}
