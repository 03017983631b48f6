package org.failoverdashboard.web.act;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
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
@ApplicationScoped
public class LabDrillService {
  /** Long enough for a failover, and short enough to wait for the rejoin. */
  private static final Duration LASTING = Duration.ofSeconds(30);

  /** Other faults leave the primary responsive and cause no failover. */
  private static final Set<String> FAULTS = Set.of("outage", "silence");

  private Inventory inventory;
  private FaultSimulationService simulationService;
  private PredictionService predictionService;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected LabDrillService() {}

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
  Simulation begin(String cluster, OperationForm form, Actor by) {
    Cluster of =
        inventory
            .cluster(cluster)
            .orElseThrow(
                () -> new NotInInventoryException("There is no cluster called " + cluster + "."));
    Node primary = primary(of);
    check(of, form);
    return start(form.fault(), "node:" + of.name() + "/" + primary.name(), form.reason(), by);
  }

  /**
   * Has every server of a region fail.
   *
   * @throws NotInInventoryException when there is no such region
   * @throws InvalidInputException when the form asks for what no drill of a lab can do
   * @throws InventoryConflictException when the region may not have one now
   */
  Simulation begin(String region, RegionMovesResource.DrillForm form, Actor by) {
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
    refuse(forbidden(region, predictionService.regionLost(region)));
    return start(form.fault(), "region:" + region, form.reason(), by);
  }

  private Optional<String> forbidden(String region, List<FailoverPrediction> touched) {
    RegionLoss loss = RegionLoss.of(region, touched);
    if (loss.losing() == 0) {
      return Optional.of("Region " + region + " has no primary to fail.");
    }
    if (!loss.needSomebody().isEmpty()) {
      return Optional.of(
          "If %s fails, these clusters need an operator: %s. See GET /api/v1/regions/%s/explain."
              .formatted(region, String.join(", ", loss.needSomebody()), region));
    }
    return touched.stream()
        .filter(FailoverPrediction::losesPrimary)
        .flatMap(each -> noDrills(each.cluster()).stream())
        .findFirst()
        .or(() -> touched.stream().flatMap(each -> busy(each.cluster()).stream()).findFirst());
  }

  private Simulation start(
      @Nullable String fault, String target, @Nullable String reason, Actor by) {
    return simulationService.start(
        new SimulationForm(fault, target, null, LASTING.toSeconds(), reason), by);
  }

  private static Node primary(Cluster of) {
    return of.nodes().stream()
        .filter(node -> node.id().equals(of.primary()))
        .findFirst()
        .orElseThrow(() ->
            new InventoryConflictException("", of.name() + " has no primary that could fail."));
  }

  private void check(Cluster of, OperationForm form) {
    requireFault(form.fault());
    requireLab(of, _ -> true);
    if (form.target() != null || form.override() != null || OperationRequestParser.isDryRun(form)) {
      throw new InvalidInputException(
          "fault",
          "cannot be combined with target, override or dry_run; for a preview, use GET"
              + " /api/v1/clusters/"
              + of.name()
              + "/explain");
    }
    refuse(noDrills(of).or(() -> whyNoFailover(of)).or(() -> busy(of)));
  }

  private static void refuse(Optional<String> forbidden) {
    forbidden.ifPresent(why -> {
      throw new InventoryConflictException("", why);
    });
  }

  private static void requireFault(@Nullable String fault) {
    if (!FAULTS.contains(String.valueOf(fault))) {
      throw new InvalidInputException("fault", "must be outage or silence, was " + fault);
    }
  }

  /** Of the cluster's nodes those that would fail, or are to take over, are the lab's. */
  private void requireLab(Cluster of, Predicate<Node> meant) {
    if (!of.nodes().stream()
        .filter(meant)
        .allMatch(node -> simulationService.isLab(of.name(), node.name()))) {
      throw new InvalidInputException(
          "fault",
          "is available only in a lab, and "
              + of.name()
              + " is not a lab cluster; omit it to run a switchover and a switchback");
    }
  }

  private static Optional<String> noDrills(Cluster of) {
    return of.policy().drillsAllowed()
        ? Optional.empty()
        : Optional.of("The policy of " + of.name() + " allows no drills; set drills_allowed.");
  }

  private Optional<String> whyNoFailover(Cluster of) {
    Decision foreseen =
        predictionService.primaryLost(of.id()).map(FailoverPrediction::decision).orElse(null);
    return foreseen != null && foreseen.outcome() == DecisionOutcome.FAIL_OVER
        ? Optional.empty()
        : Optional.of(
            "No standby would be promoted: "
                + (foreseen == null ? of.name() + " is not monitored yet" : foreseen.reason()));
  }

  private Optional<String> busy(Cluster of) {
    return simulationService.running().stream().anyMatch(it -> happensIn(of, it))
        ? Optional.of("A simulation is running in " + of.name() + " already; stop it first.")
        : Optional.empty();
  }

  private static boolean happensIn(Cluster of, Simulation simulation) {
    return simulation.places().stream()
        .anyMatch(place -> place.real() && place.cluster().equals(of.name()));
  }
}
