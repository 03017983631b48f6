package org.failoverdashboard.failover.internal.readiness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.readiness.ServerConfiguration;
import org.failoverdashboard.core.readiness.SettingValue;
import org.failoverdashboard.core.slots.LogicalSlotState;
import org.failoverdashboard.failover.internal.LabServers;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads the settings of real servers with restricted roles. */
@Timeout(120)
@Tag("monitoring")
final class ConfigurationQueryIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @TempDir private static Path directory;
  @AutoClose private static LabCluster cluster;
  private static LabNode primary;

  @BeforeAll
  static void start() throws SQLException {
    cluster =
        LabCluster.start(
            LabSpec.synchronous("orders", directory, "eu-west-1", "us-east-1")
                .with(
                    Map.of(
                        "synchronous_commit",
                        "remote_apply",
                        "work_mem",
                        "7MB",
                        "statement_timeout",
                        "60s",
                        "archive_command",
                        "push s3cret",
                        "app.token",
                        "s3cret")),
            new SystemTime());
    primary = cluster.nodes().getFirst();
    execute(
        primary,
        "create role plain login password 'a' in role failover_watch",
        "create role tuned login password 'a' in role failover_watch",
        "create role managed login password 'a' in role pg_monitor",
        "alter role tuned set work_mem = '1GB'",
        "alter role tuned set app.token = 'other'",
        "alter database postgres set random_page_cost = 9");
  }

  @Test
  void identicalServersAreEqualDespiteRoleDatabaseAndSessionValues() throws SQLException {
    ServerConfiguration configuration = read(primary, "tuned");

    assertThat(configuration).isEqualTo(read(cluster.nodes().get(1), "plain"));
    assertThat(configuration.settings())
        .containsEntry("work_mem", new SettingValue("7MB", "4MB", false))
        .containsEntry("statement_timeout", new SettingValue("1min", "0", false))
        .containsEntry("random_page_cost", new SettingValue("4", "4", false))
        .containsKeys("archive_command", "app.token");
    assertThat(configuration.toString()).doesNotContain("s3cret", "password=");
  }

  @Test
  void overriddenSettingsAreUnknownWithoutAccessToTheFiles() throws SQLException {
    ServerConfiguration configuration = read(primary, "managed");

    assertThat(configuration.unknown()).contains("timezone", "random_page_cost");
    assertThat(configuration.settings()).containsKey("work_mem").doesNotContainKey("timezone");
  }

  /** A schema ahead of pg_catalog stands in for the setting that version 19 adds. */
  @Test
  void effectiveWalLevelEnablesTheProtectionOfLogicalSlots() throws SQLException {
    try (Connection connection = primary.server().connect("postgres")) {
      assertThat(ReadinessQueries.collectFacts(connection, node(primary)).logicalSlots())
          .isEqualTo(LogicalSlotState.NONE);
      Sql.execute(
          connection,
          """
          create schema v19;
          create table v19.pg_settings as table pg_settings;
          insert into v19.pg_settings (name, setting, context) values ('effective_wal_level', 'logical', 'internal');
          create function v19.current_setting(text, bool) returns text
            return (select setting from v19.pg_settings where name = $1);
          set search_path = v19, pg_catalog
          """);

      assertThat(
              ReadinessQueries.collectFacts(connection, node(primary))
                  .logicalSlots()
                  .has(LogicalSlotState.Condition.WAL_LEVEL_LOGICAL))
          .isTrue();
    }
  }

  private static ServerConfiguration read(LabNode server, String role) throws SQLException {
    try (LabServers.Connections connections = new LabServers.Connections(role, "a")) {
      return Objects.requireNonNull(
          connections
              .withNewConnection(
                  node(server), TIMEOUT, it -> ReadinessQueries.collectFacts(it, node(server)))
              .configuration());
    }
  }
}
