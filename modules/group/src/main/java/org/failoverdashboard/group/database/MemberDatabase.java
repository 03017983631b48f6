package org.failoverdashboard.group.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.ControlDatabaseRoles;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.group.domain.DatabaseStatus;
import org.failoverdashboard.group.domain.Position;
import org.jspecify.annotations.Nullable;

/**
 * A member's PostgreSQL, which listens only on loopback. One thread uses it, but any may {@link
 * #kill} it.
 */
public final class MemberDatabase {
  private static final Duration STATEMENT_TIMEOUT = Duration.ofSeconds(10);

  /** A fast shutdown would wait much longer for an unreachable standby. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(4);

  private static final Map<String, String> PARAMETERS =
      Map.ofEntries(
          Map.entry("shared_buffers", "64MB"),
          Map.entry("max_connections", "200"),
          // After a crash, only an election may make it the primary again.
          Map.entry("restart_after_crash", "off"),
          // Commits wait until the promotion names the voters.
          Map.entry("synchronous_standby_names", "unassigned"),
          // No slots, so that an absent member cannot fill the disk.
          Map.entry("wal_keep_size", Upkeep.USUAL_WAL_MEGABYTES + "MB"),
          Map.entry("max_wal_size", "256MB"),
          Map.entry("wal_compression", "on"),
          Map.entry("wal_retrieve_retry_interval", "1s"),
          Map.entry("wal_sender_timeout", "15s"),
          Map.entry("wal_receiver_timeout", "15s"),
          Map.entry("log_checkpoints", "off"));

  /** In the database postgres, which backups do not include. */
  private static final String CREATE_TABLE_SQL =
      "create table control_epoch (epoch bigint primary key, checked_at timestamptz)";

  private static final String RECEIVER_SQL =
      """
      select count(*) filter (where backend_type = 'walreceiver') > 0,
             count(*) filter (where backend_type = 'startup' and wait_event = 'RecoveryRetrieveRetryInterval') > 0
      from pg_stat_activity
      """;

  private final PostgresServer server;
  private final Time time;
  private @Nullable Connection session;

  public MemberDatabase(PostgresSettings settings, Time time) {
    this.server = new PostgresServer(settings, time);
    this.time = time;
  }

  /** Segments are small, because a standby streams its last one again after a promotion. */
  public static PostgresSettings settings(
      Path directory, InstalledPostgres postgres, InstallationSecrets secrets) {
    return PostgresSettings.of(
            "control", directory, PortAllocator.shared().next(), secrets.controlPassword())
        .installedIn(postgres.home())
        .walSegmentsOf(1)
        .with(PARAMETERS);
  }

  /**
   * Creates the first member's database.
   *
   * @param load receives the server's port, to restore existing data
   */
  public static void create(
      PostgresSettings settings, InstallationSecrets secrets, Time time, IntConsumer load)
      throws SQLException {
    try (PostgresServer server =
        new PostgresServer(
            settings.with(Map.of("synchronous_standby_names", "", "wal_keep_size", "0")), time)) {
      server.start();
      new ControlDatabaseRoles(server, secrets).prepare();
      Sql.execute(server.dataSource(), CREATE_TABLE_SQL);
      load.accept(server.port());
      server.stop(PostgresServer.StopMode.FAST);
      server.sync();
    }
  }

  PostgresSettings settings() {
    return server.settings();
  }

  public boolean exists() {
    return server.isInitialised();
  }

  boolean isRunning() {
    return server.isRunning();
  }

  /** Every start is as a standby without a primary. */
  void start() throws IOException {
    closeSession();
    server.markDetached();
    new TimelineHistory(settings()).repair();
    server.start();
  }

  /**
   * For a rewound or copied directory, which may need WAL from the primary to become consistent.
   */
  void startFollowing(String conninfo) throws IOException {
    server.markDetached();
    server.markStandby(conninfo);
    server.start();
  }

  public void stop() {
    closeSession();
    server.stopOrKill(STOP_TIMEOUT);
  }

  void kill() {
    server.killHost();
  }

  /**
   * Starts the server if necessary, stops its WAL receiver, and waits until it has replayed all its
   * WAL.
   */
  public Position detach() throws IOException, SQLException, InterruptedException {
    if (isRunning()) {
      AlterSystem.writeAndReload(session(), "primary_conninfo", "");
    } else {
      start();
    }
    long deadline = time.nanoTime() + Duration.ofMinutes(1).toNanos();
    while (!hasReplayedEverything()) {
      if (time.nanoTime() - deadline > 0) {
        throw new IOException(
            "PostgreSQL did not replay its WAL within a minute. See " + settings().log());
      }
      time.sleep(Duration.ofMillis(10));
    }
    long lsn = replayLsn();
    TimelineHistory history = new TimelineHistory(settings());
    if (history.hasUnreached(lsn)) {
      stop();
      history.setAsideUnreached(lsn);
      return detach();
    }
    return new Position(markedEpoch(), lsn, attachedEpoch());
  }

