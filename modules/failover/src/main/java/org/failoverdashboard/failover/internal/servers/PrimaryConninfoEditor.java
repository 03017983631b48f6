package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.common.postgres.AlterSystem.RELOAD_SQL;
import static org.failoverdashboard.failover.internal.servers.NodeSql.escapeLiteral;
import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.common.postgres.FileSettingsSql;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.MutedReload;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.ReplayPendingException;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.regions.api.inventory.Node;
import org.postgresql.util.PSQLException;

/** Reads, repoints and restores the {@code primary_conninfo} of standbys. */
record PrimaryConninfoEditor(NodeSql sql, WalReceiverControl walReceiverControl, Time time) {
  private static final Logger LOG = System.getLogger(PrimaryConninfoEditor.class.getName());

  /**
   * Whether the upstream accepted the stream. {@code pg_stat_wal_receiver} shows "streaming" even
   * for a receiver that is about to be rejected (walreceiver.c, {@code WalReceiverMain}). An
   * accepted one waits for WAL, writes it, or has differing message timestamps.
   */
  static final String CONNECTED_CONDITION =
      """
      (exists (
        select from pg_stat_get_activity(null)
        where backend_type = 'walreceiver' and wait_event ~* '^wal(receivermain|write|sync|init)')
      or exists (
        select from pg_stat_wal_receiver where last_msg_send_time <> last_msg_receipt_time))\
      """;

  /** Detects Patroni by its sessions, which appear within seconds and are cheap to query. */
  private static final String DETECT_MANAGER_SQL =
      """
      coalesce((select 'Patroni' from pg_stat_get_activity(null)
                where %s limit 1), '')\
      """
          .formatted(ManagerDetectionSql.PATRONI_NAME_CONDITION);

  private static final String FILE_ERROR_SQL =
      "select %s from pg_file_settings where %s limit 1"
          .formatted(FileSettingsSql.LOCATION_SQL, FileSettingsSql.PARSE_ERROR_CONDITION);

  /** The command line overrides {@code ALTER SYSTEM} (PostgreSQL manual, 19.1.4). */
  private static final String UPSTREAM_SQL =
      """
      select current_setting('primary_conninfo'), {manager}, (select system_identifier::text from pg_control_system()),
             exists (select from pg_settings
                     where name = 'primary_conninfo' and source = 'command line'), ({unread})
      """
          .replace("{manager}", DETECT_MANAGER_SQL);

  /** Ignores short waits, which another standby may still end. */
  private static final String AWAITED_STANDBYS_SQL =
      """
      select case when exists (
          select from pg_stat_activity
          where wait_event = 'SyncRep' and clock_timestamp() - query_start > interval '500 ms')
        then current_setting('synchronous_standby_names') else '' end
      """;

  /** The default application name of a WAL receiver (walreceiver.c). */
  private static final String DEFAULT_STANDBY_NAME_SQL =
      "select coalesce(nullif(current_setting('cluster_name'), ''), 'walreceiver')";

  /** insufficient_privilege. */
  private static final String INSUFFICIENT_PRIVILEGE = "42501";

  /**
   * The errors for a slot that cannot be created: no privilege, all slots in use, or slots disabled
   * (slot.c, {@code ReplicationSlotCreate} and {@code CheckSlotRequirements}).
   */
  private static final Set<String> SLOT_UNAVAILABLE_SQLSTATES =
      Set.of(INSUFFICIENT_PRIVILEGE, "53400", "55000");

  /** Selects the current user of a slot. */
  private static final String SLOT_READER_SQL =
      """
      select coalesce((
        select format('%%s (process %%s)', application_name, pid)
        from pg_replication_slots join pg_stat_activity on pid = active_pid
        where slot_name = '%s'), '')
      """;

  /** Rejects an unparsable upstream, which could not be repointed after the detach. */
  NodeOperations.Upstream upstream(Node standby) throws NodeOperationException {
    NodeOperations.Upstream upstream =
        sql.run(standby, connection -> verifyManager(connection, queryUpstream(connection)));
    parseConninfo(standby, upstream.connection());
    return upstream;
  }

  /** A separate query, because a failed primary can leave the shared catalogs locked. */
  private static NodeOperations.Upstream verifyManager(
      Connection connection, NodeOperations.Upstream upstream) throws SQLException {
    return upstream.manager().isEmpty()
            || text(connection, "select " + ManagerDetectionSql.PATRONI_SESSION_SQL).equals("t")
        ? upstream
        : new NodeOperations.Upstream(upstream.connection(), upstream.database());
  }

  /** Takes one round trip, unless the role may not read the configuration files. */
  private static NodeOperations.Upstream queryUpstream(Connection connection) throws SQLException {
    try {
      return NodeSql.roundTrip(
          connection,
          PrimaryConninfoEditor::changeableUpstream,
          UPSTREAM_SQL.replace("{unread}", FILE_ERROR_SQL));
    } catch (SQLException failure) {
      if (!INSUFFICIENT_PRIVILEGE.equals(failure.getSQLState())) {
        throw failure;
      }
      return NodeSql.roundTrip(
          connection,
          PrimaryConninfoEditor::changeableUpstream,
          UPSTREAM_SQL.replace("{unread}", "null"));
    }
  }

