package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.api.Severity.CRITICAL;
import static org.failoverdashboard.alerting.api.Severity.WARNING;
import static org.failoverdashboard.alerting.domain.AlertConditions.FIVE_MINUTES;
import static org.failoverdashboard.alerting.domain.AlertConditions.ONE_MINUTE;
import static org.failoverdashboard.alerting.domain.AlertConditions.abbreviate;
import static org.failoverdashboard.alerting.domain.AlertConditions.clusters;
import static org.failoverdashboard.alerting.domain.AlertConditions.finding;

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
  static final String STANDBY_AWAY = "standby-away";
  static final String REJOIN_FAILED = "rejoin-failed";
  static final String REBUILD_NEEDED = "rebuild-needed";
  static final String LAG = "lag";

  /** Follows the alert rules of CloudNativePG, pgmonitor and postgres_exporter. */
  private static final Duration LONGEST_LAG = Duration.ofMinutes(5);

  private static final long MOST_LAG = 50L << 20;

  private static final Set<NodeState> UNAVAILABLE =
      Set.of(
          NodeState.DOWN,
          NodeState.UNREACHABLE,
          NodeState.DISCONNECTED,
          NodeState.REJECTING,
          NodeState.STARTING);

  static final List<AlertRule> ROWS =
      List.of(
          new AlertRule(
              NO_STANDBY,
              CRITICAL,
              ONE_MINUTE,
              "a primary has no streaming standby",
              "a standby is streaming",
              "If the primary fails now, no up-to-date standby can replace it. Restore"
                  + " a standby.",
              clusters(StandbyAlerts::noStandby)),
          new AlertRule(
              GOAL_UNMET,
              CRITICAL,
              Duration.ofSeconds(10),
              "a primary acknowledges commits without a standby that meets the synchronous goal",
              "an eligible standby has caught up",
              "New commits are not protected as the policy requires, and a failover may be refused. Restore a standby. It becomes synchronous automatically.",
              // The last readiness check may predate an outage.
              finding(cluster -> cluster.diagnosis().acceptsWrites(), GOAL_UNMET)),
          new AlertRule(
              STANDBY_AWAY,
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
              "the command succeeds, or the node is streaming or in maintenance",
              "Fix the cause on the node's host, then select Retry now on the cluster page or run failover rejoin.",
              finding(REJOIN_FAILED)),
          new AlertRule(
              REBUILD_NEEDED,
              WARNING,
              ONE_MINUTE,
              "a standby has diverged from the primary, or needs WAL that the primary has removed",
              "the standby is rewound or rebuilt",
              "The standby cannot catch up by itself. Save any rows that exist only there, then rebuild it.",
              finding("standby-diverged", "wal-gone")),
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
              StandbyAlerts::lagging));

  private StandbyAlerts() {}

  private static Optional<AlertMatch> noStandby(ClusterAlertFacts watched) {
    List<NodeView> standbys = watched.standbys().toList();
    boolean left =
        watched.diagnosis().primaryResponds()
            && !standbys.isEmpty()
            && standbys.stream().noneMatch(ClusterAlertFacts::streams);
    return left
        ? Optional.of(
            watched.at(
                standbys.getFirst().name(),
                "No standby is streaming: " + names(standbys) + " unavailable"))
        : Optional.empty();
  }

  private static Stream<AlertMatch> unavailableStandbyMatches(AlertFacts seen) {
    return seen.clusters().stream()
        .flatMap(watched -> unavailableStandbyMatch(watched, seen.closed()).stream());
  }

  private static Optional<AlertMatch> unavailableStandbyMatch(
      ClusterAlertFacts watched, Set<String> closed) {
    List<NodeView> away =
        unavailableStandbys(watched).filter(it -> !closed.contains(it.region())).toList();
    return !away.isEmpty() && watched.standbys().anyMatch(ClusterAlertFacts::streams)
        ? Optional.of(watched.at(away.getFirst().name(), "Standby unavailable: " + names(away)))
        : Optional.empty();
  }

  static Stream<NodeView> unavailableStandbys(ClusterAlertFacts watched) {
    return watched.standbys().filter(it -> UNAVAILABLE.contains(it.state()));
  }

  /** Skips evacuated regions, where restarted standbys need time to catch up. */
  private static Stream<AlertMatch> lagging(AlertFacts seen) {
    return seen.clusters().stream()
        .flatMap(watched ->
            watched
                .standbys()
                .filter(node -> isFarBehind(node) && !seen.closed().contains(node.region()))
                // An intentionally delayed standby must not hide another one.
                .sorted(Comparator.comparing(StandbyAlerts::isDelayed))
                .limit(1)
                .map(node -> watched.at(node.name(), lagSummary(node))));
  }

  private static boolean isDelayed(NodeView node) {
    return node.lagAnalysis() != null && node.lagAnalysis().cause() == LagCause.REPLAY_DELAYED;
  }

  private static String lagSummary(NodeView node) {
    String lag = standbyIs(node) + behind(node) + " behind";
    LagAnalysis analysis = node.lagAnalysis();
    return analysis == null
        ? lag
        : "%s. Cause: %s. %s %s"
            .formatted(
                lag, analysis.cause().label(), analysis.summary(), analysis.forecast().summary());
  }

  static String standbyIs(NodeView node) {
    return "The standby " + node.name() + " is ";
  }

  private static boolean isFarBehind(NodeView node) {
    return ClusterAlertFacts.streams(node)
        && ((node.lagTime() != null && node.lagTime().compareTo(LONGEST_LAG) > 0)
            || (node.lagBytes() != null && node.lagBytes() > MOST_LAG));
  }

  private static String behind(NodeView node) {
    return Stream.concat(
            Stream.ofNullable(node.lagTime()).map(UnitFormat::time),
            Stream.ofNullable(node.lagBytes()).map(UnitFormat::bytes))
        .collect(Collectors.joining(", "));
  }

  private static String names(List<NodeView> nodes) {
    return abbreviate(nodes.stream().map(NodeView::name).toList());
  }
}
