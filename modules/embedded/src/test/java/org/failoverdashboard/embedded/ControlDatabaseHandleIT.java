package org.failoverdashboard.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("storage")
class ControlDatabaseHandleIT {
  private static final Time TIME = new SystemTime();

  @TempDir Path directory;

  @Test
  void reusesRunningServerOrStartsTemporaryOne() throws SQLException {
    InstallationSecrets secrets = InstallationSecrets.in(directory);
    PostgresServer server = DashboardServer.database(settings(Map.of()), secrets, TIME);
    server.start();
    new ControlDatabaseRoles(server, secrets).prepare();

    try (ControlDatabaseHandle control = ControlDatabaseHandle.open(settings(Map.of()), TIME)) {
      assertThat(port(control)).isEqualTo(server.port());
    }
    assertThat(server.isRunning()).isTrue();
    server.stop(StopMode.FAST);

    try (ControlDatabaseHandle control = ControlDatabaseHandle.open(settings(Map.of()), TIME)) {
      assertThat(port(control)).isPositive();
    }
    // What was started for the moment has ended: the directory is free.
    server.start();
    server.stop(StopMode.FAST);
  }

  @Test
  void migratesLegacyObjectsToOwnerRole() throws SQLException {
    InstallationSecrets secrets = InstallationSecrets.in(directory);
    PostgresServer server = DashboardServer.database(settings(Map.of()), secrets, TIME);
    server.start();
    try (Connection connection = server.connect("postgres")) {
      Sql.execute(
          connection,
          "create role failover login password '" + secrets.controlPassword() + "'",
          "create database failover owner failover");
    }
    try (Connection connection =
        server.connect("failover", "failover", secrets.controlPassword())) {
      Sql.execute(connection, "create table made_before ()");
    }

    new ControlDatabaseRoles(server, secrets).prepare();
    new ControlDatabaseRoles(server, secrets).prepare();

    String runtimePassword = secrets.passwordOf("failover");
    assertThat(runtimePassword).isNotEqualTo(secrets.controlPassword());
    try (Connection connection = server.connect("failover", "failover", runtimePassword)) {
      assertThatThrownBy(() -> Sql.execute(connection, "drop table made_before"))
          .hasMessageContaining("must be owner");
    }
    String owner = secrets.passwordOf("failover_owner");
    try (Connection connection = server.connect("failover", "failover_owner", owner)) {
      Sql.execute(connection, "drop table made_before", "create table made_since ()");
    }
    server.stop(StopMode.FAST);
  }

  @Test
  void reportsDirectoryWithoutDatabase() {
    assertThatThrownBy(() -> ControlDatabaseHandle.open(settings(Map.of()), TIME))
        .isInstanceOf(EmbeddedServerException.class)
        .hasMessageContaining(directory.toString())
        .hasMessageContaining("--data");
    assertThat(directory).isEmptyDirectory();
  }

  /** The data was copied without the secrets file. New secrets would not give access to it. */
  @Test
  void refusesToGenerateNewSecretsForExistingData() throws IOException {
    Path version = Files.createDirectory(directory.resolve("control")).resolve("PG_VERSION");
    Files.writeString(version, "18\n");

    assertThatThrownBy(() -> ControlDatabaseHandle.open(settings(Map.of()), TIME))
        .isInstanceOf(EmbeddedServerException.class)
        .hasMessageContainingAll("without its secrets.properties", "Copy that file");
    assertThat(directory).isDirectoryNotContaining("glob:**secrets*");
  }

  @Test
  void reportsInvalidPort() {
    Map<String, String> environment =
        Map.of("FAILOVER_DB_HOST", "127.0.0.1", "FAILOVER_DB_PORT", "many");
    assertThatThrownBy(() -> ControlDatabaseHandle.open(settings(environment), TIME))
        .hasMessage("FAILOVER_DB_PORT is not a port: many");
  }

  private static int port(ControlDatabaseHandle control) throws SQLException {
    return Sql.one(control.dataSource(), "show port", row -> row.getInt(1));
  }

  private DashboardServerSettings settings(Map<String, String> environment) {
    return new DashboardServerSettings(directory, directory, 9080, 9443, environment, true);
  }
}
