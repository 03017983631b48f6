package org.failoverdashboard.monitoring.api.links;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** The health of the network, from the probes of all instances. Only the history needs I/O. */
public interface LinkHealth {
  Duration HISTORY_RETENTION = Duration.ofDays(7);

  /** Returns each measured pair of regions, sorted. */
  List<RegionLink> links();

  /**
   * Returns the samples of each pair of regions, oldest first.
   *
   * @param step the period of one sample, in whole minutes
   * @throws org.failoverdashboard.common.ControlDatabaseException if the control database is
   *     unavailable
   */
  Map<List<String>, List<LinkSample>> history(Instant from, Duration step);

  /**
   * Locates the current faults.
   *
   * @param reported the locations that have been reported; they stay faulty while they are unstable
   */
  List<NetworkFault> faults(Set<FaultLocation> reported);

  /** Explains why {@link #faults} no longer lists a location. Its absence alone is no recovery. */
  RecoveryStatus recoveryStatus(FaultLocation location);

  /**
   * Whether a switchover from the degraded region to this node is recommended: its cluster's
   * commits are slow, and the node and the standbys that it would wait for are measured as healthy.
   */
  boolean isHealthyDestination(FaultLocation node, String degradedRegion);

  /** Returns the 75th percentile of the primary's commit latency during the last 40 seconds. */
  Optional<Duration> commitLatency(ClusterId cluster);
}
