package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** The monitoring operations that the failover module uses. */
public interface MonitoringService {
  /** Returns the latest observations and diagnosis of every monitored cluster. */
  List<ClusterObserved> all();

  /** Returns the latest observations and diagnosis; empty if the cluster is not monitored. */
  Optional<ClusterObserved> cluster(ClusterId id);

  /**
   * See {@link Diagnosis#commitTime}.
   *
   * @param nowNanos the monotonic clock
   */
  default Optional<Duration> commitTime(ClusterId id, long nowNanos) {
    return cluster(id).flatMap(observed -> Diagnosis.commitTime(observed.observations(), nowNanos));
  }

  /** Diagnoses the given observations, which may be hypothetical, at the current time. */
  Diagnosis diagnosisOf(ClusterObservations observations);

  /**
   * Probes the nodes in parallel over their control connections and records the results. Returns
   * when all probes have finished or the timeout has passed.
   */
  void probeNow(ClusterId cluster, Collection<Node> nodes, Duration timeout)
      throws InterruptedException;

  /**
   * Records that the caller has just seen the standby streaming from the given address. This makes
   * it a witness even if the next probe finds it disconnected.
   */
  void recordStreaming(ClusterId cluster, NodeId standby, HostPort from);

  /**
   * Records the result of a test write by the caller.
   *
   * @param check null to clear a result that can no longer be verified
   */
  default void recordWriteCheck(ClusterId cluster, NodeId node, @Nullable WriteCheck check) {}

  /**
   * Sets whether the cluster is managed externally. If so, monitoring changes nothing on its
   * servers, not even {@code wal_receiver_timeout}.
   */
  default void setExternallyManaged(ClusterId cluster, boolean externallyManaged) {}

  /** Sets the recorded former primaries that have not rejoined. */
  default void setFormerPrimaries(ClusterId cluster, Set<NodeId> nodes) {}

  /**
   * Treats the node as the published primary on this instance, although the control database has
   * not recorded it.
   *
   * @param primary null to use the inventory again
   */
  default void setEmergencyPrimary(ClusterId cluster, @Nullable NodeId primary) {}

  /** Sets the recorded failures of the rejoin command. */
  default void setRejoinFailures(ClusterId cluster, List<RejoinFailure> failures) {}

  /** Sets the recorded network faults, by the name of the affected cluster. */
  default void setDegradations(Map<String, Degradation> degradations) {}

  /** Whether a recorded network fault affects the cluster. */
  default boolean isNetworkDegraded(ClusterId cluster) {
    return false;
  }

  /** Returns this instance's name. */
  String instanceName();
}
