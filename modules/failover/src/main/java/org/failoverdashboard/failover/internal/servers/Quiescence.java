package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.failover.internal.servers.NodeSql.lsn;
import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.failoverdashboard.core.domain.WaitForNobody;
import org.failoverdashboard.core.plan.ServerException;
import org.failoverdashboard.core.plan.Together;
import org.failoverdashboard.monitoring.api.sql.ServerSettings;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Takes a primary's writers away for a switchover, and gives them back.
 *
 * <p>It is fenced ({@link Fence}), and every session is ended, again and again, until none is left.
 * Whom the fence does not hold could be stopped only by changes that the new primary would take
 * over: so he is looked for before any writer is touched, and subscriptions once more afterwards.
 * Whoever waits for nobody is held by being read-only alone, which any session may turn off: where
 * there are such, the primary is watched for a moment.
 */
final class Quiescence {
  private static final Duration POLL = Duration.ofMillis(2);
  private static final Duration LOOK_AGAIN = Duration.ofMillis(20);

  private static final String OTHERS = "from pg_stat_activity where " + Fence.CLIENTS;
  private static final String END_SESSIONS = "select pg_terminate_backend(pid) " + OTHERS;

  /**
   * Those that come meanwhile are ended too: clients come back within milliseconds, and stay. The
   * worker of a subscription that was just disabled ends by itself.
   */
  private static final String NOBODY =
      "not exists (select from pg_stat_activity where (%s) or %s)"
          .formatted(Fence.CLIENTS, Fence.APPLY_WORKERS);

  private static final String END_ALL_SESSIONS =
      NodeSql.waitUntil(NOBODY, "perform pg_terminate_backend(pid) " + OTHERS);

  /**
   * A server reads its settings anew before it passes the word on to its sessions, ours too: once
   * one is in force here, every session that begins later has it (PostgreSQL's postmaster.c,
   * process_pm_reload_request). This one no session and no role can have its own way about.
   */
  private static final String IN_FORCE = "select current_setting('synchronous_standby_names')";

  private static final String QUIET =
      IN_FORCE + ", " + NOBODY + ", exists (select from pg_subscription where subenabled)";

  private static final String UNHELD =
      """
      select coalesce(string_agg(why, '; '), '') from (
        select 'sessions with the settings of ' || owner || ' write and wait for nobody: '
          || remedy as why
        from (%s) unheld
        union all
        select 'subscription ' || subname || ' goes on taking in rows, which the new primary'
          || ' would lack: ' || remedy || ' in database ' || datname
          || ' before, and ENABLE it there afterwards'
        from (%s) subscriptions
        union all
        select 'the command that starts it says ' || name || ' = ' || setting
          || ', before which no ALTER SYSTEM counts: take it out there, and restart the server'
        from (%s) started where setting in ('off', 'local')) whoever
      """
          .formatted(
              WaitForNobody.UNHELD,
              WaitForNobody.EVERY_SUBSCRIPTION,
              ServerSettings.OF_COMMAND_LINE);

  /** Sessions of those who wait for nobody, whatever the server says. */
  private static final String LOOSE =
      """
      from (%s) loose join pg_stat_activity on %s
        and setrole in (0, usesysid) and setdatabase in (0, datid)\
      """
          .formatted(WaitForNobody.LOOSE, Fence.CLIENTS);

  /** How to have them wait; empty where there are none. */
  private static final String REMEDY =
      "select coalesce(string_agg(distinct remedy, '; '), '') " + LOOSE;

  /** So long they are expected back: most come within milliseconds, and write at once. */
  private static final Duration WATCH = Duration.ofSeconds(1);

  /**
   * Whether they write, or are merely back. Another observer may have tried a write of its own; and
   * where autovacuum runs, which writes too, it counts only if one of them is there.
   */
  private static final String BACK =
      """
      select case
        when %s - {before} > 1 and (
          not exists (select from pg_stat_activity where backend_type = 'autovacuum worker')
          or exists (select %s)) then 'writes'
        when exists (select %s and query_start is not null
          and clock_timestamp() - backend_start > interval '300 ms') then 'back'
        else '' end\
      """
          .formatted(CommitProbe.NEXT, LOOSE, LOOSE);

  /**
   * A commit of our own that waits for the disk alone: everything before it is on the disk too, so
   * that the walsenders send it. The end is read after it.
   */
  private static final List<String> COMMIT =
      List.of(
          "begin read write",
          "set local synchronous_commit = local",
          "select pg_logical_emit_message(true, 'failover-dashboard', 'quiesced')",
          "commit");

  private static final String END_OF_WAL =
      "select pg_current_wal_flush_lsn()::text, " + CommitProbe.NEXT;

  /** Whoever's host stood still meanwhile, clocks and all, cannot know by itself. */
  private static final String RELEASED = "its writers were given back";

