package org.failoverdashboard.regions.internal.servers;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.regions.api.postgres.ServerIdentity;
import org.failoverdashboard.regions.domain.ServerReport;

/** Reads a {@link ServerReport}. */
final class ServerReportQuery {
  /** Reads settings from {@code pg_settings}, which hides a forbidden one instead of failing. */
  private static final String SERVER_SQL =
      """
      select (select system_identifier::text from pg_control_system()) as system_identifier,
             pg_postmaster_start_time() as started_at, pg_is_in_recovery() as in_recovery,
             current_setting('synchronous_standby_names') as standby_names,
             array(select application_name from pg_stat_replication where state = 'streaming') as streaming,
             coalesce((select setting from pg_settings where name = 'primary_slot_name'), '') as own_slot
      """;

  private static final String SLOTS_SQL =
      """
      select slot_name, slot_type = 'logical', active,
             exists (select from pg_settings
                     where name = 'synchronized_standby_slots' and setting !~ ' $'
                       and setting ~ ('\\m' || slot_name || '\\M'))
      from pg_replication_slots order by slot_name
      """;

  private ServerReportQuery() {}

  static ServerReport read(Connection server) throws SQLException {
    List<ServerReport.Slot> slots =
        Sql.list(
            server,
            SLOTS_SQL,
            row ->
                new ServerReport.Slot(
                    row.getString(1), row.getBoolean(2), row.getBoolean(3), row.getBoolean(4)));
    return Sql.one(
        server,
        SERVER_SQL,
        row ->
            new ServerReport(
                new ServerIdentity(
                    row.getString("system_identifier"), Sql.instant(row, "started_at")),
                row.getBoolean("in_recovery"),
                row.getString("standby_names"),
                List.of((String[]) row.getArray("streaming").getArray()),
                row.getString("own_slot"),
                slots));
  }
}
