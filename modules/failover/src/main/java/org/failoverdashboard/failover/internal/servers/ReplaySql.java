package org.failoverdashboard.failover.internal.servers;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;
import org.jspecify.annotations.Nullable;

/** Reads a standby's replay, and ends what blocks it. */
final class ReplaySql {
  /** The columns of a {@link Reading}. */
  static final String COLUMNS =
      "%s as startup, pg_last_wal_receive_lsn()::text as received, pg_last_wal_replay_lsn()::text as replayed"
          .formatted(ReplayProgress.STARTUP_WAIT_SQL);

  /**
   * After this time, an operation that waits for advancing replay returns control to its caller.
   */
  static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(3);

  /** The wait event for the shutdown of slot synchronization. */
  private static final String SLOT_SYNC_WAIT_EVENT = "/ReplicationSlotsyncShutdown";

  /**
   * Terminates slot synchronization. A promotion waits for it, and before 17.10 and 18.4 it waits
   * for the former primary until TCP times out (PostgreSQL's slotsync.c, {@code ShutDownSlotSync}).
   * Only a superuser can terminate the worker.
   */
  private static final String TERMINATE_SLOT_SYNC_SQL =
      """
      select pg_terminate_backend(pid) from pg_stat_activity
      where backend_type = 'slotsync worker' and current_setting('is_superuser')::bool
         or backend_type = 'client backend' and wait_event = 'LibpqwalreceiverReceive' and %s
      """
          .formatted(ConfigurationFence.TERMINABLE_CONDITION);

  /**
   * Terminates sessions that may cause a recovery conflict, which can block promotion or repointing
   * indefinitely (PostgreSQL manual, 26.4.2). Any session in a transaction or without activity
   * tracking may be the cause. Those of superusers need the function from roles.sql.
   */
  private static final String TERMINATE_CONFLICTS_SQL =
      """
      select pg_terminate_backend(pid) from pg_stat_activity
      where backend_type = 'client backend' and usesysid is not null and pid <> pg_backend_pid()
        and (xact_start is not null or state = 'disabled')
        and not (application_name = 'failover-dashboard' and usename = session_user)
        and %s and %s ~ '%s'
      """
          .formatted(
              ConfigurationFence.TERMINABLE_CONDITION,
              ReplayProgress.STARTUP_WAIT_SQL,
              ReplayProgress.CONFLICT_REGEX);

  private static final String INSUFFICIENT_PRIVILEGE = "42501";

  /**
   * The replay state of a standby.
   *
   * @param startupWait see {@link ReplayProgress#STARTUP_WAIT_SQL}
   * @param received null until it has requested a stream
   */
  record Reading(@Nullable String startupWait, @Nullable Lsn received, Lsn replayed) {
    static Reading from(ResultSet row) throws SQLException {
      String received = row.getString("received");
      return new Reading(
          row.getString("startup"),
          received == null ? null : Lsn.parse(received),
          NodeSql.parseLsn(row.getString("replayed")));
    }

    Lsn walEnd() {
      return received == null ? replayed : received.max(replayed);
    }

    boolean isConflict() {
      return startupWait != null && ReplayProgress.isConflict(startupWait);
    }

    boolean awaitsSlotSync() {
      return startupWait != null && startupWait.endsWith(SLOT_SYNC_WAIT_EVENT);
    }

    ReplayProgress progress(@Nullable String applyDelay) {
      return ReplayProgress.of(received, replayed, startupWait, applyDelay);
    }

    /**
     * Returns what is left to replay. An incomplete last record never is.
     *
     * @param knownRecordEnd a position up to which the standby is known to have complete records
     */
    StandbyPosition.Replay backlog(Lsn knownRecordEnd) {
      boolean idle = ReplayProgress.isRetryWait(startupWait);
      boolean hasRecord =
          ReplayProgress.lastRecord(walEnd(), replayed).max(knownRecordEnd).compareTo(replayed) > 0
              || (!idle && ReplayProgress.hasUnreplayedRecord(walEnd(), replayed));
      return new StandbyPosition.Replay(
          replayed, hasRecord ? walEnd().bytesAheadOf(replayed) : 0, idle);
    }
  }

  private ReplaySql() {}

  /** Terminates the processes that the reading shows replay to be waiting for. */
  static boolean unblock(Connection connection, Reading reading) throws SQLException {
    try {
      if (reading.awaitsSlotSync()) {
        Sql.execute(connection, TERMINATE_SLOT_SYNC_SQL);
      } else if (reading.isConflict()
          && NodeSql.<Boolean>roundTrip(
              connection,
              row -> row.getBoolean(1),
              TERMINATE_CONFLICTS_SQL,
              "select " + PrivilegeQueries.CAN_UNBLOCK_REPLAY_SQL)) {
        Sql.execute(connection, "select failover_act.unblock_replay()");
      }
      return true;
    } catch (SQLException failure) {
      if (!INSUFFICIENT_PRIVILEGE.equals(failure.getSQLState())) {
        throw failure;
      }
      return false;
    }
  }
}
