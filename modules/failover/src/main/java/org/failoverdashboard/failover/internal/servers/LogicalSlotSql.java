package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.failover.internal.servers.NodeSql.returnsRow;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.slots.LogicalSlot;
import org.failoverdashboard.core.slots.LogicalSlotState;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;

/** The SQL for logical slots. PostgreSQL limits slot names to letters, digits and underscores. */
public final class LogicalSlotSql {
  /**
   * Boolean columns are named after their enum constants. Before 17.10 and 18.4, slot
   * synchronization can block a promotion unless a superuser terminates its worker.
   */
  private static final String SLOT_STATE_SQL =
      """
      with settable as (
        select name from pg_settings
        where name in ('hot_standby_feedback', 'sync_replication_slots') and setting = 'off'
          and source <> 'command line' and {privilege}
          and coalesce(current_setting('allow_alter_system', true), 'on')::bool)
      select pg_is_in_recovery() as in_recovery,
        coalesce(current_setting('effective_wal_level', true), current_setting('wal_level')) = 'logical' as wal_level_logical,
        version >= 160000 as decodes_on_standby,
        current_setting('recovery_min_apply_delay') <> '0' as delayed,
        current_setting('hot_standby_feedback')::bool as sends_feedback,
        current_setting('sync_replication_slots', true) = 'on'
          or current_setting('synchronized_standby_slots', true) ~ ' $' as synchronizes_slots,
        me.rolsuper or me.rolreplication as may_manage_slots,
        'hot_standby_feedback' in (table settable) as may_enable_feedback,
        'sync_replication_slots' in (table settable) and current_setting('primary_slot_name') <> ''
          and exists (select from pg_settings where name = 'primary_conninfo' and setting ~ '\\mdbname *=')
          and (me.rolsuper or version between 170010 and 179999 or version >= 180004) as may_enable_sync,
        current_setting('max_replication_slots')::int - (select count(*) from pg_replication_slots) as free,
        s.slot_name, s.database, s.plugin, s.confirmed_flush_lsn::text, s.active, s.temporary,
        (case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end
          - s.restart_lsn)::bigint as retained,
        {invalidated} or (to_jsonb(s) ->> 'conflicting')::bool as invalidated,
        (to_jsonb(s) ->> 'two_phase')::bool as two_phase,
        (to_jsonb(s) ->> 'failover')::bool as failover,
        (to_jsonb(s) ->> 'synced')::bool as synced,
        exists (select from pg_stat_activity where pid = s.active_pid and not {may}) as protected_consumer
      from (select current_setting('server_version_num')::int as version) server
        join pg_roles me on me.rolname = current_user
        left join pg_replication_slots s on s.slot_type = 'logical'
      order by s.slot_name
      """
          .replace("{invalidated}", JdbcReplicationSlots.INVALIDATED_CONDITION)
          .replace("{may}", ConfigurationFence.TERMINABLE_CONDITION);

  private static final String ADVANCE_SLOT_SQL =
      """
      select pg_replication_slot_advance(slot_name, target)
      from pg_replication_slots, least(?::pg_lsn, pg_last_wal_replay_lsn()) target
      where slot_name = ? and pg_is_in_recovery() and confirmed_flush_lsn < target
      """;

  private static final String DROP_SLOT_SQL =
      """
      select pg_drop_replication_slot(slot_name) from pg_replication_slots
      where slot_name = ? and slot_type = 'logical'
      """;

  private LogicalSlotSql() {}

