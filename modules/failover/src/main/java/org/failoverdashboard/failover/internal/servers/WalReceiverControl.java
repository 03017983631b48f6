package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.common.postgres.AlterSystem.RELOAD_SQL;
import static org.failoverdashboard.failover.internal.servers.NodeSql.escapeLiteral;
import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.domain.ReplayRules;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.TimelineProof;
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
  /** Each query can hold up the replay of a backlog for a millisecond or two. */
  private static final Duration BACKLOG_POLL_INTERVAL = Duration.ofMillis(100);

  /** A smaller backlog is usually replayed within that interval. */
  private static final long LARGE_BACKLOG_BYTES = 8 << 20;

  /** A receiver that is only connecting is not in {@code pg_stat_wal_receiver} yet. */
  static final String RECEIVING_CONDITION =
      "exists (select from pg_stat_get_activity(null) where backend_type = 'walreceiver')";

  /** An archive fetch that takes longer counts as slow. */
  private static final Duration ARCHIVE_TIMEOUT = Duration.ofMillis(250);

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
  private final Function<Node, Optional<ServerState>> lastState;
  private final Function<Node, Lsn> previousPosition;
  private final Time time;
  private final Set<NodeId> pausedNodes = ConcurrentHashMap.newKeySet();
  private final Set<NodeId> writableAtDetach = ConcurrentHashMap.newKeySet();

  /**
   * @param previousPosition the WAL position that a standby is known to have reached
   */
  WalReceiverControl(
      NodeSql sql,
      Function<Node, Optional<ServerState>> lastState,
      Function<Node, Lsn> previousPosition,
      Time time) {
    this.sql = sql;
    this.lastState = lastState;
    this.previousPosition = previousPosition;
    this.time = time;
  }

  /** Uses no aggregate: its first use reads {@code pg_authid}, which may have been left locked. */
  private static String buildStatusSql(String receivedTimelineSql) {
    return """
    select pg_is_in_recovery(),
           activity.receives or receiver.pid is not null,
           pg_last_wal_receive_lsn()::text as received,
           pg_last_wal_replay_lsn()::text as replayed,
           greatest(activity.recorded_timeline, %s),
           pg_is_in_recovery() and pg_is_wal_replay_paused(),
           not current_setting('default_transaction_read_only')::bool and not %s and not %s,
           activity.startup,
           current_setting('recovery_min_apply_delay'),
           %s,
           case when receiver.sender_port between 1 and 65535 and receiver.sender_host <> ''
             then receiver.sender_host end,
           receiver.sender_port,
           activity.recorded_timeline,
           current_setting('restore_command') <> '' as restores,
           pg_postmaster_start_time() as started_at
    from (select %s as receives, %s as startup, %s as recorded_timeline offset 0) activity
    left join pg_stat_wal_receiver receiver on true
    """
        .formatted(
            receivedTimelineSql,
            ServerSettingsSql.READ_ONLY_OVERRIDDEN_SQL,
            ServerSettingsSql.IS_FENCED_SQL,
            APPLY_DELAY_SQL,
            RECEIVING_CONDITION,
            ReplayProgress.STARTUP_WAIT_SQL,
            StandbyTimelineSql.CONTROL_FILE_TIMELINE_SQL);
  }

  /**
   * Detaches a standby, in one round trip if its stream has ended. Waits for the replay of local
   * WAL, but not for a paused standby or a long apply delay, whose receiver keeps running.
   */
  StandbyPosition detach(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    DetachStatus detachStatus =
        sql.run(
            standby,
            connection ->
                readStatus(connection, AlterSystem.statement("primary_conninfo", ""), RELOAD_SQL));
    Poller poller = new Poller(time, timeout);
    while (detachStatus.maySettle(poller, timeout) && poller.next()) {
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
    return toPosition(standby, detachStatus);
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
        return toPosition(standby, status);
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

  private StandbyPosition toPosition(Node standby, DetachStatus detachStatus) {
    ServerState before = lastState.apply(standby).orElse(null);
    TimelineProof proof =
        before == null
            ? detachStatus.recovery().timelineProof()
            : TimelineProof.merge(
                before,
                before.startedAt().equals(detachStatus.startedAt()),
                detachStatus.timeline(),
                detachStatus.recovery());
    Lsn knownPosition = previousPosition.apply(standby);
    return new StandbyPosition(
            standby,
            detachStatus.replay().walEnd(),
            Math.max(detachStatus.timeline(), before == null ? 0 : before.provenTimeline()),
            detachStatus.paused(),
            detachStatus.recovery().complete()
                ? StandbyPosition.Extent.WHOLE
                : StandbyPosition.Extent.REPLAYING,
            detachStatus.recovery().heldUpBy(),
            detachStatus.receiving() ? detachStatus.from() : null,
            TimelineProof.statusOf(proof),
            detachStatus.replay().backlog(knownPosition))
        .checkedAgainst(knownPosition);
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
    Poller poller = new Poller(time, timeout);
    DetachStatus detachStatus = sql.run(standby, WalReceiverControl::readStatus);
    while (detachStatus.recovery().heldUpBy() != null && poller.next()) {
      detachStatus = sql.run(standby, WalReceiverControl::readStatus);
    }
    return toPosition(standby, detachStatus);
  }

  /** See {@link org.failoverdashboard.core.plan.NodeOperations#awaitReplay}. */
  StandbyPosition awaitReplay(StandbyPosition before, boolean endConflicts, Duration timeout)
      throws NodeOperationException, InterruptedException {
    Node standby = before.node();
    if (before.hasBacklog() && before.replay().idle()) {
      // After its stream has failed, a standby may sleep before it reads the rest of its local WAL.
      sql.run(standby, connection -> text(connection, RELOAD_SQL));
    }
    Poller poller = new Poller(time, timeout);
    while (true) {
      DetachStatus status = sql.run(standby, WalReceiverControl::readStatus);
      if (!status.inRecovery()) {
        throw new NodeOperationException(false, standby.name() + " is not a standby any more");
      }
      StandbyPosition position = toPosition(standby, status);
      if (endConflicts && poller.isAssistDue()) {
        sql.run(standby, connection -> ReplaySql.unblock(connection, status.replay()));
      }
      if ((status.recovery().complete() && ReplayRules.isReady(position)) || !poller.next()) {
        return position;
      }
      if (position.replay().remainingBytes() > LARGE_BACKLOG_BYTES) {
        time.sleep(BACKLOG_POLL_INTERVAL);
      }
    }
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
      ReplaySql.Reading replay,
      int timeline,
      boolean paused,
      boolean writable,
      ReplayProgress recovery,
      Duration sleeps,
      @Nullable HostPort from,
      boolean restores,
      Instant startedAt) {
    /** Whether further waiting could change the position. */
    boolean maySettle(Poller poller, Duration timeout) {
      if (!inRecovery) {
        return false;
      }
      if (receiving || !recovery.complete()) {
        return (!paused && sleeps.compareTo(timeout) < 0)
            || !poller.hasWaited(Poller.SHORT_TIMEOUT);
      }
      // The archive may have more WAL (xlogrecovery.c, WaitForWALToBecomeAvailable).
      return restores
          && !ReplayProgress.isRetryWait(replay.startupWait())
          && !poller.hasWaited(ARCHIVE_TIMEOUT);
    }
  }

  private static DetachStatus readStatus(Connection connection, String... first)
      throws SQLException {
    try {
      return first.length == 0
          ? Sql.one(connection, STATUS_SQL, WalReceiverControl::detach)
          : NodeSql.roundTrip(
              connection,
              WalReceiverControl::detach,
              Stream.concat(Stream.of(first), Stream.of(STATUS_SQL)).toArray(String[]::new));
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
    ReplaySql.Reading replay = ReplaySql.Reading.from(row);
    return new DetachStatus(
        row.getBoolean(1),
        row.getBoolean(2),
        replay,
        row.getInt(5),
        row.getBoolean(6),
        row.getBoolean(7),
        replay
            .progress(row.getString(9))
            .withTimelineProof(
                TimelineProof.of(
                    row.getInt(5),
                    row.getInt("recorded_timeline"),
                    replay.received(),
                    null,
                    replay.replayed(),
                    replay.startupWait())),
        Duration.ofMillis(row.getLong(10)),
        row.getString(11) == null ? null : new HostPort(row.getString(11), row.getInt(12)),
        row.getBoolean("restores"),
        Sql.instant(row, "started_at"));
  }
}
