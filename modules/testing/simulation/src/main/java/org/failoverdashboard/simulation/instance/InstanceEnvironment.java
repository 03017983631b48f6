package org.failoverdashboard.simulation.instance;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.simulation.control.ControlStatements;
import org.failoverdashboard.simulation.control.SimulatedControlDatabase;
import org.failoverdashboard.simulation.net.HostNetwork;
import org.failoverdashboard.simulation.postgres.SimulatedServer;

/**
 * The environment of a simulated instance.
 *
 * @param servers all servers by name
 * @param places the region of each instance that declares one
 * @param rejoining turns a former primary into a standby
 * @param ordering whether the run has operator requests to poll for
 * @param readiness the latest checks of every cluster
 * @param sabotage the disabled safety mechanism
 * @param events receives all domain events
 */
public record InstanceEnvironment(
    HostNetwork network,
    Map<String, SimulatedServer> servers,
    Map<String, String> places,
    List<Region> regions,
    SimulatedControlDatabase control,
    ControlStatements statements,
    RejoinAction rejoinAction,
    Effects effects,
    Consumer<DomainEvent> events,
    BooleanSupplier ordering,
    Supplier<Readiness> readiness,
    ClusterSupervisor.DecisionListener decisions,
    DisabledSafeguard sabotage) {

  /** Receives each side effect at the moment that a server applies it. */
  public interface Effects {
    void taken(FailoverStep step, SimulatedServer server);

    void fenced(SimulatedServer server);
  }
}
