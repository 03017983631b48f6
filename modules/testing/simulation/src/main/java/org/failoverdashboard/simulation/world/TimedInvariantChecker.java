package org.failoverdashboard.simulation.world;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.failoverdashboard.simulation.records.SimulatedControlDatabase;

/** Checks the invariants that depend on elapsed time rather than on one event. */
final class TimedInvariantChecker {
  /** How long an old primary may take writes that the leader could reach and fence. */
  private static final Duration UNFENCED = Duration.ofSeconds(20);

  private final SimulationRun simulationRun;
  private final Map<String, Long> strayingSince = new LinkedHashMap<>();
  private long nextLook;
  private long seen;

  TimedInvariantChecker(SimulationRun simulationRun) {
    this.simulationRun = simulationRun;
  }

  void look() {
    if (simulationRun.tables().changes() != seen) {
      seen = simulationRun.tables().changes();
      simulationRun.books().forEach(ClusterInvariantChecker::look);
    }
    if (simulationRun.scheduler().now() >= nextLook) {
      nextLook = simulationRun.scheduler().now() + Duration.ofMillis(500).toNanos();
      simulationRun.books().forEach(this::straysAreFenced);
    }
  }

  private void straysAreFenced(ClusterInvariantChecker books) {
    Cluster cluster = simulationRun.recorded(books.spec());
    long now = simulationRun.scheduler().now();
    for (Node node : cluster.nodes()) {
      if (!straysInReach(books, cluster, node)) {
        strayingSince.remove(node.name());
      } else if (now - strayingSince.computeIfAbsent(node.name(), key -> now)
          > UNFENCED.toNanos()) {
        throw new InvariantViolation("fenced", node.name() + " came back and takes writes still");
      }
    }
  }

  private boolean straysInReach(ClusterInvariantChecker books, Cluster cluster, Node node) {
    SimulatedServer server = simulationRun.server(node.name());
    boolean strays =
        server.takesWrites()
            && server != books.head()
            && !node.id().equals(cluster.primary())
            && server.timeline() < books.head().timeline();
    return strays
        && books.head().takesWrites()
        && simulationRun.published(books.spec()) == books.head()
        && !cluster.paused()
        && !node.maintenance()
        && !server.rejecting()
        && simulationRun.control().phase() == SimulatedControlDatabase.Phase.UP
        && simulationRun.machines().stream()
            .anyMatch(instanceHost -> reaches(instanceHost, server, books.head()));
  }

  private boolean reaches(InstanceHost instanceHost, SimulatedServer server, SimulatedServer head) {
    return instanceHost.leading()
        && simulationRun
            .network()
            .openFor(Duration.ofSeconds(5), instanceHost.host(), server.name())
        && simulationRun.network().openFor(Duration.ofSeconds(5), instanceHost.host(), head.name())
        && simulationRun
            .network()
            .openFor(Duration.ofSeconds(5), instanceHost.host(), SimulatedControlDatabase.HOST);
  }
}
