package org.failoverdashboard.embedded;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.EmbeddedServerException.Reason;

/**
 * Creates the embedded control database with its owner role and runtime role. Neither role has the
 * superuser's password.
 */
final class ControlDatabaseRoles {
  static final String DATABASE = "failover";
  static final String OWNER_ROLE = "failover_owner";
  static final String RUNTIME_ROLE = "failover";

  private final PostgresServer server;
  private final InstallationSecrets secrets;

  ControlDatabaseRoles(PostgresServer server, InstallationSecrets secrets) {
    this.server = server;
    this.secrets = secrets;
  }

  /** Makes what is missing; what an earlier version made with one role gets its owner. */
  void prepare() {
    try {
      try (Connection connection = server.connect("postgres");
          Statement statement = connection.createStatement()) {
        ensureRole(statement, OWNER_ROLE);
        ensureRole(statement, RUNTIME_ROLE);
        if (!returnsRow(statement, "SELECT FROM pg_database WHERE datname = '" + DATABASE + "'")) {
          statement.execute("CREATE DATABASE " + DATABASE + " OWNER " + OWNER_ROLE);
          return;
        }
      }
      try (Connection connection = server.connect(DATABASE)) {
        // Also what was restored, or left by a start that was killed in between.
        Sql.execute(connection, "REASSIGN OWNED BY " + RUNTIME_ROLE + " TO " + OWNER_ROLE);
      }
    } catch (SQLException e) {
      throw new EmbeddedServerException(
          Reason.NOT_STARTED, "Cannot create the control database: " + e.getMessage(), e);
    }
  }

  private void ensureRole(Statement statement, String name) throws SQLException {
    boolean exists = returnsRow(statement, "SELECT FROM pg_roles WHERE rolname = '" + name + "'");
    // Passwords are of an alphabet without quotes.
    statement.execute(
        (exists ? "ALTER ROLE " : "CREATE ROLE ")
            + name
            + " LOGIN PASSWORD '"
            + secrets.passwordOf(name)
            + "'");
  }

  private static boolean returnsRow(Statement statement, String sql) throws SQLException {
    try (ResultSet row = statement.executeQuery(sql)) {
      return row.next();
    }
  }
}
