package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.failover.internal.servers.NodeSql.execute;
import static org.failoverdashboard.failover.internal.servers.NodeSql.lsn;
import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.sql.Connection;
import java.sql.ResultSet;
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

/**
 * Implements the node operations over JDBC. It handles promotion and test writes itself, and
 * delegates the rest to {@link WalReceiverControl}, {@link PrimaryConninfoEditor}, {@link
 * ConfigurationFence} and {@link PrimaryQuiescer}.
 */
public final class JdbcNodeOperations implements NodeOperations {
  /** Faster polling would slow down the promotion on a small host. */
  private static final Duration POLL = Duration.ofMillis(3);

  /**
   * Reads {@code primary_conninfo} from the file, because the session may not have reloaded it yet.
   */
  static final String UPSTREAM =
      """
      coalesce((select setting from pg_file_settings
                where name = 'primary_conninfo' and sourcefile like '%/postgresql.auto.conf'
                order by seqno desc limit 1), current_setting('primary_conninfo'))\
      """;

  /** Does nothing if the standby has been reattached. */
  private static final String PROMOTE =
      "select pg_promote(false) where pg_is_in_recovery() and " + UPSTREAM + " = ''";

  /** The wait event for the shutdown of slot synchronization. */
  private static final String AWAITS_SLOT_SYNC = "/ReplicationSlotsyncShutdown";

  /**
   * Terminates slot synchronization. A promotion waits for it, and before 17.10 and 18.4 it waits
   * for the former primary until TCP times out (PostgreSQL's slotsync.c, {@code ShutDownSlotSync}).
   * Only a superuser can terminate the worker.
   */
  private static final String END_SLOT_SYNC =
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
          .replace("{startup}", ReplayProgress.STARTUP)
          .replace("{awaits}", AWAITS_SLOT_SYNC)
          .replace("{may}", ConfigurationFence.MAY_BE_ENDED);

  /**
   * Terminates sessions that may cause a recovery conflict, which can block promotion or repointing
   * indefinitely (PostgreSQL manual, 26.4.2). Any session in a transaction or without activity
   * tracking may be the cause. The wait loop also ends, because it is a transaction itself.
   */
  static final String END_CONFLICT =
      """
      if i % 10 = 0 then
          if {startup} ~ '{conflict}' then
            begin
              perform pg_terminate_backend(pid) from pg_stat_activity
              where backend_type = 'client backend' and usesysid is not null
                and (xact_start is not null or state = 'disabled')
                and application_name <> 'failover-dashboard'
                and (current_setting('is_superuser')::bool
                  or not exists (select from pg_roles where oid = usesysid and rolsuper));
            exception when insufficient_privilege then null;
            end;
            enough := clock_timestamp();
          end if;
        end if\
      """
          .replace("{startup}", ReplayProgress.STARTUP)
          .replace("{conflict}", ReplayProgress.CONFLICT);

  private static final String AWAIT_END =
      NodeSql.waitUntil("not pg_is_in_recovery()", END_SLOT_SYNC + END_CONFLICT);

  private static final String PROMOTED =
      """
      select case when pg_is_in_recovery() then null else pg_current_wal_lsn()::text end,
             case when pg_is_in_recovery() then null
               else ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int end,
             pg_is_in_recovery() and %s <> ''
      """
          .formatted(UPSTREAM);

  private static final String RECOVERY =
      """
      select pg_last_wal_receive_lsn()::text, pg_last_wal_replay_lsn()::text, %s,
             current_setting('recovery_min_apply_delay')
      """
          .formatted(ReplayProgress.STARTUP);

  /** The aggregate makes the server read the position after the sessions. */
  private static final String WAITING_COMMITS =
      """
      select coalesce(array_agg(backend_xid::text), '{}'), pg_current_wal_flush_lsn()::text
      from pg_stat_activity
      where wait_event_type = 'IPC' and wait_event = 'SyncRep' and backend_xid is not null
      """;

  /** A reload reaches a session within milliseconds. */
  private static final Duration RELOAD = Duration.ofSeconds(2);

  private static final String MESSAGE =
      "select pg_logical_emit_message(true, 'failover-dashboard', 'takes writes')";

  private final NodeSql sql;
  private final WalReceiverControl walReceiverControl;
  private final PrimaryConninfoEditor conninfoEditor;
  private final ConfigurationFence fence;
  private final WalSenderBlocker walSenderBlocker;
  private final PrimaryQuiescer primaryQuiescer;
  private final Function<Node, Lsn> heldBefore;
  private final Time time;

