package org.failoverdashboard.failover.internal.readiness;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.Dependent.DependentKind;
import org.failoverdashboard.core.api.Dependent.Transport;
import org.failoverdashboard.core.dependents.ClientAccess;
import org.failoverdashboard.core.dependents.ClientAccess.ClientSessions;
import org.failoverdashboard.core.dependents.HbaEntry;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.regions.api.postgres.NodePrivilege;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;

/** Reads a server's clients and its pg_hba.conf entries. */
final class ClientAccessQueries {

  private static final int MAX_CLIENTS = 2_000;

  /**
   * Omits base backups, table synchronization, failover managers, and the role for pg_rewind, whose
   * login the host checks test.
   */
  private static final String SESSIONS_SQL =
      """
      select case when sender.pid is null then 'APPLICATION' when datname is null then 'WAL_CONSUMER'
          else 'LOGICAL_CONSUMER' end as dependent_kind,
        a.usename::text, coalesce(datname::text, ''), coalesce(host(a.client_addr), ''),
        case when a.client_addr is null or a.client_addr in (inet_server_addr(), '127.0.0.1', '::1') then 'LOCAL'
          when ssl then 'TLS' when encrypted then 'GSSAPI' else 'PLAIN' end,
        coalesce(slot_name::text, ''), coalesce(sender.application_name, ''),
        (extract(epoch from now() - max(a.backend_start)) * 1000)::bigint,
        bool_or(datname is null and (sender.replay_lsn is not null or sender.write_lsn is null))
      from pg_stat_activity a left join pg_stat_ssl using (pid) left join pg_stat_gssapi using (pid)
        left join pg_stat_replication sender on sender.pid = a.pid
        left join pg_replication_slots on active_pid = sender.pid and not temporary
        join pg_roles on pg_roles.oid = a.usesysid
      where a.application_name !~ '^(failover-(dashboard|tool)|rejoin[.]sh|pg_rewind|pg_basebackup|Patroni|repmgr)|slotsync worker$'
        and case backend_type
          when 'client backend' then a.client_addr is not null and not pg_is_in_recovery()
            and (rolsuper or not has_function_privilege(a.usesysid, 'pg_read_binary_file(text)', 'execute'))
          when 'walsender' then sender.state in ('catchup', 'streaming')
            and (datname is null or slot_name !~ '^pg_\\d+_sync_')
            and not exists (select from pg_stat_replication backup
              where backup.state = 'backup' and backup.application_name = sender.application_name)
          end
      group by 1, 2, 3, 4, 5, 6, 7 order by 1 desc, 2, 3, 4, 5, 6, 7 limit ?
      """;

  private static final String ENTRIES_SQL = HbaEntry.SELECT_SQL + "where type like 'host%'";

  private ClientAccessQueries() {}

  /** Adds the reason to the facts if a query fails. The caller reports missing privileges. */
  static ClientAccess read(
      Connection connection, List<NodePrivilege> privileges, List<ServerInspection.Fact> facts)
      throws SQLException {
    List<HbaEntry> entries = null;
    try {
      if (ReadinessQueries.isGranted(privileges, PrivilegeQueries.READ_ACCESS_RULES)) {
        entries = readEntries(connection);
      }
    } catch (SQLException failure) {
      facts.add(ReadinessQueries.unverified(connection, Input.HBA_RULES, ENTRIES_SQL, failure));
    }
    try {
      List<ClientSessions> sessions = readSessions(connection);
      boolean truncated = sessions.size() > MAX_CLIENTS;
      if (truncated) {
        facts.add(
            ServerInspection.Fact.unverified(
                Input.CLIENTS, "only the first " + MAX_CLIENTS + " clients are checked", ""));
      }
      return new ClientAccess(
          sessions, !truncated && ReadinessQueries.isGranted(privileges, "watch"), entries);
    } catch (SQLException failure) {
      facts.add(ReadinessQueries.unverified(connection, Input.CLIENTS, SESSIONS_SQL, failure));
      return new ClientAccess(List.of(), false, entries);
    }
  }

  /** Returns one client more than the limit if there are too many. */
  private static List<ClientSessions> readSessions(Connection connection) throws SQLException {
    return Sql.list(
        connection,
        SESSIONS_SQL,
        row ->
            new ClientSessions(
                new Dependent(
                    DependentKind.valueOf(row.getString(1)),
                    row.getString(2),
                    row.getString(3),
                    row.getString(4),
                    Transport.valueOf(row.getString(5)),
                    row.getString(6),
                    row.getString(7)),
                Duration.ofMillis(row.getLong(8)),
                row.getBoolean(9)),
        MAX_CLIENTS + 1);
  }

  private static List<HbaEntry> readEntries(Connection connection) throws SQLException {
    return Sql.list(
        connection,
        ENTRIES_SQL,
        row ->
            new HbaEntry(
                row.getString(1),
                List.of((String[]) row.getArray(2).getArray()),
                List.of((String[]) row.getArray(3).getArray()),
                row.getString(4),
                row.getString(5),
                row.getString(6)));
  }
}
