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

  private static final int MAX_REASON_LENGTH = 500;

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

  private final List<Violation> violations = new ArrayList<>();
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
    Optional<SimulatedFault> fault = parseFault(form.fault());
    Optional<SimulationTarget> target = parseTarget(form.target());
    List<Simulation.Place> places = target.map(this::resolvePlaces).orElse(List.of());
    long lagMs =
        fault.filter(it -> it == SimulatedFault.LAG).isPresent()
            ? validateRange("lag_ms", form.lagMs(), MAX_LAG_MS, "ms")
            : 0;
    long durationSeconds = validateRange("duration_s", form.durationS(), MAX_DURATION_S, "seconds");
    String reason = validateReason(form.reason());
    if (!violations.isEmpty() || fault.isEmpty() || target.isEmpty()) {
      throw new InvalidInputException(violations);
    }
    return new ValidatedSimulation(
        fault.get(),
        target.get(),
        Duration.ofMillis(lagMs),
        Duration.ofSeconds(durationSeconds),
        reason,
        places);
  }

  private Optional<SimulatedFault> parseFault(@Nullable String name) {
    Optional<SimulatedFault> fault = Optional.ofNullable(name).flatMap(SimulatedFault::of);
    if (fault.isEmpty()) {
      String validNames =
          String.join(", ", Stream.of(SimulatedFault.values()).map(SimulatedFault::word).toList());
      violations.add(new Violation("fault", "must be one of " + validNames));
    }
    return fault;
  }

  private Optional<SimulationTarget> parseTarget(@Nullable String text) {
    Optional<SimulationTarget> target = Optional.ofNullable(text).flatMap(SimulationTarget::of);
    if (target.isEmpty()) {
      violations.add(
          new Violation(
              "target",
              "must be a node, a link or a region (in the REST API: node:CLUSTER/NODE,"
                  + " link:CLUSTER/NODE/NODE or region:CODE)"));
    }
    return target;
  }

  private long validateRange(String field, @Nullable Long value, long max, String unit) {
    if (value == null || value < 1 || value > max) {
      String message = "must be between 1 and " + max + " " + unit;
      violations.add(new Violation(field, value == null ? message : message + ", was " + value));
      return 0;
    }
    return value;
  }

  private String validateReason(@Nullable String text) {
    String reason = text == null ? "" : text.strip();
    if (reason.isEmpty() || reason.length() > MAX_REASON_LENGTH) {
      violations.add(
          new Violation(
              "reason", "is required and can have up to " + MAX_REASON_LENGTH + " characters"));
    }
    if (ReasonValidator.cannotBeStored(reason)) {
      violations.add(ReasonValidator.CONTROL_CHARACTER_VIOLATION);
    }
    return reason;
  }

  private List<Simulation.Place> resolvePlaces(SimulationTarget target) {
    return switch (target) {
      case SimulationTarget.OfNode(String cluster, String node) ->
          checkNodeExists(cluster, node)
              ? List.of(new Simulation.Place(cluster, node, null, false))
              : List.of();
      case SimulationTarget.OfLink(String cluster, String node, String peerName) ->
          checkNodeExists(cluster, node)
                  && checkDistinctNodes(node, peerName)
                  && checkNodeExists(cluster, peerName)
              ? List.of(new Simulation.Place(cluster, node, peerName, false))
              : List.of();
      case SimulationTarget.OfRegion(String regionCode) -> placesInRegion(regionCode);
    };
  }

  private boolean checkNodeExists(String cluster, String node) {
    Optional<Cluster> existingCluster = inventory.cluster(cluster);
    if (existingCluster.isEmpty()) {
      violations.add(new Violation("target", "refers to an unknown cluster: " + cluster));
      return false;
    }
    if (existingCluster.get().node(node).isEmpty()) {
      violations.add(
          new Violation(
              "target", "refers to an unknown node: " + cluster + " has no node " + node));
      return false;
    }
    return true;
  }

  private boolean checkDistinctNodes(String node, String peer) {
    if (node.equals(peer)) {
      violations.add(
          new Violation("target", "must be a link between two nodes, was " + node + " twice"));
    }
    return !node.equals(peer);
  }

  private List<Simulation.Place> placesInRegion(String code) {
    if (inventory.regions().stream().noneMatch(region -> region.code().equals(code))) {
      violations.add(new Violation("target", "refers to an unknown region: " + code));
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
      violations.add(new Violation("target", "refers to a region without nodes: " + code));
    }
    return places;
  }
}
