package org.failoverdashboard.monitoring.api.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Provides SQL connections to nodes. Each node has one control connection, separate from the probe
 * connection, which stays open and serves one caller at a time.
 */
public interface NodeConnections {
  /** Work on a connection in auto-commit mode; must not close it. */
  @FunctionalInterface
  interface Work<T> {
    T on(Connection connection) throws SQLException;
  }

  /**
   * Runs the work on the control connection, which is opened on demand and replaced if it breaks.
   *
   * @param timeout applies to acquiring the connection and to each response
   * @throws SQLException from the driver, or with SQLSTATE 57014 if the connection stayed busy
   */
  <T> T with(Node node, Duration timeout, Work<T> work) throws SQLException;

  /**
   * Runs the work on a new connection, which also tests authentication.
   *
   * @param timeout applies to each response after connecting
   */
  <T> T withNewConnection(Node node, Duration timeout, Work<T> work) throws SQLException;

  /** Runs the work in another database of the node, on a connection opened for it alone. */
  <T> T inDatabase(String database, Node node, Duration timeout, Work<T> work) throws SQLException;

  /**
   * Opens an idle replication connection, which occupies a WAL sender. The caller closes it.
   *
   * @throws SQLException with SQLSTATE 53300 if no sender is free, or 42501 without the REPLICATION
   *     attribute
   */
  Connection openReplicationConnection(Node node) throws SQLException;
}
