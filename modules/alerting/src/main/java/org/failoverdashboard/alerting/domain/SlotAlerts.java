package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.api.Severity.WARNING;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertDescriber;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.WalRemovalForecast;
import org.failoverdashboard.core.api.WalRemovalForecast.WalRetentionState;

/** Alerts about WAL retention and replication slots. They include nodes in maintenance. */
final class SlotAlerts {
  static final String WAL_AT_RISK = "wal-at-risk";
  static final String WAL_LOST = "wal-lost";
  static final String RETAINS_WAL = "slot-retains-wal";
  static final String CONSUMERS_BLOCKED = "logical-consumers-blocked";

  /** Spans two readiness checks, because one may run while a standby reconnects. */
  private static final Duration SLOT_ALERT_DELAY = Duration.ofSeconds(40);

  /** Two rounds drop the slot of a node, and one readiness check notices that. */
  private static final Duration DROP_DELAY = Duration.ofSeconds(100);

  static final List<AlertRule> RULES =
      List.of(
          new AlertRule(
              WAL_AT_RISK,
              WARNING,
              Duration.ofSeconds(5),
              "a standby has used half of its WAL retention, or will use the rest within an hour; within 10 minutes if it streams or has just stopped",
              "the standby catches up, the limit is raised, or the WAL is lost",
              "Without that WAL, the standby needs a WAL archive or a rebuild. Restore its replication, or raise the named limit if every node has the disk space.",
              facts -> matchClusters(facts, WalRetentionState.AT_RISK)),
          new AlertRule(
              WAL_LOST,
              WARNING,
              SLOT_ALERT_DELAY,
              "a standby is not streaming, and its slot is missing or invalidated, or its WAL was removed",
              "the standby streams or is removed from the cluster",
              "Start the standby. If it cannot catch up from the primary or a WAL archive, rebuild it.",
              facts -> matchClusters(facts, WalRetentionState.LOST)),
          new AlertRule(
              RETAINS_WAL,
              WARNING,
              DROP_DELAY,
              "an inactive physical slot retains more than slot_limit_bytes, and Failover Dashboard does not drop it",
              "the slot is used or dropped",
              "The slot can fill the disk. Start its consumer, or drop the slot with the SQL on the Readiness page.",
              AlertConditions.matchFindings(RETAINS_WAL)),
          new AlertRule(
              CONSUMERS_BLOCKED,
              WARNING,
              SLOT_ALERT_DELAY,
              "logical consumers wait for an inactive, missing or invalidated slot in the primary's synchronized_standby_slots",
              "every listed slot advances",
              "Consumers of failover slots receive no changes, and WAL accumulates. Restore the standby, or remove its slot from the list with the SQL on the Readiness page. Consumers can then get ahead of that standby, so list it again once it streams.",
              AlertConditions.matchFindings(CONSUMERS_BLOCKED)));

  private SlotAlerts() {}

  private static Stream<AlertMatch> matchClusters(AlertFacts facts, WalRetentionState state) {
    return facts.clusters().stream().flatMap(cluster -> match(cluster, state, facts.at()).stream());
  }

  private static Optional<AlertMatch> match(
      ClusterAlertFacts cluster, WalRetentionState state, Instant now) {
    List<WalRemovalForecast> forecasts =
        WalRemovalForecast.of(cluster.view(), cluster.readiness(), now).stream()
            .filter(it -> it.state() == state)
            .toList();
    List<String> otherNodes = forecasts.stream().skip(1).map(WalRemovalForecast::node).toList();
    String suffix =
        otherNodes.isEmpty()
            ? ""
            : " Also affected: " + AlertDescriber.abbreviate(otherNodes) + ".";
    return forecasts.stream()
        .findFirst()
        .map(first ->
            cluster.createMatchForNodes(
                forecasts.stream().map(WalRemovalForecast::node).toList(),
                first.summary() + suffix));
  }

  /** Whether the last readiness check describes the current, responding primary. */
  private static boolean isPrimaryChecked(ClusterAlertFacts cluster) {
    Readiness readiness = cluster.readiness();
    return readiness != null
        && cluster
            .primary()
            .filter(it -> it.name().equals(readiness.primary()) && it.position() != null)
            .isPresent();
  }

  /**
   * After a restart, this instance does not know the position of an absent standby without a slot.
   */
  static boolean isRetentionKnown(Alert alert, ClusterAlertFacts cluster) {
    Readiness readiness = cluster.readiness();
    return readiness != null
        && isPrimaryChecked(cluster)
        && readiness.retention().stream()
            .filter(it -> alert.nodes().isEmpty() || alert.nodes().contains(it.node()))
            .allMatch(it -> it.streaming() || it.neededFrom() != null || it.loss() != null);
  }
}
