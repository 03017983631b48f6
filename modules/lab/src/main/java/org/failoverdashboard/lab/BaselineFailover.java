package org.failoverdashboard.lab;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.writers.WriterSession;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.postgresql.PGConnection;

/**
 * A minimal failover without voting, recording or fencing. Its duration is the baseline that
 * PostgreSQL and the machine impose.
 */
public final class BaselineFailover {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

  private final LabCluster cluster;
  private final Time time;

  public BaselineFailover(LabCluster cluster, Time time) {
    this.cluster = cluster;
    this.time = time;
  }

  /** Kills and replaces the primary of a three-node cluster. The caller rejoins it. */
  public void failOver(LabNode primary) throws SQLException, InterruptedException {
    try (Connection session = openConnection(primary)) {
      Thread killThread = Thread.ofVirtual().unstarted(primary.server()::killHost);
      replacePrimary(
          primary,
          () -> {
            killThread.start();
            awaitPrimaryDown(session, primary);
          });
      killThread.join();
    }
  }

  /**
   * Makes the primary read-only, disconnects its clients and replaces it. The caller rejoins it.
   */
  public void switchOver(LabNode primary) throws SQLException, InterruptedException {
    try (Connection session = openConnection(primary)) {
      replacePrimary(
          primary,
          () -> {
            AlterSystem.writeAndReload(session, "default_transaction_read_only", "on");
            Sql.execute(
                session,
                "select pg_terminate_backend(pid) from pg_stat_activity where usename <> current_user and backend_type = 'client backend'");
          });
    }
  }

  private void replacePrimary(LabNode primary, Work stopWrites)
      throws SQLException, InterruptedException {
    List<LabNode> standbys = cluster.nodes().stream().filter(node -> node != primary).toList();
    try (Standby firstStandby = new Standby(standbys.getFirst());
        Standby second = new Standby(standbys.getLast())) {
      stopWrites.run();
      runInParallel(firstStandby::detach, second::detach);
      Standby leadingStandby =
          firstStandby.receivedLsn.compareTo(second.receivedLsn) >= 0 ? firstStandby : second;
      Standby laggingStandby = leadingStandby == firstStandby ? second : firstStandby;
      Sql.execute(leadingStandby.controlConnection, "select pg_promote(false)");
      awaitCondition(leadingStandby.controlConnection, "not pg_is_in_recovery()");
      AlterSystem.writeAndReload(
          laggingStandby.controlConnection,
          "primary_conninfo",
          cluster.conninfo(laggingStandby.node, leadingStandby.node));
      leadingStandby.writer.commit(time.now().toEpochMilli(), time.now());
    }
  }

  /** A standby with sessions that were opened before the measurement. */
  private final class Standby implements AutoCloseable {
    final LabNode node;
    final Connection controlConnection;
    final WriterSession writer;
    Lsn receivedLsn = Lsn.ZERO;

    Standby(LabNode node) throws SQLException {
      this.node = node;
      this.controlConnection = openConnection(node);
      this.writer = WriterSession.open(node.address(), cluster.writer(), TIMEOUT);
      writer.isWritable();
    }

    void detach() throws SQLException, InterruptedException {
      AlterSystem.writeAndReload(controlConnection, "primary_conninfo", "");
      awaitCondition(
          controlConnection,
          "not exists (select from pg_stat_activity where backend_type = 'walreceiver')");
      receivedLsn =
          Sql.one(
              controlConnection,
              "select pg_last_wal_receive_lsn()",
              row -> Lsn.parse(row.getString(1)));
    }

    @Override
    public void close() throws SQLException {
      writer.close();
      controlConnection.close();
    }
  }

  private Connection openConnection(LabNode node) throws SQLException {
    Credentials credentials = cluster.dashboardRole();
    return DriverManager.getConnection(
        "jdbc:postgresql://"
            + node.address()
            + "/"
            + credentials.database()
            + "?sslmode=disable&gssEncMode=disable",
        credentials.user(),
        credentials.password());
  }

  private void awaitPrimaryDown(Connection monitorConnection, LabNode oldPrimary) {
    try {
      while (true) {
        monitorConnection.unwrap(PGConnection.class).getNotifications(0);
      }
    } catch (SQLException connectionLost) {
      // Expected after the kill.
    }
    try (Connection probeConnection = openConnection(oldPrimary)) {
      throw new LabException(oldPrimary.name() + " still responds " + probeConnection + ".");
    } catch (SQLException connectionRefused) {
      // Expected after the kill.
    }
  }

  private void awaitCondition(Connection connection, String condition)
      throws SQLException, InterruptedException {
    long deadlineNanos = time.nanoTime() + TIMEOUT.toNanos();
    while (!isTrue(connection, condition)) {
      if (time.nanoTime() - deadlineNanos > 0) {
        throw new LabException(
            "Timed out after " + TIMEOUT.toSeconds() + " s waiting for " + condition);
      }
      time.sleep(POLL_INTERVAL);
    }
  }

  private static boolean isTrue(Connection connection, String condition) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("select " + condition)) {
      return row.next() && row.getBoolean(1);
    }
  }

  @FunctionalInterface
  private interface Work {
    void run() throws SQLException, InterruptedException;
  }

  private static void runInParallel(Work first, Work second)
      throws SQLException, InterruptedException {
    CompletableFuture<Void> backgroundTask =
        CompletableFuture.runAsync(
            () -> {
              try {
                first.run();
              } catch (SQLException | InterruptedException e) {
                throw new CompletionException(e);
              }
            },
            task -> Thread.ofVirtual().start(task));
    second.run();
    backgroundTask.join();
  }
}
