package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.common.postgres.Sql.execute;
import static org.failoverdashboard.failover.internal.servers.NodeSql.parseLsn;
import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.plan.PromotionTimeoutException;
import org.failoverdashboard.core.supervise.ObservedNodeState;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;

/**
 * Implements the node operations over JDBC. It handles promotion and test writes itself, and
 * delegates the rest to {@link WalReceiverControl}, {@link PrimaryConninfoEditor}, {@link
 * ConfigurationFence} and {@link PrimaryQuiescer}.
 */
public final class JdbcNodeOperations implements NodeOperations {
  /** Faster polling would slow down the promotion on a small host. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(3);

  /**
   * Reads {@code primary_conninfo} from the file, because the session may not have reloaded it yet.
   */
  static final String UPSTREAM_SQL =
      """
      coalesce((select setting from pg_file_settings
                where name = 'primary_conninfo' and sourcefile like '%/postgresql.auto.conf'
                order by seqno desc limit 1), current_setting('primary_conninfo'))\
      """;

  /** Does nothing if the standby has been reattached. */
  private static final String PROMOTE_SQL =
      "select pg_promote(false) where pg_is_in_recovery() and " + UPSTREAM_SQL + " = ''";

  /** The wait event for the shutdown of slot synchronization. */
  private static final String SLOT_SYNC_WAIT_EVENT = "/ReplicationSlotsyncShutdown";

  /**
   * Terminates slot synchronization. A promotion waits for it, and before 17.10 and 18.4 it waits
   * for the former primary until TCP times out (PostgreSQL's slotsync.c, {@code ShutDownSlotSync}).
   * Only a superuser can terminate the worker.
   */
  private static final String TERMINATE_SLOT_SYNC_SQL =
      """
      if i % 5 = 0 then
          if {startup} like '%{awaits}' then
            perform pg_terminate_backend(pid) from pg_stat_activity
            where backend_type = 'slotsync worker' and current_setting('is_superuser')::bool
              or backend_type = 'client backend' and wait_event = 'LibpqwalreceiverReceive'
                and {may};
          end if;
        end if;
      """
          .replace("{startup}", ReplayProgress.STARTUP_WAIT_SQL)
          .replace("{awaits}", SLOT_SYNC_WAIT_EVENT)
          .replace("{may}", ConfigurationFence.TERMINABLE_CONDITION);

  /**
   * Terminates sessions that may cause a recovery conflict, which can block promotion or repointing
   * indefinitely (PostgreSQL manual, 26.4.2). Any session in a transaction or without activity
   * tracking may be the cause. Those of superusers need the function from roles.sql. The wait loop
   * also ends, because it is a transaction itself.
   */
  static final String TERMINATE_CONFLICTS_SQL =
      """
      if i % 10 = 0 then
          if {startup} ~ '{conflict}' then
            begin
              perform pg_terminate_backend(pid) from pg_stat_activity
              where backend_type = 'client backend' and usesysid is not null
                and (xact_start is not null or state = 'disabled')
                and not (application_name = 'failover-dashboard' and usename = session_user)
                and (current_setting('is_superuser')::bool
                  or not exists (select from pg_roles where oid = usesysid and rolsuper));
              if {unblock} then
                perform failover_act.unblock_replay();
              end if;
            exception when insufficient_privilege then null;
            end;
            enough := clock_timestamp();
          end if;
        end if\
      """
          .replace("{startup}", ReplayProgress.STARTUP_WAIT_SQL)
          .replace("{unblock}", PrivilegeQueries.CAN_UNBLOCK_REPLAY_SQL)
          .replace("{conflict}", ReplayProgress.CONFLICT_REGEX);

  private static final String AWAIT_PROMOTION_SQL =
      NodeSql.waitUntil(
          "not pg_is_in_recovery()", TERMINATE_SLOT_SYNC_SQL + TERMINATE_CONFLICTS_SQL);

  private static final String PROMOTION_STATUS_SQL =
      """
      select case when pg_is_in_recovery() then null else pg_current_wal_lsn()::text end,
             case when pg_is_in_recovery() then null
               else ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int end,
             pg_is_in_recovery() and %s <> ''
      """
          .formatted(UPSTREAM_SQL);