  /**
   * Who may have committed rows since, and waited for nobody: the standby that was cut meanwhile
   * may lack them. A commit without any, as of {@code NOTIFY} or of an unlogged table, leaves a
   * record of 40 bytes, or 48 where WAL is decoded (PostgreSQL's xact.c, {@code
   * XactLogCommitRecord}). Autovacuum writes as well: while it is there, somebody has to look like
   * a writer.
   */
  private static final String INSISTING =
      """
      select case
        when current_setting('synchronous_standby_names') !~ 'nobody, term {term}([^0-9]|$)'
        then '{released}'
        when commits > 0
          and pg_wal_lsn_diff(pg_current_wal_insert_lsn(), '{end}') > 32
            + commits * case current_setting('wal_level') when 'logical' then 48 else 40 end
          and (not exists (select from pg_stat_activity where backend_type = 'autovacuum worker')
            or exists (select from pg_stat_activity
                       where (%s) and query ~* '(insert|update|delete|merge|copy|call|commit)'))
        then (
          select coalesce(left(string_agg(distinct usename || coalesce(
                   ' (' || nullif(application_name, '') || ')', ''), ', '), 300),
                 'who has left again')
          from pg_stat_activity where %s) else '' end
      from (select count(*) as commits from (%s) committed) since
      """
          .formatted(Fence.CLIENTS, Fence.CLIENTS, CommitProbe.COMMITTED);

  /** So long a switchover takes at most from there to the cut. */
  private static final Duration SOON = Duration.ofSeconds(10);

  /**
   * A primary whose writers were taken away.
   *
   * @param term of the switchover
   * @param end of its WAL
   * @param next {@link CommitProbe#NEXT} when that was read
   * @param successor the standby that holds all of it; null until one does
   */
  private record Quiet(
      Node primary, long term, Lsn end, long next, long sinceNanos, @Nullable NodeId successor) {
    Quiet leftTo(Node standby) {
      return new Quiet(primary, term, end, next, sinceNanos, standby.id());
    }
  }

  private final NodeSql sql;
  private final Time time;
  private final Together together;
  private volatile @Nullable Quiet quiet;

  Quiescence(NodeSql sql, Together together, Time time) {
    this.sql = sql;
    this.together = together;
    this.time = time;
  }

  /**
   * Returns the end of everything that was ever acknowledged.
   *
   * <p>Where commits waited for nobody before, they begin to wait only when the checkpointer has
   * taken the setting up, which it does not in the middle of a busy checkpoint (PostgreSQL's
   * syncrep.c, SyncRepUpdateSyncStandbysDefined, and checkpointer.c, CheckpointWriteDelay). So one
   * of our own has to be seen waiting first. It is on the disk by then, and so is all before it.
   */
  Lsn quiesce(Node primary, long term, Duration patience)
      throws ServerException, InterruptedException {
    if (isStillQuiet(primary, term)) {
      return end(primary, term, COMMIT);
    }
    String names = sql.on(primary, connection -> text(connection, IN_FORCE));
    boolean raising = !WaitForNobody.isOf(names, term);
    String loose = "";
    if (raising) {
      refuseUnheld(primary);
      loose = sql.on(primary, connection -> text(connection, REMEDY));
      sql.on(primary, connection -> Fence.write(connection, OptionalLong.of(term)));
    }
    // ALTER SYSTEM waits for the disk several times, and a reload has every process read all files.
    List<String> first =
        raising
            ? List.of(Fence.READ_ONLY, Fence.RELOAD, END_SESSIONS)
            : List.of(Fence.RELOAD, END_SESSIONS);
    boolean quiet = false;
    boolean waits = !raising || !(names.isEmpty() || WaitForNobody.isIn(names));
    Duration wait = CommitProbe.SHORTEST_WAIT;
    long deadline = time.nanoTime() + patience.toNanos();
    while (time.nanoTime() - deadline < 0) {
      List<String> next = first;
      // Whoever comes once the settings are in force has them.
      quiet = quiet || sql.on(primary, connection -> isQuiet(connection, term, next));
      first = List.of(END_SESSIONS);
      if (quiet) {
        Duration atMost = wait;
        CommitProbe.Tried tried =
            waits
                ? CommitProbe.Tried.UNKNOWN
                : sql.on(primary, connection -> CommitProbe.tryCommit(connection, "on", atMost));
        boolean held = tried == CommitProbe.Tried.HELD;
        if ((waits || held) && !loose.isEmpty()) {
          refuseInsisting(primary, loose);
          return end(primary, term, COMMIT);
        }
        if (waits || held) {
          return end(primary, term, held ? List.of() : COMMIT);
        }
        wait = tried == CommitProbe.Tried.UNKNOWN ? CommitProbe.longer(wait) : wait;
      }
      time.sleep(POLL);
    }
    throw new ServerException(
        false,
        primary.name()
            + " still has sessions, or acknowledges commits, after "
            + patience.toMillis()
            + " ms");
  }

  private void refuseUnheld(Node primary) throws ServerException {
    String unheld = sql.on(primary, connection -> text(connection, UNHELD));
    if (!unheld.isEmpty()) {
      throw new ServerException(false, primary.name() + ": " + unheld);
    }
  }

