package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.failover.internal.servers.CommitProbe.CommitOutcome;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Finds and terminates sessions that write on a fenced server, and detects commits that bypassed
 * the {@link ConfigurationFence}. {@link FenceMonitor} schedules the checks.
 */
record FencedWriteDetector(NodeSql sql) {
  /** A counter of autovacuum activity, which also commits. Requires version 16. */
  private static final String AUTOVACUUM_HITS_SQL =
      "(select sum(hits) from pg_stat_io where backend_type = 'autovacuum worker')";

  private static final String ARCHIVES_ON_TIMEOUT_SQL =
      "select current_setting('archive_mode') <> 'off' and current_setting('archive_timeout') <> '0'";

  /**
   * Terminates and lists writers, and reports bypassing settings and commits since the last check.
   * After such a commit all clients are terminated, because its session cannot be identified.
   * Returns no row if the server is not fenced.
   *
   * <p>Sessions waiting in {@code COMMIT PREPARED} are terminated too, because a timeout would let
   * them succeed. A {@code NOTIFY} counts as a commit: it leaves the same record as a write to an
   * unlogged table (xact.c, {@code RecordTransactionCommit}).
   */
  private static final String CHECK_WRITERS_SQL =
      """
      with look as materialized (
        select pg_current_snapshot()::text as seen, {autovacuum} as autovacuum, {sure} as sure,
               exists (select from ({committed}
                         union all select id::text::bigint from pg_snapshot_xip({seen}) id
                         where pg_xact_status(id) = 'committed') ended
                       where (id % 4294967296)::text <> all (string_to_array('{ours}', ' ')))
                 and {autovacuum} is not distinct from {before}
                 and not exists (select from pg_stat_activity
                                 where backend_type = 'autovacuum worker') as acknowledged
        where {fenced}),
      writers as materialized (
        select usename || ' (' || coalesce(nullif(application_name, ''), backend_type)
            || ', process ' || pid || ')' as who,
          coalesce(backend_xid::text, case when wait_event = 'SyncRep' then (
            select string_agg(transaction::text, ' ') from pg_prepared_xacts) end) as id,
          case when {may} then pg_terminate_backend(pid) else false end as ended
        from pg_stat_activity, look
        where {workers} or ({clients}) and (backend_xid is not null or wait_event = 'SyncRep'
          or acknowledged and sure or exists (select from ({unheld}) unheld
                     where setrole in (0, usesysid) and setdatabase in (0, datid))))
      select (select nullif(array_to_string((array_agg(who || case when ended then ''
                else ', which only a superuser may end' end))[1:5], '; '), '') from writers),
             exists (select from ({own}) own where off) or exists ({started})
               or exists ({subscriptions}) or exists ({timeouts}),
             acknowledged, sure, seen, autovacuum,
             (select coalesce(string_agg(id, ' '), '') from (select id from writers where ended
                union all select backend_xid::text from pg_stat_activity where {instances}) ours)
      from look
      """
          .replace("{committed}", CommitProbe.COMMITTED_XIDS_SQL)
          .replace("{next}", "pg_snapshot_xmax({seen})::text::bigint")
          .replace("{may}", ConfigurationFence.TERMINABLE_CONDITION)
          .replace("{workers}", ConfigurationFence.APPLY_WORKERS_CONDITION)
          .replace("{clients}", ConfigurationFence.CLIENTS_CONDITION)
          .replace("{instances}", ConfigurationFence.INSTANCES_CONDITION)
          .replace("{unheld}", FencingStandbyNames.BYPASSING_OWNERS_SQL)
          .replace("{own}", ServerSettingsSql.OWNER_SETTINGS_SQL)
          .replace("{started}", CatalogFence.BYPASSING_AT_START_SQL)
          .replace("{subscriptions}", FencingStandbyNames.ALL_SUBSCRIPTIONS_SQL)
          .replace("{timeouts}", CatalogFence.TIMEOUTS_SQL)
          .replace("{fenced}", ServerSettingsSql.IS_FENCED_SQL);

