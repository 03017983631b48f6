package org.failoverdashboard.simulation.world;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.simulation.control.SimulatedControlDatabase;
import org.failoverdashboard.simulation.net.HostNetwork;
import org.failoverdashboard.simulation.postgres.SimulatedServer;

/** Checks the invariants that depend on elapsed time rather than on one event. */
final class TimedInvariantChecker {
  /** How long an old primary may take writes that the leader could reach and fence. */
  private static final Duration MAX_UNFENCED_DURATION = Duration.ofSeconds(20);

  private final SimulationRun simulationRun;
  private final Map<String, Long> strayPrimarySince = new LinkedHashMap<>();
  private long nextCheckNanos;
  private long lastChangeCount;

  TimedInvariantChecker(SimulationRun simulationRun) {
    this.simulationRun = simulationRun;
  }

  void check() {
    if (simulationRun.tables().changes() != lastChangeCount) {
      lastChangeCount = simulationRun.tables().changes();
      simulationRun.checkers().forEach(ClusterInvariantChecker::check);
    }
    if (simulationRun.scheduler().now() >= nextCheckNanos) {
      nextCheckNanos = simulationRun.scheduler().now() + Duration.ofMillis(500).toNanos();
      simulationRun.checkers().forEach(this::checkStrayPrimariesFenced);
    }
  }

  private void checkStrayPrimariesFenced(ClusterInvariantChecker checker) {
    Cluster cluster = simulationRun.recorded(checker.spec());
    long now = simulationRun.scheduler().now();
    for (Node node : cluster.nodes()) {
      if (!isReachableStrayPrimary(checker, cluster, node)) {
        strayPrimarySince.remove(node.name());
      } else if (now - strayPrimarySince.computeIfAbsent(node.name(), key -> now)
          > MAX_UNFENCED_DURATION.toNanos()) {
        throw new InvariantViolation("fenced", node.name() + " returned and still accepts writes");
      }
    }
  }

  private boolean isReachableStrayPrimary(
      ClusterInvariantChecker checker, Cluster cluster, Node node) {
    SimulatedServer server = simulationRun.server(node.name());
    boolean isStrayPrimary =
        server.takesWrites()
            && server != checker.lastPromoted()
            && !node.id().equals(cluster.primary())
            && server.timeline() < checker.lastPromoted().timeline();
    return isStrayPrimary
        && checker.lastPromoted().takesWrites()
        && simulationRun.published(checker.spec()) == checker.lastPromoted()
        && !cluster.paused()
        && !node.maintenance()
        && !server.rejecting()
        && simulationRun.control().phase() == SimulatedControlDatabase.Phase.UP
        && simulationRun.machines().stream()
            .anyMatch(instanceHost -> canReach(instanceHost, server, checker.lastPromoted()));
  }

  private boolean canReach(
      InstanceHost instanceHost, SimulatedServer server, SimulatedServer primary) {
    HostNetwork network = simulationRun.network();
    return instanceHost.leading()
        && Stream.of(server.name(), primary.name(), SimulatedControlDatabase.HOST)
            .allMatch(host -> network.openFor(Duration.ofSeconds(5), instanceHost.host(), host));
  }
}
