package org.failoverdashboard.web.page;

import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.model.SelectItem;
import jakarta.faces.model.SelectItemGroup;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.monitoring.api.simulation.FaultSimulationService;
import org.failoverdashboard.monitoring.api.simulation.SimulationTarget;
import org.failoverdashboard.monitoring.api.simulation.SimulationTarget.OfLink;
import org.failoverdashboard.monitoring.api.simulation.SimulationTarget.OfNode;
import org.failoverdashboard.monitoring.api.simulation.SimulationTarget.OfRegion;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Region;

/** Lists the nodes, replication links and regions offered in the simulation form. */
@RequestScoped
public class SimulationTargets {
  @Inject private Inventory inventory;
  @Inject private FaultSimulationService simulationService;

  List<SelectItem> all() {
    return List.of(
        new SelectItem("", "Choose a node, a link or a region"),
        choiceGroup("Nodes", nodeChoices()),
        choiceGroup("Links", linkChoices()),
        choiceGroup("Regions", regionChoices()));
  }

  boolean contains(String targetName) {
    return SimulationTarget.of(targetName).filter(this::targetExists).isPresent();
  }

  private boolean targetExists(SimulationTarget target) {
    return switch (target) {
      case OfNode(String cluster, String node) -> hasNode(cluster, node);
      case OfLink(String cluster, String node, String peerNode) ->
          hasNode(cluster, node) && hasNode(cluster, peerNode);
      case OfRegion(String regionCode) ->
          inventory.regions().stream().anyMatch(region -> region.code().equals(regionCode));
    };
  }

  private boolean hasNode(String cluster, String node) {
    return inventory.cluster(cluster).flatMap(it -> it.node(node)).isPresent();
  }

  private List<SelectItem> nodeChoices() {
    List<SelectItem> items = new ArrayList<>();
    for (Cluster cluster : inventory.clusters()) {
      for (Node node : cluster.nodes()) {
        String role = node.id().equals(cluster.primary()) ? "primary" : "standby";
        items.add(
            new SelectItem(
                new OfNode(cluster.name(), node.name()).word(),
                "%s, %s of %s%s"
                    .formatted(node.name(), role, cluster.name(), modeSuffix(cluster, node))));
      }
    }
    return items;
  }

  /** Lists the replication links between each primary and its standbys. */
  private List<SelectItem> linkChoices() {
    List<SelectItem> items = new ArrayList<>();
    for (Cluster cluster : inventory.clusters()) {
      Node primary = Optional.ofNullable(cluster.primary()).flatMap(cluster::node).orElse(null);
      for (Node node : cluster.nodes()) {
        if (primary != null && node != primary) {
          items.add(
              new SelectItem(
                  new OfLink(cluster.name(), primary.name(), node.name()).word(),
                  primary.name() + " – " + node.name() + modeSuffix(cluster, node)));
        }
      }
    }
    return items;
  }

  private String modeSuffix(Cluster cluster, Node node) {
    return simulationService.isLab(cluster.name(), node.name())
        ? " (lab: real)"
        : " (display only)";
  }

  private List<SelectItem> regionChoices() {
    return inventory.regions().stream()
        .map(region -> new SelectItem(new OfRegion(region.code()).word(), regionLabel(region)))
        .toList();
  }

  private static String regionLabel(Region region) {
    return region.code() + ", " + region.name();
  }

  private static SelectItemGroup choiceGroup(String label, List<SelectItem> items) {
    SelectItemGroup group = new SelectItemGroup(label);
    group.setSelectItems(items);
    return group;
  }
}