  private static NodeOperations.Upstream changeableUpstream(ResultSet row) throws SQLException {
    if (row.getString(5) != null) {
      throw new SQLException("cannot reload the configuration: see " + row.getString(5));
    }
    if (row.getBoolean(4)) {
      throw new SQLException(
          "its primary_conninfo is set on the command line and cannot be changed");
    }
    return new NodeOperations.Upstream(row.getString(1), row.getString(3), row.getString(2));
  }

  static ConnectionString parseConninfo(Node standby, String upstream)
      throws NodeOperationException {
    try {
      return ConnectionString.parse(upstream);
    } catch (IllegalArgumentException parseError) {
      throw new NodeOperationException(
          false, "primary_conninfo of " + standby.name() + ": " + parseError.getMessage());
    }
  }

  /**
   * Repoints a standby. Sessions that block its replay are terminated only if the new primary's
   * commits wait for it.
   */
  void repoint(Node standby, String upstream, Node primary, int after, Duration timeout)
      throws NodeOperationException, InterruptedException {
    String newConninfo = conninfoFor(upstream, standby, primary);
    String slotName = sql.run(standby, connection -> setUpstream(connection, newConninfo));
    walReceiverControl.resume(standby);
    if (!slotName.isEmpty()) {
      ensureSlot(standby, slotName, primary);
    }
    String streaming =
        "exists (select from pg_stat_wal_receiver where received_tli > %d) and %s"
            .formatted(after, CONNECTED_CONDITION);
    Poller poller = new Poller(time, timeout);
    Lsn replayed = null;
    do {
      boolean assist = poller.isAssistDue();
      StreamStatus status =
          sql.run(standby, connection -> StreamStatus.read(connection, streaming, assist));
      ReplaySql.Reading replay = status.replay();
      if (!status.inRecovery()) {
        throw new NodeOperationException(false, standby.name() + " is not a standby any more");
      }
      if (status.reached()) {
        return;
      }
      // With a receiver, it is fetching the end of the old timeline, which is usually short.
      if (poller.hasWaited(ReplaySql.PROGRESS_INTERVAL)
          && replayed != null
          && replay.replayed().compareTo(replayed) > 0
          && (!status.receiving() || poller.hasWaited(timeout.dividedBy(2)))) {
        throw new ReplayPendingException(standby, replay.walEnd().bytesAheadOf(replay.replayed()));
      }
      replayed = replay.replayed();
      if (assist && poller.hasWaited(Poller.SHORT_TIMEOUT)) {
        if (replay.isConflict() && isAwaitedByCommit(standby, upstream, primary)) {
          sql.run(standby, connection -> ReplaySql.unblock(connection, replay));
        }
        if (!slotName.isEmpty() && yieldSlotIfInUse(slotName, standby, primary)) {
          slotName = "";
        }
      }
    } while (poller.next());
    throw new NodeOperationException(
        false, standby.name() + " does not stream after " + timeout.toMillis() + " ms");
  }

  /** Whether a commit there waits, and this standby could confirm it. */
  private boolean isAwaitedByCommit(Node standby, String upstream, Node primary) {
    try {
      SynchronousSetting synchronousSetting =
          SynchronousSetting.of(
              sql.runOnNewConnection(
                  primary, connection -> text(connection, AWAITED_STANDBYS_SQL)));
      if (synchronousSetting.needed() == 0) {
        return false;
      }
      Optional<String> applicationName = parseConninfo(standby, upstream).value("application_name");
      return synchronousSetting.counts(
          applicationName.isPresent()
              ? applicationName.get()
              : sql.run(standby, connection -> text(connection, DEFAULT_STANDBY_NAME_SQL)));
    } catch (NodeOperationException failure) {
      return false;
    }
  }

  private static String conninfoFor(String upstream, Node standby, Node primary)
      throws NodeOperationException {
    if (upstream.isEmpty()) {
      throw new NodeOperationException(
          false, standby.name() + " has no known primary_conninfo to repoint");
    }
    return parseConninfo(standby, upstream).withPrimary(primary.replicationAddress()).format();
  }

  /**
   * A standby cannot stream from a missing slot. If the slot cannot be created, it streams without
   * one.
   */
  private void ensureSlot(Node standby, String slot, Node primary) throws NodeOperationException {
    try {
      createSlot(slot, primary);
    } catch (NodeOperationException failure) {
      if (!isSlotUnavailable(failure)) {
        throw failure;
      }
      streamWithoutSlot(
          standby,
          slot,
          failure.reason(),
          "SELECT pg_create_physical_replication_slot('%s') on %s".formatted(slot, primary.name()));
    }
  }

