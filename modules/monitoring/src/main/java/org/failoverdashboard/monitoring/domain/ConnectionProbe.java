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
  private final ClusterMonitor watch;
  private final ExitEvidence evidence;
  private final Runnable onShutdown;
  private final Time time;
  private NodeMonitor.@Nullable Session idle;
  private boolean lastAttemptFailed;

  /**
   * @param onShutdown called when the server is shutting down and waits for its sessions to end
   */
  public ConnectionProbe(
      NodeId node,
      NodeMonitor.Server server,
      ClusterMonitor watch,
      ExitEvidence evidence,
      Runnable onShutdown,
      Time time) {
    this.node = node;
    this.server = server;
    this.watch = watch;
    this.evidence = evidence;
    this.onShutdown = onShutdown;
    this.time = time;
  }

  /** Runs until the thread is interrupted. */
  public void run() throws InterruptedException {
    try {
      while (true) {
        NodeObservations seen = responding().orElse(null);
        if (seen == null) {
          lastAttemptFailed = false;
          closeIfShuttingDown();
          pause(probeInterval());
        } else {
          connect(seen);
          pause(seen.acceptsWrites() ? PRIMARY_INTERVAL : STANDBY_INTERVAL);
        }
      }
    } finally {
      closeIdle();
    }
  }

  private void connect(NodeObservations before) throws InterruptedException {
    try {
      NodeMonitor.Session fresh = server.open();
      closeIdle();
      idle = fresh;
      lastAttemptFailed = false;
      watch.connectChecked(node, null);
      if (watch.observations().nodes().size() == 1) {
        // Without a standby there is no failover that needs the evidence.
        closeIdle();
      }
    } catch (NodeException failure) {
      onFailure(failure, before);
    }
  }

  private void onFailure(NodeException failure, NodeObservations before) {
    if (failure.kind().mayBeShutdown()) {
      onShutdown.run();
      closeIdle();
      return;
    }
    // An attempt that overlapped an outage says nothing about the server as it is now.
    boolean counts =
        failure.kind() != FailureKind.NO_PASSWORD
            && responding()
                .filter(now -> Objects.equals(now.comeback(), before.comeback()))
                .isPresent();
    if (counts && lastAttemptFailed) {
      watch.connectChecked(node, new ProbeResult.Failed(failure.kind(), failure.detail()));
    }
    lastAttemptFailed = counts;
  }

  private void pause(Duration duration) throws InterruptedException {
    NodeMonitor.Session session = idle;
    if (session == null) {
      time.sleep(duration);
      return;
    }
    try {
      session.awaitDisconnect(duration);
    } catch (NodeException ended) {
      evidence.sessionEnded(ended.exit(), time.nanoTime());
      closeIdle();
      time.sleep(probeInterval());
    }
  }

  private void closeIfShuttingDown() {
    if (watch
        .observations()
        .node(node)
        .flatMap(NodeObservations::failure)
        .filter(it -> it.kind().mayBeShutdown())
        .isPresent()) {
      closeIdle();
    }
  }

  private void closeIdle() {
    if (idle != null) {
      idle.close();
      idle = null;
    }
  }

  private Optional<NodeObservations> responding() {
    return watch.observations().node(node).filter(seen -> seen.current().isPresent());
  }

  private Duration probeInterval() {
    return watch.observations().cluster().policy().probeInterval();
  }
}
