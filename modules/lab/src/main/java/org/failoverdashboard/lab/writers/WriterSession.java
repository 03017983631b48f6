package org.failoverdashboard.lab.writers;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Properties;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.inventory.Credentials;

/** A writer's connection to one node, through the proxy for clients. */
public final class WriterSession implements AutoCloseable {
  private final Connection connection;
  private final PreparedStatement insertStatement;

  private WriterSession(Connection connection) throws SQLException {
    this.connection = connection;
    this.insertStatement = connection.prepareStatement("INSERT INTO ticks (id, at) VALUES (?, ?)");
  }

  /**
   * Connects.
   *
   * @param timeout after which an answer counts as none; at least a second is given to connect
   */
  public static WriterSession open(HostPort address, Credentials credentials, Duration timeout)
      throws SQLException {
    String timeoutSeconds = Long.toString(Math.max(1, timeout.toSeconds()));
    Properties properties = new Properties();
    properties.setProperty("user", credentials.user());
    properties.setProperty("password", credentials.password());
    properties.setProperty("ApplicationName", "lab-writer");
    properties.setProperty("sslmode", "disable");
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("connectTimeout", timeoutSeconds);
    properties.setProperty("socketTimeout", timeoutSeconds);
    Connection connection =
        DriverManager.getConnection(
            "jdbc:postgresql://" + address + "/" + credentials.database(), properties);
    // In milliseconds, whereas socketTimeout counts seconds.
    connection.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.toMillis()));
    return new WriterSession(connection);
  }

  /** Whether the node takes writes now: it is no standby and not fenced. */
  public boolean isWritable() throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SHOW transaction_read_only")) {
      return row.next() && row.getString(1).equals("off");
    }
  }

  /**
   * Commits one row; returns when it is acknowledged.
   *
   * @throws SQLException also where the commit is acknowledged with a warning: its wait for a
   *     standby was cancelled, so the row may be lost with this node
   */
  public void commit(long id, Instant writtenAt) throws SQLException {
    insertStatement.clearWarnings();
    insertStatement.setLong(1, id);
    insertStatement.setObject(2, writtenAt.atOffset(ZoneOffset.UTC));
    insertStatement.executeUpdate();
    if (insertStatement.getWarnings() != null) {
      throw insertStatement.getWarnings();
    }
  }

  @Override
  public void close() {
    try {
      connection.abort(Runnable::run);
    } catch (SQLException e) {
      // Broken already.
    }
  }
}
