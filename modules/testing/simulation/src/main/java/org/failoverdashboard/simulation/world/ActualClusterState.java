package org.failoverdashboard.simulation.world;

import java.time.Duration;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.simulation.postgres.SimulatedServer;

/** The actual state of a simulated cluster, regardless of what instances observe. */
record ActualClusterState(SimulationRun simulationRun, ClusterSpec spec) {
  /** Longer than any observation or lease may be old when it is acted on. */
  private static final Duration MIN_STABLE_DURATION = Duration.ofSeconds(8);

  long now() {
    return simulationRun.scheduler().now();
  }

  Cluster recordedCluster() {
    return simulationRun.recorded(spec);
  }

  boolean hasIntent(FailoverStep step, NodeId node) {
    return simulationRun
        .statements()
        .intended(simulationRun.tables(), spec.cluster().id(), step, node);
  }

  /** Counts the failovers of this cluster that are in progress. */
  int countRunningFailovers() {
    return simulationRun.statements().runningOf(simulationRun.tables(), spec.cluster().id());
  }

  /** Whether a failover that replaces this primary is in progress. */
  boolean isBeingReplaced(NodeId primary) {
    return simulationRun.statements().replacing(simulationRun.tables(), primary);
  }

  SimulatedServer server(String name) {
    return simulationRun.server(name);
  }

  /**
   * Returns a standby that has long streamed from that primary without interruption and has been
   * reachable from the instance for as long. Returns an empty string if there is none.
   */
  String findWitness(SimulatedServer primary, String instanceName) {
    String host = instanceName.substring(0, instanceName.indexOf('#'));
    boolean stablyHealthy = isStable(primary) && primary.takesWrites() && !primary.wedged();
    return !stablyHealthy
        ? ""
        : spec.names().stream()
            .map(simulationRun::server)
            .filter(standby -> standby != primary && standby.standby() && isStable(standby))
            .filter(standby -> standby.receiver().streamsFrom(primary))
            .filter(standby ->
                standby.receiver().streamsSince() <= now() - MIN_STABLE_DURATION.toNanos())
            .map(SimulatedServer::name)
            .filter(
                name -> simulationRun.network().openFor(MIN_STABLE_DURATION, name, primary.name()))
            .filter(name -> simulationRun.network().openFor(MIN_STABLE_DURATION, name, host))
            .findFirst()
            .orElse("");
  }

  private boolean isStable(SimulatedServer server) {
    return server.works()
        && !server.rejecting()
        && server.worksSince() <= now() - MIN_STABLE_DURATION.toNanos();
  }
}
