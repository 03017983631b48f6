package org.failoverdashboard.simulation.world;

import java.time.Duration;
import java.util.function.Consumer;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.simulation.postgres.SimulatedServer;

/** Simulates the rejoin command, which rebuilds a former primary from a base backup. */
final class SimulatedRejoinCommand implements RejoinAction {
  private static final Duration TAKES = Duration.ofSeconds(2);

  private final SimulationRun simulationRun;

  SimulatedRejoinCommand(SimulationRun simulationRun) {
    this.simulationRun = simulationRun;
  }

  @Override
  public void begin(Request request, Consumer<Result> ended) {
    SimulatedServer server = simulationRun.server(request.node().name());
    simulationRun
        .scheduler()
        .at(simulationRun.scheduler().now(), () -> begin(server, request.primary(), ended));
  }

  private void begin(SimulatedServer server, Node primary, Consumer<Result> ended) {
    if (server.life() == SimulatedServer.Life.DARK || !simulationRun.rejoins()) {
      ended.accept(new Result(false, "the host does not answer"));
      return;
    }
    simulationRun.booksOf(server.name()).rejoins(server);
    simulationRun.trace().add(server.name(), "gets a new base backup of " + primary.name());
    server.kill();
    simulationRun
        .scheduler()
        .after(TAKES, () -> finish(server, simulationRun.server(primary.name()), ended));
  }

  private void finish(SimulatedServer server, SimulatedServer primary, Consumer<Result> ended) {
    boolean possible = primary.takesWrites() && server.life() == SimulatedServer.Life.STOPPED;
    if (possible) {
      server.copyOf(primary);
    }
    ended.accept(new Result(possible, possible ? "" : primary.name() + " gives no base backup"));
  }
}