  private static final String RECOVERY_STATUS_SQL =
      """
      select pg_last_wal_receive_lsn()::text, pg_last_wal_replay_lsn()::text, %s,
             current_setting('recovery_min_apply_delay')
      """
          .formatted(ReplayProgress.STARTUP_WAIT_SQL);

  /** The aggregate makes the server read the position after the sessions. */
  private static final String WAITING_COMMITS_SQL =
      """
      select coalesce(array_agg(backend_xid::text), '{}'), pg_current_wal_flush_lsn()::text
      from pg_stat_activity
      where wait_event_type = 'IPC' and wait_event = 'SyncRep' and backend_xid is not null
      """;

  /** A reload reaches a session within milliseconds. */
  private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(2);

  private static final String EMIT_MESSAGE_SQL =
      "select pg_logical_emit_message(true, 'failover-dashboard', 'takes writes')";

  private final NodeSql sql;
  private final WalReceiverControl walReceiverControl;
  private final PrimaryConninfoEditor conninfoEditor;
  private final CascadeConnector cascades;
  private final ConfigurationFence fence;
  private final WalSenderBlocker walSenderBlocker;
  private final PrimaryQuiescer primaryQuiescer;
  private final Function<Node, Lsn> previousPosition;
  private final Time time;

  public JdbcNodeOperations(
      NodeConnections connections,
      ObservedNodeState observedState,
      WalSenderBlocker walSenderBlocker,
      Time time) {
    this(
        connections,
        observedState::isDown,
        observedState::timeline,
        observedState::minimumPosition,
        walSenderBlocker,
        time);
  }

  /**
   * @param isGone whether a node is proven to be down
   * @param observedTimeline the highest timeline observed on a node
   * @param previousPosition the WAL position that a standby is known to have reached
   */
  JdbcNodeOperations(
      NodeConnections connections,
      Predicate<Node> isGone,
      ToIntFunction<Node> observedTimeline,
      Function<Node, Lsn> previousPosition,
      WalSenderBlocker walSenderBlocker,
      Time time) {
    this.sql = new NodeSql(connections, isGone);
    this.walReceiverControl = new WalReceiverControl(sql, observedTimeline, time);
    this.conninfoEditor = new PrimaryConninfoEditor(sql, walReceiverControl, time);
    this.cascades = new CascadeConnector(sql, time);
    this.time = time;
    this.fence = new ConfigurationFence(sql);
    this.walSenderBlocker = walSenderBlocker;
    this.primaryQuiescer =
        new PrimaryQuiescer(sql, new VirtualThreadExecutor(Thread.ofVirtual().factory()), time);
    this.previousPosition = previousPosition;
  }

  /** Holds state from the detach that saves the promotion a round trip. */
  WalReceiverControl walReceiverControl() {
    return walReceiverControl;
  }

  @Override
  public Upstream upstream(Node standby) throws NodeOperationException {
    return conninfoEditor.upstream(standby);
  }

  @Override
  public StandbyPosition detach(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    ParallelExecutor.Pending<String> writerCheck = primaryQuiescer.startWriterCheck(standby);
    StandbyPosition standbyPosition =
        walReceiverControl.detach(standby, timeout).checkedAgainst(previousPosition.apply(standby));
    PrimaryQuiescer.rejectActiveWriters(writerCheck.await());
    return standbyPosition;
  }

  @Override
  public StandbyPosition pauseReplication(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    return walReceiverControl
        .pause(standby, timeout)
        .checkedAgainst(previousPosition.apply(standby));
  }

  @Override
  public StandbyPosition awaitPromotable(StandbyPosition detachedPosition, Duration timeout)
      throws NodeOperationException, InterruptedException {
    Node standby = detachedPosition.node();
    return walReceiverControl
        .awaitPromotable(standby, timeout)
        .checkedAgainst(previousPosition.apply(standby));
  }

