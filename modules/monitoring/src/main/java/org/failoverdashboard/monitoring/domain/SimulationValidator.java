package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.monitoring.api.simulation.SimulatedFault;
import org.failoverdashboard.monitoring.api.simulation.Simulation;
import org.failoverdashboard.monitoring.api.simulation.SimulationForm;
import org.failoverdashboard.monitoring.api.simulation.SimulationTarget;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Validates a request to simulate a fault, and reports all violations together. */
public final class SimulationValidator {
  public static final long MAX_DURATION_S = 3_600;
  public static final long MAX_LAG_MS = 60_000;

  private static final int LONGEST_REASON = 500;

  /**
   * A validated simulation request.
   *
   * @param lag zero unless the fault is lag
   * @param places never empty; none is marked as real yet
   */
  public record ValidatedSimulation(
      SimulatedFault fault,
      SimulationTarget target,
      Duration lag,
      Duration lasting,
      String reason,
      List<Simulation.Place> places) {
    public ValidatedSimulation {
      places = List.copyOf(places);
    }
  }

  private final List<Violation> wrong = new ArrayList<>();
  private final Inventory inventory;

  private SimulationValidator(Inventory inventory) {
    this.inventory = inventory;
  }

  /**
   * @throws InvalidInputException with all violations
   */
  public static ValidatedSimulation validate(SimulationForm form, Inventory inventory) {
    return new SimulationValidator(inventory).validate(form);
  }

  private ValidatedSimulation validate(SimulationForm form) {
    Optional<SimulatedFault> fault = fault(form.fault());
    Optional<SimulationTarget> target = target(form.target());
    List<Simulation.Place> places = target.map(this::places).orElse(List.of());
    long lag =
        fault.filter(it -> it == SimulatedFault.LAG).isPresent()
            ? number("lag_ms", form.lagMs(), MAX_LAG_MS, "ms")
            : 0;
    long lasting = number("duration_s", form.durationS(), MAX_DURATION_S, "seconds");
    String reason = reason(form.reason());
    if (!wrong.isEmpty() || fault.isEmpty() || target.isEmpty()) {
      throw new InvalidInputException(wrong);
    }
    return new ValidatedSimulation(
        fault.get(),
        target.get(),
        Duration.ofMillis(lag),
        Duration.ofSeconds(lasting),
        reason,
        places);
  }

  private Optional<SimulatedFault> fault(@Nullable String word) {
    Optional<SimulatedFault> fault = Optional.ofNullable(word).flatMap(SimulatedFault::of);
    if (fault.isEmpty()) {
      String known =
          String.join(", ", Stream.of(SimulatedFault.values()).map(SimulatedFault::word).toList());
      wrong.add(new Violation("fault", "must be one of " + known));
    }
    return fault;
  }

  private Optional<SimulationTarget> target(@Nullable String word) {
    Optional<SimulationTarget> target = Optional.ofNullable(word).flatMap(SimulationTarget::of);
    if (target.isEmpty()) {
      wrong.add(
          new Violation(
              "target",
              "must be a node, a link or a region (in the REST API: node:CLUSTER/NODE,"
                  + " link:CLUSTER/NODE/NODE or region:CODE)"));
    }
    return target;
  }

  private long number(String field, @Nullable Long value, long most, String unit) {
    if (value == null || value < 1 || value > most) {
      String range = "must be between 1 and " + most + " " + unit;
      wrong.add(new Violation(field, value == null ? range : range + ", was " + value));
      return 0;
    }
    return value;
  }

  private String reason(@Nullable String text) {
    String reason = text == null ? "" : text.strip();
    if (reason.isEmpty() || reason.length() > LONGEST_REASON) {
      wrong.add(
          new Violation(
              "reason", "is required and can have up to " + LONGEST_REASON + " characters"));
    }
    if (ReasonValidator.cannotBeStored(reason)) {
      wrong.add(ReasonValidator.CONTROL_CHARACTERS);
    }
    return reason;
  }

  private List<Simulation.Place> places(SimulationTarget target) {
    return switch (target) {
      case SimulationTarget.OfNode(String cluster, String node) ->
          isNode(cluster, node)
              ? List.of(new Simulation.Place(cluster, node, null, false))
              : List.of();
      case SimulationTarget.OfLink(String cluster, String node, String peer) ->
          isNode(cluster, node) && isOther(node, peer) && isNode(cluster, peer)
              ? List.of(new Simulation.Place(cluster, node, peer, false))
              : List.of();
      case SimulationTarget.OfRegion(String code) -> inRegion(code);
    };
  }

  private boolean isNode(String cluster, String node) {
    Optional<Cluster> known = inventory.cluster(cluster);
    if (known.isEmpty()) {
      wrong.add(new Violation("target", "refers to an unknown cluster: " + cluster));
      return false;
    }
    if (known.get().node(node).isEmpty()) {
      wrong.add(
          new Violation(
              "target", "refers to an unknown node: " + cluster + " has no node " + node));
      return false;
    }
    return true;
  }

  private boolean isOther(String node, String peer) {
    if (node.equals(peer)) {
      wrong.add(
          new Violation("target", "must be a link between two nodes, was " + node + " twice"));
    }
    return !node.equals(peer);
  }

  private List<Simulation.Place> inRegion(String code) {
    if (inventory.regions().stream().noneMatch(region -> region.code().equals(code))) {
      wrong.add(new Violation("target", "refers to an unknown region: " + code));
      return List.of();
    }
    List<Simulation.Place> places = new ArrayList<>();
    for (Cluster cluster : inventory.clusters()) {
      for (Node node : cluster.nodes()) {
        if (node.region().equals(code)) {
          places.add(new Simulation.Place(cluster.name(), node.name(), null, false));
        }
      }
    }
    if (places.isEmpty()) {
      wrong.add(new Violation("target", "refers to a region without nodes: " + code));
    }
    return places;
  }
}