  /** Falls back to the control connection, because the new primary may have no free connection. */
  private void createSlot(String slot, Node primary) throws NodeOperationException {
    try {
      sql.runOnNewConnection(
          primary, connection -> JdbcReplicationSlots.ensureSlot(connection, slot));
    } catch (NodeOperationException failure) {
      if (isSlotUnavailable(failure)) {
        throw failure;
      }
      sql.run(primary, connection -> JdbcReplicationSlots.ensureSlot(connection, slot));
    }
  }

  /**
   * Handles two standbys that used the same slot name on different upstreams. The second is
   * rejected while the first streams (slot.c, {@code ReplicationSlotAcquire}).
   *
   * @return whether the standby was switched to streaming without a slot
   */
  private boolean yieldSlotIfInUse(String slot, Node standby, Node primary)
      throws NodeOperationException {
    String slotReader = findSlotReader(slot, primary);
    if (slotReader.isEmpty()
        || sql.run(standby, connection -> NodeSql.awaitCondition(connection, CONNECTED_CONDITION))
        || !slotReader.equals(findSlotReader(slot, primary))) {
      return false;
    }
    streamWithoutSlot(
        standby,
        slot,
        "%s is using it on %s".formatted(slotReader, primary.name()),
        "ALTER SYSTEM SET primary_slot_name with a different name on " + standby.name());
    return true;
  }

  /** Returns an empty string if the slot is unused or the primary cannot be queried. */
  private String findSlotReader(String slot, Node primary) {
    try {
      return sql.runOnNewConnection(
          primary,
          connection ->
              text(connection, SLOT_READER_SQL.formatted(escapeLiteral(connection, slot))));
    } catch (NodeOperationException failure) {
      return "";
    }
  }

  private void streamWithoutSlot(Node standby, String slot, String reason, String remedy)
      throws NodeOperationException {
    try {
      sql.run(
          standby,
          connection -> {
            AlterSystem.writeAndReload(connection, "primary_slot_name", "");
            return true;
          });
    } catch (NodeOperationException failure) {
      throw isPermissionDenied(failure)
          ? new NodeOperationException(
              false,
              "it cannot use its slot %s (%s): run %s".formatted(slot, reason, remedy),
              failure)
          : failure;
    }
    LOG.log(
        Level.WARNING, "{0} streams without its slot {1} now: {2}", standby.name(), slot, reason);
  }

  static boolean isSlotUnavailable(NodeOperationException failure) {
    return failure.getCause() instanceof SQLException sqlError
        && SLOT_UNAVAILABLE_SQLSTATES.contains(String.valueOf(sqlError.getSQLState()));
  }

  private static boolean isPermissionDenied(NodeOperationException failure) {
    return failure.getCause() instanceof SQLException sqlError
        && INSUFFICIENT_PRIVILEGE.equals(sqlError.getSQLState());
  }

  /**
   * Resets the setting if another file has the same value. An {@code ALTER SYSTEM} entry would mask
   * later password changes in that file.
   */
  private void restoreConninfo(Node standby, String upstream) throws NodeOperationException {
    String storedConninfoSql =
        """
        select coalesce((
          select setting from pg_file_settings
          where name = 'primary_conninfo' and sourcefile not like '%/postgresql.auto.conf'
          order by seqno desc limit 1), '')
        """;
    sql.run(
        standby,
        connection -> {
          if (!upstream.equals(text(connection, storedConninfoSql))) {
            return setUpstream(connection, upstream);
          }
          // The reset then changes no value, so it logs none.
          setUnlogged(connection, upstream);
          return NodeSql.roundTrip(
              connection,
              row -> row.getString(1),
              AlterSystem.statement("primary_conninfo", null),
              RELOAD_SQL);
        });
  }

  /** Reattaches a standby. Succeeds on an unwritable disk if the detach never took effect. */
  void restore(Node standby, String upstream) throws NodeOperationException {
    walReceiverControl.resume(standby);
    try {
      restoreConninfo(standby, upstream);
    } catch (NodeOperationException failure) {
      // After a timeout, a blocked ALTER SYSTEM of the detach may still complete.
      boolean rejectedByServer =
          failure.getCause() instanceof PSQLException error
              && error.getServerErrorMessage() != null;
      if (!rejectedByServer
          || !upstream.equals(
              sql.run(
                  standby,
                  connection -> text(connection, "select " + JdbcNodeOperations.UPSTREAM_SQL)))) {
        throw failure;
      }
    }
  }

  /** Returns the name of the slot it streams from; empty when none. */
  static String setUpstream(Connection connection, String upstream) throws SQLException {
    if (setUnlogged(connection, upstream)) {
      return text(connection, "show primary_slot_name");
    }
    return NodeSql.roundTrip(
        connection,
        row -> String.valueOf(row.getString(1)),
        AlterSystem.statement("primary_conninfo", upstream),
        "select current_setting('primary_slot_name') from pg_reload_conf()");
  }

  /**
   * Sets an upstream that contains a password, and returns whether it did. A missing privilege must
   * not stop a failover; a readiness check reports it beforehand.
   */
  private static boolean setUnlogged(Connection connection, String upstream) throws SQLException {
    return ConnectionString.mayHavePassword(upstream)
        && MutedReload.setPrimaryConninfo(connection, upstream);
  }
}