  /**
   * Normally takes one round trip. Later ones do not repeat the promotion, because this instance
   * may have lost the lease.
   */
  @Override
  public Promoted promote(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    if (!walReceiverControl.consumeWritableAtDetach(standby)) {
      // It may still be fenced from its time as a primary.
      sql.run(standby, ConfigurationFence::makeWritable);
    }
    Answer answer =
        sql.run(standby, connection -> awaitPromotionStatus(connection, List.of(PROMOTE_SQL)));
    long deadline = time.nanoTime() + timeout.toNanos();
    while (answer.timeline() == 0 && !answer.refused() && time.nanoTime() - deadline < 0) {
      time.sleep(POLL_INTERVAL);
      answer = sql.run(standby, connection -> awaitPromotionStatus(connection, List.of()));
    }
    if (answer.refused()) {
      throw new NodeOperationException(
          false, standby.name() + " was not promoted because its primary_conninfo is set again");
    }
    if (answer.timeline() == 0) {
      throw new PromotionTimeoutException(
          "%s is still in recovery %d ms after the promotion request: %s"
              .formatted(
                  standby.name(),
                  timeout.toMillis(),
                  sql.run(standby, JdbcNodeOperations::describeRecoveryWait)));
    }
    return new Promoted(answer.timeline(), answer.position());
  }

  /** Timeline 0 while it is still in recovery. */
  private record Answer(int timeline, Lsn position, boolean refused) {}

  private static Answer awaitPromotionStatus(Connection connection, List<String> first)
      throws SQLException {
    return NodeSql.roundTripWaiting(
        connection,
        row -> new Answer(row.getInt(2), parseLsn(row.getString(1)), row.getBoolean(3)),
        first,
        AWAIT_PROMOTION_SQL,
        PROMOTION_STATUS_SQL);
  }

  private static String describeRecoveryWait(Connection connection) throws SQLException {
    return NodeSql.roundTrip(
        connection,
        row -> {
          if (String.valueOf(row.getString(3)).endsWith(SLOT_SYNC_WAIT_EVENT)) {
            return "its slot sync worker waits for the old primary; end it there as a superuser: "
                + "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                + " WHERE backend_type = 'slotsync worker'";
          }
          Lsn receivedLsn = parseLsn(row.getString(1));
          Lsn replayedLsn = parseLsn(row.getString(2));
          String waitReason =
              ReplayProgress.of(receivedLsn, replayedLsn, row.getString(3), row.getString(4))
                  .heldUpBy();
          long unreplayedBytes = receivedLsn.bytesAheadOf(replayedLsn);
          return waitReason == null
              ? "it has %d bytes of WAL to replay".formatted(unreplayedBytes)
              : waitReason;
        },
        RECOVERY_STATUS_SQL);
  }

  /**
   * A wait for synchronous standbys that was cancelled is acknowledged with a warning: that is no
   * proof (PostgreSQL manual, 26.2.8.4).
   */
  @Override
  public WriteDurability verifyWrite(Node primary, boolean standbys, Duration timeout)
      throws NodeOperationException {
    return sql.run(
        primary,
        timeout,
        connection -> standbys ? commitTestMessage(connection) : writeLocally(connection));
  }

