package org.failoverdashboard.simulation.world;

import java.time.Duration;
import java.util.function.Consumer;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.simulation.kernel.Scheduler;
import org.failoverdashboard.simulation.postgres.SimulatedServer;

/** Simulates the rejoin command, which rebuilds a former primary from a base backup. */
record SimulatedRejoinCommand(SimulationRun simulationRun) implements RejoinAction {
  private static final Duration REJOIN_DURATION = Duration.ofSeconds(2);

  @Override
  public void begin(Request request, Consumer<Result> callback) {
    SimulatedServer server = simulationRun.server(request.node().name());
    Scheduler scheduler = simulationRun.scheduler();
    scheduler.at(scheduler.now(), () -> startRejoin(server, request.primary(), callback));
  }

  private void startRejoin(SimulatedServer server, Node primary, Consumer<Result> callback) {
    if (server.life() == SimulatedServer.Life.DARK || !simulationRun.isRejoinEnabled()) {
      callback.accept(new Result(false, "the host does not answer"));
      return;
    }
    simulationRun.checkerFor(server.name()).onRejoinStarted(server);
    simulationRun.trace().add(server.name(), "gets a new base backup of " + primary.name());
    server.kill();
    simulationRun
        .scheduler()
        .after(
            REJOIN_DURATION,
            () -> finishRejoin(server, simulationRun.server(primary.name()), callback));
  }

  private void finishRejoin(
      SimulatedServer server, SimulatedServer primary, Consumer<Result> callback) {
    boolean canRejoin =
        primary.takesWrites()
            && !primary.commits().takeAllConnections()
            && server.life() == SimulatedServer.Life.STOPPED;
    if (canRejoin) {
      server.copyOf(primary);
      simulationRun.checkerFor(server.name()).onRejoined(server);
    }
    callback.accept(
        new Result(canRejoin, canRejoin ? "" : primary.name() + " gives no base backup"));
  }
}
