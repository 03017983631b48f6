package org.failoverdashboard.common.postgres;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Changes a {@code primary_conninfo} that contains a password, without the server logging it.
 *
 * <p>A reload applies and logs the entries of postgresql.auto.conf in order, and {@code ALTER
 * SYSTEM} appends its entry (guc.c, {@code ProcessConfigFileInternal} and {@code
 * replace_auto_config_value}). An earlier {@code log_min_messages} thus hides the new value.
 */
public final class MutedReload {
  /** The spelling distinguishes an entry left by an interrupted change from a user's entry. */
  public static final String MUTED_LEVEL = "FaTaL";

  /** Keeps the session's statements, their parameters and their errors out of the log. */
  public static final String MUTE_SESSION_SQL = "set log_min_messages = fatal";

  private static final String LEVEL_SETTING = "log_min_messages";
  private static final String INSUFFICIENT_PRIVILEGE = "42501";
  private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

  private static final String STORED_LEVEL_SQL =
      """
      select (select setting from pg_file_settings
        where name = 'log_min_messages' and sourcefile like '%/postgresql.auto.conf'
        order by seqno desc limit 1)\
      """;

  private interface Cleanup extends AutoCloseable {
    @Override
    void close() throws SQLException;
  }

  private MutedReload() {}

  /**
   * Writes and reloads the setting. Returns false and changes nothing if a privilege is missing.
   */
  public static boolean setPrimaryConninfo(Connection server, String conninfo) throws SQLException {
    try {
      String level = muteSession(server);
      try (Cleanup _ = () -> restoreLevel(server, MUTED_LEVEL.equals(level) ? null : level)) {
        executeTogether(
            server,
            AlterSystem.statement(LEVEL_SETTING, MUTED_LEVEL),
            AlterSystem.statement("primary_conninfo", conninfo),
            AlterSystem.RELOAD_SQL);
        awaitReload(server, conninfo);
      }
      return true;
    } catch (SQLException failure) {
      if (!INSUFFICIENT_PRIVILEGE.equals(failure.getSQLState())) {
        throw failure;
      }
      return false;
    }
  }

  /** Turns the log on again after an interrupted change. Returns whether it was muted. */
  public static boolean unmute(Connection server) throws SQLException {
    boolean muted = Sql.one(server, STORED_LEVEL_SQL, row -> MUTED_LEVEL.equals(row.getString(1)));
    if (muted) {
      restoreLevel(server, null);
    }
    return muted;
  }

  /** Returns the level in postgresql.auto.conf, in the same round trip. */
  private static @Nullable String muteSession(Connection server) throws SQLException {
    return Sql.first(
        server,
        STORED_LEVEL_SQL + ", set_config('log_min_messages', 'fatal', false)",
        row -> row.getString(1));
  }

  /** A session reloads only after the postmaster has. */
  private static void awaitReload(Connection server, String conninfo) throws SQLException {
    Time time = new SystemTime();
    long startNanos = time.nanoTime();
    try {
      while (!conninfo.equals(Sql.one(server, "show primary_conninfo", row -> row.getString(1)))
          && time.nanoTime() - startNanos < RELOAD_TIMEOUT.toNanos()) {
        time.sleep(POLL_INTERVAL);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new SQLException("interrupted", "57014", interrupted);
    }
  }

  private static void restoreLevel(Connection server, @Nullable String level) throws SQLException {
    executeTogether(
        server,
        AlterSystem.statement(LEVEL_SETTING, level),
        AlterSystem.RELOAD_SQL,
        "reset " + LEVEL_SETTING);
  }

  /** As one simple query, the statements would form a transaction, which ALTER SYSTEM refuses. */
  private static void executeTogether(Connection server, String... statements) throws SQLException {
    try (PreparedStatement statement = server.prepareStatement(String.join(";\n", statements))) {
      statement.execute();
    }
  }
}
