package org.failoverdashboard.web.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.web.Programs;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The program with a control database in which its role may not make tables. */
@Tag("storage")
final class RefusedTablesIT {

  private final Time time = new SystemTime();
  private Path directory;

  @BeforeEach
  void makeDirectory() {
    directory = TempDirectories.passable("failover-refused");
  }

  @AfterEach
  void removeDirectory() throws IOException {
    BinaryCache.deleteTree(directory);
  }

  @Test
  void reportsMissingPrivilegeAndStartsOnceGranted() throws SQLException {
    int port = PortAllocator.shared().next();
    PostgresSettings settings =
        PostgresSettings.of("control", directory.resolve("control"), port, "secret");
    try (PostgresServer server = new PostgresServer(settings, time)) {
      server.start();
      execute(server, "create role failover login password 'secret'", "create database failover");

      try (DashboardServer dashboardServer = start(port)) {
        dashboardServer.awaitUsable();
        assertThat(dashboardServer.liberty().controlDatabaseError())
            .contains("permission denied for schema public", "FAILOVER_DB_OWNER_USER");
        assertThat(dashboardServer.liberty().isReady()).isFalse();

        execute(server, "alter database failover owner to failover");
        dashboardServer.awaitReady();
      }
    }
  }

  /** An upgrade beside a backup: nobody is told of a failure, and no failover waits for long. */
  @Test
  void migrationWaitsForLockedTables() throws Exception {
    int port = PortAllocator.shared().next();
    PostgresSettings settings =
        PostgresSettings.of("control", directory.resolve("control"), port, "secret");
    try (PostgresServer server = new PostgresServer(settings, time)) {
      server.start();
      execute(
          server,
          "create role failover login password 'secret'",
          "create database failover owner failover");
      Flyway.configure()
          .dataSource(server.jdbcUrl("failover"), "failover", "secret")
          .target("202")
          .load()
          .migrate();
      try (Connection backup = server.connect("failover")) {
        backup.setAutoCommit(false);
        backup.createStatement().execute("select from region_move");

        try (DashboardServer dashboardServer = start(port)) {
          while (!Files.readString(dashboardServer.liberty().log())
              .contains("The control database's tables are in use")) {
            time.sleep(Duration.ofMillis(100));
          }
          assertThat(dashboardServer.liberty().controlDatabaseError()).isEmpty();
          assertThat(dashboardServer.liberty().log()).content().doesNotContain("rolled back");

          backup.rollback();
          dashboardServer.awaitReady();
        }
      }
    }
  }

  private DashboardServer start(int database) {
    return DashboardServer.start(
        Programs.freshSettings(
            directory.resolve("data"),
            Map.of(
                "FAILOVER_DB_HOST",
                "127.0.0.1",
                "FAILOVER_DB_PORT",
                Integer.toString(database),
                "FAILOVER_DB_PASSWORD",
                "secret",
                "FAILOVER_AGENT_PORT",
                "0")),
        time);
  }

  private static void execute(PostgresServer server, String... statements) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection(
                server.jdbcUrl("postgres"),
                server.settings().superuser(),
                server.settings().password());
        Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }
}
