package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.common.postgres.AlterSystem.RELOAD_SQL;
import static org.failoverdashboard.failover.internal.servers.NodeSql.escapeLiteral;
import static org.failoverdashboard.failover.internal.servers.NodeSql.parseLsn;
import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.failoverdashboard.monitoring.api.sql.StandbyTimelineSql;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Stops the WAL receivers of standbys and reads their final positions. {@link
 * PrimaryConninfoEditor} reattaches them.
 */
final class WalReceiverControl {
  /** Faster polling would slow down the promotion on a small host. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(3);

  /** A receiver that is only connecting is not in {@code pg_stat_wal_receiver} yet. */
  static final String RECEIVING_CONDITION =
      "exists (select from pg_stat_get_activity(null) where backend_type = 'walreceiver')";

  /**
   * True when the local WAL is replayed and the archive has no more (PostgreSQL's xlogrecovery.c,
   * {@code WaitForWALToBecomeAvailable}). An archive fetch is awaited for 200 ms, and then counts
   * as slow.
   */
  private static final String SETTLED_CONDITION =
      """
      (select coalesce(
                (pg_last_wal_receive_lsn() is not null or startup.event ~ '/Recovery(WalS|Retr)')
                and (i > 100 or current_setting('restore_command') = ''
                  or startup.event like '%%/RecoveryRetrieveRetryInterval'), true)
       from (select %s as event) startup)\
      """
          .formatted(ReplayProgress.STARTUP_WAIT_SQL);

  private static final String AWAIT_SETTLED_SQL =
      NodeSql.waitUntil(
          SETTLED_CONDITION,
          """
          if %s then
                exit when clock_timestamp() > enough;
                perform pg_sleep(0.002);
                continue;
              end if;
              exit when pg_last_wal_receive_lsn() is not null
                and current_setting('restore_command') = ''\
          """
              .formatted(RECEIVING_CONDITION));

  /** Terminates the WAL senders for these standby names, and returns their PIDs. */
  private static final String TERMINATE_SENDERS_SQL =
      """
      select coalesce(string_agg(pid::text, ', '), ''),
             count(case when {may} then pg_terminate_backend(pid) end)
      from pg_stat_activity where backend_type = 'walsender' and application_name in ({names})
      """
          .replace("{may}", ConfigurationFence.TERMINABLE_CONDITION);

  /** insufficient_privilege. */
  private static final String INSUFFICIENT_PRIVILEGE = "42501";

  /**
   * The current apply delay in milliseconds, during which the startup process does not stop the
   * receiver (xlogrecovery.c, {@code recoveryApplyDelay}).
   */
  private static final String APPLY_DELAY_SQL =
      """
      case when current_setting('recovery_min_apply_delay') <> '0'
          and activity.startup like '%/RecoveryApplyDelay'
        then (extract(epoch from current_setting('recovery_min_apply_delay')::interval)
          * 1000)::bigint
        else 0 end\
      """;

  private static final String IS_PAUSED_SQL =
      "select " + ReplayProgress.STARTUP_WAIT_SQL + " like '%/RecoveryPause'";

  /** Time for a WAL receiver that was requested just before a pause to become visible. */
  private static final Duration RECEIVER_START_DELAY = Duration.ofMillis(100);

  private static final String STATUS_SQL = buildStatusSql(StandbyTimelineSql.WAL_FILE_TIMELINE_SQL);
  private static final String STATUS_WITHOUT_FILES_SQL = buildStatusSql("null");

  private final NodeSql sql;
  private final ToIntFunction<Node> observedTimeline;
  private final Time time;
  private final Set<NodeId> pausedNodes = ConcurrentHashMap.newKeySet();
  private final Set<NodeId> writableAtDetach = ConcurrentHashMap.newKeySet();

  /**
   * @param observedTimeline the highest timeline a node was ever seen on
   */
  WalReceiverControl(NodeSql sql, ToIntFunction<Node> observedTimeline, Time time) {
    this.sql = sql;
    this.observedTimeline = observedTimeline;
    this.time = time;
  }

