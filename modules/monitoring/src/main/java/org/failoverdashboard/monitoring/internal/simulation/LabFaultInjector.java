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

  private final @Nullable LabControlClient labClient;
  private final Inventory inventory;
  private final Time time;
  private volatile @Nullable Known known;

  /**
   * @param labClient null where there is no lab
   */
  LabFaultInjector(@Nullable LabControlClient labClient, Inventory inventory, Time time) {
    this.labClient = labClient;
    this.inventory = inventory;
    this.time = time;
  }

  boolean isLabNode(String cluster, String node) {
    return labNodeName(cluster, node).isPresent();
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
      if (labClient != null && place.real()) {
        labClient.sendCommand("simulate", faultParameters(simulation, place, duration));
      }
    }
  }

  /** Removes the faults. They also expire in the lab, so a failure here is harmless. */
  void removeFaults(Simulation simulation) throws LabRefusedException {
    for (Place place : simulation.places()) {
      if (labClient != null && place.real()) {
        labClient.sendCommand("end", Map.of("id", faultId(simulation, place)));
      }
    }
  }

  private Map<String, String> faultParameters(Simulation simulation, Place place, Duration duration)
      throws LabRefusedException {
    String[] labNameParts =
        labNodeName(place.cluster(), place.node())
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
      labNodeName(place.cluster(), place.peer())
          .ifPresent(peer -> parameters.put("peer", peer.substring(peer.indexOf('/') + 1)));
    }
    if (simulation.target() instanceof SimulationTarget.OfRegion(String regionCode)) {
      parameters.put("outside", regionCode);
    }
    return parameters;
  }

  private static String faultId(Simulation simulation, Place place) {
    return simulation.id() + "." + place.cluster() + "." + place.node();
  }

  private Optional<String> labNodeName(String cluster, String node) {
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
    Known cachedAddresses = known;
    long now = time.nanoTime();
    if (cachedAddresses != null && now - cachedAddresses.atNanos() < ADDRESS_CACHE_TTL.toNanos()) {
      return cachedAddresses.nodeByAddress();
    }
    Map<String, String> nodesByAddress = new HashMap<>();
    try {
      if (labClient != null) {
        labClient.addresses().forEach((name, address) -> nodesByAddress.put(address, name));
      }
    } catch (LabRefusedException labUnavailable) {
      // No fault can be injected while the lab is down.
      nodesByAddress.clear();
    }
    known = new Known(Map.copyOf(nodesByAddress), now);
    return nodesByAddress;
  }
}
