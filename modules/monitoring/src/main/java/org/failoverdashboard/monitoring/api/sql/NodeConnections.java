package org.failoverdashboard.monitoring.api.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * The control connection of each node, kept open beside the one that watches it, so that asking and
 * acting need no new sign-in. One piece of work at a time uses it.
 */
public interface NodeConnections {
  /** Work on a connection in auto-commit mode; must not close it. */
  @FunctionalInterface
  interface Work<T> {
    T on(Connection connection) throws SQLException;
  }

  /**
   * Runs the work on the node's control connection, opening it if need be. The connection is thrown
   * away when the work fails, so that the next caller starts afresh.
   *
   * @param timeout for the work to be let in, and then for every single answer of the server
   * @throws SQLException as the driver says, or with SQLSTATE 57014 when the connection stayed busy
   */
  <T> T with(Node node, Duration timeout, Work<T> work) throws SQLException;

  /**
   * Runs the work on a connection made for it, and closes that: whether a sign-in works today is
   * told by a sign-in of today alone.
   *
   * @param timeout for every single answer of the server, once signed in
   * @throws SQLException as the driver says
   */
  <T> T afresh(Node node, Duration timeout, Work<T> work) throws SQLException;

  /** Runs the work in another database of the node, on a connection opened for it alone. */
  <T> T in(String database, Node node, Duration timeout, Work<T> work) throws SQLException;

  /**
   * Opens a connection that takes the place of a WAL sender on the node and streams nothing; the
   * caller closes it.
   *
   * @throws SQLException as the driver says: SQLSTATE 53300 where all places are taken, 42501 where
   *     the program's user has no REPLICATION
   */
  Connection asReceiver(Node node) throws SQLException;
}
