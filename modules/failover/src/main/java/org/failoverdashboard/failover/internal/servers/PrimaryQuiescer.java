package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.failover.internal.servers.NodeSql.parseLsn;
import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Stops writes on a primary for a switchover, and allows them again on rollback.
 *
 * <p>It applies the {@link ConfigurationFence} and terminates sessions until none is left. Settings
 * that bypass the fence cause a refusal beforehand, because catalog changes would replicate to the
 * new primary. If some sessions commit asynchronously, the primary is briefly monitored for further
 * writes.
 */
final class PrimaryQuiescer {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
  private static final Duration RECHECK_INTERVAL = Duration.ofMillis(20);

  private static final String OTHER_CLIENTS_SQL =
      "from pg_stat_activity where " + ConfigurationFence.CLIENTS_CONDITION;
  private static final String TERMINATE_SESSIONS_SQL =
      "select pg_terminate_backend(pid) " + OTHER_CLIENTS_SQL;

  /** True when no client or apply worker is left. Clients reconnect within milliseconds. */
  private static final String NO_CLIENTS_CONDITION =
      "not exists (select from pg_stat_activity where (%s) or %s)"
          .formatted(
              ConfigurationFence.CLIENTS_CONDITION, ConfigurationFence.APPLY_WORKERS_CONDITION);

  private static final String TERMINATE_ALL_SESSIONS_SQL =
      NodeSql.waitUntil(
          NO_CLIENTS_CONDITION, "perform pg_terminate_backend(pid) " + OTHER_CLIENTS_SQL);

  /**
   * Once this session sees the setting, all new sessions do (postmaster.c,
   * process_pm_reload_request). Roles and sessions cannot override it.
   */
  private static final String STANDBY_NAMES_SQL =
      "select current_setting('synchronous_standby_names')";

  private static final String QUIESCED_SQL =
      STANDBY_NAMES_SQL
          + ", "
          + NO_CLIENTS_CONDITION
          + ", exists (select from pg_subscription where subenabled)";

  private static final String BYPASSING_SETTINGS_SQL =
      """
      select coalesce(string_agg(why, '; '), '') from (
        select 'sessions with the settings of ' || owner || ' bypass the fence: '
          || remedy as why
        from (%s) unheld
        union all
        select 'subscription ' || subname || ' keeps applying rows, which the new primary'
          || ' would lack: ' || remedy || ' in database ' || datname
          || ' first, and ENABLE it on the new primary afterwards'
        from (%s) subscriptions
        union all
        select 'its command line sets ' || name || ' = ' || setting
          || ', which overrides ALTER SYSTEM: remove it and restart the server'
        from (%s) started where setting in ('off', 'local')) causes
      """
          .formatted(
              FencingStandbyNames.BYPASSING_OWNERS_SQL,
              FencingStandbyNames.ALL_SUBSCRIPTIONS_SQL,
              ServerSettingsSql.COMMAND_LINE_SETTINGS_SQL);

  /** Matches sessions whose role or database commits asynchronously. */
  private static final String BYPASSING_SESSIONS_SQL =
      """
      from (%s) loose join pg_stat_activity on %s
        and setrole in (0, usesysid) and setdatabase in (0, datid)\
      """
          .formatted(
              FencingStandbyNames.ASYNCHRONOUS_OWNERS_SQL, ConfigurationFence.CLIENTS_CONDITION);

  /** Selects the statements that make those sessions synchronous. */
  private static final String REMEDY_SQL =
      "select coalesce(string_agg(distinct remedy, '; '), '') " + BYPASSING_SESSIONS_SQL;

  /** How long to wait for those sessions to reconnect and write. */
  private static final Duration WRITER_CHECK_DURATION = Duration.ofSeconds(1);

  /**
   * Whether those sessions write or have only reconnected. Allows for autovacuum and for one test
   * commit by another instance.
   */
  private static final String RETURNING_WRITERS_SQL =
      """
      select case
        when %s - {before} > 1 and (
          not exists (select from pg_stat_activity where backend_type = 'autovacuum worker')
          or exists (select %s)) then 'writes'
        when exists (select %s and query_start is not null
          and clock_timestamp() - backend_start > interval '300 ms') then 'back'
        else '' end\
      """
          .formatted(CommitProbe.NEXT_XID_SQL, BYPASSING_SESSIONS_SQL, BYPASSING_SESSIONS_SQL);

