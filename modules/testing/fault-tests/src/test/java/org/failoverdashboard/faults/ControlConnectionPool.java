package org.failoverdashboard.faults;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.logging.Logger;
import javax.sql.ConnectionEvent;
import javax.sql.ConnectionEventListener;
import javax.sql.DataSource;
import javax.sql.PooledConnection;
import org.failoverdashboard.common.network.HostPort;
import org.postgresql.ds.PGConnectionPoolDataSource;

/**
 * A validating connection pool for the control database, with the timeouts of {@code
 * liberty-config/control-database.xml}.
 */
final class ControlConnectionPool implements DataSource, ConnectionEventListener, AutoCloseable {
  private static final int CONNECT_TIMEOUT_SECONDS = 2;
  private static final int SOCKET_TIMEOUT_SECONDS = 5;
  private static final int VALIDATION_TIMEOUT_SECONDS = 2;

  private final PGConnectionPoolDataSource source = new PGConnectionPoolDataSource();
  private final ConcurrentLinkedDeque<PooledConnection> idleConnections =
      new ConcurrentLinkedDeque<>();

  ControlConnectionPool(HostPort address, String applicationName) {
    source.setServerNames(new String[] {address.host()});
    source.setPortNumbers(new int[] {address.port()});
    source.setDatabaseName("postgres");
    source.setUser("postgres");
    source.setPassword("secret");
    source.setSslMode("disable");
    source.setGssEncMode("disable");
    source.setConnectTimeout(CONNECT_TIMEOUT_SECONDS);
    source.setLoginTimeout(CONNECT_TIMEOUT_SECONDS);
    source.setSocketTimeout(SOCKET_TIMEOUT_SECONDS);
    source.setApplicationName(applicationName);
    source.setDefaultAutoCommit(true);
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
    PooledConnection newConnection = source.getPooledConnection();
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

  @Override
  public Connection getConnection(String user, String password) throws SQLException {
    throw new SQLFeatureNotSupportedException();
  }

  @Override
  public PrintWriter getLogWriter() throws SQLException {
    throw new SQLFeatureNotSupportedException();
  }

  @Override
  public void setLogWriter(PrintWriter out) throws SQLException {
    throw new SQLFeatureNotSupportedException();
  }

  @Override
  public void setLoginTimeout(int seconds) {
    source.setLoginTimeout(seconds);
  }

  @Override
  public int getLoginTimeout() {
    return source.getLoginTimeout();
  }

  @Override
  public Logger getParentLogger() {
    return Logger.getGlobal();
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    throw new SQLFeatureNotSupportedException();
  }

  @Override
  public boolean isWrapperFor(Class<?> type) {
    return false;
  }
}
