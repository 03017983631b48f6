package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.Signal;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.Pgbench;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.monitoring.api.views.LagAnalysis;
import org.failoverdashboard.monitoring.api.views.LagAnalysis.BlockingSession;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.LagForecast.Trend;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Injects each cause of lag into real servers. */
@Tag("monitoring")
class LagCausesIT {
  private static final String SAMPLER_COUNT_SQL =
      "select count(*) from pg_stat_activity where usename = 'failover' and query like '%bool_or(backend_type%'";

  @TempDir private Path directory;
  private MonitoredLab monitored;

  LabSpec servers(LabSpec spec) {
    return spec;
  }

  private MonitoredLab start(String... nodeNames) {
    monitored =
        new MonitoredLab(
            servers(
                LabSpec.asynchronous("orders", directory, nodeNames)
                    .with(
                        Map.of(
                            "max_standby_streaming_delay",
                            "-1",
                            "wal_sender_timeout",
                            "5min",
                            "wal_receiver_timeout",
                            "5min",
                            "wal_receiver_status_interval",
                            "10s",
                            "wal_init_zero",
                            "on"))));
    monitored.inventory.setPolicy(Policy.DEFAULT);
    monitored.monitorRegistry.reconcile();
    return monitored;
  }

  @Test
  void eachStandbyReportsItsOwnLagCause() throws SQLException {
    try (var _ =
        start("primary", "paused", "delayed", "lock", "snapshot", "network", "disk", "replay")) {
      SqlClient primary = SqlClient.on(monitored.primary());
      primary.execute("create table load (n int)", "create table report as select 1 as n");
      try (Connection lock = openReportSession("lock");
          Connection snapshot = openReportSession("snapshot")) {
        int lockPid =
            Sql.one(
                lock,
                "select pg_backend_pid() from load right join report on true",
                row -> row.getInt(1));
        snapshot.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        int snapshotPid =
            Sql.one(snapshot, "select pg_backend_pid() from report", row -> row.getInt(1));
        primary.execute("truncate load", "delete from report", "vacuum (truncate off) report");
        sql("paused").execute("select pg_wal_replay_pause()");
        sql("delayed")
            .execute("alter system set recovery_min_apply_delay = '1h'", "select pg_reload_conf()");
        monitored
            .primary()
            .replicationProxy()
            .fault("orders-network", LinkFault.throttled(100_000));
        ProcessHandle receiver = findProcess("disk", "walreceiver");
        ProcessHandle startup = findProcess("replay", "startup");
        try {
          Signal.STOP.sendTo(startup);
          stopDuringIo(receiver);
          primary.execute("insert into load select generate_series(1, 300000)");

          assertThat(awaitCause("paused", LagCause.REPLAY_PAUSED).forecast().trend())
              .isEqualTo(Trend.NOT_CATCHING_UP);
          awaitCause("delayed", LagCause.REPLAY_DELAYED);
          awaitCause("network", LagCause.NETWORK);
          awaitCause("disk", LagCause.STANDBY_DISK);
          awaitCause("replay", LagCause.SLOW_REPLAY);
          assertThat(awaitBlocker("lock", lockPid).summary())
              .contains("lock held by PID " + lockPid);
          assertThat(awaitBlocker("snapshot", snapshotPid).summary()).contains("old snapshot");
          assertThat(sql("network").number(SAMPLER_COUNT_SQL)).isOne();
          assertThat(sql("paused").number(SAMPLER_COUNT_SQL)).isZero();
        } finally {
          Signal.CONT.sendTo(receiver);
          Signal.CONT.sendTo(startup);
        }
      }
      Eventually.holds(
          "sampling ends with the lag",
          () -> analysis("disk") == null && sql("disk").number(SAMPLER_COUNT_SQL) == 0);
      Credentials role = monitored.lab.dashboardRole();
      try (Connection extraConnection =
          node("disk").server().connect("postgres", role.user(), role.password())) {
        assertThat(WaitEventQueries.read(extraConnection)).isNotNull();
        primary.execute("alter role failover connection limit 3");
        Eventually.holds(
            "sampling gives way when connections are scarce",
            () -> WaitEventQueries.read(extraConnection) == null);
      }
    }
  }

  @Test
  void walBurstCausesLagButPgbenchLoadDoesNot() {
    try (var _ = start("primary", "standby")) {
      LabNode primary = monitored.primary();
      primary.replicationProxy().fault(LinkFault.throttled(24L << 20));
      Pgbench.initialize(primary);
      try (Pgbench load = Pgbench.start(primary, "-R100")) {
        Eventually.keepsHolding(
            "no lag is reported", Duration.ofSeconds(17), () -> analysis("standby") == null);
        load.requireRunning();
      }
      assertThat(sql("standby").number(SAMPLER_COUNT_SQL)).isZero();
      assertThat(monitored.view(primary).walBytesPerSecond()).isPositive();

      sql("primary")
          .execute(
              "select pg_logical_emit_message(true, 'burst', repeat('x', 1 << 20)) from generate_series(1, 400)");

      awaitCause("standby", LagCause.WAL_BURST);
    }
  }

  /** Simulates a hanging disk, by stopping the receiver again and again until it is in a write. */
  private void stopDuringIo(ProcessHandle receiver) throws SQLException {
    String ioWaitSql =
        "select wait_event_type = 'IO' from pg_stat_activity where pid = " + receiver.pid();
    try (Connection standby = node("disk").server().connect("postgres")) {
      Eventually.holds(
          "the receiver is stopped in a write",
          () -> {
            Signal.STOP.sendTo(receiver);
            sql("primary")
                .execute("select pg_logical_emit_message(true, 'disk', repeat('x', 1 << 20))");
            for (int attempt = 0; attempt < 50; attempt++) {
              Signal.CONT.sendTo(receiver);
              LockSupport.parkNanos(10_000);
              Signal.STOP.sendTo(receiver);
              monitored.pause(Duration.ofMillis(2));
              if (Sql.one(standby, ioWaitSql, row -> row.getBoolean(1))) {
                return true;
              }
            }
            return false;
          });
    }
  }

  private Connection openReportSession(String name) throws SQLException {
    Eventually.holds(
        "the tables are replicated",
        () -> sql(name).holds("select to_regclass('report') is not null"));
    Connection connection = node(name).server().connect("postgres");
    connection.setAutoCommit(false);
    return connection;
  }

  private ProcessHandle findProcess(String name, String type) {
    return ProcessHandle.of(
            sql(name)
                .number("select pid from pg_stat_activity where backend_type = '" + type + "'"))
        .orElseThrow();
  }

  private LagAnalysis awaitBlocker(String name, int pid) {
    var expected = List.of(new BlockingSession(pid, node(name).server().settings().superuser()));
    Eventually.holds(
        "the blocker is named on " + name,
        () -> awaitCause(name, LagCause.BLOCKING_SESSION).blockers().equals(expected));
    return awaitCause(name, LagCause.BLOCKING_SESSION);
  }

  private LagAnalysis awaitCause(String name, LagCause cause) {
    return Eventually.value(
        cause + " on " + name,
        Eventually.TIMEOUT,
        () -> Optional.ofNullable(analysis(name)).filter(it -> it.cause() == cause));
  }

  private @Nullable LagAnalysis analysis(String name) {
    return monitored.view(node(name)).lagAnalysis();
  }

  private SqlClient sql(String name) {
    return SqlClient.on(node(name));
  }

  private LabNode node(String name) {
    return monitored.lab.node("orders-" + name);
  }
}