  private static WriteDurability commitTestMessage(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(EMIT_MESSAGE_SQL);
      if (statement.getWarnings() != null) {
        throw statement.getWarnings();
      }
    }
    return WriteDurability.ACKNOWLEDGED;
  }

  /** Waits for its own disk only (PostgreSQL manual, 19.5.1, {@code synchronous_commit}). */
  private static WriteDurability writeLocally(Connection connection) throws SQLException {
    Transactions.run(
        connection,
        _ -> execute(connection, "set local synchronous_commit = local", EMIT_MESSAGE_SQL));
    boolean synchronous = !text(connection, "show synchronous_standby_names").isEmpty();
    return synchronous ? WriteDurability.LOCAL : WriteDurability.ACKNOWLEDGED;
  }

  @Override
  public void repoint(Node standby, String upstream, Node primary, int after, Duration timeout)
      throws NodeOperationException, InterruptedException {
    conninfoEditor.repoint(standby, upstream, primary, after, timeout);
  }

  @Override
  public int fence(Node node) throws NodeOperationException {
    return fence.apply(node);
  }

  @Override
  public PermanentFenceResult fencePermanently(Node node) throws NodeOperationException {
    int terminatedSessions = fence.apply(node);
    walSenderBlocker.block(node);
    return new CatalogFence(sql).complete(node, terminatedSessions);
  }

  @Override
  public boolean fenceInRecovery(Node standby) throws NodeOperationException, InterruptedException {
    walReceiverControl.consumeWritableAtDetach(standby);
    fence.apply(standby);
    return isInRecoveryAfterReload(standby);
  }

  /**
   * Checks for recovery after a reload has reached this session. The postmaster reloads before its
   * sessions do (postmaster.c, {@code process_pm_reload_request}).
   */
  private boolean isInRecoveryAfterReload(Node standby)
      throws NodeOperationException, InterruptedException {
    String reloadRequestedAt =
        sql.run(standby, connection -> text(connection, "select clock_timestamp()"));
    sql.run(standby, connection -> text(connection, AlterSystem.RELOAD_SQL));
    String reloadedSql = "select pg_conf_load_time() > '" + reloadRequestedAt + "'";
    long deadline = time.nanoTime() + RELOAD_TIMEOUT.toNanos();
    while (time.nanoTime() - deadline < 0) {
      if (sql.run(standby, connection -> text(connection, reloadedSql)).equals("t")) {
        return sql.run(standby, connection -> text(connection, "select pg_is_in_recovery()"))
            .equals("t");
      }
      time.sleep(POLL_INTERVAL);
    }
    throw new NodeOperationException(false, standby.name() + " did not reload its configuration");
  }

  @Override
  public void unfence(Node node) throws NodeOperationException {
    fence.remove(node);
  }

  @Override
  public Lsn quiesce(Node primary, long term, Duration timeout)
      throws NodeOperationException, InterruptedException {
    return primaryQuiescer.quiesce(primary, term, timeout);
  }

  @Override
  public int endSenders(Node primary, Collection<String> names) throws NodeOperationException {
    return walReceiverControl.terminateSenders(primary, names);
  }

  @Override
  public Lsn catchUp(Node standby, Lsn position, Duration timeout)
      throws NodeOperationException, InterruptedException {
    return primaryQuiescer.awaitCatchUp(standby, position, timeout);
  }

  @Override
  public Lsn padWal(Node primary, long bytes) throws NodeOperationException {
    return sql.run(primary, connection -> WalSql.pad(connection, bytes));
  }

  @Override
  public WalStatus walStatus(Node node) throws NodeOperationException {
    return sql.run(node, WalSql::status);
  }

  @Override
  public boolean attach(Node standby, String upstream, Node source) throws NodeOperationException {
    return cascades.attach(standby, upstream, source);
  }

  @Override
  public boolean awaitStream(
      Node standby, Node source, Lsn position, boolean endConflicts, Duration timeout)
      throws NodeOperationException, InterruptedException {
    return cascades.awaitStream(standby, source, position, endConflicts, timeout);
  }

  @Override
  public boolean awaitStreamEnd(Node standby) throws NodeOperationException {
    return sql.run(standby, WalSql::awaitStreamEnd);
  }

  @Override
  public void release(Node primary, long term) throws NodeOperationException {
    primaryQuiescer.release(primary, term);
  }

  @Override
  public void setSynchronousStandbys(Node primary, String before, String names)
      throws NodeOperationException {
    fence.setSynchronousStandbys(primary, before, names);
  }

  @Override
  public void reattach(Node standby, String upstream) throws NodeOperationException {
    conninfoEditor.restore(standby, upstream);
  }

  @Override
  public Optional<Lsn> setManagedStandbys(
      Node node, ServerState observedState, String names, Authorization authorization)
      throws NodeOperationException {
    NodeConnections.Work<Optional<Lsn>> writeTask =
        session ->
            ManagedStandbyWriter.write(
                session,
                observedState.inRecovery(),
                observedState.synchronousStandbyNames(),
                names,
                authorization);
    // Waiting commits can use up a primary's connections. A standby's control connection stays free
    // for a failover.
    return observedState.inRecovery()
        ? sql.runOnNewConnection(node, writeTask)
        : sql.run(node, writeTask);
  }

  @Override
  public WaitingCommits waitingCommits(Node primary) throws NodeOperationException {
    return sql.run(
        primary,
        session ->
            NodeSql.roundTrip(
                session,
                row ->
                    new WaitingCommits(
                        Set.copyOf(List.of((String[]) row.getArray(1).getArray())),
                        Lsn.parse(row.getString(2))),
                WAITING_COMMITS_SQL));
  }

  @Override
  public void checkpoint(Node primary, Duration timeout) throws NodeOperationException {
    sql.runOnNewConnection(
        primary,
        session -> {
          session.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.toMillis()));
          execute(session, "checkpoint");
          return true;
        });
  }
}