  /**
   * The baseline for the next check.
   *
   * @param seen the value of {@code pg_current_snapshot()}
   * @param ours the transactions of terminated sessions, which appear as committed, and the test
   *     writes of instances that still regard the server as the primary
   * @param autovacuum the autovacuum counter; null if unavailable
   * @param suspected whether a commit seemed to have been acknowledged
   */
  record CommitBaseline(String seen, String ours, @Nullable String autovacuum, boolean suspected) {}

  /**
   * The write activity on a fenced server.
   *
   * @param writers the sessions that tried to write, or null
   * @param unheld whether roles, databases or subscriptions bypass the fence
   * @param acknowledged whether a commit was acknowledged since the last check
   * @param look null if the server is not fenced
   */
  record WriteActivity(
      @Nullable String writers,
      boolean unheld,
      boolean acknowledged,
      CommitOutcome tried,
      @Nullable CommitBaseline look) {

    /** Whether an acknowledged commit is suspected but not yet confirmed. */
    boolean isSuspected() {
      return !acknowledged && look != null && look.suspected();
    }
  }

  /**
   * Checks a fenced server and terminates its writers.
   *
   * @param runTestCommit whether to run a test commit; its WAL hastens the recycling of segments
   *     that pg_rewind needs
   * @param last the previous baseline, or null
   */
  WriteActivity checkWriters(Node node, boolean runTestCommit, @Nullable CommitBaseline last)
      throws NodeOperationException {
    return sql.run(node, connection -> checkWriters(connection, runTestCommit, last));
  }

  private static WriteActivity checkWriters(
      Connection connection, boolean runTestCommit, @Nullable CommitBaseline last)
      throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(buildCheckSql(last, reportsAutovacuum(connection)))) {
      if (!row.next()) {
        return new WriteActivity(null, false, false, CommitOutcome.UNKNOWN, null);
      }
      boolean writesSuspected = row.getBoolean(3);
      CommitOutcome commitOutcome = runTestCommit ? testCommit(connection) : CommitOutcome.UNKNOWN;
      String snapshot =
          runTestCommit ? text(connection, "select pg_current_snapshot()") : row.getString(5);
      return new WriteActivity(
          row.getString(1),
          row.getBoolean(2),
          writesSuspected && row.getBoolean(4),
          commitOutcome,
          new CommitBaseline(snapshot, row.getString(7), row.getString(6), writesSuspected));
    }
  }

  private static boolean reportsAutovacuum(Connection connection) throws SQLException {
    return connection.getMetaData().getDatabaseMajorVersion() >= 16;
  }

  /** Without the autovacuum counter, two consecutive suspicions are required. */
  private static String buildCheckSql(@Nullable CommitBaseline last, boolean hasAutovacuumStats) {
    return CHECK_WRITERS_SQL
        .replace(
            "{seen}", last == null ? "pg_current_snapshot()" : "'" + last.seen() + "'::pg_snapshot")
        .replace("{ours}", last == null ? "" : last.ours())
        .replace("{before}", last == null ? "null" : String.valueOf(last.autovacuum()))
        .replace("{sure}", Boolean.toString(hasAutovacuumStats || last != null && last.suspected()))
        .replace("{autovacuum}", hasAutovacuumStats ? AUTOVACUUM_HITS_SQL : "null::numeric");
  }

  /**
   * Runs a test commit with the server-wide {@code synchronous_commit}. If its WAL would make the
   * server archive an abandoned segment, that setting decides instead.
   */
  private static CommitOutcome testCommit(Connection connection) throws SQLException {
    String commitLevel = text(connection, "select " + ServerSettingsSql.SYNCHRONOUS_COMMIT_SQL);
    if (text(connection, ARCHIVES_ON_TIMEOUT_SQL).equals("t")) {
      boolean waitsForStandby = !commitLevel.equals("off") && !commitLevel.equals("local");
      return waitsForStandby ? CommitOutcome.HELD : CommitOutcome.ACKNOWLEDGED;
    }
    CommitOutcome commitOutcome = CommitOutcome.UNKNOWN;
    Duration timeout = CommitProbe.MIN_TIMEOUT;
    while (commitOutcome == CommitOutcome.UNKNOWN
        && timeout.compareTo(CommitProbe.MAX_TIMEOUT) < 0) {
      commitOutcome = CommitProbe.tryCommit(connection, commitLevel, timeout);
      timeout = timeout.multipliedBy(2);
    }
    return commitOutcome;
  }
}
