package org.failoverdashboard.monitoring.domain.gate;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.gate.GateAssignment;
import org.failoverdashboard.monitoring.api.gate.GateLeaseTimes;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.NodeMonitor;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Renews a lease by asking one distant standby itself. The primary cannot be asked, because it
 * lists an unreachable standby until {@code wal_sender_timeout}.
 */
final class LeaseRenewer {
  private static final Duration RECONNECT_DELAY = Duration.ofMillis(500);

  private final GateAssignment assignment;
  private final Node standby;
  private final GateLease lease;
  private final GateConnections connections;
  private final Time time;
  private volatile String problem = "has not responded";

  LeaseRenewer(
      GateAssignment assignment,
      Node standby,
      GateLease lease,
      GateConnections connections,
      Time time) {
    this.assignment = assignment;
    this.standby = standby;
    this.lease = lease;
    this.connections = connections;
    this.time = time;
  }

  void run(BooleanSupplier needed) throws InterruptedException {
    while (needed.getAsBoolean()) {
      try (NodeMonitor.Session session = connections.openSession(standby)) {
        while (needed.getAsBoolean()) {
          renew(session);
        }
      } catch (NodeException failure) {
        problem = "cannot be queried: " + failure.detail();
        time.sleep(RECONNECT_DELAY);
      }
    }
  }

  private void renew(NodeMonitor.Session session) throws NodeException, InterruptedException {
    long askedNanos = time.nanoTime();
    ServerState state = session.probe(GateLeaseTimes.DURATION);
    String refusal = assignment.whyNoLease(state).orElse(null);
    if (refusal == null) {
      lease.grant(standby.name(), askedNanos, state.position());
    }
    problem = refusal == null ? "does not respond in time" : refusal;
    Duration pause = GateLeaseTimes.RENEWAL_INTERVAL.minusNanos(time.nanoTime() - askedNanos);
    if (pause.isPositive()) {
      time.sleep(pause);
    }
  }

  /** Explains why this standby has not renewed the lease. */
  String describeProblem() {
    return standby.name() + " " + problem;
  }
}
