package org.failoverdashboard.monitoring.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.NodeMonitor;
import org.failoverdashboard.regions.api.inventory.Node;
import org.postgresql.PGConnection;

/** Opens JDBC probe sessions to a node. The first connection attempt is throttled. */
final class JdbcProbeSessions implements NodeMonitor.Server {
  private final Node node;
  private final NodeConnector connector;
  private final ConnectLimiter limiter;
  private final NodeProbe probe;
  private boolean hasPermit;

  JdbcProbeSessions(
      Node node, NodeConnector connector, ConnectLimiter connectLimiter, NodeProbe probe) {
    this.node = node;
    this.connector = connector;
    this.limiter = connectLimiter;
    this.probe = probe;
  }

  /** Waits for a connection permit. Call it before any timing starts. */
  void awaitPermit() throws InterruptedException {
    hasPermit = limiter.acquire();
  }

  @Override
  public NodeMonitor.Session open() throws NodeException, InterruptedException {
    try {
      return new Session(connector.open(node));
    } catch (SQLException failure) {
      throw translateFailure(failure);
    } finally {
      if (hasPermit) {
        hasPermit = false;
        limiter.release();
      }
    }
  }

  /** Opens a session with a timeout long enough for a busy server. */
  NodeMonitor.Session openInBackground() throws NodeException, InterruptedException {
    boolean permitAcquired = limiter.acquire();
    try {
      return new Session(connector.openWithLongTimeout(node));
    } catch (SQLException failure) {
      throw translateFailure(failure);
    } finally {
      if (permitAcquired) {
        limiter.release();
      }
    }
  }

  /** Converts a driver exception, which may have been caused by an interrupt during a read. */
  static NodeException translateFailure(SQLException failure) throws InterruptedException {
    throwIfInterrupted();
    return ConnectionFailureClassifier.classify(failure);
  }

  private static void throwIfInterrupted() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  private final class Session implements NodeMonitor.Session {
    private final Connection connection;

    Session(Connection connection) {
      this.connection = connection;
    }

    @Override
    public ServerState probe(Duration timeout) throws NodeException, InterruptedException {
      try {
        connection.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.toMillis()));
        return probe.read(connection);
      } catch (SQLException failure) {
        throw translateFailure(failure);
      }
    }

    @Override
    public void awaitDisconnect(Duration timeout) throws NodeException, InterruptedException {
      try {
        connection.unwrap(PGConnection.class).getNotifications(Math.toIntExact(timeout.toMillis()));
      } catch (SQLException failure) {
        throw translateFailure(failure);
      }
      throwIfInterrupted();
    }

    @Override
    public void close() {
      try {
        connection.close();
      } catch (SQLException closeFailure) {
        // The connection is already closed.
      }
    }
  }
}