  /** Uses no aggregate: its first use reads {@code pg_authid}, which may have been left locked. */
  private static String buildStatusSql(String receivedTimelineSql) {
    return """
    select pg_is_in_recovery(),
           activity.receives or receiver.pid is not null,
           pg_last_wal_receive_lsn()::text,
           pg_last_wal_replay_lsn()::text,
           greatest(%s, %s),
           pg_is_in_recovery() and pg_is_wal_replay_paused(),
           not current_setting('default_transaction_read_only')::bool and not %s and not %s,
           activity.startup,
           current_setting('recovery_min_apply_delay'),
           %s,
           case when receiver.sender_port between 1 and 65535 and receiver.sender_host <> ''
             then receiver.sender_host end,
           receiver.sender_port
    from (select %s as receives, %s as startup offset 0) activity
    left join pg_stat_wal_receiver receiver on true
    """
        .formatted(
            StandbyTimelineSql.CONTROL_FILE_TIMELINE_SQL,
            receivedTimelineSql,
            ServerSettingsSql.READ_ONLY_OVERRIDDEN_SQL,
            ServerSettingsSql.IS_FENCED_SQL,
            APPLY_DELAY_SQL,
            RECEIVING_CONDITION,
            ReplayProgress.STARTUP_WAIT_SQL);
  }

  /**
   * Detaches a standby, normally in one round trip. Waits for the replay of local WAL, but not for
   * a paused standby or a long apply delay, whose receiver keeps running.
   */
  StandbyPosition detach(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    DetachStatus detachStatus =
        sql.run(
            standby,
            connection ->
                readStatus(connection, AlterSystem.statement("primary_conninfo", ""), RELOAD_SQL));
    long deadline = time.nanoTime() + timeout.toNanos();
    while (!detachStatus.isSettled()
        && !detachStatus.paused()
        && detachStatus.sleeps().compareTo(timeout) < 0
        && time.nanoTime() - deadline < 0) {
      time.sleep(POLL_INTERVAL);
      detachStatus = sql.run(standby, WalReceiverControl::readStatus);
    }
    if (!detachStatus.inRecovery()) {
      throw new NodeOperationException(false, standby.name() + " is not a standby any more");
    }
    if (detachStatus.receiving() && detachStatus.from() == null) {
      String waitReason = detachStatus.recovery().heldUpBy();
      throw new NodeOperationException(
          false,
          standby.name()
              + " still receives WAL"
              + (waitReason == null ? " after " + timeout.toMillis() + " ms" : ": " + waitReason));
    }
    if (detachStatus.writable()) {
      writableAtDetach.add(standby.id());
    }
    return buildStatusSql(standby, detachStatus);
  }

  /**
   * Pauses recovery, and waits until the pause is in effect and no WAL receiver runs. Only the
   * startup process starts a receiver, so the standby cannot reconnect. Before PostgreSQL 14, a
   * standby that is waiting for WAL ignores the request (xlogrecovery.c, {@code
   * WaitForWALToBecomeAvailable}), and this method fails.
   */
  StandbyPosition pause(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    sql.run(
        standby,
        connection -> {
          if (text(connection, "select pg_is_wal_replay_paused()").equals("f")) {
            Sql.execute(connection, "select pg_wal_replay_pause()");
            pausedNodes.add(standby.id());
          }
          return true;
        });
    long deadline = time.nanoTime() + timeout.toNanos();
    while (time.nanoTime() - deadline < 0) {
      boolean paused = sql.run(standby, connection -> text(connection, IS_PAUSED_SQL)).equals("t");
      time.sleep(RECEIVER_START_DELAY);
      DetachStatus status = sql.run(standby, WalReceiverControl::readStatus);
      if (paused && status.paused() && !status.receiving()) {
        return buildStatusSql(standby, status);
      }
    }
    throw new NodeOperationException(
        false,
        "%s did not pause replication within %d ms".formatted(standby.name(), timeout.toMillis()));
  }

  /** Ends a pause made by {@link #pause}. A pause made by an operator stays in effect. */
  void resume(Node standby) throws NodeOperationException {
    if (pausedNodes.contains(standby.id())) {
      sql.run(standby, connection -> text(connection, "select pg_wal_replay_resume()"));
      pausedNodes.remove(standby.id());
    }
  }

  private StandbyPosition buildStatusSql(Node standby, DetachStatus detachStatus) {
    int timeline = Math.max(detachStatus.timeline(), observedTimeline.applyAsInt(standby));
    return new StandbyPosition(
        standby,
        detachStatus.position(),
        timeline,
        detachStatus.paused(),
        detachStatus.recovery().complete()
            ? StandbyPosition.Extent.WHOLE
            : StandbyPosition.Extent.REPLAYING,
        detachStatus.recovery().heldUpBy(),
        detachStatus.receiving() ? detachStatus.from() : null);
  }

