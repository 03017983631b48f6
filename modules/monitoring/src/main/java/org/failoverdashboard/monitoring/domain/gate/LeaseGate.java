package org.failoverdashboard.monitoring.domain.gate;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.Backoff;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.gate.GateAssignment;
import org.failoverdashboard.monitoring.api.gate.GateLeaseTimes;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Confirms a primary's WAL in place of its distant standbys, so that commits need not wait for
 * them. Whenever the gate stops, those standbys confirm the commits themselves.
 *
 * <p>Invariant: a confirmed position was received before the lease was found valid, and is within
 * the limit of a distant standby. PostgreSQL remembers the highest confirmed position, so a future
 * one would outlast the lease.
 */
public final class LeaseGate {
  private static final Duration IDLE_INTERVAL = Duration.ofMillis(250);

  /** How often the lease is checked while commits wait for its renewal. */
  private static final Duration LEASE_CHECK_INTERVAL = Duration.ofMillis(10);

  /** Allows a login to a distant standby. */
  private static final Duration FIRST_LEASE_TIMEOUT = Duration.ofSeconds(5);

  private static final Backoff BACKOFF = new Backoff(IDLE_INTERVAL, Duration.ofSeconds(4));

  private final Supplier<ClusterObservations> observations;
  private final Predicate<Node> isNear;
  private final GateConnections connections;
  private final Time time;
  private int failures;

  /**
   * @param isNear whether this instance runs in that primary's failure domain
   */
  public LeaseGate(
      Supplier<ClusterObservations> observations,
      Predicate<Node> isNear,
      GateConnections connections,
      Time time) {
    this.observations = observations;
    this.isNear = isNear;
    this.connections = connections;
    this.time = time;
  }

  /** Acts as the gate whenever the primary lacks one, until the thread is interrupted. */
  public void run() throws InterruptedException {
    while (true) {
      Optional<GateAssignment> assignment = assignment().filter(_ -> isVacant());
      try {
        if (assignment.isPresent()) {
          serve(assignment.get());
        } else {
          time.sleep(IDLE_INTERVAL);
        }
      } catch (NodeException failure) {
        connections.failed(failure);
        time.sleep(BACKOFF.delay(++failures));
      }
    }
  }

  private Optional<GateAssignment> assignment() {
    return GateAssignment.of(observations.get()).filter(it -> isNear.test(it.primary()));
  }

  /** Only saves failed logins. The primary's slot is what excludes a second gate. */
  private boolean isVacant() {
    return observations
        .get()
        .primary()
        .flatMap(NodeObservations::current)
        .filter(state -> state.senders().stream().noneMatch(it -> GatedList.isGate(it.name())))
        .isPresent();
  }

  /** Returns when the assignment has changed. */
  private void serve(GateAssignment assignment) throws NodeException, InterruptedException {
    GateLease lease = new GateLease(assignment.list().limitBytes());
    AtomicBoolean active = new AtomicBoolean(true);
    List<LeaseRenewer> renewers =
        assignment.distantStandbys().stream()
            .map(standby -> new LeaseRenewer(assignment, standby, lease, connections, time))
            .toList();
    Session session = new Session(lease, active, renewers);
    try {
      for (LeaseRenewer renewer : renewers) {
        connections.start(
            "renew-lease-" + assignment.primary().name(),
            () -> renewer.run(() -> remainsActive(active, assignment)));
      }
      // A gate without a lease would only keep the gate of another instance out.
      session.awaitLease(time.nanoTime(), FIRST_LEASE_TIMEOUT);
      if (active.get()) {
        try (GateConnections.WalStream stream = connections.openStream(assignment)) {
          session.confirmWal(stream);
        }
      }
    } finally {
      active.set(false);
    }
  }

  /** The renewers check the assignment, which keeps that work out of the path of a commit. */
  private boolean remainsActive(AtomicBoolean active, GateAssignment assignment) {
    if (!assignment().equals(Optional.of(assignment))) {
      active.set(false);
    }
    return active.get();
  }

  /** The work for one assignment and connection. */
  private final class Session {
    private final GateLease lease;
    private final AtomicBoolean active;
    private final List<LeaseRenewer> renewers;

    Session(GateLease lease, AtomicBoolean active, List<LeaseRenewer> renewers) {
      this.lease = lease;
      this.active = active;
      this.renewers = renewers;
    }

    void awaitLease(long sinceNanos, Duration timeout) throws NodeException, InterruptedException {
      while (active.get() && lease.ceiling(sinceNanos, time.nanoTime()).isEmpty()) {
        if (time.nanoTime() - sinceNanos > timeout.toNanos()) {
          throw noLease();
        }
        time.sleep(LEASE_CHECK_INTERVAL);
      }
    }

    void confirmWal(GateConnections.WalStream stream) throws NodeException, InterruptedException {
      // The server may have restarted since an earlier lease, after a failover saw it stop.
      long connectedNanos = time.nanoTime();
      awaitLease(connectedNanos, GateLeaseTimes.DURATION);
      failures = 0;
      while (active.get()) {
        Lsn received = stream.received();
        Lsn ceiling = lease.ceiling(connectedNanos, time.nanoTime()).orElseThrow(this::noLease);
        if (received.compareTo(ceiling) <= 0) {
          stream.confirm(received);
          stream.receive();
        } else {
          stream.confirm(ceiling);
          time.sleep(LEASE_CHECK_INTERVAL);
        }
      }
    }

    private NodeException noLease() {
      return new NodeException(
          FailureKind.TIMED_OUT,
          renewers.isEmpty()
              ? "the primary lists a standby that is not in the inventory"
              : renewers.stream()
                  .map(LeaseRenewer::describeProblem)
                  .collect(Collectors.joining("; ", "no distant standby grants a lease: ", "")));
    }
  }
}