  /** Reads the state in one round trip. */
  public static LogicalSlotState read(Connection connection) throws SQLException {
    String privilege =
        connection.getMetaData().getDatabaseMajorVersion() >= 16
            ? "has_parameter_privilege(name, 'alter system')"
            : "false";
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(SLOT_STATE_SQL.replace("{privilege}", privilege))) {
      row.next();
      Set<LogicalSlotState.Condition> conditions =
          trueColumns(row, LogicalSlotState.Condition.class);
      int freeSlots = row.getInt("free");
      List<LogicalSlot> slots = new ArrayList<>();
      do {
        if (row.getString("database") != null) {
          slots.add(
              new LogicalSlot(
                  row.getString("slot_name"),
                  row.getString("database"),
                  row.getString("plugin"),
                  NodeSql.parseLsn(row.getString("confirmed_flush_lsn")),
                  row.getLong("retained"),
                  trueColumns(row, LogicalSlot.Flag.class)));
        }
      } while (row.next());
      return new LogicalSlotState(conditions, freeSlots, slots);
    }
  }

  private static <E extends Enum<E>> Set<E> trueColumns(ResultSet row, Class<E> type)
      throws SQLException {
    Set<E> constants = EnumSet.noneOf(type);
    for (E constant : type.getEnumConstants()) {
      if (row.getBoolean(constant.name())) {
        constants.add(constant);
      }
    }
    return constants;
  }

  /** Returns false if the setting was already written but has not taken effect. */
  static boolean enable(Connection connection, String setting) throws SQLException {
    boolean alreadyWritten =
        returnsRow(
            connection,
            "select from pg_file_settings where name = ? and setting = 'on' and sourcefile like '%/postgresql.auto.conf'",
            setting);
    AlterSystem.writeAndReload(connection, setting, "on");
    return !alreadyWritten;
  }

  /** Blocks until the primary's open transactions have ended and it has logged a snapshot. */
  static boolean createCopy(Connection connection, LogicalSlot originalSlot, Duration timeout)
      throws SQLException {
    setTimeout(connection, timeout);
    return returnsRow(
        connection,
        "select pg_create_logical_replication_slot(?, ?) where pg_is_in_recovery()",
        originalSlot.copyName(),
        originalSlot.plugin());
  }

  /** Without the privilege, the background writer logs a snapshot within about 15 seconds. */
  static boolean logSnapshot(Connection connection) throws SQLException {
    return returnsRow(
            connection,
            "select where not pg_is_in_recovery() and has_function_privilege('pg_log_standby_snapshot()', 'execute')")
        && returnsRow(connection, "select pg_log_standby_snapshot()");
  }

  /** The creation waits for replay, which may in turn wait for the creation's snapshot. */
  static boolean cancelCreationOnConflict(Connection connection) throws SQLException {
    return returnsRow(
        connection,
        """
        select pg_cancel_backend(pid) from pg_replication_slots join pg_stat_activity on pid = active_pid
        where slot_type = 'logical' and confirmed_flush_lsn is null
          and usename = session_user and application_name = 'failover-dashboard' and %s ~ ?
        """
            .formatted(ReplayProgress.STARTUP_WAIT_SQL),
        ReplayProgress.CONFLICT_REGEX);
  }

  static boolean advanceCopy(Connection connection, LogicalSlot originalSlot, Duration timeout)
      throws SQLException {
    setTimeout(connection, timeout);
    return returnsRow(
        connection, ADVANCE_SLOT_SQL, originalSlot.confirmed().toString(), originalSlot.copyName());
  }

  static boolean activateCopy(Connection connection, LogicalSlot originalSlot) throws SQLException {
    return returnsRow(
        connection,
        "select pg_copy_logical_replication_slot(?::name, ?::name, false)",
        originalSlot.copyName(),
        originalSlot.name());
  }

  /** An activated slot is kept if its server was promoted in the meantime. */
  static boolean drop(Connection connection, String slot) throws SQLException {
    return returnsRow(
        connection,
        LogicalSlot.isCopy(slot) ? DROP_SLOT_SQL : DROP_SLOT_SQL + " and pg_is_in_recovery()",
        slot);
  }

  /** Keeps a consumer from reconnecting to the former primary. */
  static boolean dropOriginal(Connection connection, LogicalSlot slot) throws SQLException {
    return stopConsumers(connection, List.of(slot))
        && returnsRow(connection, DROP_SLOT_SQL, slot.name());
  }

  /** Terminates the consumers, and fails unless they exit. */
  static boolean stopConsumers(Connection connection, List<LogicalSlot> slots) throws SQLException {
    String slotNames =
        slots.stream()
            .map(LogicalSlot::name)
            .collect(
                Collectors.joining(
                    "', '", "from pg_replication_slots where active and slot_name in ('", "')"));
    String activeSlotNames =
        NodeSql.roundTripWaiting(
            connection,
            row -> row.getString(1),
            List.of("select pg_terminate_backend(active_pid) " + slotNames),
            NodeSql.waitUntil("not found", "perform pg_terminate_backend(active_pid) " + slotNames),
            "select coalesce(string_agg(slot_name, ', '), '') " + slotNames);
    if (!activeSlotNames.isEmpty()) {
      throw new SQLException(
          "the consumers of these logical slots did not disconnect: " + activeSlotNames);
    }
    return true;
  }

  /** Sets {@code failover}, which requires a primary, a replication connection and an idle slot. */
  static void markFailover(Connection replicationConnection, LogicalSlot slot, Duration timeout)
      throws SQLException {
    setTimeout(replicationConnection, timeout);
    stopConsumers(replicationConnection, List.of(slot));
    Sql.execute(
        replicationConnection, "ALTER_REPLICATION_SLOT \"" + slot.name() + "\" (FAILOVER true)");
  }

  /** The server must give up too, because an abandoned session would keep the slot active. */
  private static void setTimeout(Connection connection, Duration timeout) throws SQLException {
    connection.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.plusSeconds(1).toMillis()));
    Sql.execute(connection, "set statement_timeout = " + timeout.toMillis());
  }
}
