package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.failover.internal.servers.NodeSql.execute;
import static org.failoverdashboard.failover.internal.servers.NodeSql.lsn;
import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.failoverdashboard.core.api.Reading;
import org.failoverdashboard.core.plan.RecoveryException;
import org.failoverdashboard.core.plan.ServerException;
import org.failoverdashboard.core.plan.Servers;
import org.failoverdashboard.core.plan.Together;
import org.failoverdashboard.core.supervise.NodeKnowledge;
import org.failoverdashboard.monitoring.api.observations.Recovery;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.failoverdashboard.regions.api.time.Time;

/**
 * Implements the node operations over JDBC. It handles promotion and test writes itself, and
 * delegates the rest to {@link Receivers}, {@link Upstreams}, {@link Fence} and {@link Quiescence}.
 */
public final class JdbcServers implements Servers {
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
          .replace("{startup}", Recovery.STARTUP)
          .replace("{awaits}", AWAITS_SLOT_SYNC)
          .replace("{may}", Fence.MAY_BE_ENDED);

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
          .replace("{startup}", Recovery.STARTUP)
          .replace("{conflict}", Recovery.CONFLICT);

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
          .formatted(Recovery.STARTUP);

  /** A reload reaches a session within milliseconds. */
  private static final Duration RELOAD = Duration.ofSeconds(2);

  private static final String MESSAGE =
      "select pg_logical_emit_message(true, 'failover-dashboard', 'takes writes')";

  private final NodeSql sql;
  private final Receivers receivers;
  private final Upstreams upstreams;
  private final Fence fence;
  private final Senders senders;
  private final Quiescence quiescence;
  private final Function<Node, Lsn> heldBefore;
  private final Time time;

  public JdbcServers(
      NodeConnections connections, NodeKnowledge knowledge, Senders senders, Time time) {
    this(connections, knowledge::gone, knowledge::timeline, knowledge::heldBefore, senders, time);
  }

  /** Creates an instance without known minimum WAL positions. */
  JdbcServers(
      NodeConnections connections,
      Predicate<Node> gone,
      ToIntFunction<Node> timelineSeen,
      Time time) {
    this(
        connections,
        gone,
        timelineSeen,
        node -> Lsn.ZERO,
        new Senders(connections, Thread.ofVirtual().factory()),
        time);
  }

  /**
   * @param gone whether a node is proven to be down
   * @param timelineSeen the highest timeline observed on a node
   * @param heldBefore the WAL position that a standby is known to have reached
   */
  private JdbcServers(
      NodeConnections connections,
      Predicate<Node> gone,
      ToIntFunction<Node> timelineSeen,
      Function<Node, Lsn> heldBefore,
      Senders senders,
      Time time) {
    this.sql = new NodeSql(connections, gone);
    this.receivers = new Receivers(sql, timelineSeen, time);
    this.upstreams = new Upstreams(sql, receivers, time);
    this.time = time;
    this.fence = new Fence(sql);
    this.senders = senders;
    this.quiescence = new Quiescence(sql, new VirtualTogether(Thread.ofVirtual().factory()), time);
    this.heldBefore = heldBefore;
  }

  /** Holds state from the detach that saves the promotion a round trip. */
  Receivers receivers() {
    return receivers;
  }

  @Override
  public Upstream upstream(Node standby) throws ServerException {
    return upstreams.upstream(standby);
  }

  @Override
  public Reading cut(Node standby, Duration patience) throws ServerException, InterruptedException {
    Together.Pending<String> insisting = quiescence.lookBesideCutOf(standby);
    Reading reading = receivers.cut(standby, patience).ofOneThatHeld(heldBefore.apply(standby));
    Quiescence.refuseInsisting(insisting.await());
    return reading;
  }

  @Override
  public Reading pauseReplication(Node standby, Duration timeout)
      throws ServerException, InterruptedException {
    return receivers.pause(standby, timeout).ofOneThatHeld(heldBefore.apply(standby));
  }

  @Override
  public Reading settled(Reading cut, Duration patience)
      throws ServerException, InterruptedException {
    Node standby = cut.node();
    return receivers.settled(standby, patience).ofOneThatHeld(heldBefore.apply(standby));
  }

