package org.failoverdashboard.web.live.status;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.monitoring.api.simulation.SimulatedFault;
import org.failoverdashboard.monitoring.api.simulation.Simulation;
import org.jspecify.annotations.Nullable;

/**
 * The REST and WebSocket representation of a running simulation.
 *
 * @param fault {@code lag}, {@code outage}, {@code silence}, {@code flapping} or {@code partition}
 * @param target {@code node:CLUSTER/NODE}, {@code link:CLUSTER/NODE/NODE} or {@code region:CODE}
 * @param lagMs null for other faults
 * @param places the affected nodes; {@code real} if the fault is injected in a lab
 * @param summary a description
 */
public record SimulationItem(
    UUID id,
    String fault,
    String target,
    @Nullable Long lagMs,
    Instant startedAt,
    Instant endsAt,
    Actor by,
    String reason,
    boolean real,
    List<Simulation.Place> places,
    String summary) {
  public SimulationItem {
    places = List.copyOf(places);
  }

  /** This simulation as far as it touches visible clusters; empty where that is nothing. */
  public Optional<SimulationItem> seenBy(VisibleClusters visibleClusters) {
    List<Simulation.Place> visiblePlaces =
        places.stream().filter(place -> visibleClusters.sees(place.cluster())).toList();
    return visiblePlaces.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new SimulationItem(
                id,
                fault,
                target,
                lagMs,
                startedAt,
                endsAt,
                by,
                reason,
                real,
                visiblePlaces,
                summary));
  }

  public static SimulationItem of(Simulation it) {
    return new SimulationItem(
        it.id(),
        it.fault().word(),
        it.target().word(),
        it.fault() == SimulatedFault.LAG ? it.lag().toMillis() : null,
        it.startedAt(),
        it.endsAt(),
        it.by(),
        it.reason(),
        it.real(),
        it.places(),
        it.words() + "; " + it.manner());
  }
}
