package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.domain.AlertRule.warning;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertDescriber;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.WalRemovalForecast;
import org.failoverdashboard.core.api.WalRemovalForecast.WalRetentionState;

/** Alerts about WAL retention and replication slots. They include nodes in maintenance. */
final class SlotAlerts {

  /** Spans two readiness checks, because one may run while a standby reconnects. */
  private static final Duration SLOT_ALERT_DELAY = Duration.ofSeconds(40);

  static final List<AlertRule> RULES =
      List.of(
          warning("wal-at-risk", Duration.ofSeconds(5))
              .inClusters((facts, cluster) -> match(cluster, WalRetentionState.AT_RISK, facts.at()))
              .texts(
                  "a standby has used half of its WAL retention, or will use the rest within an hour; within 10 minutes if it streams or has just stopped",
                  "the standby catches up, the limit is raised, or the WAL is lost",
                  "Without that WAL, the standby needs a WAL archive or a rebuild. Restore its replication, or raise the named limit if every node has the disk space.")
              .recovers(ClusterRecovery::retention),
          warning("wal-lost", SLOT_ALERT_DELAY)
              .inClusters((facts, cluster) -> match(cluster, WalRetentionState.LOST, facts.at()))
              .texts(
                  "a standby is not streaming, and its slot is missing or invalidated, or its WAL was removed",
                  "the standby streams or is removed from the cluster",
                  "Start the standby. If it cannot catch up from the primary or a WAL archive, rebuild it.")
              .recovers(it -> it.restored("Replication is restored on")));

  private SlotAlerts() {}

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
