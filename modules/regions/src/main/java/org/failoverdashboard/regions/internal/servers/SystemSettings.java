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
  private static final String COMMIT = "synchronous_commit";

  /** Levels that do not wait for a standby to flush a commit (PostgreSQL manual, 19.5.1). */
  private static final Set<String> WEAK =
      Set.of("off", "local", "remote_write", "false", "no", "0");

  /** The last entry in the configuration files wins. */
  private static final String OF_FILES =
      "select setting from pg_file_settings where name = ? order by seqno desc limit 1";

  private static final String UNREAD =
      "select %s, error from pg_file_settings where %s"
          .formatted(FileSettingsSql.LOCATION, FileSettingsSql.PARSE_ERROR);

  private static final String WRITTEN =
      """
      select setting from pg_file_settings
       where name = ? and sourcefile like '%/postgresql.auto.conf' order by seqno desc limit 1
      """;

  /** The command line overrides the files, but a role or database setting hides it. */
  private static final String OF_COMMAND_LINE =
      "select setting from pg_settings where name = ? and source = 'command line'";

  private SystemSettings() {}

  /** Returns the effective value of a setting that sessions cannot override. */
  static String inForce(Connection server, String name) throws SQLException {
    String value = first(server, "select setting from pg_settings where name = ?", name);
    return value == null ? "" : value;
  }

  /** Returns the {@code ALTER SYSTEM} value, or null. Fails if the files cannot be parsed. */
  static @Nullable String written(Connection server, String name) throws SQLException {
    try (Statement statement = server.createStatement();
        ResultSet row = statement.executeQuery(UNREAD)) {
      if (row.next()) {
        throw new SQLException(
            "its configuration cannot be read: %s (%s)"
                .formatted(row.getString(1), row.getString(2)));
      }
    }
    return first(server, WRITTEN, name);
  }

  /**
   * Whether the files set a weak commit level. The session's value could reflect a role or database
   * setting instead (PostgreSQL manual, 20.1.3).
   */
  static boolean commitsEarly(Connection server) throws SQLException {
    String level = first(server, OF_FILES, COMMIT);
    return level != null && WEAK.contains(level.toLowerCase(Locale.ROOT));
  }

  /** Whether the command line sets a weak commit level, which overrides {@code ALTER SYSTEM}. */
  static boolean isStartedEarly(Connection server) throws SQLException {
    String level = first(server, OF_COMMAND_LINE, COMMIT);
    return level != null && WEAK.contains(level);
  }

  private static @Nullable String first(Connection server, String question, String name)
      throws SQLException {
    return Sql.first(server, question, row -> row.getString(1), name);
  }
}
