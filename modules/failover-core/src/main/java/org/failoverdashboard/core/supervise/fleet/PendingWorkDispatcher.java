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
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/**
 * Reads unfinished failovers, open incidents and pending operations from the control database, and
 * passes them to the supervisors.
 */
public record PendingWorkDispatcher(
    FailoverRepository failoverRepository, Leadership leadership, SnapshotFactory snapshotFactory) {
  /** Receives the unfinished work. */
  public interface WorkReceiver {
    /** A failover is recorded as running. */
    void resume(ClusterId cluster, FailoverClaim claim);

    /** Receives an open incident. */
    void takeOverIncident(ClusterId cluster, RecordedIncident incident);
  }

  /** Reads the unfinished work. Called about once a second. */
  public void read(WorkReceiver receiver) throws FailoverLogException {
    failoverRepository.timeSinceLastFailover().forEach(snapshotFactory::recordLastFailover);
    snapshotFactory.refreshSuspicions();
    long leaseToken = leadership.token();
    // Copy first: a failover that is claimed during the read is missing from its result.
    Set<ClusterId> startedClusters = snapshotFactory.startedFailovers();
    if (!leadership.leading()) {
      snapshotFactory.promoting(failoverRepository.promoting());
      if (!startedClusters.isEmpty()) {
        removeEndedFailovers(startedClusters, failoverRepository.failingOver());
      }
      return;
    }
    snapshotFactory.promoting(Map.of());
    List<FailoverClaim> runningClaims = failoverRepository.running(leaseToken);
    removeEndedFailovers(
        startedClusters,
        runningClaims.stream().map(claim -> claim.topology().cluster().id()).toList());
    for (FailoverClaim claim : runningClaims) {
      receiver.resume(claim.topology().cluster().id(), claim);
    }
    for (RecordedIncident incident : failoverRepository.openIncidents()) {
      receiver.takeOverIncident(incident.cluster(), incident);
    }
    snapshotFactory.markIncidentsRead(leaseToken);
  }

  /** Drops failovers that another instance ended, or whose end was committed without a response. */
  private void removeEndedFailovers(
      Set<ClusterId> startedClusters, Collection<ClusterId> runningClusters) {
    startedClusters.stream()
        .filter(cluster -> !runningClusters.contains(cluster))
        .forEach(snapshotFactory::markFailoverEnded);
  }

  /** Dispatches the pending operations. Called once a second, and after each local request. */
  public void dispatchOperations(BiConsumer<ClusterId, PendingOperation> receiver)
      throws FailoverLogException {
    if (!leadership.leading()) {
      return;
    }
    for (PendingOperation operation : failoverRepository.pendingOperations()) {
      receiver.accept(operation.cluster(), operation);
    }
  }
}