  /** A local commit that flushes all earlier WAL, so that the WAL senders send it. */
  private static final List<String> FLUSH_STATEMENTS =
      List.of(
          "begin read write",
          "set local synchronous_commit = local",
          "select pg_logical_emit_message(true, 'failover-dashboard', 'quiesced')",
          "commit");

  private static final String END_OF_WAL_SQL =
      "select pg_current_wal_flush_lsn()::text, " + CommitProbe.NEXT_XID_SQL;

  /** An instance whose host was frozen learns of a rollback only from the server. */
  private static final String RELEASED_MESSAGE = "writes were enabled again";

  /**
   * Lists sessions that may have committed rows asynchronously since the quiesce. A commit without
   * rows takes 40 bytes, or 48 with logical decoding (PostgreSQL's xact.c, {@code
   * XactLogCommitRecord}). While autovacuum runs, a client must also show a writing statement.
   */
  private static final String WRITER_CHECK_SQL =
      """
      select case
        when current_setting('synchronous_standby_names') !~ 'nobody, term {term}([^0-9]|$)'
        then '{released}'
        when commits > 0
          and pg_wal_lsn_diff(pg_current_wal_insert_lsn(), '{end}') > 32
            + commits * case coalesce(current_setting('effective_wal_level', true), current_setting('wal_level'))
              when 'logical' then 48 else 40 end
          and (not exists (select from pg_stat_activity where backend_type = 'autovacuum worker')
            or exists (select from pg_stat_activity
                       where (%s) and query ~* '(insert|update|delete|merge|copy|call|commit)'))
        then (
          select coalesce(nullif(array_to_string((array_agg(distinct usename || coalesce(
                   ' (' || nullif(application_name, '') || ')', '')))[1:5], ', '), ''),
                 'none')
          from pg_stat_activity where %s) else '' end
      from (select count(*) as commits from (%s) committed) since
      """
          .formatted(
              ConfigurationFence.CLIENTS_CONDITION,
              ConfigurationFence.CLIENTS_CONDITION,
              CommitProbe.COMMITTED_XIDS_SQL);

  /** The maximum time between the catch-up and the detach. */
  private static final Duration MAX_QUIESCE_AGE = Duration.ofSeconds(10);

  /**
   * A quiesced primary.
   *
   * @param term the switchover's term
   * @param end the end of its WAL
   * @param next {@link CommitProbe#NEXT_XID_SQL} at that position
   * @param successor the standby that has caught up, or null
   */
  private record Quiet(
      Node primary, long term, Lsn end, long next, long sinceNanos, @Nullable NodeId successor) {
    Quiet withSuccessor(Node standby, long nowNanos) {
      return new Quiet(primary, term, end, next, nowNanos, standby.id());
    }
  }

  private final NodeSql sql;
  private final Time time;
  private final ParallelExecutor parallelExecutor;
  private volatile @Nullable Quiet quiet;

  PrimaryQuiescer(NodeSql sql, ParallelExecutor parallelExecutor, Time time) {
    this.sql = sql;
    this.parallelExecutor = parallelExecutor;
    this.time = time;
  }

