package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.common.postgres.AlterSystem.RELOAD;
import static org.failoverdashboard.failover.internal.servers.NodeSql.escaped;
import static org.failoverdashboard.failover.internal.servers.NodeSql.lsn;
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
  private static final Duration POLL = Duration.ofMillis(3);

  /** A receiver that is only connecting is not in {@code pg_stat_wal_receiver} yet. */
  static final String RECEIVES =
      "exists (select from pg_stat_get_activity(null) where backend_type = 'walreceiver')";

  /**
   * True when the local WAL is replayed and the archive has no more (PostgreSQL's xlogrecovery.c,
   * {@code WaitForWALToBecomeAvailable}). An archive fetch is awaited for 200 ms, and then counts
   * as slow.
   */
  private static final String SETTLED =
      """
      (select coalesce(
                (pg_last_wal_receive_lsn() is not null or startup.event ~ '/Recovery(WalS|Retr)')
                and (i > 100 or current_setting('restore_command') = ''
                  or startup.event like '%%/RecoveryRetrieveRetryInterval'), true)
       from (select %s as event) startup)\
      """
          .formatted(ReplayProgress.STARTUP);

  private static final String AWAIT_END =
      NodeSql.waitUntil(
          SETTLED,
          """
          if %s then
                exit when clock_timestamp() > enough;
                perform pg_sleep(0.002);
                continue;
              end if;
              exit when pg_last_wal_receive_lsn() is not null
                and current_setting('restore_command') = ''\
          """
              .formatted(RECEIVES));

  /** Terminates the WAL senders for these standby names, and returns their PIDs. */
  private static final String END_SENDERS =
      """
      select coalesce(string_agg(pid::text, ', '), ''),
             count(case when {may} then pg_terminate_backend(pid) end)
      from pg_stat_activity where backend_type = 'walsender' and application_name in ({names})
      """
          .replace("{may}", ConfigurationFence.MAY_BE_ENDED);

  /** insufficient_privilege. */
  private static final String FORBIDDEN = "42501";

  /**
   * The current apply delay in milliseconds, during which the startup process does not stop the
   * receiver (xlogrecovery.c, {@code recoveryApplyDelay}).
   */
  private static final String SLEEPS =
      """
      case when current_setting('recovery_min_apply_delay') <> '0'
          and activity.startup like '%/RecoveryApplyDelay'
        then (extract(epoch from current_setting('recovery_min_apply_delay')::interval)
          * 1000)::bigint
        else 0 end\
      """;

  private static final String IS_PAUSED =
      "select " + ReplayProgress.STARTUP + " like '%/RecoveryPause'";

  /** Time for a WAL receiver that was requested just before a pause to become visible. */
  private static final Duration RECEIVER_START = Duration.ofMillis(100);

  private static final String READING = reading(StandbyTimelineSql.RECEIVED);
  private static final String READING_WITHOUT_FILES = reading("null");

  private final NodeSql sql;
  private final ToIntFunction<Node> timelineSeen;
  private final Time time;
  private final Set<NodeId> pausedHere = ConcurrentHashMap.newKeySet();
  private final Set<NodeId> seenWritable = ConcurrentHashMap.newKeySet();

  /**
   * @param timelineSeen the highest timeline a node was ever seen on
   */
  WalReceiverControl(NodeSql sql, ToIntFunction<Node> timelineSeen, Time time) {
    this.sql = sql;
    this.timelineSeen = timelineSeen;
    this.time = time;
  }

  /** Uses no aggregate: its first use reads {@code pg_authid}, which may have been left locked. */
  private static String reading(String received) {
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
            StandbyTimelineSql.RECORDED,
            received,
            ServerSettingsSql.OVERRIDDEN,
            ServerSettingsSql.FENCED,
            SLEEPS,
            RECEIVES,
            ReplayProgress.STARTUP);
  }

  /**
   * Detaches a standby, normally in one round trip. Waits for the replay of local WAL, but not for
   * a paused standby or a long apply delay, whose receiver keeps running.
   */
  StandbyPosition detach(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    DetachStatus detachStatus =
        sql.on(
            standby,
            connection -> read(connection, AlterSystem.statement("primary_conninfo", ""), RELOAD));
    long deadline = time.nanoTime() + timeout.toNanos();
    while (!detachStatus.settled()
        && !detachStatus.paused()
        && detachStatus.sleeps().compareTo(timeout) < 0
        && time.nanoTime() - deadline < 0) {
      time.sleep(POLL);
      detachStatus = sql.on(standby, WalReceiverControl::read);
    }
    if (!detachStatus.inRecovery()) {
      throw new NodeOperationException(false, standby.name() + " is not a standby any more");
    }
    if (detachStatus.receiving() && detachStatus.from() == null) {
      String why = detachStatus.recovery().heldUpBy();
      throw new NodeOperationException(
          false,
          standby.name()
              + " still receives WAL"
              + (why == null ? " after " + timeout.toMillis() + " ms" : ": " + why));
    }
    if (detachStatus.writable()) {
      seenWritable.add(standby.id());
    }
    return reading(standby, detachStatus);
  }

  /**
   * Pauses recovery, and waits until the pause is in effect and no WAL receiver runs. Only the
   * startup process starts a receiver, so the standby cannot reconnect. Before PostgreSQL 14, a
   * standby that is waiting for WAL ignores the request (xlogrecovery.c, {@code
   * WaitForWALToBecomeAvailable}), and this method fails.
   */
  StandbyPosition pause(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    sql.on(
        standby,
        connection -> {
          if (text(connection, "select pg_is_wal_replay_paused()").equals("f")) {
            NodeSql.execute(connection, "select pg_wal_replay_pause()");
            pausedHere.add(standby.id());
          }
          return true;
        });
    long deadline = time.nanoTime() + timeout.toNanos();
    while (time.nanoTime() - deadline < 0) {
      boolean paused = sql.on(standby, connection -> text(connection, IS_PAUSED)).equals("t");
      time.sleep(RECEIVER_START);
      DetachStatus found = sql.on(standby, WalReceiverControl::read);
      if (paused && found.paused() && !found.receiving()) {
        return reading(standby, found);
      }
    }
    throw new NodeOperationException(
        false,
        "%s did not pause replication within %d ms".formatted(standby.name(), timeout.toMillis()));
  }

  /** Ends a pause made by {@link #pause}. A pause made by an operator stays in effect. */
  void resume(Node standby) throws NodeOperationException {
    if (pausedHere.contains(standby.id())) {
      sql.on(standby, connection -> text(connection, "select pg_wal_replay_resume()"));
      pausedHere.remove(standby.id());
    }
  }

  private StandbyPosition reading(Node standby, DetachStatus detachStatus) {
    int timeline = Math.max(detachStatus.timeline(), timelineSeen.applyAsInt(standby));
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
  int endSenders(Node primary, Collection<String> names) throws NodeOperationException {
    String senders = sql.on(primary, connection -> endSenders(connection, names));
    if (senders.isEmpty()) {
      return 0;
    }
    String gone = "not exists (select from pg_stat_activity where pid in (%s))".formatted(senders);
    boolean ended =
        sql.on(
            primary,
            connection ->
                NodeSql.roundTripWaiting(
                    connection,
                    row -> row.getBoolean(1),
                    List.of(),
                    NodeSql.waitUntil(gone),
                    "select " + gone));
    if (!ended) {
      throw new NodeOperationException(
          false,
          "%s is still sending WAL to %s, whose replay is blocked and which may be unable to follow the new primary. Let replay catch up first, or use a replication role that is not a superuser"
              .formatted(primary.name(), String.join(", ", names)));
    }
    return senders.split(",").length;
  }

  private static String endSenders(Connection connection, Collection<String> names)
      throws SQLException {
    List<String> literals = new ArrayList<>();
    for (String name : names) {
      literals.add("'" + escaped(connection, name) + "'");
    }
    return text(connection, END_SENDERS.replace("{names}", String.join(", ", literals)));
  }

  /** Does not reload, because that would repeat the archive requests. */
  StandbyPosition awaitPromotable(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    long deadline = time.nanoTime() + timeout.toNanos();
    DetachStatus detachStatus = sql.on(standby, WalReceiverControl::read);
    while (detachStatus.recovery().heldUpBy() != null && time.nanoTime() - deadline < 0) {
      time.sleep(POLL);
      detachStatus = sql.on(standby, WalReceiverControl::read);
    }
    return reading(standby, detachStatus);
  }

  /**
   * Whether the standby was unfenced when it was detached. The result is consumed, so that it
   * cannot become stale.
   */
  boolean takeSeenWritable(Node standby) {
    return seenWritable.remove(standby.id());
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
    boolean settled() {
      return !inRecovery || (!receiving && recovery.complete());
    }
  }

  private static DetachStatus read(Connection connection, String... first) throws SQLException {
    try {
      return NodeSql.roundTripWaiting(
          connection, WalReceiverControl::detach, List.of(first), AWAIT_END, READING);
    } catch (SQLException failure) {
      if (!isOfTheFiles(failure)) {
        throw failure;
      }
      return NodeSql.roundTrip(connection, WalReceiverControl::detach, READING_WITHOUT_FILES);
    }
  }

  /** The standby is already detached, so it must be read even without this privilege. */
  private static boolean isOfTheFiles(SQLException failure) {
    return FORBIDDEN.equals(failure.getSQLState())
        && String.valueOf(failure.getMessage()).contains("pg_ls_waldir");
  }

  private static DetachStatus detach(ResultSet row) throws SQLException {
    String received = row.getString(3);
    Lsn replayed = lsn(row.getString(4));
    return new DetachStatus(
        row.getBoolean(1),
        row.getBoolean(2),
        lsn(received).max(replayed),
        row.getInt(5),
        row.getBoolean(6),
        row.getBoolean(7),
        ReplayProgress.of(
            received == null ? null : lsn(received), replayed, row.getString(8), row.getString(9)),
        Duration.ofMillis(row.getLong(10)),
        row.getString(11) == null ? null : new HostPort(row.getString(11), row.getInt(12)));
  }
}
