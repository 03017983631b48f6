package org.failoverdashboard.regions.internal.servers;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.Set;
import org.failoverdashboard.common.postgres.FileSettingsSql;
import org.failoverdashboard.common.postgres.Sql;
import org.jspecify.annotations.Nullable;

/** Reads server-level settings. */
final class SystemSettings {
  private static final String SYNCHRONOUS_COMMIT_SETTING = "synchronous_commit";

  /** Levels that do not wait for a standby to flush a commit (PostgreSQL manual, 19.5.1). */
  private static final Set<String> WEAK_COMMIT_LEVELS =
      Set.of("off", "local", "remote_write", "false", "no", "0");

  /** The last entry in the configuration files wins. */
  private static final String FILE_SETTING_SQL =
      "select setting from pg_file_settings where name = ? order by seqno desc limit 1";

  private static final String FILE_ERRORS_SQL =
      "select %s, error from pg_file_settings where %s"
          .formatted(FileSettingsSql.LOCATION_SQL, FileSettingsSql.PARSE_ERROR_CONDITION);

  private static final String ALTER_SYSTEM_VALUE_SQL =
      """
      select setting from pg_file_settings
       where name = ? and sourcefile like '%/postgresql.auto.conf' order by seqno desc limit 1
      """;

  /** The command line overrides the files, but a role or database setting hides it. */
  private static final String COMMAND_LINE_SETTING_SQL =
      "select setting from pg_settings where name = ? and source = 'command line'";

  private SystemSettings() {}

  /** Returns the effective value of a setting that sessions cannot override. */
  static String effectiveValue(Connection server, String name) throws SQLException {
    String value = queryFirst(server, "select setting from pg_settings where name = ?", name);
    return value == null ? "" : value;
  }

  /** Returns the {@code ALTER SYSTEM} value, or null. Fails if the files cannot be parsed. */
  static @Nullable String alterSystemValue(Connection server, String name) throws SQLException {
    try (Statement statement = server.createStatement();
        ResultSet row = statement.executeQuery(FILE_ERRORS_SQL)) {
      if (row.next()) {
        throw new SQLException(
            "its configuration cannot be read: %s (%s)"
                .formatted(row.getString(1), row.getString(2)));
      }
    }
    return queryFirst(server, ALTER_SYSTEM_VALUE_SQL, name);
  }

  /**
   * Whether the files set a weak commit level. The session's value could reflect a role or database
   * setting instead (PostgreSQL manual, 20.1.3).
   */
  static boolean hasWeakCommitInFiles(Connection server) throws SQLException {
    String commitLevel = queryFirst(server, FILE_SETTING_SQL, SYNCHRONOUS_COMMIT_SETTING);
    return commitLevel != null && WEAK_COMMIT_LEVELS.contains(commitLevel.toLowerCase(Locale.ROOT));
  }

  /** Whether the command line sets a weak commit level, which overrides {@code ALTER SYSTEM}. */
  static boolean hasWeakCommitOnCommandLine(Connection server) throws SQLException {
    String commitLevel = queryFirst(server, COMMAND_LINE_SETTING_SQL, SYNCHRONOUS_COMMIT_SETTING);
    return commitLevel != null && WEAK_COMMIT_LEVELS.contains(commitLevel);
  }

  private static @Nullable String queryFirst(Connection server, String sql, String name)
      throws SQLException {
    return Sql.first(server, sql, row -> row.getString(1), name);
  }
}
