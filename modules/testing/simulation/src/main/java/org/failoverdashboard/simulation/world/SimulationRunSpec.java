package org.failoverdashboard.simulation.world;

import java.time.Duration;
import java.util.List;

/**
 * The initial configuration of a simulation run.
 *
 * @param instances the number of instances
 * @param delay the one-way network delay
 * @param jitter the maximum additional delay
 */
public record SimulationRunSpec(
    long seed, List<ClusterSpec> clusters, int instances, Duration delay, Duration jitter) {
  public SimulationRunSpec {
    clusters = List.copyOf(clusters);
  }
}
