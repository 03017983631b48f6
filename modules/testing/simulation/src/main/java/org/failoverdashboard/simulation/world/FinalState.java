package org.failoverdashboard.simulation.world;

import java.util.List;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.simulation.postgres.SimulatedServer;

/** Checks the state of a simulation run after all faults have been cleared. */
public enum FinalState {
  /** The published primary takes writes, and every standby streams from it. */
  HEALTHY,
  /** The published primary takes writes; a standby needs an operator. */
  DEGRADED,
  /** No primary accepts writes, and the reason was reported. */
  LEFT_TO_AN_OPERATOR,
  /** It goes on still. */
  UNSETTLED;

  /** While the world may still settle by itself. */
  public static FinalState of(SimulationRun simulationRun) {
    boolean allHealthy =
        simulationRun.checkers().stream().allMatch(checker -> isHealthy(simulationRun, checker));
    return allHealthy ? HEALTHY : UNSETTLED;
  }

  /**
   * When there was time enough for everything.
   *
   * @throws InvariantViolation when a failover has neither ended nor can, or a node does not stream
   *     again
   */
  public static FinalState afterLong(SimulationRun simulationRun) {
    for (ClusterInvariantChecker checker : simulationRun.checkers()) {
      if (simulationRun.isFailingOver(checker.spec().names().getFirst())) {
        throw new InvariantViolation(
            "ends", "a failover of " + checker.spec().cluster().name() + " does not end");
      }
    }
    simulationRun.checkers().stream()
        .filter(cluster -> isWritable(simulationRun, cluster))
        .forEach(cluster -> requireStreaming(simulationRun, cluster));
    List<ClusterInvariantChecker> unwritableClusters =
        simulationRun.checkers().stream()
            .filter(checker -> !isWritable(simulationRun, checker))
            .toList();
    if (unwritableClusters.isEmpty()) {
      return DEGRADED;
    }
    for (ClusterInvariantChecker checker : unwritableClusters) {
      if (!checker.wasRefusalReported()) {
        throw new InvariantViolation(
            "told",
            checker.spec().cluster().name() + " has no primary, and no reason was reported");
      }
    }
    return LEFT_TO_AN_OPERATOR;
  }

  /** Only a node that may hold the only copy of acknowledged rows waits for an operator. */
  private static void requireStreaming(SimulationRun run, ClusterInvariantChecker cluster) {
    SimulatedServer primary = run.published(cluster.spec());
    boolean allowsLoss = cluster.spec().cluster().policy().maxLossBytes() > 0;
    for (String nodeName : cluster.spec().names()) {
      SimulatedServer server = run.server(nodeName);
      boolean inMaintenance =
          run.recorded(cluster.spec()).node(nodeName).filter(Node::maintenance).isPresent();
      boolean exemptFromStreaming =
          inMaintenance
              || cluster.wasChangedManually()
              || (allowsLoss && run.isLeftToOperator(nodeName));
      if (server != primary
          && !exemptFromStreaming
          && !(server.standby() && server.receiver().streamsFrom(primary))) {
        throw new InvariantViolation(
            "streams-again",
            nodeName + " does not stream from " + primary.name() + " after all faults have ended");
      }
    }
  }

  private static boolean isWritable(SimulationRun simulationRun, ClusterInvariantChecker checker) {
    return simulationRun.published(checker.spec()).takesWrites();
  }

  private static boolean isHealthy(SimulationRun simulationRun, ClusterInvariantChecker checker) {
    SimulatedServer primary = simulationRun.published(checker.spec());
    return primary.takesWrites()
        && !simulationRun.isFailingOver(checker.spec().names().getFirst())
        && checker.spec().names().stream()
            .map(simulationRun::server)
            .filter(server -> server != primary)
            .allMatch(server -> server.standby() && server.receiver().streamsFrom(primary));
  }
}
