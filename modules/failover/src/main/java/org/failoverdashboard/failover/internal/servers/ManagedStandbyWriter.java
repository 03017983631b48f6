package org.failoverdashboard.failover.internal.servers;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;

/**
 * Writes a managed {@code synchronous_standby_names}. {@code ALTER SYSTEM} cannot be conditional,
 * so each change marks its session, which any later change or fence terminates.
 */
final class ManagedStandbyWriter {
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(1);

  /**
   * Whether no commit is acknowledged under an earlier setting any more. Each WAL sender reloads by
   * itself. After an empty list, commits wait only once the checkpointer has reloaded (PostgreSQL's
   * syncrep.c, {@code SyncRepUpdateSyncStandbysDefined}), which it does before it sleeps.
   */
  private static final String SETTING_APPLIED_SQL =
      """
      select not exists (
          select from pg_stat_replication where sync_priority > 0
            and strpos(current_setting('synchronous_standby_names'), '"' || lower(application_name) || '"') = 0)
        and exists (
          select from pg_stat_activity
          where wait_event in ('CheckpointerMain', 'CheckpointWriteDelay')
             or wait_event_type = 'IPC' and wait_event = 'SyncRep')
      """;

  private static final String SHOW_STANDBY_NAMES_SQL = "show synchronous_standby_names";

  private ManagedStandbyWriter() {}

  /** See {@link NodeOperations#setManagedStandbys}. */
  static Optional<Lsn> write(
      Connection session,
      boolean standby,
      String before,
      String names,
      NodeOperations.Authorization authorization)
      throws SQLException {
    Sql.execute(
        session, "set application_name = '" + ManagedStandbyNames.WRITER_APPLICATION_NAME + "'");
    try {
      return writeInMarkedSession(session, standby, before, names, authorization);
    } finally {
      if (!session.isClosed()) {
        Sql.execute(session, "set application_name = 'failover-dashboard'");
      }
    }
  }

  private static Optional<Lsn> writeInMarkedSession(
      Connection session,
      boolean standby,
      String before,
      String names,
      NodeOperations.Authorization authorization)
      throws SQLException {
    if (!awaitValue(session, ManagedStandbyNames.TERMINATE_WRITERS_SQL, "0")) {
      throw new SQLException("an earlier change of synchronous_standby_names has not ended");
    }
    requireNamesUnchanged(session, standby, before, names);
    try {
      authorization.require();
    } catch (NodeOperationException refusal) {
      throw new SQLException(refusal.reason(), refusal);
    }
    requireNamesUnchanged(session, standby, before, names);
    AlterSystem.writeAndReload(session, "synchronous_standby_names", names);
    if (!awaitValue(session, SHOW_STANDBY_NAMES_SQL, names)) {
      throw new SQLException(
          "the new synchronous_standby_names did not take effect; check pg_file_settings and the server's command line");
    }
    if (standby || names.isBlank()) {
      return Optional.empty();
    }
    // A process that was just signaled still shows its previous wait event.
    Sql.execute(session, "select pg_sleep(0.02)");
    Optional<Lsn> appliedLsn =
        awaitValue(session, SETTING_APPLIED_SQL, "t")
            ? Optional.of(Lsn.parse(NodeSql.text(session, "select pg_current_wal_flush_lsn()")))
            : Optional.empty();
    releaseWaitingCommits(session);
    return appliedLsn;
  }

  /**
   * Writes WAL so that the standbys reply. A WAL sender releases commits only on a reply
   * (PostgreSQL's walsender.c, {@code ProcessStandbyReplyMessage}), and with all clients waiting,
   * the next one would take up to {@code wal_receiver_status_interval}.
   */
  private static void releaseWaitingCommits(Connection session) throws SQLException {

    Sql.execute(
        session,
        "select set_config('synchronous_commit', 'local', true), pg_logical_emit_message(true, 'failover-dashboard', 'standbys changed')");
  }

  /** Also reads the file, which may hold a fence or a user's list that is not loaded yet. */
  private static void requireNamesUnchanged(
      Connection session, boolean standby, String before, String names) throws SQLException {
    if (NodeSql.text(session, "select pg_is_in_recovery()").equals("t") != standby) {
      throw new SQLException("its role has changed in the meantime");
    }
    String now = NodeSql.text(session, SHOW_STANDBY_NAMES_SQL);
    String storedNames =
        Objects.requireNonNullElse(ConfigurationFence.readSettings(session).names(), "");
    if (!(now.equals(before) || now.equals(names))
        || !ManagedStandbyNames.isReplaceable(storedNames)) {
      throw new SQLException("synchronous_standby_names was changed in the meantime");
    }
  }

  private static boolean awaitValue(Connection session, String query, String expected)
      throws SQLException {
    return Poller.await(WAIT_TIMEOUT, () -> NodeSql.text(session, query).equals(expected));
  }
}
