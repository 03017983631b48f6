package org.failoverdashboard.embedded;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.failoverdashboard.common.postgres.Sql;

/**
 * Creates the embedded control database with its owner role and runtime role. Neither role has the
 * superuser's password.
 */
public record ControlDatabaseRoles(PostgresServer server, InstallationSecrets secrets) {
  public static final String DATABASE = "failover";
  static final String OWNER_ROLE = "failover_owner";
  static final String RUNTIME_ROLE = "failover";

  /** Returns the settings for an instance that reaches this database at a loopback port. */
  public static Map<String, String> variables(int port, InstallationSecrets secrets) {
    return Map.of(
        "FAILOVER_DB_HOST",
        "127.0.0.1",
        "FAILOVER_DB_PORT",
        Integer.toString(port),
        "FAILOVER_DB_ADDRESS_CHECK_SECONDS",
        "0",
        "FAILOVER_DB_NAME",
        DATABASE,
        "FAILOVER_DB_USER",
        RUNTIME_ROLE,
        "FAILOVER_DB_PASSWORD",
        secrets.passwordOf(RUNTIME_ROLE),
        "FAILOVER_DB_OWNER_USER",
        OWNER_ROLE,
        "FAILOVER_DB_OWNER_PASSWORD",
        secrets.passwordOf(OWNER_ROLE));
  }

  /** Returns the password of each role, given that of the superuser. */
  public static Map<String, String> passwords(String controlPassword) {
    Map<String, String> passwords = new TreeMap<>(Map.of("postgres", controlPassword));
    for (String role : List.of(OWNER_ROLE, RUNTIME_ROLE)) {
      passwords.put(role, InstallationSecrets.derive(controlPassword, role));
    }
    return passwords;
  }

  /** Makes what is missing; what an earlier version made with one role gets its owner. */
  public void prepare() {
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
