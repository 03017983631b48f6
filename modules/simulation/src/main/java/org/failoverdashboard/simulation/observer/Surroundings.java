package org.failoverdashboard.simulation.observer;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.failoverdashboard.core.api.Step;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.simulation.net.HostNetwork;
import org.failoverdashboard.simulation.postgres.Server;
import org.failoverdashboard.simulation.records.RecordsServer;
import org.failoverdashboard.simulation.records.Statements;

/**
 * What an observer stands in.
 *
 * @param servers by name, of all clusters
 * @param places the region of each observer's host that says where it stands
 * @param regions of the inventory
 * @param rejoining what runs on the hosts to make an old primary a standby
 * @param ordering whether anybody ever orders anything in that world; whoever need not ask does not
 * @param sabotage the guard of the program that is missing
 * @param events is told of everything that is said to have happened
 */
public record Surroundings(
    HostNetwork network,
    Map<String, Server> servers,
    Map<String, String> places,
    List<Region> regions,
    RecordsServer control,
    Statements statements,
    RejoinAction rejoinAction,
    Effects effects,
    Consumer<DomainEvent> events,
    BooleanSupplier ordering,
    Sabotage sabotage) {

  /** Who is told of every effect in the moment in which a server takes it. */
  public interface Effects {
    void taken(Step step, Server server);

    void fenced(Server server);
  }
}
