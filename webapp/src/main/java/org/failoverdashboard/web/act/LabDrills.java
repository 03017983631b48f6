package org.failoverdashboard.web.act;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.failover.api.Explanation;
import org.failoverdashboard.failover.api.Explanations;
import org.failoverdashboard.monitoring.api.simulation.Simulation;
import org.failoverdashboard.monitoring.api.simulation.SimulationForm;
import org.failoverdashboard.monitoring.api.simulation.Simulations;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.web.act.ExplainResource.RegionLoss;
import org.jspecify.annotations.Nullable;

/**
 * Drills with a real fault: a lab's primary, or a whole region of it, is cut off for a while, and
 * what follows goes the way of every incident. The program is told of nothing; only the incident is
 * marked.
 */
@ApplicationScoped
public class LabDrills {
  /** Long enough for the failover, and short enough for whoever waits for the rejoin. */
  private static final Duration LASTING = Duration.ofSeconds(30);

  /** Whoever still answers is not failed over. */
  private static final Set<String> FAULTS = Set.of("outage", "silence");

  private Inventory inventory;
  private Simulations simulations;
  private Explanations explanations;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected LabDrills() {}

  @Inject
  public LabDrills(Inventory inventory, Simulations simulations, Explanations explanations) {
    this.inventory = inventory;
    this.simulations = simulations;
    this.explanations = explanations;
  }

  /**
   * Has the primary fail.
   *
   * @throws NotInInventoryException when there is no such cluster
   * @throws InvalidInputException when the form asks for what no drill of a lab can do
   * @throws InventoryConflictException when the cluster may not have one now
   */
  Simulation begin(String cluster, OrderForm form, Actor by) {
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
  Simulation begin(String region, MovesResource.DrillForm form, Actor by) {
    if (inventory.regions().stream().noneMatch(it -> it.code().equals(region))) {
      throw new NotInInventoryException("There is no region " + region + ".");
    }
    requireFault(form.fault());
    inventory.clusters().forEach(cluster -> requireLab(cluster, it -> it.region().equals(region)));
    if (Boolean.TRUE.equals(form.dryRun()) || Boolean.TRUE.equals(form.failureDomain())) {
      throw new InvalidInputException(
          "fault",
          "leaves the rules to decide about one region: send it without dry_run and failure_domain;"
              + " what they would do is told by GET /api/v1/regions/"
              + region
              + "/explain");
    }
    refuse(forbidden(region, explanations.regionLost(region)));
    return start(form.fault(), "region:" + region, form.reason(), by);
  }

  private Optional<String> forbidden(String region, List<Explanation> touched) {
    RegionLoss loss = RegionLoss.of(region, touched);
    if (loss.losing() == 0) {
      return Optional.of("No primary stands in " + region + " that could fail.");
    }
    if (!loss.needSomebody().isEmpty()) {
      return Optional.of(
          "Without %s these would need somebody: %s. GET /api/v1/regions/%s/explain says why."
              .formatted(region, String.join(", ", loss.needSomebody()), region));
    }
    return touched.stream()
        .filter(Explanation::losesPrimary)
        .flatMap(each -> noDrills(each.cluster()).stream())
        .findFirst()
        .or(() -> touched.stream().flatMap(each -> busy(each.cluster()).stream()).findFirst());
  }

  private Simulation start(
      @Nullable String fault, String target, @Nullable String reason, Actor by) {
    return simulations.start(
        new SimulationForm(fault, target, null, LASTING.toSeconds(), reason), by);
  }

  private static Node primary(Cluster of) {
    return of.nodes().stream()
        .filter(node -> node.id().equals(of.primary()))
        .findFirst()
        .orElseThrow(() ->
            new InventoryConflictException("", of.name() + " has no primary that could fail."));
  }

  private void check(Cluster of, OrderForm form) {
    requireFault(form.fault());
    requireLab(of, _ -> true);
    if (form.target() != null || form.override() != null || Requests.isDryRun(form)) {
      throw new InvalidInputException(
          "fault",
          "leaves the rules to decide: send it without target, override and dry_run; what they"
              + " would do is told by GET /api/v1/clusters/"
              + of.name()
              + "/explain");
    }
    refuse(noDrills(of).or(() -> nobody(of)).or(() -> busy(of)));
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
        .allMatch(node -> simulations.isLab(of.name(), node.name()))) {
      throw new InvalidInputException(
          "fault",
          "can be had only in a lab, and "
              + of.name()
              + " is none; without it a drill is a"
              + " switchover there and back");
    }
  }

  private static Optional<String> noDrills(Cluster of) {
    return of.policy().drillsAllowed()
        ? Optional.empty()
        : Optional.of("The policy of " + of.name() + " allows no drills; set drills_allowed.");
  }

  private Optional<String> nobody(Cluster of) {
    Decision foreseen = explanations.primaryLost(of.id()).map(Explanation::decision).orElse(null);
    return foreseen != null && foreseen.outcome() == Outcome.FAIL_OVER
        ? Optional.empty()
        : Optional.of(
            "Nobody would take over: "
                + (foreseen == null ? of.name() + " is not watched yet" : foreseen.reason()));
  }

  private Optional<String> busy(Cluster of) {
    return simulations.running().stream().anyMatch(it -> happensIn(of, it))
        ? Optional.of("Something is simulated in " + of.name() + " already; stop it first.")
        : Optional.empty();
  }

  private static boolean happensIn(Cluster of, Simulation simulation) {
    return simulation.places().stream()
        .anyMatch(place -> place.real() && place.cluster().equals(of.name()));
  }
}
