package org.failoverdashboard.embedded;

import java.sql.Connection;
import java.sql.SQLException;
import org.failoverdashboard.common.postgres.Sql;

/**
 * Creates the embedded control database with its owner role and runtime role. Neither role has the
 * superuser's password.
 */
record ControlDatabaseRoles(PostgresServer server, InstallationSecrets secrets) {
  static final String DATABASE = "failover";
  static final String OWNER_ROLE = "failover_owner";
  static final String RUNTIME_ROLE = "failover";

  /** Makes what is missing; what an earlier version made with one role gets its owner. */
  void prepare() {
    try {
      try (Connection connection = server.connect("postgres")) {
        ensureRole(connection, OWNER_ROLE);
        ensureRole(connection, RUNTIME_ROLE);
        if (!returnsRow(connection, "SELECT FROM pg_database WHERE datname = '" + DATABASE + "'")) {
          Sql.execute(connection, "CREATE DATABASE " + DATABASE + " OWNER " + OWNER_ROLE);
          return;
        }
      }
      try (Connection connection = server.connect(DATABASE)) {
        // Also what was restored, or left by a start that was killed in between.
        Sql.execute(connection, "REASSIGN OWNED BY " + RUNTIME_ROLE + " TO " + OWNER_ROLE);
      }
    } catch (SQLException e) {
      throw new EmbeddedServerException("Cannot create the control database: " + e.getMessage(), e);
    }
  }

  private void ensureRole(Connection connection, String name) throws SQLException {
    boolean exists = returnsRow(connection, "SELECT FROM pg_roles WHERE rolname = '" + name + "'");
    // Passwords are of an alphabet without quotes.
    String sqlVerb = exists ? "ALTER" : "CREATE";
    Sql.execute(
        connection,
        "%s ROLE %s LOGIN PASSWORD '%s'".formatted(sqlVerb, name, secrets.passwordOf(name)));
  }

  private static boolean returnsRow(Connection connection, String sql) throws SQLException {
    return !Sql.list(connection, sql, _ -> true).isEmpty();
  }
}
