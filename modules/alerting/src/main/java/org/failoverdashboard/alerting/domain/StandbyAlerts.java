package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.api.AlertDescriber.abbreviate;
import static org.failoverdashboard.alerting.api.Severity.CRITICAL;
import static org.failoverdashboard.alerting.api.Severity.WARNING;
import static org.failoverdashboard.alerting.domain.AlertConditions.FIVE_MINUTES;
import static org.failoverdashboard.alerting.domain.AlertConditions.ONE_MINUTE;
import static org.failoverdashboard.alerting.domain.AlertConditions.matchClusters;
import static org.failoverdashboard.alerting.domain.AlertConditions.matchFindings;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.monitoring.api.views.LagAnalysis;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;

/** Alerts about unavailable or lagging standbys. */
final class StandbyAlerts {
  static final String GOAL_UNMET = "synchronous-goal-unmet";
  static final String NO_STANDBY = "no-standby";
  static final String STANDBY_UNAVAILABLE = "standby-away";
  static final String REJOIN_FAILED = "rejoin-failed";
  static final String REBUILD_NEEDED = "rebuild-needed";
  static final String LAG = "lag";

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
          new AlertRule(
              NO_STANDBY,
              CRITICAL,
              ONE_MINUTE,
              "a primary has no streaming standby",
              "a standby is streaming",
              "If the primary fails now, no up-to-date standby can replace it. Restore"
                  + " a standby.",
              matchClusters(StandbyAlerts::matchNoStandby)),
          new AlertRule(
              GOAL_UNMET,
              CRITICAL,
              Duration.ofSeconds(10),
              "a primary acknowledges commits without a standby that meets the synchronous goal",
              "an eligible standby has caught up",
              "New commits are not protected as the policy requires, and a failover may be refused. Restore a standby. It becomes synchronous automatically.",
              // The last readiness check may predate an outage.
              matchFindings(cluster -> cluster.diagnosis().acceptsWrites(), GOAL_UNMET)),
          new AlertRule(
              STANDBY_UNAVAILABLE,
              WARNING,
              FIVE_MINUTES,
              "a standby outside evacuated regions is unavailable or not streaming,"
                  + " while another is streaming",
              "all standbys are streaming",
              "Redundancy is reduced. Check the standby's state on the cluster page and"
                  + " its PostgreSQL log.",
              StandbyAlerts::unavailableStandbyMatches),
          new AlertRule(
              REJOIN_FAILED,
              WARNING,
              ONE_MINUTE,
              "the rejoin command for a node fails",
              "the node is streaming or in maintenance",
              "Fix the cause on the node's host, then select Retry now on the cluster page or run failover rejoin.",
              matchFindings(REJOIN_FAILED)),
          new AlertRule(
              REBUILD_NEEDED,
              WARNING,
              ONE_MINUTE,
              "a standby has diverged from the primary, or needs WAL that the primary has removed",
              "the standby is rewound or rebuilt",
              "The standby cannot catch up by itself. Save any rows that exist only there, then rebuild it.",
              matchFindings("standby-diverged", "wal-gone")),
          new AlertRule(
              LAG,
              WARNING,
              ONE_MINUTE,
              "a standby outside evacuated regions has a replay lag of more than 5 min"
                  + " or 50 MB",
              "the standby catches up",
              "The standby serves stale data and takes longer to promote. The cluster page"
                  + " shows the remedy for the cause."
                  + " Silence this alert for intentionally delayed standbys.",
              StandbyAlerts::matchLagging));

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

  private static Stream<AlertMatch> unavailableStandbyMatches(AlertFacts facts) {
    return facts.clusters().stream()
        .flatMap(cluster -> unavailableStandbyMatch(cluster, facts.closed()).stream());
  }

  private static Optional<AlertMatch> unavailableStandbyMatch(
      ClusterAlertFacts cluster, Set<String> closedRegions) {
    List<NodeView> unavailableNodes =
        unavailableStandbys(cluster).filter(it -> !closedRegions.contains(it.region())).toList();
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
  private static Stream<AlertMatch> matchLagging(AlertFacts facts) {
    return facts.clusters().stream()
        .flatMap(cluster ->
            cluster
                .standbys()
                .filter(node -> isFarBehind(node) && !facts.closed().contains(node.region()))
                // An intentionally delayed standby must not hide another one.
                .sorted(Comparator.comparing(StandbyAlerts::isDelayed))
                .limit(1)
                .map(node -> cluster.createMatchForNode(node.name(), lagSummary(node))));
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
