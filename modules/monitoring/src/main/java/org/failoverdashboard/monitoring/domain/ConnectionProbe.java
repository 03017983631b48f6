package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Checks periodically that a responding node accepts new connections. Established sessions keep
 * working under a hung postmaster and during a smart shutdown, so {@link NodeMonitor} notices
 * neither.
 *
 * <p>The latest connection stays open and idle to collect {@link ExitEvidence}. When a process is
 * killed with a query unread, its kernel sends a reset, which proves nothing. An idle session is
 * always closed in an orderly way, even if the server hung first.
 */
public final class ConnectionProbe {
  private static final Duration PRIMARY_INTERVAL = Duration.ofSeconds(5);
  private static final Duration STANDBY_INTERVAL = Duration.ofSeconds(15);

  private final NodeId node;
  private final NodeMonitor.Server server;
  private final ClusterMonitor monitor;
  private final ExitEvidence evidence;
  private final Runnable onShutdown;
  private final Time time;
  private NodeMonitor.@Nullable Session idleSession;
  private boolean lastAttemptFailed;

  /**
   * @param onShutdown called when the server is shutting down and waits for its sessions to end
   */
  public ConnectionProbe(
      NodeId node,
      NodeMonitor.Server server,
      ClusterMonitor monitor,
      ExitEvidence evidence,
      Runnable onShutdown,
      Time time) {
    this.node = node;
    this.server = server;
    this.monitor = monitor;
    this.evidence = evidence;
    this.onShutdown = onShutdown;
    this.time = time;
  }

  /** Runs until the thread is interrupted. */
  public void run() throws InterruptedException {
    try {
      while (true) {
        NodeObservations observations = respondingNode().orElse(null);
        if (observations == null) {
          lastAttemptFailed = false;
          closeIfShuttingDown();
          pause(probeInterval());
        } else {
          connect(observations);
          pause(observations.acceptsWrites() ? PRIMARY_INTERVAL : STANDBY_INTERVAL);
        }
      }
    } finally {
      closeIdleSession();
    }
  }

  private void connect(NodeObservations before) throws InterruptedException {
    try {
      NodeMonitor.Session newSession = server.open();
      closeIdleSession();
      idleSession = newSession;
      lastAttemptFailed = false;
      monitor.recordConnectResult(node, null);
      if (monitor.observations().nodes().size() == 1) {
        // Without a standby there is no failover that needs the evidence.
        closeIdleSession();
      }
    } catch (NodeException failure) {
      onFailure(failure, before);
    }
  }

  private void onFailure(NodeException failure, NodeObservations before) {
    if (failure.kind().mayBeShutdown()) {
      onShutdown.run();
      closeIdleSession();
      return;
    }
    // An attempt that overlapped an outage says nothing about the server as it is now.
    boolean failureRelevant =
        failure.kind() != FailureKind.NO_PASSWORD
            && respondingNode()
                .filter(now -> Objects.equals(now.comeback(), before.comeback()))
                .isPresent();
    if (failureRelevant && lastAttemptFailed) {
      monitor.recordConnectResult(node, new ProbeResult.Failed(failure.kind(), failure.detail()));
    }
    lastAttemptFailed = failureRelevant;
  }

  private void pause(Duration duration) throws InterruptedException {
    NodeMonitor.Session session = idleSession;
    if (session == null) {
      time.sleep(duration);
      return;
    }
    try {
      session.awaitDisconnect(duration);
    } catch (NodeException disconnect) {
      evidence.recordSessionEnd(disconnect.exit(), time.nanoTime());
      closeIdleSession();
      time.sleep(probeInterval());
    }
  }

  private void closeIfShuttingDown() {
    if (monitor
        .observations()
        .node(node)
        .flatMap(NodeObservations::failure)
        .filter(it -> it.kind().mayBeShutdown())
        .isPresent()) {
      closeIdleSession();
    }
  }

  private void closeIdleSession() {
    if (idleSession != null) {
      idleSession.close();
      idleSession = null;
    }
  }

  private Optional<NodeObservations> respondingNode() {
    return monitor
        .observations()
        .node(node)
        .filter(observations -> observations.current().isPresent());
  }

  private Duration probeInterval() {
    return monitor.observations().cluster().policy().probeInterval();
  }
}
