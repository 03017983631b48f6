package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.api.AlertDescriber.abbreviate;
import static org.failoverdashboard.alerting.domain.AlertRule.FIVE_MINUTES;
import static org.failoverdashboard.alerting.domain.AlertRule.ONE_MINUTE;
import static org.failoverdashboard.alerting.domain.AlertRule.critical;
import static org.failoverdashboard.alerting.domain.AlertRule.warning;
import static org.failoverdashboard.alerting.domain.RegionAlerts.REGION_LOST;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.alerting.domain.AlertRule.Trait;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.monitoring.api.views.LagAnalysis;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;

/** Alerts about unavailable or lagging standbys. */
final class StandbyAlerts {

  /** Follows the alert rules of CloudNativePG, pgmonitor and postgres_exporter. */
  private static final Duration MAX_LAG_TIME = Duration.ofMinutes(5);

  private static final long MAX_LAG_BYTES = 50L << 20;

  private static final Set<NodeState> UNAVAILABLE_STATES =
      Set.of(
          NodeState.DOWN,
          NodeState.UNREACHABLE,
          NodeState.DISCONNECTED,
          NodeState.REJECTING,
          NodeState.STARTING);

  static final List<AlertRule> RULES =
      List.of(
          critical("no-standby", ONE_MINUTE)
              .inClusters(StandbyAlerts::matchNoStandby)
              .texts(
                  "a primary has no streaming standby",
                  "a standby is streaming",
                  "If the primary fails now, no up-to-date standby can replace it. Restore a standby.")
              .recovers(it -> it.anyStreaming("The standby %s is streaming"::formatted))
              .coveredBy(REGION_LOST, FIVE_MINUTES)
              .traits(Trait.PART_OF_INCIDENT),
          warning("standby-away", FIVE_MINUTES)
              .inClusters(StandbyAlerts::matchUnavailable)
              .texts(
                  "a standby outside evacuated regions is unavailable or not streaming, while another is streaming",
                  "all standbys are streaming",
                  "Redundancy is reduced. Check the standby's state on the cluster page and its PostgreSQL log.")
              .recovers(it -> it.restored("Replication is restored on"))
              .coveredBy(REGION_LOST, FindingAlerts.withTrait(Condition.Trait.FAILED_REJOIN))
              .traits(Trait.PART_OF_INCIDENT),
          warning("lag", ONE_MINUTE)
              .inClusters(StandbyAlerts::matchLagging)
              .texts(
                  "a standby outside evacuated regions has a replay lag of more than 5 min or 50 MB",
                  "the standby catches up",
                  "The standby serves stale data and takes longer to promote. The cluster page shows the remedy for the cause. Silence this alert for intentionally delayed standbys.")
              .recovers(it -> it.streaming("Replay lag is within its limits"))
              .coveredBy(REGION_LOST));

  private StandbyAlerts() {}

  private static Optional<AlertMatch> matchNoStandby(ClusterAlertFacts cluster) {
    List<NodeView> standbys = cluster.standbys().toList();
    boolean noneStreaming =
        cluster.diagnosis().primaryResponds()
            && !standbys.isEmpty()
            && standbys.stream().noneMatch(ClusterAlertFacts::isStreaming);
    return noneStreaming
        ? Optional.of(
            cluster.createMatchForNodes(
                standbys.stream().map(NodeView::name).toList(),
                "No standby is streaming: " + formatNames(standbys) + " unavailable"))
        : Optional.empty();
  }

  private static Optional<AlertMatch> matchUnavailable(
      AlertFacts facts, ClusterAlertFacts cluster) {
    List<NodeView> unavailableNodes =
        unavailableStandbys(cluster).filter(it -> !facts.closed().contains(it.region())).toList();
    return !unavailableNodes.isEmpty()
            && cluster.standbys().anyMatch(ClusterAlertFacts::isStreaming)
        ? Optional.of(
            cluster.createMatchForNodes(
                unavailableNodes.stream().map(NodeView::name).toList(),
                "Standby unavailable: " + formatNames(unavailableNodes)))
        : Optional.empty();
  }

  static Stream<NodeView> unavailableStandbys(ClusterAlertFacts cluster) {
    return cluster.standbys().filter(it -> UNAVAILABLE_STATES.contains(it.state()));
  }

  /** Skips evacuated regions, where restarted standbys need time to catch up. */
  private static Optional<AlertMatch> matchLagging(AlertFacts facts, ClusterAlertFacts cluster) {
    return cluster
        .standbys()
        .filter(node -> isFarBehind(node) && !facts.closed().contains(node.region()))
        // An intentionally delayed standby must not hide another one.
        .min(Comparator.comparing(StandbyAlerts::isDelayed))
        .map(node -> cluster.createMatchForNode(node.name(), lagSummary(node)));
  }

  private static boolean isDelayed(NodeView node) {
    return node.lagAnalysis() != null && node.lagAnalysis().cause() == LagCause.REPLAY_DELAYED;
  }

  private static String lagSummary(NodeView node) {
    String lag = node.name() + " is " + formatLag(node) + " behind";
    LagAnalysis analysis = node.lagAnalysis();
    return analysis == null
        ? lag
        : "%s. Cause: %s. %s %s"
            .formatted(
                lag, analysis.cause().label(), analysis.summary(), analysis.forecast().summary());
  }

  private static boolean isFarBehind(NodeView node) {
    return ClusterAlertFacts.isStreaming(node)
        && ((node.lagTime() != null && node.lagTime().compareTo(MAX_LAG_TIME) > 0)
            || (node.lagBytes() != null && node.lagBytes() > MAX_LAG_BYTES));
  }

  private static String formatLag(NodeView node) {
    return Stream.concat(
            Stream.ofNullable(node.lagTime()).map(UnitFormat::time),
            Stream.ofNullable(node.lagBytes()).map(UnitFormat::bytes))
        .collect(Collectors.joining(", "));
  }

  private static String formatNames(List<NodeView> nodes) {
    return abbreviate(nodes.stream().map(NodeView::name).toList());
  }
}
