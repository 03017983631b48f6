package org.failoverdashboard.lab.writers;

import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.jspecify.annotations.Nullable;

/** Keeps a writer's session to one node open and reconnects after a failure. */
final class WriterSessionHolder {
  private final String node;
  private final HostPort address;
  private final Credentials credentials;
  private final Duration timeout;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile @Nullable WriterSession session;
  private volatile boolean closed;

  WriterSessionHolder(String node, HostPort address, Credentials credentials, Duration timeout) {
    this.node = node;
    this.address = address;
    this.credentials = credentials;
    this.timeout = timeout;
  }

  /** What is done with a session. */
  @FunctionalInterface
  interface Use<T> {
    T apply(WriterSession session) throws SQLException;
  }

  String node() {
    return node;
  }

  /** Whether the node takes writes; false too while another thread still waits for its answer. */
  boolean isWritable() {
    if (!lock.tryLock()) {
      return false;
    }
    try {
      return use(WriterSession::isWritable);
    } catch (SQLException e) {
      return false;
    } finally {
      lock.unlock();
    }
  }

  /** Uses the session; one that failed is given up. */
  <T> T use(Use<T> use) throws SQLException {
    lock.lock();
    try {
      return use.apply(session());
    } catch (SQLException e) {
      discardSession();
      throw e;
    } finally {
      lock.unlock();
    }
  }

  /** Whether it has a session, as far as it knows. */
  boolean hasSession() {
    return session != null;
  }

  /** Gives the seat up for good; whoever waits for an answer on it fails. */
  void close() {
    closed = true;
    discardSession();
  }

  private WriterSession session() throws SQLException {
    WriterSession currentSession = session;
    if (currentSession != null) {
      return currentSession;
    }
    currentSession = WriterSession.open(address, credentials, timeout);
    session = currentSession;
    if (closed) {
      throw new SQLException("The writer has stopped");
    }
    return currentSession;
  }

  private void discardSession() {
    WriterSession currentSession = session;
    session = null;
    if (currentSession != null) {
      currentSession.close();
    }
  }
}