  /**
   * Normally takes one round trip. Later ones do not repeat the promotion, because this instance
   * may have lost the lease.
   */
  @Override
  public Promoted promote(Node standby, Duration patience)
      throws ServerException, InterruptedException {
    if (!receivers.takeSeenWritable(standby)) {
      // It may still be fenced from its time as a primary.
      sql.on(standby, Fence::open);
    }
    Answer answer = sql.on(standby, connection -> promoted(connection, List.of(PROMOTE)));
    long deadline = time.nanoTime() + patience.toNanos();
    while (answer.timeline() == 0 && !answer.refused() && time.nanoTime() - deadline < 0) {
      time.sleep(POLL);
      answer = sql.on(standby, connection -> promoted(connection, List.of()));
    }
    if (answer.refused()) {
      throw new ServerException(
          false, standby.name() + " was not promoted because its primary_conninfo is set again");
    }
    if (answer.timeline() == 0) {
      throw new RecoveryException(
          "%s is still in recovery %d ms after the promotion request: %s"
              .formatted(
                  standby.name(),
                  patience.toMillis(),
                  sql.on(standby, JdbcServers::whatItWaitsFor)));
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
              Recovery.of(received, replayed, row.getString(3), row.getString(4)).heldUpBy();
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
  public Proof prove(Node primary, boolean standbys, Duration patience) throws ServerException {
    return sql.on(
        primary, patience, connection -> standbys ? commit(connection) : write(connection));
  }

  private static Proof commit(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(MESSAGE);
      if (statement.getWarnings() != null) {
        throw statement.getWarnings();
      }
    }
    return Proof.ACKNOWLEDGED;
  }

  /** Waits for its own disk only (PostgreSQL manual, 19.5.1, {@code synchronous_commit}). */
  private static Proof write(Connection connection) throws SQLException {
    connection.setAutoCommit(false);
    try {
      execute(connection, "set local synchronous_commit = local");
      execute(connection, MESSAGE);
      connection.commit();
    } finally {
      connection.setAutoCommit(true);
    }
    boolean waits = !text(connection, "show synchronous_standby_names").isEmpty();
    return waits ? Proof.LOCAL : Proof.ACKNOWLEDGED;
  }

  @Override
  public void follow(Node standby, String upstream, Node primary, int after, Duration patience)
      throws ServerException, InterruptedException {
    upstreams.follow(standby, upstream, primary, after, patience);
  }

  @Override
  public int fence(Node node) throws ServerException {
    return fence.raise(node);
  }

  @Override
  public Retired retire(Node node) throws ServerException {
    int ended = fence.raise(node);
    senders.take(node);
    return new CatalogFence(sql).complete(node, ended);
  }

  @Override
  public boolean fenceInRecovery(Node standby) throws ServerException, InterruptedException {
    receivers.takeSeenWritable(standby);
    fence.raise(standby);
    return recoversWithSettingsInForce(standby);
  }

  /**
   * Checks for recovery after a reload has reached this session. The postmaster reloads before its
   * sessions do (postmaster.c, {@code process_pm_reload_request}).
   */
  private boolean recoversWithSettingsInForce(Node standby)
      throws ServerException, InterruptedException {
    String asked = sql.on(standby, connection -> text(connection, "select clock_timestamp()"));
    sql.on(standby, connection -> text(connection, "select pg_reload_conf()"));
    String inForce = "select pg_conf_load_time() > '" + asked + "'";
    long deadline = time.nanoTime() + RELOAD.toNanos();
    while (time.nanoTime() - deadline < 0) {
      if (sql.on(standby, connection -> text(connection, inForce)).equals("t")) {
        return sql.on(standby, connection -> text(connection, "select pg_is_in_recovery()"))
            .equals("t");
      }
      time.sleep(POLL);
    }
    throw new ServerException(false, standby.name() + " did not reload its configuration");
  }

  @Override
  public void unfence(Node node) throws ServerException {
    fence.lift(node);
  }

  @Override
  public Lsn quiesce(Node primary, long term, Duration patience)
      throws ServerException, InterruptedException {
    return quiescence.quiesce(primary, term, patience);
  }

  @Override
  public int endSenders(Node primary, Collection<String> names) throws ServerException {
    return receivers.endSenders(primary, names);
  }

  @Override
  public Lsn catchUp(Node standby, Lsn position, Duration patience)
      throws ServerException, InterruptedException {
    return quiescence.catchUp(standby, position, patience);
  }

  @Override
  public void release(Node primary, long term) throws ServerException {
    quiescence.release(primary, term);
  }

  @Override
  public void await(Node primary, String before, String names) throws ServerException {
    fence.await(primary, before, names);
  }

  @Override
  public void restore(Node standby, String upstream) throws ServerException {
    upstreams.restore(standby, upstream);
  }
}
