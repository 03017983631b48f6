package org.failoverdashboard.core.supervise.fleet;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.FailoverRepository;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/**
 * Reads unfinished failovers, open incidents and pending operations from the control database, and
 * passes them to the supervisors.
 */
public final class PendingWorkDispatcher {
  /** Receives the unfinished work. */
  public interface WorkReceiver {
    /** A failover is recorded as running. */
    void resume(ClusterId cluster, FailoverClaim claim);

    /** Receives an open incident. */
    void takeOverIncident(ClusterId cluster, RecordedIncident incident);
  }

  private final FailoverRepository failoverRepository;
  private final Leadership leadership;
  private final SnapshotFactory snapshotFactory;

  public PendingWorkDispatcher(
      FailoverRepository failoverRepository,
      Leadership leadership,
      SnapshotFactory snapshotFactory) {
    this.failoverRepository = failoverRepository;
    this.leadership = leadership;
    this.snapshotFactory = snapshotFactory;
  }

  /** Reads the unfinished work. Called about once a second. */
  public void read(WorkReceiver supervised) throws FailoverLogException {
    failoverRepository.timeSinceLastFailover().forEach(snapshotFactory::lastFailoverEnded);
    snapshotFactory.refreshSuspicions();
    long token = leadership.token();
    // Copy first: a failover that is claimed during the read is missing from its result.
    Set<ClusterId> begun = snapshotFactory.failoversBegun();
    if (!leadership.leading()) {
      snapshotFactory.promoting(failoverRepository.promoting());
      if (!begun.isEmpty()) {
        forgetEnded(begun, failoverRepository.failingOver());
      }
      return;
    }
    snapshotFactory.promoting(Map.of());
    List<FailoverClaim> running = failoverRepository.running(token);
    forgetEnded(begun, running.stream().map(claim -> claim.electorate().cluster().id()).toList());
    for (FailoverClaim claim : running) {
      supervised.resume(claim.electorate().cluster().id(), claim);
    }
    for (RecordedIncident incident : failoverRepository.openIncidents()) {
      supervised.takeOverIncident(incident.cluster(), incident);
    }
  }

  /** Drops failovers that another instance ended, or whose end was committed without a response. */
  private void forgetEnded(Set<ClusterId> begun, Collection<ClusterId> running) {
    begun.stream()
        .filter(cluster -> !running.contains(cluster))
        .forEach(snapshotFactory::failoverEnded);
  }

  /** Dispatches the pending operations. Called once a second, and after each local request. */
  public void dispatchOperations(BiConsumer<ClusterId, PendingOperation> supervised)
      throws FailoverLogException {
    if (!leadership.leading()) {
      return;
    }
    for (PendingOperation ordered : failoverRepository.pendingOperations()) {
      supervised.accept(ordered.cluster(), ordered);
    }
  }
}
