package org.failoverdashboard.faults;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.ConcurrentLinkedDeque;
import javax.sql.ConnectionEvent;
import javax.sql.ConnectionEventListener;
import javax.sql.PooledConnection;
import org.failoverdashboard.common.network.HostPort;
import org.postgresql.ds.PGPooledConnection;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A validating connection pool for the control database, with the timeouts of {@code
 * liberty-config/control-database.xml}.
 */
final class ControlConnectionPool extends PGSimpleDataSource
    implements ConnectionEventListener, AutoCloseable {
  private static final int CONNECT_TIMEOUT_SECONDS = 2;
  private static final int SOCKET_TIMEOUT_SECONDS = 5;
  private static final int VALIDATION_TIMEOUT_SECONDS = 2;

  private final ConcurrentLinkedDeque<PooledConnection> idleConnections =
      new ConcurrentLinkedDeque<>();

  ControlConnectionPool(HostPort address, String applicationName) {
    setServerNames(new String[] {address.host()});
    setPortNumbers(new int[] {address.port()});
    setDatabaseName("postgres");
    setUser("postgres");
    setPassword("secret");
    setSslMode("disable");
    setGssEncMode("disable");
    setConnectTimeout(CONNECT_TIMEOUT_SECONDS);
    setLoginTimeout(CONNECT_TIMEOUT_SECONDS);
    setSocketTimeout(SOCKET_TIMEOUT_SECONDS);
    setApplicationName(applicationName);
  }

  @Override
  public Connection getConnection() throws SQLException {
    for (PooledConnection pooled = idleConnections.pollFirst();
        pooled != null;
        pooled = idleConnections.pollFirst()) {
      Connection connection = pooled.getConnection();
      if (connection.isValid(VALIDATION_TIMEOUT_SECONDS)) {
        return connection;
      }
      discard(pooled);
    }
    PooledConnection newConnection = new PGPooledConnection(super.getConnection(), true);
    newConnection.addConnectionEventListener(this);
    return newConnection.getConnection();
  }

  @Override
  public void connectionClosed(ConnectionEvent event) {
    idleConnections.addFirst((PooledConnection) event.getSource());
  }

  @Override
  public void connectionErrorOccurred(ConnectionEvent event) {
    discard((PooledConnection) event.getSource());
  }

  private void discard(PooledConnection connection) {
    idleConnections.remove(connection);
    connection.removeConnectionEventListener(this);
    try {
      connection.close();
    } catch (SQLException ignored) {
      // Gone either way.
    }
  }

  @Override
  public void close() {
    for (PooledConnection pooled = idleConnections.pollFirst();
        pooled != null;
        pooled = idleConnections.pollFirst()) {
      discard(pooled);
    }
  }
}
