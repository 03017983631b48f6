package org.failoverdashboard.web.operations;

import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.PromotionForecast;
import org.failoverdashboard.core.api.PromotionForecast.PromotionMode;
import org.failoverdashboard.failover.api.FailoverPrediction;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.failover.api.RegionLoss;
import org.failoverdashboard.monitoring.api.simulation.FaultSimulationService;
import org.failoverdashboard.monitoring.api.simulation.Simulation;
import org.failoverdashboard.monitoring.api.simulation.SimulationForm;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Runs drills that inject a real fault into a lab primary or region. Detection and failover run as
 * usual; the incident is only marked as a drill.
 */
@SingletonBean
public class LabDrillService {
  /** Long enough for a failover, and short enough to wait for the rejoin. */
  private static final Duration DRILL_DURATION = Duration.ofSeconds(30);

  /** Other faults leave the primary responsive and cause no failover. */
  private static final Set<String> SUPPORTED_FAULTS = Set.of("outage", "silence");

  private final Inventory inventory;
  private final FaultSimulationService simulationService;
  private final PredictionService predictionService;

  @Inject
  public LabDrillService(
      Inventory inventory,
      FaultSimulationService simulationService,
      PredictionService predictionService) {
    this.inventory = inventory;
    this.simulationService = simulationService;
    this.predictionService = predictionService;
  }

  /**
   * Has the primary fail.
   *
   * @throws NotInInventoryException when there is no such cluster
   * @throws InvalidInputException when the form asks for what no drill of a lab can do
   * @throws InventoryConflictException when the cluster may not have one now
   */
  Simulation startDrill(String cluster, OperationForm form, Actor actor) {
    Cluster drillCluster = inventory.requireCluster(cluster);
    Node primary = requirePrimary(drillCluster);
    validateDrill(drillCluster, form);
    return startSimulation(
        form.fault(), "node:" + drillCluster.name() + "/" + primary.name(), form.reason(), actor);
  }

  /**
   * Has every server of a region fail.
   *
   * @throws NotInInventoryException when there is no such region
   * @throws InvalidInputException when the form asks for what no drill of a lab can do
   * @throws InventoryConflictException when the region may not have one now
   */
  Simulation startDrill(String region, RegionMovesResource.DrillForm form, Actor actor) {
    if (inventory.regions().stream().noneMatch(it -> it.code().equals(region))) {
      throw new NotInInventoryException("There is no region " + region + ".");
    }
    requireFault(form.fault());
    inventory.clusters().forEach(cluster -> requireLab(cluster, it -> it.region().equals(region)));
    if (Boolean.TRUE.equals(form.dryRun()) || Boolean.TRUE.equals(form.failureDomain())) {
      throw new InvalidInputException(
          "fault",
          "cannot be combined with dry_run or failure_domain; for a preview, use GET"
              + " /api/v1/regions/"
              + region
              + "/explain");
    }
    refuseIfPresent(refusalReason(region, predictionService.nodesLost(region)));
    return startSimulation(form.fault(), "region:" + region, form.reason(), actor);
  }

  private Optional<String> refusalReason(String region, List<FailoverPrediction> predictions) {
    RegionLoss loss = RegionLoss.of(region, predictions);
    if (loss.losing() == 0) {
      return Optional.of("Region " + region + " has no primary to fail.");
    }
    if (!loss.needAction().isEmpty()) {
      return Optional.of(
          "If %s fails, these clusters need an operator: %s. The page of the region explains why."
              .formatted(region, String.join(", ", loss.needAction())));
    }
    return predictions.stream()
        .filter(FailoverPrediction::losesPrimary)
        .flatMap(prediction -> policyRefusal(prediction.cluster()).stream())
        .findFirst()
        .or(() ->
            predictions.stream()
                .flatMap(prediction -> runningSimulationRefusal(prediction.cluster()).stream())
                .findFirst());
  }

  private Simulation startSimulation(
      @Nullable String fault, String target, @Nullable String reason, Actor actor) {
    return simulationService.start(
        new SimulationForm(fault, target, null, DRILL_DURATION.toSeconds(), reason), actor);
  }

  private static Node requirePrimary(Cluster drillCluster) {
    return Optional.ofNullable(drillCluster.primary())
        .flatMap(drillCluster::node)
        .orElseThrow(() ->
            new InventoryConflictException(
                "", drillCluster.name() + " has no primary that could fail."));
  }

  private void validateDrill(Cluster drillCluster, OperationForm form) {
    requireFault(form.fault());
    requireLab(drillCluster, _ -> true);
    if (form.target() != null || form.override() != null || OperationRequestParser.isDryRun(form)) {
      throw new InvalidInputException(
          "fault",
          "cannot be combined with target, override or dry_run; for a preview, use GET"
              + " /api/v1/clusters/"
              + drillCluster.name()
              + "/explain");
    }
    refuseIfPresent(
        policyRefusal(drillCluster)
            .or(() -> failoverRefusal(drillCluster))
            .or(() -> runningSimulationRefusal(drillCluster)));
  }

  private static void refuseIfPresent(Optional<String> refusal) {
    refusal.ifPresent(reason -> {
      throw new InventoryConflictException("", reason);
    });
  }

  private static void requireFault(@Nullable String fault) {
    if (!SUPPORTED_FAULTS.contains(String.valueOf(fault))) {
      throw new InvalidInputException("fault", "must be outage or silence, was " + fault);
    }
  }

  /** Of the cluster's nodes those that would fail, or are to take over, are the lab's. */
  private void requireLab(Cluster drillCluster, Predicate<Node> affectedNodes) {
    if (!drillCluster.nodes().stream()
        .filter(affectedNodes)
        .allMatch(node -> simulationService.isLab(drillCluster.name(), node.name()))) {
      throw new InvalidInputException(
          "fault",
          "is available only in a lab, and "
              + drillCluster.name()
              + " is not a lab cluster; omit it to run a switchover and a switchback");
    }
  }

  private static Optional<String> policyRefusal(Cluster drillCluster) {
    return drillCluster.policy().drillsAllowed()
        ? Optional.empty()
        : Optional.of(
            "The policy of " + drillCluster.name() + " allows no drills; set drills_allowed.");
  }

  private Optional<String> failoverRefusal(Cluster drillCluster) {
    PromotionForecast forecast =
        predictionService
            .primaryLost(drillCluster.id())
            .map(FailoverPrediction::forecast)
            .orElse(null);
    if (forecast == null) {
      return Optional.of(drillCluster.name() + " is not monitored yet.");
    }
    if (forecast.mode() == PromotionMode.ATTEMPTED) {
      return Optional.of(
          "The failover may fail. " + Objects.requireNonNull(forecast.caveat()).consequence());
    }
    return Optional.of(forecast.decision())
        .filter(it -> it.outcome() != DecisionOutcome.FAIL_OVER)
        .map(it -> "No standby would be promoted: " + it.reason());
  }

  private Optional<String> runningSimulationRefusal(Cluster drillCluster) {
    return simulationService.running().stream().anyMatch(it -> affectsCluster(drillCluster, it))
        ? Optional.of(
            "A simulation is running in " + drillCluster.name() + " already; stop it first.")
        : Optional.empty();
  }

  private static boolean affectsCluster(Cluster drillCluster, Simulation simulation) {
    return simulation.places().stream()
        .anyMatch(place -> place.real() && place.cluster().equals(drillCluster.name()));
  }
}