  /**
   * Returns a WAL position that covers every acknowledged commit.
   *
   * <p>On an asynchronous primary, commits start waiting only after the checkpointer has reloaded,
   * which a busy checkpoint delays (PostgreSQL's syncrep.c, SyncRepUpdateSyncStandbysDefined). A
   * test commit must therefore be seen waiting first.
   */
  Lsn quiesce(Node primary, long term, Duration timeout)
      throws NodeOperationException, InterruptedException {
    if (isStillQuiesced(primary, term)) {
      return readWalEnd(primary, term, FLUSH_STATEMENTS);
    }
    CommitSettings settings = sql.run(primary, PrimaryQuiescer::readCommitSettings);
    String names = settings.standbyNames();
    boolean needsFence = !FencingStandbyNames.belongsToTerm(names, term);
    String remedy = "";
    if (needsFence) {
      if (!settings.bypasses().isEmpty()) {
        throw new NodeOperationException(false, primary.name() + ": " + settings.bypasses());
      }
      remedy = settings.remedy();
      sql.run(
          primary,
          connection -> ConfigurationFence.writeSyncSettings(connection, OptionalLong.of(term)));
    }
    // ALTER SYSTEM waits for the disk several times, and a reload has every process read all files.
    List<String> initialStatements =
        needsFence
            ? List.of(
                ConfigurationFence.SET_READ_ONLY_SQL,
                AlterSystem.RELOAD_SQL,
                TERMINATE_SESSIONS_SQL)
            : List.of(AlterSystem.RELOAD_SQL, TERMINATE_SESSIONS_SQL);
    boolean quiesced = false;
    boolean synchronous =
        !needsFence || !(names.isEmpty() || FencingStandbyNames.isFencingValue(names));
    Duration probeTimeout = CommitProbe.MIN_TIMEOUT;
    long deadline = time.nanoTime() + timeout.toNanos();
    while (time.nanoTime() - deadline < 0) {
      List<String> next = initialStatements;
      // Sessions that start after the reload have the new settings.
      quiesced = quiesced || sql.run(primary, connection -> isQuiesced(connection, term, next));
      initialStatements = List.of(TERMINATE_SESSIONS_SQL);
      if (quiesced) {
        Duration currentTimeout = probeTimeout;
        CommitProbe.CommitOutcome commitOutcome =
            synchronous
                ? CommitProbe.CommitOutcome.UNKNOWN
                : sql.run(
                    primary, connection -> CommitProbe.tryCommit(connection, "on", currentTimeout));
        boolean commitBlocked = commitOutcome == CommitProbe.CommitOutcome.HELD;
        if ((synchronous || commitBlocked) && !remedy.isEmpty()) {
          rejectActiveWriters(primary, remedy);
          return readWalEnd(primary, term, FLUSH_STATEMENTS);
        }
        if (synchronous || commitBlocked) {
          return readWalEnd(primary, term, commitBlocked ? List.of() : FLUSH_STATEMENTS);
        }
        probeTimeout =
            commitOutcome == CommitProbe.CommitOutcome.UNKNOWN
                ? CommitProbe.nextTimeout(probeTimeout)
                : probeTimeout;
      }
      time.sleep(POLL_INTERVAL);
    }
    throw new NodeOperationException(
        false,
        primary.name()
            + " still has sessions, or acknowledges commits, after "
            + timeout.toMillis()
            + " ms");
  }

  private record CommitSettings(String standbyNames, String bypasses, String remedy) {}

  private static CommitSettings readCommitSettings(Connection connection) throws SQLException {
    return NodeSql.roundTrip(
        connection,
        row -> new CommitSettings(row.getString(1), row.getString(2), row.getString(3)),
        "%s, (%s), (%s)".formatted(STANDBY_NAMES_SQL, BYPASSING_SETTINGS_SQL, REMEDY_SQL));
  }

  /**
   * @param remedy the statements that make the affected sessions synchronous
   */
  private void rejectActiveWriters(Node primary, String remedy)
      throws NodeOperationException, InterruptedException {
    String startXid =
        sql.run(primary, connection -> text(connection, "select " + CommitProbe.NEXT_XID_SQL));
    long deadline = time.nanoTime() + WRITER_CHECK_DURATION.toNanos();
    String activeWriters = "";
    while (activeWriters.isEmpty() && time.nanoTime() - deadline < 0) {
      time.sleep(RECHECK_INTERVAL);
      activeWriters =
          sql.run(
              primary,
              connection -> text(connection, RETURNING_WRITERS_SQL.replace("{before}", startXid)));
    }
    if (activeWriters.equals("writes")) {
      throw new NodeOperationException(
          false,
          "a client keeps writing on %s despite read-only mode and may commit asynchronously: run %s first"
              .formatted(primary.name(), remedy));
    }
  }

  /** Rechecks a quiesced primary, because sessions may have reconnected. */
  private boolean isStillQuiesced(Node primary, long term) throws NodeOperationException {
    Quiet lastQuiesce = quiet;
    return lastQuiesce != null
        && lastQuiesce.term() == term
        && lastQuiesce.primary().equals(primary)
        && sql.run(
            primary, connection -> isQuiesced(connection, term, List.of(TERMINATE_SESSIONS_SQL)));
  }