  public JdbcNodeOperations(
      NodeConnections connections,
      ObservedNodeState knowledge,
      WalSenderBlocker walSenderBlocker,
      Time time) {
    this(
        connections,
        knowledge::isDown,
        knowledge::timeline,
        knowledge::minimumPosition,
        walSenderBlocker,
        time);
  }

  /** Creates an instance without known minimum WAL positions. */
  JdbcNodeOperations(
      NodeConnections connections,
      Predicate<Node> gone,
      ToIntFunction<Node> timelineSeen,
      Time time) {
    this(
        connections,
        gone,
        timelineSeen,
        node -> Lsn.ZERO,
        new WalSenderBlocker(connections, Thread.ofVirtual().factory()),
        time);
  }

  /**
   * @param gone whether a node is proven to be down
   * @param timelineSeen the highest timeline observed on a node
   * @param heldBefore the WAL position that a standby is known to have reached
   */
  private JdbcNodeOperations(
      NodeConnections connections,
      Predicate<Node> gone,
      ToIntFunction<Node> timelineSeen,
      Function<Node, Lsn> heldBefore,
      WalSenderBlocker walSenderBlocker,
      Time time) {
    this.sql = new NodeSql(connections, gone);
    this.walReceiverControl = new WalReceiverControl(sql, timelineSeen, time);
    this.conninfoEditor = new PrimaryConninfoEditor(sql, walReceiverControl, time);
    this.time = time;
    this.fence = new ConfigurationFence(sql);
    this.walSenderBlocker = walSenderBlocker;
    this.primaryQuiescer =
        new PrimaryQuiescer(sql, new VirtualThreadExecutor(Thread.ofVirtual().factory()), time);
    this.heldBefore = heldBefore;
  }

  /** Holds state from the detach that saves the promotion a round trip. */
  WalReceiverControl receivers() {
    return walReceiverControl;
  }

  @Override
  public Upstream upstream(Node standby) throws NodeOperationException {
    return conninfoEditor.upstream(standby);
  }

  @Override
  public StandbyPosition detach(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    ParallelExecutor.Pending<String> insisting = primaryQuiescer.startWriterCheck(standby);
    StandbyPosition standbyPosition =
        walReceiverControl.detach(standby, timeout).checkedAgainst(heldBefore.apply(standby));
    PrimaryQuiescer.rejectActiveWriters(insisting.await());
    return standbyPosition;
  }

  @Override
  public StandbyPosition pauseReplication(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    return walReceiverControl.pause(standby, timeout).checkedAgainst(heldBefore.apply(standby));
  }

  @Override
  public StandbyPosition awaitPromotable(StandbyPosition cut, Duration timeout)
      throws NodeOperationException, InterruptedException {
    Node standby = cut.node();
    return walReceiverControl
        .awaitPromotable(standby, timeout)
        .checkedAgainst(heldBefore.apply(standby));
  }

