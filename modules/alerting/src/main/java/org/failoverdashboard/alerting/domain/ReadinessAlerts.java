package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.api.Severity.CRITICAL;
import static org.failoverdashboard.alerting.api.Severity.WARNING;
import static org.failoverdashboard.alerting.domain.AlertConditions.FIVE_MINUTES;
import static org.failoverdashboard.alerting.domain.AlertConditions.NO_DELAY;
import static org.failoverdashboard.alerting.domain.AlertConditions.matchClusters;
import static org.failoverdashboard.alerting.domain.AlertConditions.matchFindings;
import static org.failoverdashboard.alerting.domain.StandbyAlerts.unavailableStandbys;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.core.api.Readiness;

/** Alerts about problems that would hinder a future failover. */
final class ReadinessAlerts {
  static final String NOT_READY = "not-ready";
  static final String PROTECTION_LOST = "protection-lost";
  static final String COMMAND_FAILED = "command-failed";
  static final String CERTIFICATE_EXPIRING = "certificate-ends";
  private static final Duration PAUSED_ALERT_DELAY = Duration.ofMinutes(15);

  static final List<AlertRule> RULES =
      List.of(
          new AlertRule(
              NOT_READY,
              WARNING,
              FIVE_MINUTES,
              "a cluster is not ready for failover, and automatic failover is not paused",
              "the cluster is ready",
              "A failed primary would not be replaced automatically. The Readiness page"
                  + " lists the problems and how to fix them.",
              ReadinessAlerts::matchNotReady),
          new AlertRule(
              PROTECTION_LOST,
              CRITICAL,
              Duration.ofSeconds(5),
              "a cluster that had automatic failover has become monitored only, and is not paused",
              "the cluster is managed here again, or an operator turns off automatic failover or declares the other manager",
              "Failover Dashboard would not replace a failed primary. The cluster page names the cause. If the change is intended, turn off automatic failover in the policy.",
              matchFindings(PROTECTION_LOST)),
          new AlertRule(
              CERTIFICATE_EXPIRING,
              WARNING,
              NO_DELAY,
              "a node's TLS certificate expires within 30 days",
              "the certificate is replaced",
              "Clients that verify the certificate cannot connect after it expires."
                  + " Install a new certificate and reload PostgreSQL.",
              matchFindings(CERTIFICATE_EXPIRING)),
          new AlertRule(
              COMMAND_FAILED,
              WARNING,
              NO_DELAY,
              "the fence test command fails, or a fence command or hook failed without blocking its operation",
              "the test passes; otherwise after the next operation or one hour",
              "Fix the command. If the after-promotion hook failed, clients may still be routed to the former primary: complete its work manually. The incident page shows the output of hooks.",
              matchFindings(COMMAND_FAILED)),
          new AlertRule(
              "setup-broken",
              WARNING,
              Duration.ofMinutes(1),
              "a host check fails, or a load balancer lacks a promotable node or lists a deleted one",
              "the checks pass",
              "A node or its clients would stay disconnected after a failover. The cluster page shows the fix.",
              matchFindings(Readiness.SETUP_FAULTS.toArray(String[]::new))),
          new AlertRule(
              "paused",
              WARNING,
              PAUSED_ALERT_DELAY,
              "automatic failover has been paused for more than 15 minutes",
              "automatic failover is resumed",
              "A failed primary would not be replaced automatically. Resume automatic"
                  + " failover on the cluster page when the maintenance is complete.",
              matchClusters(cluster ->
                  Optional.of(cluster)
                      .filter(it -> it.view().paused())
                      .map(it -> it.createMatch("Automatic failover is paused")))));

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
