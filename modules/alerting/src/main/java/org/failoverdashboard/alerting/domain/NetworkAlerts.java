package org.failoverdashboard.alerting.domain;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.core.api.OperationBlocker.SuggestedAction;
import org.failoverdashboard.failover.api.RecordedDegradation;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.FaultScope;
import org.failoverdashboard.monitoring.api.views.NodeView;

/** Alerts about a degraded network. A degradation is recorded only once it has lasted. */
final class NetworkAlerts {
  private static final String UNTIL =
      "the measurements have been normal for about a minute, or can no longer be taken";

  static final AlertRule REGION_DEGRADED =
      rule(
          "region-degraded",
          "probes across all links of a region are slow or fail for about 30 s, or its replication streams lack bandwidth",
          "Commits and clients in other regions can be slow. If the alert recommends an evacuation, start it on the region page or with failover evacuate. The preview shows the expected pause.",
          FaultScope.REGION);

  static final AlertRule NODE_DEGRADED =
      rule(
              "node-degraded",
              "probes of one node are slow or fail for about 30 s, while its region is healthy",
              "Check the load and the network interface of the node's host.",
              FaultScope.NODE)
          .advises(SuggestedAction.SWITCH_OVER, "If it is the primary, consider a switchover.");

  static final List<AlertRule> RULES =
      List.of(
          REGION_DEGRADED,
          rule(
              "link-degraded",
              "probes between two regions are slow or fail for about 30 s, while both regions respond",
              "Replication across this link can lag or stop. Check the route between the regions. The overview shows the link's history.",
              FaultScope.LINK),
          NODE_DEGRADED,
          rule(
              "network-degraded",
              "probes are slow or fail for about 50 s, and the cause is at an instance or cannot be located",
              "The databases may be healthy. First check the load and the network of the Failover Dashboard instances.",
              FaultScope.INSTANCE,
              FaultScope.UNKNOWN));

  private NetworkAlerts() {}

  static boolean reports(Alert alert, FaultLocation location) {
    return RULES.contains(AlertRules.of(alert))
        && (alert.subject().equals(location.label())
            || location.name().startsWith(alert.subject() + "/"));
  }

  private static AlertRule rule(String id, String when, String remedy, FaultScope... scopes) {
    return AlertRule.warning(id, AlertRule.NO_DELAY)
        .texts(when, UNTIL, remedy)
        .ends(AlertRecovery::degradation)
        .detect(facts ->
            facts.network().degradations().stream()
                .filter(it -> List.of(scopes).contains(it.location().scope()))

                // A lost region explains its links, and the measurements take longer to show its
                // loss.
                .filter(it ->
                    Collections.disjoint(
                        it.location().regions(), RegionAlerts.lostRegionCodes(facts)))
                .map(it -> match(it, facts)));
  }

  private static AlertMatch match(RecordedDegradation recorded, AlertFacts facts) {
    FaultLocation location = recorded.location();
    String region = location.regions().size() == 1 ? location.regions().getFirst() : null;

    String summary = recorded.degradation().summary();
    Set<String> names = Set.copyOf(recorded.clusters());
    List<ClusterAlertFacts> clusters =
        facts.clusters().stream()
            .filter(it -> names.contains(it.view().name()))
            .sorted(Comparator.comparing(it -> it.view().name()))
            .toList();
    boolean isNode = location.scope() == FaultScope.NODE;
    Predicate<NodeView> isAffected =
        node ->
            isNode
                ? location.name().endsWith("/" + node.name())
                : location.regions().contains(node.region());
    AlertMatch match =
        (isNode && !clusters.isEmpty()
                ? clusters.getFirst().createMatch(region, summary)
                : AlertMatch.withoutCluster(location.label(), region, summary))
            .affecting(
                clusters.stream()
                    .map(it -> ClusterImpact.of(it, it.nodeNames(isAffected), Optional.empty()))
                    .toList());
    return location.scope().opensIncident() ? match.inIncident(recorded.id(), null) : match;
  }
}
