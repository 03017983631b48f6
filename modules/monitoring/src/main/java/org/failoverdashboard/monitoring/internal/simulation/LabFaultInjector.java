package org.failoverdashboard.monitoring.internal.simulation;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.simulation.SimulatedFault;
import org.failoverdashboard.monitoring.api.simulation.Simulation;
import org.failoverdashboard.monitoring.api.simulation.Simulation.Place;
import org.failoverdashboard.monitoring.api.simulation.SimulationTarget;
import org.failoverdashboard.monitoring.internal.simulation.LabControlClient.LabRefusedException;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Injects simulated faults into the lab's network, if there is a lab.
 *
 * <p>Invariant: a node belongs to the lab only if the lab reports its inventory address. A matching
 * cluster name is not enough.
 */
final class LabFaultInjector {
  private static final Duration ADDRESS_CACHE_TTL = Duration.ofSeconds(5);

  /** The cached node addresses of the lab. */
  private record Known(Map<String, String> nodeByAddress, long atNanos) {}

  private final @Nullable LabControlClient line;
  private final Inventory inventory;
  private final Time time;
  private volatile @Nullable Known known;

  /**
   * @param line null where there is no lab
   */
  LabFaultInjector(@Nullable LabControlClient line, Inventory inventory, Time time) {
    this.line = line;
    this.inventory = inventory;
    this.time = time;
  }

  boolean isLabNode(String cluster, String node) {
    return labName(cluster, node).isPresent();
  }

  /** Returns the places, with those in the lab marked as real. */
  List<Place> markLabPlaces(List<Place> places) {
    return places.stream()
        .map(it ->
            new Place(
                it.cluster(),
                it.node(),
                it.peer(),
                isLabNode(it.cluster(), it.node())
                    && (it.peer() == null || isLabNode(it.cluster(), it.peer()))))
        .toList();
  }

  /**
   * @throws LabRefusedException if a fault could not be injected; earlier ones stay active
   */
  void injectFaults(Simulation simulation, Duration duration) throws LabRefusedException {
    for (Place place : simulation.places()) {
      if (line != null && place.real()) {
        line.sendCommand("simulate", parameters(simulation, place, duration));
      }
    }
  }

  /** Removes the faults. They also expire in the lab, so a failure here is harmless. */
  void removeFaults(Simulation simulation) throws LabRefusedException {
    for (Place place : simulation.places()) {
      if (line != null && place.real()) {
        line.sendCommand("end", Map.of("id", faultId(simulation, place)));
      }
    }
  }

  private Map<String, String> parameters(Simulation simulation, Place place, Duration duration)
      throws LabRefusedException {
    String[] labNameParts =
        labName(place.cluster(), place.node())
            .orElseThrow(() -> new LabRefusedException("The lab has no node " + place.node() + "."))
            .split("/", 2);
    Map<String, String> parameters = new HashMap<>();
    parameters.put("id", faultId(simulation, place));
    parameters.put("fault", simulation.fault().word());
    parameters.put("cluster", labNameParts[0]);
    parameters.put("node", labNameParts[1]);
    parameters.put("for_ms", String.valueOf(duration.toMillis()));
    if (simulation.fault() == SimulatedFault.LAG) {
      parameters.put("lag_ms", String.valueOf(simulation.lag().toMillis()));
    }
    if (place.peer() != null) {
      labName(place.cluster(), place.peer())
          .ifPresent(peer -> parameters.put("peer", peer.substring(peer.indexOf('/') + 1)));
    }
    if (simulation.target() instanceof SimulationTarget.OfRegion(String code)) {
      parameters.put("outside", code);
    }
    return parameters;
  }

  private static String faultId(Simulation simulation, Place place) {
    return simulation.id() + "." + place.cluster() + "." + place.node();
  }

  private Optional<String> labName(String cluster, String node) {
    Map<String, String> labNodes = nodeByAddress();
    return labNodes.isEmpty()
        ? Optional.empty()
        : inventory
            .cluster(cluster)
            .flatMap(it -> it.node(node))
            .map(Node::address)
            .map(address -> labNodes.get(address.toString()));
  }

  private Map<String, String> nodeByAddress() {
    Known last = known;
    long now = time.nanoTime();
    if (last != null && now - last.atNanos() < ADDRESS_CACHE_TTL.toNanos()) {
      return last.nodeByAddress();
    }
    Map<String, String> nodes = new HashMap<>();
    try {
      if (line != null) {
        line.addresses().forEach((name, address) -> nodes.put(address, name));
      }
    } catch (LabRefusedException labUnavailable) {
      // No fault can be injected while the lab is down.
      nodes.clear();
    }
    known = new Known(Map.copyOf(nodes), now);
    return nodes;
  }
}