  /** One round trip; repeated as long as sessions come faster than they are ended. */
  private static boolean isQuiesced(Connection connection, long term, List<String> first)
      throws SQLException {
    return NodeSql.roundTripWaiting(
        connection,
        row -> {
          if (row.getBoolean(3)) {
            throw new SQLException(
                "a subscription was enabled during the switchover and is applying rows");
          }
          return FencingStandbyNames.belongsToTerm(row.getString(1), term) && row.getBoolean(2);
        },
        first,
        TERMINATE_ALL_SESSIONS_SQL,
        QUIESCED_SQL);
  }

  /**
   * @param first makes sure that everything before it is on the disk
   */
  private Lsn readWalEnd(Node primary, long term, List<String> first)
      throws NodeOperationException {
    String[] statements =
        Stream.concat(first.stream(), Stream.of(END_OF_WAL_SQL)).toArray(String[]::new);
    return sql.run(
        primary,
        connection ->
            NodeSql.roundTrip(
                connection,
                row -> {
                  Lsn endLsn = parseLsn(row.getString(1));
                  quiet = new Quiet(primary, term, endLsn, row.getLong(2), time.nanoTime(), null);
                  return endLsn;
                },
                statements));
  }

  /** Waits for the position or the timeout, and returns the standby's flush position. */
  Lsn awaitCatchUp(Node standby, Lsn position, Duration timeout)
      throws NodeOperationException, InterruptedException {
    Poller poller = new Poller(time, timeout);
    Lsn flushedLsn;
    do {
      flushedLsn =
          sql.run(
              standby,
              connection ->
                  Sql.one(
                      connection,
                      "select pg_last_wal_receive_lsn()::text",
                      row -> parseLsn(row.getString(1))));
    } while (flushedLsn.compareTo(position) < 0 && poller.next());
    Quiet lastQuiesce = quiet;
    if (lastQuiesce != null
        && lastQuiesce.end().equals(position)
        && flushedLsn.compareTo(position) >= 0) {
      quiet = lastQuiesce.withSuccessor(standby, time.nanoTime());
    }
    return flushedLsn;
  }

  /**
   * Starts checking the quiesced primary for acknowledged writes, if this standby is the switchover
   * target.
   */
  ParallelExecutor.Pending<String> startWriterCheck(Node standby) {
    Quiet lastQuiesce = quiet;
    if (lastQuiesce == null
        || !standby.id().equals(lastQuiesce.successor())
        || time.nanoTime() - lastQuiesce.sinceNanos() > MAX_QUIESCE_AGE.toNanos()) {
      return parallelExecutor.begin(List.of(), primary -> "");
    }
    String writerCheckSql =
        WRITER_CHECK_SQL
            .replace("{term}", Long.toString(lastQuiesce.term()))
            .replace("{released}", RELEASED_MESSAGE)
            .replace("{next}", Long.toString(lastQuiesce.next()))
            .replace("{end}", lastQuiesce.end().toString());
    return parallelExecutor.begin(
        List.of(lastQuiesce.primary()),
        primary -> sql.run(primary, connection -> text(connection, writerCheckSql)));
  }

  /** An unresponsive primary does not cause a refusal. */
  static void rejectActiveWriters(Map<Node, String> checkResults) throws NodeOperationException {
    for (Map.Entry<Node, String> primary : checkResults.entrySet()) {
      if (primary.getValue().equals(RELEASED_MESSAGE)) {
        throw new NodeOperationException(
            false, primary.getKey().name() + ": " + RELEASED_MESSAGE + " meanwhile");
      }
      if (!primary.getValue().isEmpty()) {
        throw new NodeOperationException(
            false,
            ("a client keeps writing on %s despite read-only mode and commits"
                    + " asynchronously (connected: %s). Stop the client first, or keep it from"
                    + " turning off default_transaction_read_only and synchronous_commit, for"
                    + " example through PGOPTIONS")
                .formatted(primary.getKey().name(), primary.getValue()));
      }
    }
  }

  /** Reverts {@link #quiesce} if it was applied in this term. */
  void release(Node primary, long term) throws NodeOperationException {
    quiet = null;
    sql.run(
        primary,
        connection -> {
          String storedNames = ConfigurationFence.readSettings(connection).names();
          return storedNames != null
              && FencingStandbyNames.belongsToTerm(storedNames, term)
              && ConfigurationFence.makeWritable(connection);
        });
  }
}