  /**
   * @param remedy how to have those wait who were signed in before and waited for nobody
   */
  private void refuseInsisting(Node primary, String remedy)
      throws ServerException, InterruptedException {
    String before = sql.on(primary, connection -> text(connection, "select " + CommitProbe.NEXT));
    long deadline = time.nanoTime() + WATCH.toNanos();
    String back = "";
    while (back.isEmpty() && time.nanoTime() - deadline < 0) {
      time.sleep(LOOK_AGAIN);
      back = sql.on(primary, connection -> text(connection, BACK.replace("{before}", before)));
    }
    if (back.equals("writes")) {
      throw new ServerException(
          false,
          "somebody goes on writing on %s, read-only as it is, and may wait for nobody: %s before"
              .formatted(primary.name(), remedy));
    }
  }

  /**
   * Whether it is still quiet a moment after its settings were found in force: sessions may be
   * back.
   */
  private boolean isStillQuiet(Node primary, long term) throws ServerException {
    Quiet before = quiet;
    return before != null
        && before.term() == term
        && before.primary().equals(primary)
        && sql.on(primary, connection -> isQuiet(connection, term, List.of(END_SESSIONS)));
  }

  /** One round trip; repeated as long as sessions come faster than they are ended. */
  private static boolean isQuiet(Connection connection, long term, List<String> first)
      throws SQLException {
    return NodeSql.roundTripWaiting(
        connection,
        row -> {
          if (row.getBoolean(3)) {
            throw new SQLException("a subscription was enabled meanwhile, and takes in rows");
          }
          return WaitForNobody.isOf(row.getString(1), term) && row.getBoolean(2);
        },
        first,
        END_ALL_SESSIONS,
        QUIET);
  }

  /**
   * @param first makes sure that everything before it is on the disk
   */
  private Lsn end(Node primary, long term, List<String> first) throws ServerException {
    String[] statements =
        Stream.concat(first.stream(), Stream.of(END_OF_WAL)).toArray(String[]::new);
    return sql.on(
        primary,
        connection ->
            NodeSql.roundTrip(
                connection,
                row -> {
                  Lsn end = lsn(row.getString(1));
                  quiet = new Quiet(primary, term, end, row.getLong(2), time.nanoTime(), null);
                  return end;
                },
                statements));
  }

  /** Returns how far the standby has flushed WAL: when that is up to there, or after that time. */
  Lsn catchUp(Node standby, Lsn position, Duration patience)
      throws ServerException, InterruptedException {
    String wait = NodeSql.waitUntil("pg_last_wal_receive_lsn() >= '" + position + "'::pg_lsn");
    long deadline = time.nanoTime() + patience.toNanos();
    Lsn held = sql.on(standby, connection -> held(connection, wait));
    while (held.compareTo(position) < 0 && time.nanoTime() - deadline < 0) {
      time.sleep(POLL);
      held = sql.on(standby, connection -> held(connection, wait));
    }
    if (held.compareTo(position) >= 0) {
      Quiet left = quiet;
      quiet = left == null ? null : left.leftTo(standby);
    }
    return held;
  }

  /**
   * Begins to look whether somebody insists on the primary whose place that standby is about to
   * take, and is acknowledged. Asks nobody where it is to take nobody's.
   */
  Together.Pending<String> lookBesideCutOf(Node standby) {
    Quiet left = quiet;
    if (left == null
        || !standby.id().equals(left.successor())
        || time.nanoTime() - left.sinceNanos() > SOON.toNanos()) {
      return together.begin(List.of(), primary -> "");
    }
    String question =
        INSISTING
            .replace("{term}", Long.toString(left.term()))
            .replace("{released}", RELEASED)
            .replace("{next}", Long.toString(left.next()))
            .replace("{end}", left.end().toString());
    return together.begin(
        List.of(left.primary()),
        primary -> sql.on(primary, connection -> text(connection, question)));
  }

  /** A primary that does not answer any more acknowledges nobody. */
  static void refuseInsisting(Map<Node, String> looked) throws ServerException {
    for (Map.Entry<Node, String> primary : looked.entrySet()) {
      if (primary.getValue().equals(RELEASED)) {
        throw new ServerException(false, primary.getKey().name() + ": " + RELEASED + " meanwhile");
      }
      if (!primary.getValue().isEmpty()) {
        throw new ServerException(
            false,
            ("somebody goes on writing on %s, read-only as it is, and waits for nobody (there now:"
                    + " %s): have his program turn off neither default_transaction_read_only nor"
                    + " synchronous_commit, as by PGOPTIONS, or stop it before")
                .formatted(primary.getKey().name(), primary.getValue()));
      }
    }
  }

  private static Lsn held(Connection connection, String wait) throws SQLException {
    return NodeSql.roundTripWaiting(
        connection,
        row -> lsn(row.getString(1)),
        List.of(),
        wait,
        "select pg_last_wal_receive_lsn()::text");
  }

  /** Takes back what {@link #quiesce} did in that term; does nothing where it did not. */
  void release(Node primary, long term) throws ServerException {
    quiet = null;
    sql.on(
        primary,
        connection -> {
          String stored = Fence.settings(connection).names();
          return stored != null && WaitForNobody.isOf(stored, term) && Fence.open(connection);
        });
  }
}
