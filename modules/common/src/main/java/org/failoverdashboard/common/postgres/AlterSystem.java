package org.failoverdashboard.common.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Changes server settings with {@code ALTER SYSTEM}, which accepts no bind parameters and cannot
 * run in a transaction block. A null value resets the setting. Names must be trusted constants.
 */
public final class AlterSystem {
  public static final String RELOAD_SQL = "select pg_reload_conf()";

  private AlterSystem() {}

  /** Builds the statement, for callers that send it in one round trip with others. */
  public static String statement(String name, @Nullable String value) {
    return value == null
        ? "alter system reset " + name
        : "alter system set " + name + " = " + Sql.literal(value);
  }

  /** Writes a setting, which takes effect at the next reload. */
  public static void write(Connection server, String name, @Nullable String value)
      throws SQLException {
    Sql.execute(server, statement(name, value));
  }

  /** Writes a setting and requests a reload, without waiting for it. */
  public static void writeAndReload(Connection server, String name, @Nullable String value)
      throws SQLException {
    Sql.execute(server, statement(name, value), RELOAD_SQL);
  }
}
