package org.failoverdashboard.simulation.world;

import java.time.Duration;
import java.util.List;

/**
 * The initial configuration of a simulation run.
 *
 * @param observers the number of instances
 * @param delay the one-way network delay
 * @param jitter the maximum additional delay
 */
public record SimulationRunSpec(
    long seed, List<ClusterSpec> clusters, int observers, Duration delay, Duration jitter) {
  public SimulationRunSpec {
    clusters = List.copyOf(clusters);
  }
}