  /**
   * Normally takes one round trip. Later ones do not repeat the promotion, because this instance
   * may have lost the lease.
   */
  @Override
  public Promoted promote(Node standby, Duration timeout)
      throws NodeOperationException, InterruptedException {
    if (!walReceiverControl.takeSeenWritable(standby)) {
      // It may still be fenced from its time as a primary.
      sql.on(standby, ConfigurationFence::makeWritable);
    }
    Answer answer = sql.on(standby, connection -> promoted(connection, List.of(PROMOTE)));
    long deadline = time.nanoTime() + timeout.toNanos();
    while (answer.timeline() == 0 && !answer.refused() && time.nanoTime() - deadline < 0) {
      time.sleep(POLL);
      answer = sql.on(standby, connection -> promoted(connection, List.of()));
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
                  sql.on(standby, JdbcNodeOperations::whatItWaitsFor)));
    }
    return new Promoted(answer.timeline(), answer.position());
  }

  /** Timeline 0 while it is still in recovery. */
  private record Answer(int timeline, Lsn position, boolean refused) {}

  private static Answer promoted(Connection connection, List<String> first) throws SQLException {
    return NodeSql.roundTripWaiting(
        connection,
        row -> new Answer(row.getInt(2), lsn(row.getString(1)), row.getBoolean(3)),
        first,
        AWAIT_END,
        PROMOTED);
  }

  private static String whatItWaitsFor(Connection connection) throws SQLException {
    return NodeSql.roundTrip(
        connection,
        row -> {
          if (String.valueOf(row.getString(3)).endsWith(AWAITS_SLOT_SYNC)) {
            return "its slot sync worker waits for the old primary; end it there as a superuser: "
                + "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                + " WHERE backend_type = 'slotsync worker'";
          }
          Lsn received = lsn(row.getString(1));
          Lsn replayed = lsn(row.getString(2));
          String waits =
              ReplayProgress.of(received, replayed, row.getString(3), row.getString(4)).heldUpBy();
          long left = received.bytesAheadOf(replayed);
          return waits == null ? "it has %d bytes of WAL to replay".formatted(left) : waits;
        },
        RECOVERY);
  }

  /**
   * A wait for synchronous standbys that was cancelled is acknowledged with a warning: that is no
   * proof (PostgreSQL manual, 26.2.8.4).
   */
  @Override
  public WriteDurability verifyWrite(Node primary, boolean standbys, Duration timeout)
      throws NodeOperationException {
    return sql.on(
        primary, timeout, connection -> standbys ? commit(connection) : write(connection));
  }

  private static WriteDurability commit(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(MESSAGE);
      if (statement.getWarnings() != null) {
        throw statement.getWarnings();
      }
    }
    return WriteDurability.ACKNOWLEDGED;
  }

  /** Waits for its own disk only (PostgreSQL manual, 19.5.1, {@code synchronous_commit}). */
  private static WriteDurability write(Connection connection) throws SQLException {
    Transactions.run(
        connection,
        _ -> {
          execute(connection, "set local synchronous_commit = local");
          execute(connection, MESSAGE);
        });
    boolean waits = !text(connection, "show synchronous_standby_names").isEmpty();
    return waits ? WriteDurability.LOCAL : WriteDurability.ACKNOWLEDGED;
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
    int ended = fence.apply(node);
    walSenderBlocker.block(node);
    return new CatalogFence(sql).complete(node, ended);
  }

  @Override
  public boolean fenceInRecovery(Node standby) throws NodeOperationException, InterruptedException {
    walReceiverControl.takeSeenWritable(standby);
    fence.apply(standby);
    return recoversWithSettingsInForce(standby);
  }

  /**
   * Checks for recovery after a reload has reached this session. The postmaster reloads before its
   * sessions do (postmaster.c, {@code process_pm_reload_request}).
   */
  private boolean recoversWithSettingsInForce(Node standby)
      throws NodeOperationException, InterruptedException {
    String asked = sql.on(standby, connection -> text(connection, "select clock_timestamp()"));
    sql.on(standby, connection -> text(connection, AlterSystem.RELOAD));
    String inForce = "select pg_conf_load_time() > '" + asked + "'";
    long deadline = time.nanoTime() + RELOAD.toNanos();
    while (time.nanoTime() - deadline < 0) {
      if (sql.on(standby, connection -> text(connection, inForce)).equals("t")) {
        return sql.on(standby, connection -> text(connection, "select pg_is_in_recovery()"))
            .equals("t");
      }
      time.sleep(POLL);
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
    return walReceiverControl.endSenders(primary, names);
  }

  @Override
  public Lsn catchUp(Node standby, Lsn position, Duration timeout)
      throws NodeOperationException, InterruptedException {
    return primaryQuiescer.catchUp(standby, position, timeout);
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
      Node node, ServerState observed, String names, Authorization authorization)
      throws NodeOperationException {
    NodeConnections.Work<Optional<Lsn>> write =
        session ->
            ManagedStandbyWriter.write(
                session,
                observed.inRecovery(),
                observed.synchronousStandbyNames(),
                names,
                authorization);
    // Waiting commits can use up a primary's connections. A standby's control connection stays free
    // for a failover.
    return observed.inRecovery() ? sql.onNewConnection(node, write) : sql.on(node, write);
  }

  @Override
  public WaitingCommits waitingCommits(Node primary) throws NodeOperationException {
    return sql.on(
        primary,
        session -> {
          try (Statement statement = session.createStatement();
              ResultSet row = statement.executeQuery(WAITING_COMMITS)) {
            row.next();
            return new WaitingCommits(
                Set.copyOf(List.of((String[]) row.getArray(1).getArray())),
                Lsn.parse(row.getString(2)));
          }
        });
  }

  @Override
  public void checkpoint(Node primary, Duration timeout) throws NodeOperationException {
    sql.onNewConnection(
        primary,
        session -> {
          session.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.toMillis()));
          execute(session, "checkpoint");
          return true;
        });
  }
}
