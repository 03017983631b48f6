package org.failoverdashboard.failover.internal.readiness;

import java.sql.Connection;
import java.sql.SQLException;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;

/** Tests the free space of a server's WAL disk. SQL cannot read it, so the server runs df. */
final class WalSpaceCheck {
  /** external_routine_exception. */
  private static final String PROGRAM_FAILED = "38000";

  /** A server holds up to max_wal_size more than it retains, and 1 GB must stay free. */
  private static final String NEEDED_SPACE_SQL =
      """
      select (?::numeric + pg_size_bytes(current_setting('max_wal_size')) + pg_size_bytes('1GB')
              - (select sum(size) from pg_ls_waldir()))::bigint / 1024,
        %s, current_setting('is_superuser')::bool
      """
          .formatted(PrivilegeQueries.canCall("require_wal_space"));

  /** What {@code failover_act.require_wal_space} in roles.sql runs. */
  private static final String SUPERUSER_SQL =
      "copy (select where false) to program 'test $(df -Pk pg_wal/ | awk ''NR == 2 { print $4 }'') -gt %d'";

  private record Need(long kilobytes, boolean hasFunction, boolean superuser) {}

  private WalSpaceCheck() {}

  /** Returns whether the disk is proved to have room for this {@code wal_keep_size}. */
  static boolean hasRoom(Connection session, long bytes) throws SQLException {
    Need need =
        Sql.one(
            session,
            NEEDED_SPACE_SQL,
            row -> new Need(row.getLong(1), row.getBoolean(2), row.getBoolean(3)),
            bytes);
    try {
      if (need.hasFunction()) {
        Sql.call(session, "select failover_act.require_wal_space(?)", need.kilobytes());
      } else if (need.superuser()) {
        Sql.execute(session, SUPERUSER_SQL.formatted(need.kilobytes()));
      }
      return need.hasFunction() || need.superuser();
    } catch (SQLException failure) {
      if (PROGRAM_FAILED.equals(failure.getSQLState())) {
        return false;
      }
      throw failure;
    }
  }
}
