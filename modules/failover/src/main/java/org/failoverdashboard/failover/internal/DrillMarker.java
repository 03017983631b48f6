package org.failoverdashboard.failover.internal;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.monitoring.api.simulation.SimulatedFault;
import org.failoverdashboard.monitoring.api.simulation.Simulation;

/**
 * Marks an incident as a drill if a simulated fault on the lab network caused it.
 *
 * <p>Only the event changes. The supervisor does not know about simulations, so it handles a drill
 * like any incident.
 *
 * @param next takes all events, those that begin a drill marked
 */
record DrillMarker(Supplier<List<Simulation>> runningSimulations, Consumer<DomainEvent> next)
    implements Consumer<DomainEvent> {
  private static final String INCIDENT_START_EVENT = "incident.suspected";

  /** The faults that make a primary appear down. */
  private static final Set<SimulatedFault> CAUSING_FAULTS =
      EnumSet.of(SimulatedFault.OUTAGE, SimulatedFault.SILENCE, SimulatedFault.FLAPPING);

  @Override
  public void accept(DomainEvent event) {
    next.accept(findCause(event).map(simulation -> markAsDrill(event, simulation)).orElse(event));
  }

  private Optional<Simulation> findCause(DomainEvent event) {
    if (!event.type().equals(INCIDENT_START_EVENT)
        && !event.type().equals(IncidentPhase.RELAPSE_TYPE)) {
      return Optional.empty();
    }
    return runningSimulations.get().stream()
        .filter(simulation -> CAUSING_FAULTS.contains(simulation.fault()))
        .filter(simulation ->
            simulation.places().stream().anyMatch(place -> targetsPrimary(place, event)))
        .findFirst();
  }

  private static boolean targetsPrimary(Simulation.Place place, DomainEvent event) {
    return place.real()
        && place.peer() == null
        && DomainEvent.clusterStream(place.cluster()).equals(event.stream())
        && place.node().equals(event.payload().get("primary"));
  }

  private static DomainEvent markAsDrill(DomainEvent event, Simulation simulation) {
    Map<String, Object> payload = new HashMap<>(event.payload());
    payload.put("kind", "DRILL");
    payload.put("simulation", simulation.id().toString());
    return new DomainEvent(
        event.id(),
        event.stream(),
        event.type(),
        event.at(),
        event.actor(),
        event.incident(),
        "%s (simulated: %s, by %s)"
            .formatted(event.reason(), simulation.words(), simulation.by().name()),
        payload);
  }
}
