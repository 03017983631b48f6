package org.failoverdashboard.failover.internal.readiness;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.failover.internal.LabServers.awaitQueryResult;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.failover.internal.LabServers;
import org.failoverdashboard.jdbc.ServerSessions;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the checks on servers whose statements, names and files mix LATIN1 and UTF-8. */
@Timeout(120)
@Tag("monitoring")
final class EncodingsIT {
  @TempDir private static Path directory;
  @AutoClose private static LabCluster cluster;
  private static Connection application;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        LabCluster.start(
            LabSpec.synchronous("orders", directory, "eu-west-1", "us-east-1"), new SystemTime());
    LabNode primary = cluster.nodes().getFirst();
    for (String encoding : new String[] {"UTF8", "LATIN1", "SQL_ASCII"}) {
      execute(
          primary,
          "create database \"%1$s\" encoding '%1$s' locale '%2$s' template template0"
              .formatted(encoding, encoding.equals("UTF8") ? "C.UTF-8" : "C"));
    }
    execute(primary, "create role actor login superuser password 'a'");
    application = primary.server().connect("LATIN1");
    Sql.execute(
        application,
        "create role café login",
        "create database café",
        "alter role café set search_path = 'été', 'café'",
        "alter role café set synchronous_commit = off",
        "alter database café set default_transaction_read_only = off",
        "select 'été' -- café");
    for (LabNode node : cluster.nodes()) {
      Path data = node.server().dataDirectory();
      Files.writeString(
          data.resolve("postgresql.conf"),
          "café.été = 'café'\narchive_command = 'cp %p café'\nrestore_command = '/bin/false café'\n",
          ISO_8859_1,
          StandardOpenOption.APPEND);
      Files.writeString(
          data.resolve("pg_hba.conf"),
          "host café,/^café +café,/^café 192.0.2.0/24 scram-sha-256\n",
          ISO_8859_1,
          StandardOpenOption.APPEND);
      execute(node, "select pg_reload_conf()");
      awaitQueryResult(node, "select count(*) from pg_db_role_setting where setrole = 0", "1");
    }
  }

  /** Runs before the servers stop. */
  @AfterAll
  static void closeConnection() throws SQLException {
    application.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF8", "LATIN1", "SQL_ASCII"})
  void everyCheckRuns(String database) throws SQLException {
    try (LabServers.Connections connections = connectionsTo(database)) {
      AlterSystemCheck alterSystem = new AlterSystemCheck(connections, new SystemTime());
      for (LabNode lab : cluster.nodes()) {
        try (Connection connection = connections.connect(node(lab))) {
          ServerInspection inspection = ReadinessQueries.collectFacts(connection, node(lab));
          alterSystem.runIfDue(inspection, Duration.ZERO);
          alterSystem.runIfDue(inspection, Duration.ZERO);

          assertThat(alterSystem.lastResult(node(lab))).isEmpty();
          assertThat(inspection.all(Kind.FAILED_QUERY)).isEmpty();
          assertThat(inspection.all(Kind.UNVERIFIED).map(Fact::more)).doesNotContain("");
          assertThat(
                  Sql.list(
                      connection,
                      ServerSettingsSql.OWNER_SETTINGS_SQL,
                      row -> row.getString("owner")))
              .anyMatch(owner -> owner.startsWith("ROLE \"caf"));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF8", "LATIN1", "SQL_ASCII"})
  void accentsSurviveARoundTrip(String database) throws SQLException {
    try (LabServers.Connections connections = connectionsTo(database);
        Connection connection = connections.connect(node(cluster.nodes().getFirst()))) {
      String text = Sql.one(connection, "select 'é' || ?", row -> row.getString(1), "ñ");

      assertThat(text).isEqualTo("éñ");
    }
  }

  private static LabServers.Connections connectionsTo(String database) {
    return new LabServers.Connections("actor", "a") {
      @Override
      public Connection connect(Node node) throws SQLException {
        Properties login = new Properties();
        login.setProperty("user", "actor");
        login.setProperty("password", "a");
        login.setProperty("ApplicationName", "failover-dashboard");
        return ServerSessions.open("jdbc:postgresql://" + node.address() + "/" + database, login);
      }
    };
  }
}
