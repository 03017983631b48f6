package org.failoverdashboard.monitoring.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.views.LagAnalysis.BlockingSession;
import org.failoverdashboard.monitoring.domain.lag.WaitSample;
import org.jspecify.annotations.Nullable;

/** Reads what a standby's startup process and WAL receiver wait for. Needs {@code pg_monitor}. */
final class WaitEventQueries {
  /** Returns no row unless the server and the role each have three more connections free. */
  private static final String WAIT_EVENTS_SQL =
      """
      select max({wait}) filter (where backend_type = 'startup'),
             coalesce(max({wait}) filter (where backend_type = 'walreceiver'), '')
      from pg_stat_get_activity(null)
      having bool_or(backend_type = 'startup')
        and count(*) filter (where backend_type = 'client backend') + 3
          <= current_setting('max_connections')::int
            - current_setting('superuser_reserved_connections')::int
            - coalesce(current_setting('reserved_connections', true)::int, 0)
        and (count(*) filter (where pg_get_userbyid(usesysid) = session_user) + 3
          <= (select nullif(rolconnlimit, -1) from pg_roles where rolname = session_user)) is not false
      """
          .replace("{wait}", ReplayProgress.WAIT_EVENT_SQL);

  /** {@code pg_blocking_pids} finds nothing for the startup process, which is not a backend. */
  private static final String LOCK_HOLDERS_SQL =
      """
      with locks as (select * from pg_lock_status() where locktype = 'relation'),
           processes as (select * from pg_stat_get_activity(null))
      select pid, pg_get_userbyid(usesysid) from processes
      where backend_type = 'client backend' and pid in (
        select held.pid from locks held join locks awaited using (database, relation)
        where held.granted and not awaited.granted
          and awaited.pid in (select pid from processes where backend_type = 'startup'))
      order by xact_start, pid limit 3
      """;

  /** A conflict concerns one database, but PostgreSQL does not report which. */
  private static final String OLDEST_SNAPSHOTS_SQL =
      """
      select pid, pg_get_userbyid(usesysid)
      from (select pid, usesysid, xact_start,
                   rank() over (partition by datid order by age(backend_xmin) desc) as place
            from pg_stat_get_activity(null)
            where backend_type = 'client backend' and backend_xmin is not null
              and xact_start < now() - interval '1 second') sessions
      where place = 1 order by xact_start, pid limit 3
      """;

  private WaitEventQueries() {}

  /** Returns null if connections are scarce, or if the startup process is not visible. */
  static @Nullable WaitSample read(Connection connection) throws SQLException {
    return Sql.first(
        connection,
        WAIT_EVENTS_SQL,
        row ->
            new WaitSample(
                row.getString(1), row.getString(2), findBlockers(connection, row.getString(1))));
  }

  private static List<BlockingSession> findBlockers(Connection connection, String startupWait)
      throws SQLException {
    boolean waitsForLock = startupWait.startsWith("Lock/");
    if (!waitsForLock && !startupWait.equals("IPC/RecoveryConflictSnapshot")) {
      return List.of();
    }
    return Sql.list(
        connection,
        waitsForLock ? LOCK_HOLDERS_SQL : OLDEST_SNAPSHOTS_SQL,
        row -> new BlockingSession(row.getInt(1), row.getString(2)));
  }
}
