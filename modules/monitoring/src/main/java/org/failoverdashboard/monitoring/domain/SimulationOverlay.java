package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.simulation.SimulatedFault;
import org.failoverdashboard.monitoring.api.simulation.Simulation;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LagAnalysis;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;

/**
 * Applies simulated faults to a cluster view. Faults that are really injected are only labeled,
 * because monitoring observes their effects. Other faults change how the node is displayed.
 *
 * <p>Invariant: the diagnosis, the primary and the term stay as observed.
 */
public final class SimulationOverlay {
  private static final Duration FLAP_INTERVAL = Duration.ofSeconds(2);

  private SimulationOverlay() {}

  public static ClusterView apply(
      ClusterView observedView, List<Simulation> simulations, Instant now) {
    ClusterView view = observedView;
    for (Simulation simulation : simulations) {
      for (Simulation.Place place : simulation.places()) {
        if (place.cluster().equals(view.name())) {
          view = applySimulation(view, simulation, place, now);
          if (simulation.fault() == SimulatedFault.DEGRADATION
              && !place.real()
              && view.degradation() == null) {
            view =
                view.with(
                    new Degradation(
                        FaultLocation.UNKNOWN,
                        "Simulated " + simulation.words() + ".",
                        "Commits are not affected.",
                        "No action is needed."));
          }
        }
      }
    }
    return view;
  }

  private static ClusterView applySimulation(
      ClusterView view, Simulation simulation, Simulation.Place place, Instant now) {
    return view.with(
        view.nodes().stream()
            .map(node ->
                isAffected(view, node, place)
                    ? applyFault(view, node, simulation, place, now)
                    : node)
            .toList());
  }

  /**
   * A link fault is shown on the receiving node, or between two standbys on the first one named.
   */
  private static boolean isAffected(ClusterView view, NodeView node, Simulation.Place place) {
    boolean nameMatches = node.name().equals(place.node());
    if (place.peer() == null) {
      return nameMatches;
    }
    boolean primary = node.id().equals(view.primary());
    boolean fromPrimary =
        view.nodes().stream()
            .anyMatch(it -> it.id().equals(view.primary()) && it.name().equals(place.node()));
    return fromPrimary ? node.name().equals(place.peer()) : nameMatches && !primary;
  }

  private static NodeView applyFault(
      ClusterView view, NodeView node, Simulation simulation, Simulation.Place place, Instant now) {
    if (place.real()) {
      return withSimulatedState(node, node.state(), node.detail(), node.lagTime(), simulation);
    }
    String detail = "simulated " + simulation.fault().word() + "; observed: " + node.detail();
    boolean primary = node.id().equals(view.primary());
    return switch (simulation.fault()) {
      case LAG -> applyLag(node, simulation, detail, primary);
      case OUTAGE -> applyOutage(node, place, NodeState.DOWN, detail, simulation);
      case SILENCE -> applyOutage(node, place, NodeState.UNREACHABLE, detail, simulation);
      case FLAPPING ->
          isFlapUp(simulation, now)
              ? withSimulatedState(node, node.state(), detail, node.lagTime(), simulation)
              : applyOutage(node, place, NodeState.DOWN, detail, simulation);
      case DEGRADATION ->
          withSimulatedState(node, node.state(), detail, node.lagTime(), simulation);
      case PARTITION ->
          withSimulatedState(
              node, primary ? node.state() : NodeState.DISCONNECTED, detail, null, simulation);
    };
  }

  private static NodeView applyLag(
      NodeView node, Simulation simulation, String detail, boolean primary) {
    if (primary) {
      return withSimulatedState(node, node.state(), detail, null, simulation);
    }
    Duration lag = simulation.lag();
    Duration totalLag = node.lagTime() == null ? lag : node.lagTime().plus(lag);
    return withSimulatedState(node, NodeState.LAGGING, detail, totalLag, simulation);
  }

  /** A standby whose link is down still responds, but receives no WAL. */
  private static NodeView applyOutage(
      NodeView node,
      Simulation.Place place,
      NodeState state,
      String detail,
      Simulation simulation) {
    NodeState displayedState = place.peer() == null ? state : NodeState.DISCONNECTED;
    return withSimulatedState(node, displayedState, detail, null, simulation);
  }

  private static boolean isFlapUp(Simulation simulation, Instant now) {
    return Duration.between(simulation.startedAt(), now).dividedBy(FLAP_INTERVAL) % 2 == 1;
  }

  private static NodeView withSimulatedState(
      NodeView node,
      NodeState state,
      String detail,
      @Nullable Duration lagTime,
      Simulation simulation) {
    SimulatedFault fault = simulation.fault();
    boolean streaming = state == node.state() || state == NodeState.LAGGING;
    LagAnalysis analysis = streaming ? node.lagAnalysis() : null;
    return node.copyWith(
        state, detail, lagTime, node.since(), fault, analysis, node.walBytesPerSecond());
  }
}
