package org.failoverdashboard.monitoring.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;

/**
 * Keeps one open connection to each node for administrative statements.
 *
 * <p>Invariant: a connection has one user at a time. It survives a failed statement, because the
 * server may have no connection left to replace it. Callers therefore restore the session settings
 * that they change.
 */
final class ControlConnections implements NodeConnections {
  private static final class Slot {
    final ReentrantLock lock = new ReentrantLock();

    /** Changed under the lock only. */
    volatile @Nullable Connection connection;

    @Nullable Node connectedNode;
  }

  private final NodeConnector connector;
  private final Map<NodeId, Slot> slotsByNode = new ConcurrentHashMap<>();

  ControlConnections(NodeConnector connector) {
    this.connector = connector;
  }

  @Override
  public <T> T with(Node node, Duration timeout, Work<T> work) throws SQLException {
    Slot slot = slotsByNode.computeIfAbsent(node.id(), id -> new Slot());
    lockSlot(slot, node, timeout);
    try {
      Connection connection = ensureConnection(slot, node);
      connection.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.toMillis()));
      return work.on(connection);
    } catch (SQLException | RuntimeException failure) {
      if (!isReusable(slot.connection, failure)) {
        discardConnection(slot, failure);
      }
      throw failure;
    } finally {
      slot.lock.unlock();
    }
  }

  @Override
  public <T> T withNewConnection(Node node, Duration timeout, Work<T> work) throws SQLException {
    boolean shortTimeout = timeout.compareTo(Duration.ofSeconds(1)) < 0;
    try (Connection connection =
        shortTimeout ? connector.open(node) : connector.openWithLongTimeout(node)) {
      connection.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.toMillis()));
      return work.on(connection);
    }
  }

  @Override
  public <T> T inDatabase(String database, Node node, Duration timeout, Work<T> work)
      throws SQLException {
    try (Connection connection = connector.openIn(database, node)) {
      connection.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.toMillis()));
      return work.on(connection);
    }
  }

  @Override
  public Connection openReplicationConnection(Node node) throws SQLException {
    return connector.openReplicationConnection(node);
  }

  /**
   * Opens and exercises the connection in advance, ignoring failures. The login happens outside the
   * lock, so that a slow one does not block other callers.
   */
  void warmUp(Node node, Duration timeout, Work<?> warmUpQuery) {
    try {
      Slot slot = slotsByNode.computeIfAbsent(node.id(), id -> new Slot());
      if (slot.connection == null) {
        offer(slot, node, connector.openWithLongTimeout(node));
      }
      with(node, timeout, warmUpQuery);
    } catch (SQLException ignored) {
      // The next real caller gets the same failure and reports it.
    }
  }

  private static void offer(Slot slot, Node node, Connection newConnection) throws SQLException {
    slot.lock.lock();
    try {
      if (slot.connection == null) {
        slot.connection = newConnection;
        slot.connectedNode = node;
        return;
      }
    } finally {
      slot.lock.unlock();
    }
    newConnection.close();
  }

  /** Closes the connection of a node that is no longer monitored. */
  void forget(NodeId node) {
    Slot slot = slotsByNode.remove(node);
    if (slot == null) {
      return;
    }
    slot.lock.lock();
    try {
      discardConnection(slot, null);
    } finally {
      slot.lock.unlock();
    }
  }

  /** Closes a node's connection unless it is in use. Never blocks. */
  void closeIfIdle(NodeId node) {
    Slot slot = slotsByNode.get(node);
    if (slot != null && slot.lock.tryLock()) {
      try {
        discardConnection(slot, null);
      } finally {
        slot.lock.unlock();
      }
    }
  }

  private static void lockSlot(Slot slot, Node node, Duration timeout) throws SQLException {
    try {
      if (slot.lock.tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new SQLException("interrupted", "57014", interrupted);
    }
    throw new SQLException("the control connection of " + node.name() + " is busy", "57014");
  }

  private Connection ensureConnection(Slot slot, Node node) throws SQLException {
    Connection existing = slot.connection;
    if (existing != null && !existing.isClosed() && node.equals(slot.connectedNode)) {
      return existing;
    }
    discardConnection(slot, null);
    Connection newConnection = connector.open(node);
    slot.connection = newConnection;
    slot.connectedNode = node;
    return newConnection;
  }

  /** The driver closes a connection after a timeout or a network error. */
  private static boolean isReusable(@Nullable Connection connection, Exception failure) {
    try {
      return failure instanceof SQLException
          && connection != null
          && !connection.isClosed()
          && connection.getAutoCommit()
          && connection.unwrap(BaseConnection.class).getTransactionState() == TransactionState.IDLE;
    } catch (SQLException checkFailure) {
      failure.addSuppressed(checkFailure);
      return false;
    }
  }

  private static void discardConnection(Slot slot, @Nullable Exception cause) {
    Connection existing = slot.connection;
    slot.connection = null;
    if (existing == null) {
      return;
    }
    try {
      existing.close();
    } catch (SQLException closeFailure) {
      if (cause != null) {
        cause.addSuppressed(closeFailure);
      }
    }
  }
}
