package org.failoverdashboard.regions.internal.servers;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.Set;
import org.failoverdashboard.regions.api.postgres.SettingsFiles;
import org.failoverdashboard.regions.api.postgres.Sql;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/** Reads what a server itself has of a setting, and changes that by {@code ALTER SYSTEM}. */
final class SystemSettings {
  private static final String COMMIT = "synchronous_commit";

  /**
   * Of a commit they do not wait until a standby has it on its disk (PostgreSQL manual, 19.5.1).
   */
  private static final Set<String> WEAK =
      Set.of("off", "local", "remote_write", "false", "no", "0");

  /** Of the files' the last one counts. */
  private static final String OF_FILES =
      "select setting from pg_file_settings where name = ? order by seqno desc limit 1";

  private static final String UNREAD =
      "select %s, error from pg_file_settings where %s"
          .formatted(SettingsFiles.PLACE, SettingsFiles.UNREAD);

  private static final String WRITTEN =
      """
      select setting from pg_file_settings
       where name = ? and sourcefile like '%/postgresql.auto.conf' order by seqno desc limit 1
      """;

  /** Goes before the files, unless the session's role or database has another one. */
  private static final String OF_COMMAND_LINE =
      "select setting from pg_settings where name = ? and source = 'command line'";

  private SystemSettings() {}

  /** One that only a reload changes: no session can have another value. */
  static String inForce(Connection server, String name) throws SQLException {
    String value = first(server, "select setting from pg_settings where name = ?", name);
    return value == null ? "" : value;
  }

  /** What {@code ALTER SYSTEM} wrote; null where nothing. Fails where nobody can know. */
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
   * Whether commits there wait for no standby's disk, by the files: a session shows what its role
   * or database says instead (PostgreSQL manual, 20.1.3).
   */
  static boolean commitsEarly(Connection server) throws SQLException {
    String level = first(server, OF_FILES, COMMIT);
    return level != null && WEAK.contains(level.toLowerCase(Locale.ROOT));
  }

  /** Whether the command that started it says so, which no {@code ALTER SYSTEM} changes. */
  static boolean isStartedEarly(Connection server) throws SQLException {
    String level = first(server, OF_COMMAND_LINE, COMMIT);
    return level != null && WEAK.contains(level);
  }

  /**
   * Takes no parameters, and has to be alone in its transaction (PostgreSQL manual, ALTER SYSTEM).
   *
   * @param value null to take away what is written
   */
  static void alter(Connection server, String name, @Nullable String value) throws SQLException {
    try (Statement statement = server.createStatement()) {
      if (value == null) {
        statement.execute("alter system reset " + name);
      } else {
        String literal = server.unwrap(PGConnection.class).escapeLiteral(value);
        statement.execute("alter system set " + name + " = '" + literal + "'");
      }
      statement.execute("select pg_reload_conf()");
    }
  }

  private static @Nullable String first(Connection server, String question, String name)
      throws SQLException {
    return Sql.first(server, question, row -> row.getString(1), name);
  }
}