  /** Disconnects detached standbys whose blocked replay keeps their receivers running. */
  int terminateSenders(Node primary, Collection<String> names) throws NodeOperationException {
    String senderPids = sql.run(primary, connection -> terminateSenders(connection, names));
    if (senderPids.isEmpty()) {
      return 0;
    }
    String exitedCondition =
        "not exists (select from pg_stat_activity where pid in (%s))".formatted(senderPids);
    boolean terminated =
        sql.run(
            primary,
            connection ->
                NodeSql.roundTripWaiting(
                    connection,
                    row -> row.getBoolean(1),
                    List.of(),
                    NodeSql.waitUntil(exitedCondition),
                    "select " + exitedCondition));
    if (!terminated) {
      throw new NodeOperationException(
          false,
          "%s is still sending WAL to %s, whose replay is blocked and which may be unable to follow the new primary. Let replay catch up first, or use a replication role that is not a superuser"
              .formatted(primary.name(), String.join(", ", names)));
    }
    return senderPids.split(",").length;
  }

  private static String terminateSenders(Connection connection, Collection<String> names)
      throws SQLException {
    List<String> literals = new ArrayList<>();
    for (String standbyName : names) {
      literals.add("'" + escapeLiteral(connection, standbyName) + "'");
    }
    return text(connection, TERMINATE_SENDERS_SQL.replace("{names}", String.join(", ", literals)));
  }

  /** Does not reload, because that would repeat the archive requests. */
  StandbyPosition awaitPromotable(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    long deadline = time.nanoTime() + timeout.toNanos();
    DetachStatus detachStatus = sql.run(standby, WalReceiverControl::readStatus);
    while (detachStatus.recovery().heldUpBy() != null && time.nanoTime() - deadline < 0) {
      time.sleep(POLL_INTERVAL);
      detachStatus = sql.run(standby, WalReceiverControl::readStatus);
    }
    return buildStatusSql(standby, detachStatus);
  }

  /**
   * Whether the standby was unfenced when it was detached. The result is consumed, so that it
   * cannot become stale.
   */
  boolean consumeWritableAtDetach(Node standby) {
    return writableAtDetach.remove(standby.id());
  }

  private record DetachStatus(
      boolean inRecovery,
      boolean receiving,
      Lsn position,
      int timeline,
      boolean paused,
      boolean writable,
      ReplayProgress recovery,
      Duration sleeps,
      @Nullable HostPort from) {
    /** Whether further waiting would change nothing. */
    boolean isSettled() {
      return !inRecovery || (!receiving && recovery.complete());
    }
  }

  private static DetachStatus readStatus(Connection connection, String... first)
      throws SQLException {
    try {
      return NodeSql.roundTripWaiting(
          connection, WalReceiverControl::detach, List.of(first), AWAIT_SETTLED_SQL, STATUS_SQL);
    } catch (SQLException failure) {
      if (!isWalDirectoryDenied(failure)) {
        throw failure;
      }
      return NodeSql.roundTrip(connection, WalReceiverControl::detach, STATUS_WITHOUT_FILES_SQL);
    }
  }

  /** The standby is already detached, so it must be read even without this privilege. */
  private static boolean isWalDirectoryDenied(SQLException failure) {
    return INSUFFICIENT_PRIVILEGE.equals(failure.getSQLState())
        && String.valueOf(failure.getMessage()).contains("pg_ls_waldir");
  }

  private static DetachStatus detach(ResultSet row) throws SQLException {
    String receivedLsn = row.getString(3);
    Lsn replayedLsn = parseLsn(row.getString(4));
    return new DetachStatus(
        row.getBoolean(1),
        row.getBoolean(2),
        parseLsn(receivedLsn).max(replayedLsn),
        row.getInt(5),
        row.getBoolean(6),
        row.getBoolean(7),
        ReplayProgress.of(
            receivedLsn == null ? null : parseLsn(receivedLsn),
            replayedLsn,
            row.getString(8),
            row.getString(9)),
        Duration.ofMillis(row.getLong(10)),
        row.getString(11) == null ? null : new HostPort(row.getString(11), row.getInt(12)));
  }
}
