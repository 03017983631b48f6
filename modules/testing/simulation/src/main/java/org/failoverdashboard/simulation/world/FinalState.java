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
  /** No primary takes writes, and an operator was told why. */
  LEFT_TO_AN_OPERATOR,
  /** It goes on still. */
  UNSETTLED;

  /** While the world may still settle by itself. */
  public static FinalState of(SimulationRun simulationRun) {
    boolean all = simulationRun.books().stream().allMatch(books -> healthy(simulationRun, books));
    return all ? HEALTHY : UNSETTLED;
  }

  /**
   * When there was time enough for everything.
   *
   * @throws InvariantViolation when a failover has neither ended nor can, or a node does not stream
   *     again
   */
  public static FinalState afterLong(SimulationRun simulationRun) {
    for (ClusterInvariantChecker books : simulationRun.books()) {
      if (simulationRun.statements().running(simulationRun.tables(), books.spec().cluster().id())) {
        throw new InvariantViolation(
            "ends", "a failover of " + books.spec().cluster().name() + " does not end");
      }
    }
    simulationRun.books().stream()
        .filter(cluster -> writing(simulationRun, cluster))
        .forEach(cluster -> requireStreaming(simulationRun, cluster));
    List<ClusterInvariantChecker> without =
        simulationRun.books().stream().filter(books -> !writing(simulationRun, books)).toList();
    if (without.isEmpty()) {
      return DEGRADED;
    }
    for (ClusterInvariantChecker books : without) {
      if (!books.toldOfRefusal()) {
        throw new InvariantViolation(
            "told", books.spec().cluster().name() + " has no primary, and no reason was reported");
      }
    }
    return LEFT_TO_AN_OPERATOR;
  }

  /** Only a node that may hold the only copy of acknowledged rows waits for an operator. */
  private static void requireStreaming(SimulationRun run, ClusterInvariantChecker cluster) {
    SimulatedServer primary = run.published(cluster.spec());
    boolean allowsLoss = cluster.spec().cluster().policy().maxLossBytes() > 0;
    for (String name : cluster.spec().names()) {
      SimulatedServer server = run.server(name);
      boolean inMaintenance =
          run.recorded(cluster.spec()).node(name).filter(Node::maintenance).isPresent();
      boolean excused =
          inMaintenance
              || cluster.wasChangedManually()
              || (allowsLoss && run.isLeftToOperator(name));
      if (server != primary
          && !excused
          && !(server.standby() && server.receiver().streamsFrom(primary))) {
        throw new InvariantViolation(
            "streams-again",
            name + " does not stream from " + primary.name() + " after all faults have ended");
      }
    }
  }

  private static boolean writing(SimulationRun simulationRun, ClusterInvariantChecker books) {
    return simulationRun.published(books.spec()).takesWrites();
  }

  private static boolean healthy(SimulationRun simulationRun, ClusterInvariantChecker books) {
    SimulatedServer primary = simulationRun.published(books.spec());
    return primary.takesWrites()
        && !simulationRun.statements().running(simulationRun.tables(), books.spec().cluster().id())
        && books.spec().names().stream()
            .map(simulationRun::server)
            .filter(server -> server != primary)
            .allMatch(server -> server.standby() && server.receiver().streamsFrom(primary));
  }
}
