package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.failover.internal.servers.NodeSql.parseLsn;

import java.sql.Array;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.SlotSizeLimit;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.WalSlotCopy;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.failover.domain.ReplicationSlot;
import org.failoverdashboard.failover.domain.ServerSlotState;
import org.failoverdashboard.failover.domain.SlotLimitState;
import org.failoverdashboard.failover.domain.SlotTask;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Reads and changes the physical replication slots of servers. */
public record JdbcReplicationSlots(NodeSql sql) implements ReplicationSlotReconciler.SlotAccess {
  /**
   * Reads the WAL positions and replication settings. {@code pg_settings} omits {@code
   * primary_conninfo} without the privilege to read it.
   */
  private static final String SERVER_STATE_SQL =
      """
      select pg_is_in_recovery(), current_setting('primary_slot_name'),
             case when pg_is_in_recovery()
               then coalesce(greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()), '0/0')
               else pg_current_wal_flush_lsn() end::text,
             case when pg_is_in_recovery() then coalesce(pg_last_wal_replay_lsn(), '0/0')
               else pg_current_wal_flush_lsn() end::text,
             string_to_array(
               translate(lower(current_setting('synchronized_standby_slots', true)), '" ', ''), ','),
             coalesce((select setting from pg_settings
                       where name = 'primary_conninfo' and pg_is_in_recovery()), '')
      """;

  /**
   * Whether slot {@code s} is invalidated. Before version 18, a standby can reuse such a slot,
   * which then shows as unreserved (slotfuncs.c, {@code pg_get_replication_slots}). Version 16
   * reports no reason, so {@code safe_wal_size} distinguishes the cases. Up to version 15, reuse
   * makes the slot valid again.
   */
  public static final String INVALIDATED_CONDITION =
      """
      (coalesce(s.wal_status, '') = 'lost' or to_jsonb(s) ->> 'invalidation_reason' is not null
        or (current_setting('server_version_num') like '16%' and s.active
          and coalesce(s.wal_status, '') = 'unreserved' and coalesce(s.safe_wal_size, 1) > 0))\
      """;

  /** Synchronised slots are logical (PostgreSQL manual, 47.2.3): none of ours. */
  private static final String SLOTS_SQL =
      """
      select slot_name, active, restart_lsn::text,
             coalesce(pg_wal_lsn_diff(?::pg_lsn, restart_lsn), 0)::bigint,
             {invalidated},
             coalesce(xmin, catalog_xmin) is not null
      from pg_replication_slots s where slot_type = 'physical' and not temporary
      """
          .replace("{invalidated}", INVALIDATED_CONDITION);

  /** Returns no row for a server with neither slots nor a limit. */
  private static final String LIMITED_SLOTS_SQL =
      """
      select pg_is_in_recovery(), limited_slots
      from (select array(select slot_name::text from pg_replication_slots s where not temporary
                           and to_jsonb(s) ->> 'synced' is distinct from 'true') as limited_slots) server
      where limited_slots <> '{}' or current_setting('max_slot_wal_keep_size') <> '-1'
      """;

  /** Reserves WAL at once, not only when its standby comes. */
  private static final String CREATE_SLOT_SQL =
      """
      select pg_create_physical_replication_slot(?, true)
      where not exists (select from pg_replication_slots where slot_name = ?)
      """;

  /**
   * Advances only inactive slots, and only forwards. The replay position limits the target only
   * during recovery (PostgreSQL manual, 9.28.4).
   */
  private static final String ADVANCE_SLOT_SQL =
      """
      select pg_replication_slot_advance(slot_name, target)
      from pg_replication_slots,
        least(?::pg_lsn, case when pg_is_in_recovery() then pg_last_wal_replay_lsn() end) target
      where slot_name = ? and slot_type = 'physical' and not active and restart_lsn < target
      """;

  private static final String DROP_SQL =
      """
      select pg_drop_replication_slot(slot_name) from pg_replication_slots s
      where slot_name = ? and slot_type = 'physical' and not active
      """;

  private static final String DROP_INVALIDATED_SQL = DROP_SQL + " and " + INVALIDATED_CONDITION;

  /**
   * Disconnects the user of an invalidated slot, unless commits depend on it: a slow archive could
   * delay its reconnection (xlogrecovery.c, {@code WaitForWALToBecomeAvailable}). The lease gate
   * would stop with that standby, so it is no substitute.
   */
  private static final String TERMINATE_READER_SQL =
      """
      with sync as (
        select count(*) filter (where sync_state = 'potential') as others,
               count(*) filter (where sync_state = 'quorum') as quorum,
               coalesce(substring(current_setting('synchronous_standby_names')
                 from '(?i)^\\s*any\\s+(\\d+)')::int, 1) as needed
        from pg_stat_replication
        where state = 'streaming' and not starts_with(application_name, '{gate}'))
      select count(pg_terminate_backend(reader.pid))
      from sync, pg_replication_slots s
        join pg_stat_activity reader on reader.pid = s.active_pid
      where slot_name = '{slot}' and {invalidated} and {may}
        and (select case sync_state when 'sync' then others > 0 when 'quorum' then quorum > needed
                      else true end
             from pg_stat_replication where pid = s.active_pid)
      """
          .replace("{gate}", GatedList.GATE_PREFIX)
          .replace("{invalidated}", INVALIDATED_CONDITION)
          .replace("{may}", ConfigurationFence.TERMINABLE_CONDITION);

