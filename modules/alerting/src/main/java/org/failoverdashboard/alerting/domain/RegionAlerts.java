package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.api.Severity.CRITICAL;
import static org.failoverdashboard.alerting.domain.AlertConditions.NO_DELAY;
import static org.failoverdashboard.alerting.domain.AlertConditions.abbreviate;
import static org.failoverdashboard.alerting.domain.AlertRules.REGION_LOST;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;

/** Alerts about failures that affect many clusters. */
public final class RegionAlerts {

  static final List<AlertRule> RULES =
      List.of(
          new AlertRule(
              REGION_LOST,
              CRITICAL,
              Duration.ofSeconds(2),
              "no node in a region responds to any instance outside it, while another region does; the region is"
                  + " not evacuated and has at least two nodes that are not in maintenance",
              "a node in the region responds",
              "Check on the overview that each affected cluster has a primary. This"
                  + " notification covers all of them. Alerts that are still critical after"
                  + " five minutes are sent separately.",
              RegionAlerts::lostRegions),
          new AlertRule(
              "storm-brake",
              CRITICAL,
              NO_DELAY,
              "so many clusters fail at once that the mass-failover circuit breaker trips",
              "the circuit breaker is released",
              "Only lossless failovers that several instances confirm still run. First check the network of the"
                  + " Failover Dashboard instances. If the failures are real, release the"
                  + " circuit breaker on the overview.",
              facts ->
                  Stream.ofNullable(facts.storm())
                      .map(massFailure ->
                          AlertMatch.withoutCluster(
                              "fleet",
                              null,
                              "The mass-failover circuit breaker has suspended automatic"
                                  + " failover: "
                                  + massFailure.describe()))));

  private RegionAlerts() {}

  /** Prevents an instance that has lost contact with all regions from resolving the alert. */
  static boolean regionResponds(@Nullable String region, AlertFacts facts) {
    List<NodeView> regionNodes =
        facts.clusters().stream()
            .flatMap(cluster -> cluster.view().nodes().stream())
            .filter(node -> node.region().equals(region))
            .toList();
    return regionNodes.isEmpty() || !areUnresponsive(regionNodes);
  }

  /** Reports nothing if no region responds, because this instance is then probably isolated. */
  static Stream<AlertMatch> lostRegions(AlertFacts facts) {
    Map<String, List<NodeView>> nodesByRegion =
        groupNodesByRegion(facts.clusters().stream().map(ClusterAlertFacts::view));
    boolean isolated = nodesByRegion.values().stream().allMatch(RegionAlerts::areUnresponsive);
    return nodesByRegion.entrySet().stream()
        .filter(region -> !isolated && !facts.closed().contains(region.getKey()))
        .filter(region -> nodesInService(region).count() > 1 && areUnresponsive(region.getValue()))
        .filter(region -> !facts.network().isReachedByPeer(region.getKey(), facts))
        .map(region -> createRegionLostMatch(region.getKey(), facts));
  }

  static Set<String> lostRegionCodes(AlertFacts facts) {
    return lostRegions(facts).map(AlertMatch::region).collect(Collectors.toSet());
  }

  /** Returns the regions in which most nodes are unresponsive; the rest may fail shortly. */
  public static Set<String> failingRegions(List<ClusterView> clusters) {
    return groupNodesByRegion(clusters.stream()).entrySet().stream()
        .filter(region -> nodesInService(region).count() > 1)
        .filter(region ->
            nodesInService(region).filter(NodeView::unresponsive).count() * 2
                > nodesInService(region).count())
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  private static Map<String, List<NodeView>> groupNodesByRegion(Stream<ClusterView> clusters) {
    return clusters
        .flatMap(view -> view.nodes().stream())
        .collect(Collectors.groupingBy(NodeView::region, TreeMap::new, Collectors.toList()));
  }

  /** Returns the region's nodes that are not in maintenance. */
  private static Stream<NodeView> nodesInService(Map.Entry<String, List<NodeView>> region) {
    return region.getValue().stream().filter(node -> node.state() != NodeState.MAINTENANCE);
  }

  private static boolean areUnresponsive(List<NodeView> nodes) {
    return nodes.stream().allMatch(NodeView::unresponsive);
  }

  private static AlertMatch createRegionLostMatch(String region, AlertFacts facts) {
    List<String> clusterNames =
        facts.clusters().stream()
            .map(ClusterAlertFacts::view)
            .filter(view -> view.nodes().stream().anyMatch(node -> node.region().equals(region)))
            .map(ClusterView::name)
            .sorted()
            .toList();
    return AlertMatch.withoutCluster(
        "region " + region,
        region,
        "Region %s is unavailable. Affected clusters (%d): %s"
            .formatted(region, clusterNames.size(), abbreviate(clusterNames)));
  }
}
