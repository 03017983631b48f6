package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.common.postgres.Sql.execute;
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
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.supervise.ObservedNodeState;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Implements the node operations over JDBC. It handles test writes itself, and delegates the rest
 * to {@link StandbyPromoter}, {@link WalReceiverControl}, {@link PrimaryConninfoEditor}, {@link
 * ConfigurationFence} and {@link PrimaryQuiescer}.
 */
public final class JdbcNodeOperations implements NodeOperations {
  /**
   * Canceling the wait instead would acknowledge the commit. Version 16 adds reserved_connections.
   */
  private static final String FREE_CONNECTIONS_SQL =
      """
      select count(pg_terminate_backend(pid)) from (
        select pid from pg_stat_activity
        where backend_type = 'client backend' and wait_event = 'SyncRep' and %s
          and not (application_name = 'failover-dashboard' and usename = session_user)
        order by query_start
        limit greatest(0, %d - current_setting('max_connections')::int
          + current_setting('superuser_reserved_connections')::int
          + coalesce(current_setting('reserved_connections', true)::int, 0)
          + (select count(*) from pg_stat_activity where backend_type = 'client backend'))) oldest
      """;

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

  private final Time time;

  public JdbcNodeOperations(
      NodeConnections connections,
      ObservedNodeState observedState,
      WalSenderBlocker walSenderBlocker,
      Time time) {
    this(
        connections,
        observedState::isDown,
        observedState::lastState,
        observedState::minimumPosition,
        walSenderBlocker,
        time);
  }

  /**
   * @param isGone whether a node is proven to be down
   * @param lastState a node's last observed state
   * @param previousPosition the WAL position that a standby is known to have reached
   */
  JdbcNodeOperations(
      NodeConnections connections,
      Predicate<Node> isGone,
      Function<Node, Optional<ServerState>> lastState,
      Function<Node, Lsn> previousPosition,
      WalSenderBlocker walSenderBlocker,
      Time time) {
    this.sql = new NodeSql(connections, isGone);
    this.walReceiverControl = new WalReceiverControl(sql, lastState, previousPosition, time);
    this.conninfoEditor = new PrimaryConninfoEditor(sql, walReceiverControl, time);
    this.cascades = new CascadeConnector(sql, time);
    this.time = time;
    this.fence = new ConfigurationFence(sql);
    this.walSenderBlocker = walSenderBlocker;
    this.primaryQuiescer =
        new PrimaryQuiescer(sql, new VirtualThreadExecutor(Thread.ofVirtual().factory()), time);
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
    StandbyPosition standbyPosition = walReceiverControl.detach(standby, timeout);
    PrimaryQuiescer.rejectActiveWriters(writerCheck.await());
    return standbyPosition;
  }

  @Override
  public StandbyPosition pauseReplication(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    return walReceiverControl.pause(standby, timeout);
  }

  @Override
  public StandbyPosition awaitPromotable(StandbyPosition detachedPosition, Duration timeout)
      throws NodeOperationException, InterruptedException {
    return walReceiverControl.awaitPromotable(detachedPosition.node(), timeout);
  }

  @Override
  public StandbyPosition awaitReplay(
      StandbyPosition detachedPosition, boolean endConflicts, Duration timeout)
      throws NodeOperationException, InterruptedException {
    return walReceiverControl.awaitReplay(detachedPosition, endConflicts, timeout);
  }

  @Override
  public Promoted promote(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    return promote(standby, Lsn.ZERO, timeout);
  }

  @Override
  public Promoted promote(Node standby, Lsn requiredPosition, Duration timeout)
      throws NodeOperationException, InterruptedException {
    if (!walReceiverControl.consumeWritableAtDetach(standby)) {
      // It may still be fenced from its time as a primary.
      sql.run(standby, ConfigurationFence::makeWritable);
    }
    return new StandbyPromoter(sql, time).promote(standby, requiredPosition, timeout);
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
  public Lsn streamPosition(Node standby) throws NodeOperationException {
    return cascades.streamPosition(standby);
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
  public int freeConnections(Node primary, int needed) throws NodeOperationException {
    return sql.run(
        primary,
        session ->
            NodeSql.roundTrip(
                session,
                row -> row.getInt(1),
                FREE_CONNECTIONS_SQL.formatted(ConfigurationFence.TERMINABLE_CONDITION, needed)));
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
