package org.failoverdashboard.web.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.Programs;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The program with a control database in which its role may not make tables. */
@Tag("storage")
final class RefusedTablesIT {

  @AutoClose private final Deployment deployment = Deployment.temporary(Programs.REPOSITORY);
  private final PostgresServer server = deployment.startControlDatabase();

  @Test
  void reportsMissingPrivilegeAndStartsOnceGranted() {
    SqlClient.on(server, "postgres").execute("alter database failover owner to postgres");

    DashboardServer dashboardServer = start();
    dashboardServer.awaitUsable();
    assertThat(dashboardServer.liberty().controlDatabaseError())
        .contains("permission denied", "schema public", "FAILOVER_DB_OWNER_USER");
    assertThat(dashboardServer.liberty().isReady()).isFalse();

    SqlClient.on(server, "postgres").execute("alter database failover owner to failover");
    dashboardServer.awaitReady();
  }

  /**
   * An upgrade runs during a backup. No failure is reported, and no failover is blocked for long.
   */
  @Test
  void migrationWaitsForLockedTables() throws Exception {
    Flyway.configure()
        .dataSource(server.jdbcUrl("failover"), "failover", Deployment.PASSWORD)
        .target("202")
        .load()
        .migrate();
    try (Connection backup = server.connect("failover")) {
      backup.setAutoCommit(false);
      backup.createStatement().execute("select from region_move");

      DashboardServer dashboardServer = start();
      while (!Files.readString(dashboardServer.liberty().log())
          .contains("The control database's tables are in use")) {
        deployment.time().sleep(Duration.ofMillis(100));
      }
      assertThat(dashboardServer.liberty().controlDatabaseError()).isEmpty();
      assertThat(dashboardServer.liberty().log()).content().doesNotContain("rolled back");

      backup.rollback();
      dashboardServer.awaitReady();
    }
  }

  private DashboardServer start() {
    return deployment.startInstance(
        "data",
        Map.of(
            "FAILOVER_DB_HOST",
            "127.0.0.1",
            "FAILOVER_DB_PORT",
            Integer.toString(server.port()),
            "FAILOVER_DB_PASSWORD",
            Deployment.PASSWORD,
            "FAILOVER_AGENT_PORT",
            "0",
            LibertyServer.TUNING_VARIABLE,
            "small"));
  }
}
