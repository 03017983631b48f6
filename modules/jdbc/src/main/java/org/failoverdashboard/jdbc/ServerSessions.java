package org.failoverdashboard.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import org.postgresql.Driver;
import org.postgresql.PGConnection;
import org.postgresql.PGProperty;
import org.postgresql.util.PSQLState;

/** Opens every session on a monitored server or its pooler. */
public final class ServerSessions {
  private static final Driver DRIVER = new Driver();

  private ServerSessions() {}

  /** Adds the properties that every such session needs, and connects. */
  public static Connection open(String url, Properties properties) throws SQLException {
    PGProperty.REQUIRE_AUTH.set(
        properties,
        PasswordProtection.requiredAuthentication(PGProperty.SSL_MODE.getOrDefault(properties)));
    PGProperty.ALLOW_ENCODING_CHANGES.set(properties, true);
    Connection connection;
    try {
      connection = DRIVER.connect(url, properties);
    } catch (SQLException failure) {
      throw PasswordProtection.explain(failure, "FAILOVER_NODES_TLS");
    }
    if (connection == null) {
      throw new SQLException(
          "invalid PostgreSQL address: " + url, PSQLState.CONNECTION_UNABLE_TO_CONNECT.getState());
    }
    try {
      acceptAnyBytes(connection);
      return connection;
    } catch (SQLException failure) {
      connection.close();
      throw failure;
    }
  }

  /**
   * A SQL_ASCII database holds any bytes, and fails a query that would send invalid UTF-8. Every
   * byte is valid in LATIN6. The driver has no such charset, so it continues to use UTF-8, and
   * replaces invalid bytes as it does for a UTF8 database.
   */
  private static void acceptAnyBytes(Connection connection) throws SQLException {
    String encoding = connection.unwrap(PGConnection.class).getParameterStatus("server_encoding");
    if ("SQL_ASCII".equals(encoding)) {
      try (Statement statement = connection.createStatement()) {
        statement.execute("set client_encoding = 'LATIN6'");
      }
    }
  }
}