  private static final String SLOT_INACTIVE_CONDITION =
      "not exists (select from pg_replication_slots where slot_name = '{slot}' and active)";

  /** Uses one statement, because a standby that finds no slot waits seconds before it retries. */
  private static final String RECREATE_SLOT_SQL =
      """
      with dropped as materialized (
        select slot_name, pg_drop_replication_slot(slot_name)::text as done
        from pg_replication_slots
        where slot_name = '{slot}' and slot_type = 'physical' and not active)
      select pg_create_physical_replication_slot(slot_name, true) from dropped
      where done is not null
      """;

  @Override
  public ServerSlotState read(Node node) throws NodeOperationException {
    return sql.run(node, connection -> readServerState(connection, node));
  }

  private static ServerSlotState readServerState(Connection connection, Node node)
      throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(SERVER_STATE_SQL)) {
      row.next();
      Lsn flushedLsn = parseLsn(row.getString(3));
      return new ServerSlotState(
          node,
          row.getBoolean(1),
          row.getString(2),
          row.getString(6),
          toNameSet(row.getArray(5)),
          flushedLsn,
          parseLsn(row.getString(4)),
          Sql.list(connection, SLOTS_SQL, JdbcReplicationSlots::readSlot, flushedLsn.toString()));
    }
  }

  private static Set<String> toNameSet(@Nullable Array names) throws SQLException {
    return names == null ? Set.of() : Set.copyOf(List.of((String[]) names.getArray()));
  }

  private static ReplicationSlot readSlot(ResultSet row) throws SQLException {
    String restartLsn = row.getString(3);
    return new ReplicationSlot(
        row.getString(1),
        row.getBoolean(2),
        restartLsn == null ? null : Lsn.parse(restartLsn),
        row.getLong(4),
        row.getBoolean(5),
        row.getBoolean(6));
  }

  @Override
  public boolean execute(SlotTask task) throws NodeOperationException {
    return switch (task) {
      case SlotTask.Create create ->
          returnsRow(create.on(), CREATE_SLOT_SQL, create.slot(), create.slot());
      case SlotTask.CreateCopy copy ->
          returnsRow(copy.on(), CREATE_SLOT_SQL, copy.slot(), copy.slot());
      case SlotTask.Activate activate ->
          returnsRow(
              activate.on(),
              "select pg_copy_physical_replication_slot(?::name, ?::name)",
              WalSlotCopy.nameFor(activate.slot()),
              activate.slot());
      case SlotTask.Advance advance ->
          returnsRow(advance.on(), ADVANCE_SLOT_SQL, advance.to().toString(), advance.slot());
      case SlotTask.Renew renew ->
          sql.run(renew.on(), connection -> recreateSlot(connection, renew.slot()));
      case SlotTask.Drop drop -> returnsRow(drop.on(), DROP_SQL, drop.slot());
      case SlotTask.Warn _ -> true;
    };
  }

  @Override
  public Optional<SlotLimitState> readLimit(Node node) throws NodeOperationException {
    record Slots(boolean inRecovery, Set<String> names) {}
    return sql.run(
        node,
        connection -> {
          Slots slots =
              Sql.first(
                  connection,
                  LIMITED_SLOTS_SQL,
                  row -> new Slots(row.getBoolean(1), toNameSet(row.getArray(2))));
          return slots == null
              ? Optional.empty()
              : SlotSizeLimit.readIfChangeable(connection)
                  .map(limit -> new SlotLimitState(slots.inRecovery(), slots.names(), limit));
        });
  }

  @Override
  public void writeLimit(Node node, long bytes) throws NodeOperationException {
    sql.run(
        node,
        connection -> {
          SlotSizeLimit.write(connection, bytes);
          return node;
        });
  }

  private static boolean recreateSlot(Connection connection, String slot) throws SQLException {
    // A primary waits on the server, so that the slot is replaced before its reader reconnects.
    return NodeSql.<Boolean>roundTripWaiting(
            connection,
            row -> row.getRow() > 0,
            List.of(TERMINATE_READER_SQL.replace("{slot}", slot)),
            NodeSql.waitUntil(SLOT_INACTIVE_CONDITION.replace("{slot}", slot)),
            RECREATE_SLOT_SQL.replace("{slot}", slot))
        || Poller.await(
            Poller.SHORT_TIMEOUT,
            () -> NodeSql.returnsRow(connection, RECREATE_SLOT_SQL.replace("{slot}", slot)));
  }

  /** Ensures that the slot exists and is valid. */
  static boolean ensureSlot(Connection connection, String slot) throws SQLException {
    return NodeSql.returnsRow(connection, DROP_INVALIDATED_SQL, slot)
        | NodeSql.returnsRow(connection, CREATE_SLOT_SQL, slot, slot);
  }

  private boolean returnsRow(Node node, String query, Object... parameters)
      throws NodeOperationException {
    return sql.run(node, connection -> NodeSql.returnsRow(connection, query, parameters));
  }
}
