package org.failoverdashboard.monitoring.api.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.text.UnitFormat;
import org.jspecify.annotations.Nullable;

/**
 * A running fault simulation. On lab nodes the fault is injected into the network. On other nodes
 * it is only displayed and affects no decision.
 *
 * @param lag zero unless the fault is lag
 * @param places the nodes or links that the target covered at the start; never empty
 */
public record Simulation(
    UUID id,
    SimulatedFault fault,
    SimulationTarget target,
    Duration lag,
    Instant startedAt,
    Instant endsAt,
    Actor by,
    String reason,
    List<Place> places) {

  /**
   * An affected node or link.
   *
   * @param peer the other end of the link; null for the node itself
   * @param real whether the fault is injected into the lab network
   */
  public record Place(String cluster, String node, @Nullable String peer, boolean real) {}

  public Simulation {
    places = List.copyOf(places);
  }

  public boolean real() {
    return places.stream().anyMatch(Place::real);
  }

  /** Whether any part of the fault is only displayed. */
  public boolean shownOnly() {
    return !places.stream().allMatch(Place::real);
  }

  /** {@code lag of 2 s on node orders-1 of orders}. */
  public String words() {
    String lagSuffix = fault == SimulatedFault.LAG ? " of " + UnitFormat.time(lag) : "";
    return fault.word() + lagSuffix + " on " + target.words();
  }

  /** Returns a clause that says whether the fault is injected or only displayed. */
  public String manner() {
    if (!real()) {
      return "it is only displayed and triggers no action";
    }
    return shownOnly()
        ? "it is injected into the lab network, and only displayed for the other nodes"
        : "it is injected into the lab network";
  }
}
