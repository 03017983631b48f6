package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.domain.AlertRule.NO_DELAY;
import static org.failoverdashboard.alerting.domain.AlertRule.critical;
import static org.failoverdashboard.alerting.domain.RecoveryVerdict.closed;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AffectedCluster;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;

/** Alerts about failures that affect many clusters. */
public final class RegionAlerts {
  /** How long a former primary may be stopped for its rejoin. */
  private static final Duration REJOIN_TIME = Duration.ofMinutes(10);

  /** The same after a failed rejoin, which may mean that its host is lost. */
  private static final Duration REJOIN_RETRY_TIME = Duration.ofMinutes(1);

  static final AlertRule REGION_LOST =
      critical("region-lost", Duration.ofSeconds(2))
          .detect(RegionAlerts::lostRegions)
          .texts(
              "no node in a region responds to any instance outside it, while another region does; the region is not evacuated and has at least two nodes that are neither in maintenance nor stopped for a rejoin",
              "a node in the region responds",
              "Open the overview, and start with the clusters that have no writes. Each cluster that needs a decision gets its own alert.")
          .ends(AlertRecovery::region)
          .rank(2);

  static final List<AlertRule> RULES =
      List.of(
          REGION_LOST,
          critical(ManualFailoverRequest.CIRCUIT_BREAKER, NO_DELAY)
              .inFleet(facts ->
                  facts.massFailure() == null
                      ? null
                      : "The mass-failover circuit breaker has suspended automatic failover: "
                          + facts.massFailure().describe())
              .texts(
                  "so many clusters fail at once that the mass-failover circuit breaker trips",
                  "the circuit breaker is released",
                  "Only lossless failovers that several instances confirm still run. First check the network of the Failover Dashboard instances. If the failures are real, release the circuit breaker on the overview.")
              .ends(closed("The mass-failover circuit breaker is released")));

  private RegionAlerts() {}

  /** Reports nothing if no region responds, because this instance is then probably isolated. */
  static Set<String> lostRegionCodes(AlertFacts facts) {
    Map<String, List<NodeView>> nodesByRegion =
        groupNodesByRegion(facts.clusters().stream().map(ClusterAlertFacts::view));
    boolean isolated = nodesByRegion.values().stream().allMatch(RegionAlerts::areUnresponsive);
    Map<String, Long> failedNodes = countFailedNodes(facts);
    return nodesByRegion.entrySet().stream()
        .filter(region -> !isolated && !facts.closed().contains(region.getKey()))
        .filter(region ->
            areUnresponsive(region.getValue()) && failedNodes.getOrDefault(region.getKey(), 0L) > 1)
        .filter(region -> !facts.network().isReachedByPeer(region.getKey(), facts))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private static Stream<AlertMatch> lostRegions(AlertFacts facts) {
    return lostRegionCodes(facts).stream()
        .sorted()
        .map(region -> createRegionLostMatch(region, facts));
  }

  /** A node that was stopped on purpose is no evidence against its region. */
  private static Map<String, Long> countFailedNodes(AlertFacts facts) {
    return facts.clusters().stream()
        .flatMap(cluster ->
            cluster.view().nodes().stream()
                .filter(node ->
                    node.unresponsive()
                        && node.state() != NodeState.MAINTENANCE
                        && !isRejoining(cluster, node, facts.at())))
        .collect(Collectors.groupingBy(NodeView::region, Collectors.counting()));
  }

  private static boolean isRejoining(ClusterAlertFacts cluster, NodeView node, Instant now) {
    Instant respondedAt = node.lastAnswerAt();
    boolean hasFailed =
        cluster
            .findings()
            .anyMatch(it -> it.has(Condition.Trait.FAILED_REJOIN) && node.name().equals(it.node()));
    return respondedAt != null
        && respondedAt.plus(hasFailed ? REJOIN_RETRY_TIME : REJOIN_TIME).isAfter(now)
        && cluster
            .allIncidents()
            .filter(it ->
                node.name().equals(it.oldPrimary())
                    && (it.endedAt() == null || it.awaitingProtection())
                    && it.reached(IncidentPhase.REJOINED).isEmpty())
            .anyMatch(it ->
                it.kind() == Incident.Kind.SWITCHOVER
                    || it.kind() == Incident.Kind.DRILL
                    || it.reached(IncidentPhase.PROMOTED).filter(respondedAt::isAfter).isPresent());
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

    return AlertMatch.withoutCluster(
            "region " + region, region, "Region %s is unavailable".formatted(region))
        .affecting(
            facts.clusters().stream()
                .map(cluster -> ClusterImpact.ofLost(cluster, node -> node.region().equals(region)))
                .filter(it -> !it.nodes().isEmpty())
                .sorted(Comparator.comparing(AffectedCluster::name))
                .toList());
  }
}
