package org.failoverdashboard.regions.internal.servers;

import java.sql.Connection;
import java.sql.SQLException;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.regions.api.postgres.ServerFacts;
import org.failoverdashboard.regions.api.postgres.ServerFacts.Standby;
import org.jspecify.annotations.Nullable;

/** Queries a server's replication role and connections (PostgreSQL manual, 27.2). */
final class DiscoveryQueries {
  private static final String SERVER_FACTS_SQL =
      """
      select pg_is_in_recovery(),
             (select system_identifier::text from pg_control_system()),
             pg_postmaster_start_time()::text,
             current_setting('cluster_name'),
             (select setting from pg_settings where name = 'primary_conninfo'),
             r.sender_host, r.sender_port
        from (values (1)) as one
        left join pg_stat_wal_receiver r on r.status = 'streaming'
      """;

  /**
   * Excludes the lease gate, logical subscribers and tools such as {@code pg_receivewal} that do
   * not replay WAL (PostgreSQL manual, 27.2.4 "pg_stat_replication").
   */
  private static final String STANDBYS_SQL =
      """
      select application_name, host(client_addr)
        from pg_stat_replication
       where state in ('streaming', 'catchup') and (write_lsn is null or replay_lsn is not null)
         and not starts_with(application_name, '%s')
         and not exists (
           select from pg_replication_slots where active_pid = pid and slot_type = 'logical')
       order by application_name, client_addr
      """
          .formatted(GatedList.GATE_PREFIX);

  private DiscoveryQueries() {}

  static ServerFacts readFacts(Connection connection) throws SQLException {
    Sql.RowMapper<Standby> standby = row -> new Standby(row.getString(1), row.getString(2));
    return Sql.one(
        connection,
        SERVER_FACTS_SQL,
        row ->
            new ServerFacts(
                row.getBoolean(1),
                row.getString(2),
                row.getString(3),
                row.getString(4),
                applicationName(row.getString(5)),
                senderAddress(row.getString(6), row.getInt(7)),
                Sql.list(connection, STANDBYS_SQL, standby)));
  }

  private static @Nullable HostPort senderAddress(@Nullable String host, int port) {
    if (host == null || host.isEmpty() || host.startsWith("/") || port < 1) {
      return null;
    }
    return new HostPort(host, port);
  }

  static @Nullable String applicationName(@Nullable String connectionString) {
    try {
      return connectionString == null
          ? null
          : ConnectionString.parse(connectionString).value("application_name").orElse(null);
    } catch (IllegalArgumentException invalidAddress) {
      return null;
    }
  }
}
