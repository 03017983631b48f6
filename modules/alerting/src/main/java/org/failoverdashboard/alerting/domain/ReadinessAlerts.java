package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.domain.AlertRule.FIVE_MINUTES;
import static org.failoverdashboard.alerting.domain.AlertRule.warning;
import static org.failoverdashboard.alerting.domain.RecoveryVerdict.recovered;
import static org.failoverdashboard.alerting.domain.RegionAlerts.REGION_LOST;
import static org.failoverdashboard.alerting.domain.StandbyAlerts.unavailableStandbys;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;

/** Alerts about problems that would hinder a future failover. */
final class ReadinessAlerts {
  private static final Duration PAUSED_ALERT_DELAY = Duration.ofMinutes(15);

  static final List<AlertRule> RULES =
      List.of(
          warning("not-ready", FIVE_MINUTES)
              .detect(ReadinessAlerts::matchNotReady)
              .texts(
                  "a cluster is not ready for failover, and automatic failover is not paused",
                  "the cluster is ready",
                  "A failover might not start, or might not restore writes for all clients. The Readiness page lists the problems and how to fix them.")
              .recovers(it -> it.managed("The cluster is ready for failover"))
              .coveredBy(REGION_LOST),
          warning("paused", PAUSED_ALERT_DELAY)
              .inClusters(cluster ->
                  Optional.of(cluster)
                      .filter(it -> it.view().paused())
                      .map(it -> it.createMatch("Automatic failover is paused")))
              .texts(
                  "automatic failover has been paused for more than 15 minutes",
                  "automatic failover is resumed",
                  "A failed primary would not be replaced automatically. Resume automatic failover on the cluster page when the maintenance is complete.")
              .ends(recovered("Automatic failover is resumed")));

  private ReadinessAlerts() {}

  private static Stream<AlertMatch> matchNotReady(AlertFacts facts) {
    Set<String> lostRegions = RegionAlerts.lostRegionCodes(facts);
    return facts.clusters().stream()
        .flatMap(cluster -> matchNotReady(cluster, lostRegions).stream());
  }

  /** Attributes the alert to a failed region if an unavailable standby is there. */
  private static Optional<AlertMatch> matchNotReady(
      ClusterAlertFacts cluster, Set<String> lostRegions) {
    return Optional.ofNullable(cluster.readiness())
        .filter(it -> !it.ready() && !it.monitorOnly() && !cluster.view().paused())
        .map(it -> "Not ready for failover. " + it.blockers().getFirst().consequence())
        .map(summary ->
            unavailableStandbys(cluster)
                .filter(node -> lostRegions.contains(node.region()))
                .findFirst()
                .map(node -> cluster.createMatch(node.region(), summary))
                .orElseGet(() -> cluster.createMatch(summary)));
  }
}
