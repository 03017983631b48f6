package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.failover.internal.LabServers.execute;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.internal.LabServers;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real server and clients with various privileges that try to write to it. */
@Timeout(120)
abstract class OldPrimary {
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** What {@code ALTER SYSTEM} has written there. */
  static final String FILE_SETTINGS_SQL =
      """
      select string_agg(name || '=' || setting, '; ' order by name) from pg_file_settings
      where sourcefile like '%/postgresql.auto.conf'
      """;

  final Time time = new SystemTime();

  @TempDir private Path directory;
  LabCluster cluster;
  LabServers.Connections connections;
  JdbcNodeOperations servers;
  LabNode oldPrimary;

  @BeforeEach
  void start() throws SQLException {
    start(LabSpec.asynchronous("orders", directory, "eu-west-1"));
  }

  /** Puts one of that installation in its place. */
  void restartWithInstallation(Path postgresHome) throws SQLException {
    stop();
    start(
        LabSpec.asynchronous("orders", directory.resolve("other"), "eu-west-1")
            .installedIn(postgresHome));
  }

  void restartWithSettings(Map<String, String> settings) throws SQLException {
    stop();
    start(LabSpec.asynchronous("orders", directory.resolve("other"), "eu-west-1").with(settings));
  }

  private void start(LabSpec spec) throws SQLException {
    cluster =
        LabCluster.start(
            spec.with(Map.of("max_prepared_transactions", "5", "wal_level", "logical")), time);
    // Only a superuser can remove the role and database settings that bypass a fence.
    cluster.grantSuperuser();
    oldPrimary = cluster.nodes().getFirst();
    connections =
        new LabServers.Connections(
            cluster.dashboardRole().user(), cluster.dashboardRole().password());
    servers = NodeOperationsFixture.create(connections, time);
    execute(
        oldPrimary,
        "create table t (i int)",
        "create role plain login password 'x'",
        "create role app login password 'x'",
        "create role bulk login password 'x'",
        "grant all on t to plain, app, bulk",
        "alter role app set default_transaction_read_only = off",
        "alter role bulk set default_transaction_read_only = off",
        "alter system set synchronous_commit = off",
        "select pg_reload_conf()");
  }

  @AfterEach
  void stop() throws SQLException {
    connections.close();
    cluster.close();
  }

  boolean commitsWithOverrides(String statement) throws SQLException {
    Properties options = new Properties();
    options.setProperty(
        "options", "-c default_transaction_read_only=off -c synchronous_commit=off");
    try (Connection connection = connect("plain", options)) {
      return connection.createStatement().executeUpdate(statement) == 1;
    }
  }

  boolean isAcknowledged(String user, String... statements) {
    try (Connection connection = connect(user);
        Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
      return statement.getWarnings() == null;
    } catch (SQLException failure) {
      return false;
    }
  }

  Connection connect(String user) throws SQLException {
    return connect(user, new Properties());
  }

  Connection connect(String user, Properties properties) throws SQLException {
    properties.setProperty("user", user);
    properties.setProperty("password", "x");
    properties.putIfAbsent("socketTimeout", "2");
    return DriverManager.getConnection(
        "jdbc:postgresql://" + oldPrimary.address() + "/postgres", properties);
  }
}
