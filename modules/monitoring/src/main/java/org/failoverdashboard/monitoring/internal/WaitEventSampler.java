package org.failoverdashboard.monitoring.internal;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.domain.ClusterMonitor;
import org.failoverdashboard.monitoring.domain.lag.WaitSample;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Samples the wait events of lagging standbys.
 *
 * <p>Invariant: it has at most one connection to a standby, and only during lag. It does not use
 * the control connection, where a failover would have to wait for its queries.
 */
final class WaitEventSampler {
  private static final Logger LOG = System.getLogger(WaitEventSampler.class.getName());
  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(500);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(15);

  /** Beyond {@code max_standby_streaming_delay}, a standby cancels even the shortest queries. */
  private static final String RECOVERY_CONFLICT_SQLSTATE = "40001";

  private final NodeConnector connector;
  private final ConnectLimiter limiter;
  private final BiFunction<String, Runnable, Thread> threads;
  private final Time time;
  private final Map<NodeId, Thread> samplerThreads = new ConcurrentHashMap<>();

  /**
   * @param threads starts a thread of that name
   */
  WaitEventSampler(
      NodeConnector connector,
      ConnectLimiter limiter,
      BiFunction<String, Runnable, Thread> threads,
      Time time) {
    this.connector = connector;
    this.limiter = limiter;
    this.threads = threads;
    this.time = time;
  }

  /** Returns immediately. */
  void startIfNeeded(ClusterMonitor monitor, Node node) {
    if (monitor.needsWaitSamples(node.id())) {
      samplerThreads.computeIfAbsent(
          node.id(), _ -> threads.apply("lag-" + node.name(), () -> runSampler(monitor, node)));
    }
  }

  void stop(NodeId node) {
    Thread thread = samplerThreads.get(node);
    if (thread != null) {
      thread.interrupt();
    }
  }

  private void runSampler(ClusterMonitor monitor, Node node) {
    try {
      time.sleep(sampleWaitEvents(monitor, node) ? SAMPLE_INTERVAL : RETRY_DELAY);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      samplerThreads.remove(node.id());
    }
  }

  /** Returns whether sampling may start again without a long pause. */
  private boolean sampleWaitEvents(ClusterMonitor monitor, Node node) throws InterruptedException {
    if (!limiter.tryAcquire()) {
      return false;
    }
    try (Connection connection = openAndReleasePermit(node)) {
      // Ends a query that waits for a catalog lock, so that no abandoned session remains.
      Sql.execute(connection, "set statement_timeout = '2s'");
      while (monitor.needsWaitSamples(node.id())) {
        WaitSample sample = WaitEventQueries.read(connection);
        if (sample == null) {
          return false;
        }
        monitor.addWaitSample(node.id(), sample);
        time.sleep(SAMPLE_INTERVAL);
      }
      return true;
    } catch (SQLException failure) {
      if (RECOVERY_CONFLICT_SQLSTATE.equals(failure.getSQLState())) {
        return true;
      }
      LOG.log(
          Level.INFO,
          "Cannot sample the wait events of {0}: {1}",
          node.name(),
          Sql.errorSummary(failure));
      return false;
    }
  }

  private Connection openAndReleasePermit(Node node) throws SQLException {
    try {
      return connector.openWithLongTimeout(node);
    } finally {
      limiter.release();
    }
  }
}