  private boolean hasReplayedEverything() throws IOException, SQLException {
    record Activity(boolean receiving, boolean waiting) {}
    Activity activity =
        Sql.one(session(), RECEIVER_SQL, row -> new Activity(row.getBoolean(1), row.getBoolean(2)));
    if (activity.receiving()) {
      return false;
    }
    long received = number("select pg_last_wal_receive_lsn() - '0/0'");
    if (received == 0) {
      return activity.waiting();
    }
    if (replayLsn() >= received) {
      return true;
    }
    if (activity.waiting()) {
      // The rest is an incomplete record, or recovery has paused before reading it. Only a server
      // that has not streamed shows which.
      stop();
      start();
    }
    return false;
  }

  void follow(String conninfo) throws SQLException {
    AlterSystem.writeAndReload(session(), "primary_conninfo", conninfo);
  }

  /** Promotes the server, inserts the epoch's marker row, and returns the LSN after it. */
  long promote(long epoch, Position reported, List<String> standbys)
      throws IOException, SQLException {
    attach(epoch);
    AlterSystem.writeAndReload(
        session(),
        "synchronous_standby_names",
        standbys.isEmpty() ? "" : "ANY 1 (" + String.join(", ", standbys) + ")");
    if (number("select pg_promote(true, 8)::int") == 0) {
      throw new IOException("The promotion did not finish. See " + settings().log());
    }
    if (TimelineHistory.forkLsn(fork().historyLine()) < reported.lsn()) {
      throw new IOException(
          "The promotion ended before %s, which this member had reported. See %s"
              .formatted(reported.describe(), settings().log()));
    }
    Sql.update(session(), "insert into control_epoch values (?, now())", epoch);
    return flushLsn();
  }

  long flushLsn() throws SQLException {
    return number("select pg_current_wal_flush_lsn() - '0/0'");
  }

  /** A session that waits for a standby does not notice that its client has gone. */
  void terminateWaitingSessions() throws SQLException {
    number(
        "select count(pg_terminate_backend(pid)) from pg_stat_activity where wait_event = 'SyncRep'");
  }

  DatabaseStatus.Fork fork() throws IOException, SQLException {
    return new TimelineHistory(settings())
        .read(
            number(
                "select ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint"));
  }

  /**
   * A reload makes recovery look for new timelines. If it looks too late, streaming only starts
   * more slowly.
   */
  void announce(DatabaseStatus.Fork fork) throws IOException, SQLException, InterruptedException {
    new TimelineHistory(settings()).write(fork);
    Sql.execute(session(), AlterSystem.RELOAD_SQL);
    time.sleep(Duration.ofMillis(50));
  }

  /** Fails if the server hangs. Returns the LSN after the write. */
  long checkWrite(long epoch) throws SQLException {
    return number(
        "update control_epoch set checked_at = now() where epoch = ? returning pg_current_wal_lsn() - '0/0'",
        epoch);
  }

  /** Returns the LSN that a synchronous standby has flushed; 0 if there is none. */
  long quorumLsn() throws SQLException {
    return number(
        "select max(flush_lsn) - '0/0' from pg_stat_replication where sync_state = 'quorum'");
  }

  boolean isStreaming() throws SQLException {
    return number("select count(*) from pg_stat_wal_receiver where status = 'streaming'") > 0;
  }

  long replayLsn() throws SQLException {
    return number("select pg_last_wal_replay_lsn() - '0/0'");
  }

  long markedEpoch() throws SQLException {
    return number("select max(epoch) from control_epoch");
  }

  long attachedEpoch() throws IOException {
    return Files.exists(epochFile()) ? Long.parseLong(Files.readString(epochFile()).strip()) : 0;
  }

  void attach(long epoch) throws IOException {
    FileOperations.writeDurably(epochFile(), Long.toString(epoch));
    settings().user().chown(epochFile());
  }

  /** In the data directory, so that both are replaced together. */
  private Path epochFile() {
    return server.dataDirectory().resolve("attached_epoch");
  }

  private long number(String sql, Object... parameters) throws SQLException {
    return Sql.one(session(), sql, row -> row.getLong(1), parameters);
  }

  private Connection session() throws SQLException {
    if (session == null) {
      session = login().dataSource(server.port(), "postgres", STATEMENT_TIMEOUT).getConnection();
    }
    return session;
  }

  SuperuserLogin login() {
    return new SuperuserLogin(settings());
  }

  private void closeSession() {
    try (Connection _ = session) {
      session = null;
    } catch (SQLException _) {
      // The server has already closed it.
    }
  }
}
