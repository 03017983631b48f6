package org.failoverdashboard.failover.api;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.links.FaultLocation;

/**
 * A current network fault that the leader instance has recorded.
 *
 * @param id also the id of its incident, if it has one
 * @param clusters the names of the affected clusters
 * @param age the time since it was recorded
 */
public record RecordedDegradation(
    UUID id, Degradation degradation, List<String> clusters, Duration age) {
  /** The {@code kind} in the first event of its incident. */
  public static final String INCIDENT_KIND = "DEGRADATION";

  public FaultLocation location() {
    return degradation.location();
  }
}
