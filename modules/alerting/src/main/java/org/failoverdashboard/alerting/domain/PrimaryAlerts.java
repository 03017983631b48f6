package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.domain.AlertRule.FIVE_MINUTES;
import static org.failoverdashboard.alerting.domain.AlertRule.NO_DELAY;
import static org.failoverdashboard.alerting.domain.AlertRule.ONE_MINUTE;
import static org.failoverdashboard.alerting.domain.AlertRule.critical;
import static org.failoverdashboard.alerting.domain.AlertRule.warning;
import static org.failoverdashboard.alerting.domain.NetworkAlerts.NODE_DEGRADED;
import static org.failoverdashboard.alerting.domain.NetworkAlerts.REGION_DEGRADED;
import static org.failoverdashboard.alerting.domain.RecoveryVerdict.closed;
import static org.failoverdashboard.alerting.domain.RecoveryVerdict.recovered;
import static org.failoverdashboard.core.api.OperationBlocker.SuggestedAction.FAIL_OVER;
import static org.failoverdashboard.core.api.OperationBlocker.SuggestedAction.NAME_PRIMARY;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.alerting.domain.AlertRule.Trait;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.history.api.charts.ChartService.LatencyBaseline;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;

/** Alerts about a primary that is unusable, stalled or slow. */
final class PrimaryAlerts {

  /** A probe reads only data that the server has in memory. */
  private static final Duration MAX_RESPONSE_TIME = Duration.ofSeconds(1);

  /** A synchronous standby on the other side of an ocean confirms within 300 ms. */
  private static final Duration MAX_COMMIT_TIME = Duration.ofMillis(500);

  /** How long commits must be stalled before the stall gets its own alert. */
  private static final Duration STALL_THRESHOLD = Duration.ofSeconds(10);

  /** Smaller increases do not matter, however large they are relative to the baseline. */
  private static final Duration MIN_LATENCY_INCREASE = Duration.ofMillis(20);

  /** Includes a suspected failure: if it lasts, no standby is able to confirm it. */
  private static final Set<Diagnosis.Kind> UNUSABLE_DIAGNOSES =
      Set.of(
          Diagnosis.Kind.NO_PRIMARY,
          Diagnosis.Kind.PRIMARY_SUSPECTED,
          Diagnosis.Kind.PRIMARY_REJECTING,
          Diagnosis.Kind.PRIMARY_UNREACHABLE);

  private static final Set<Diagnosis.Kind> STALL_DIAGNOSES =
      Set.of(Diagnosis.Kind.COMMITS_STALLED, Diagnosis.Kind.WRITES_STALLED);

  static final List<AlertRule> RULES =
      List.of(
          critical("primary-lacks-data", NO_DELAY)
              .inClusters(it -> it.diagnosisIf(it.view().primaryLacksData()))
              .texts(
                  "a primary was started with an empty or outdated data directory",
                  "a standby is promoted, or the primary returns with its data",
                  "Clients are not routed to it. Attach the right volume. If you restored it on purpose, put its standbys in maintenance and rebuild them.")
              .advises(FAIL_OVER, "If the data cannot be restored, fail over.")
              .recovers(ClusterRecovery::workingPrimary)
              .rank(5),
          critical("not-monitored", ONE_MINUTE)
              .inClusters(it ->
                  it.diagnosisIf(
                      it.diagnosis() == Diagnosis.Kind.UNKNOWN && !it.view().nodes().isEmpty()))
              .texts(
                  "there is no current probe result for a cluster's primary",
                  "the primary is probed again",
                  "No failover can start. Check that the nodes are reachable, and look for monitoring errors in the log of this instance.")
              .recovers(_ -> recovered("Monitoring has resumed")),
          critical("no-primary", ONE_MINUTE)
              .inClusters(PrimaryAlerts::matchUnconfirmed)
              .texts(
                  "no primary is usable, but no failure is confirmed",
                  "a primary is usable again",
                  "Clients may be unable to write. Check each node on the cluster page: it may be starting, out of connections, or rejecting the monitoring user. If no standby responds either, the failure cannot be confirmed and no automatic failover starts. Restore the primary or a standby.")
              .recovers(ClusterRecovery::workingPrimary)
              .traits(Trait.PART_OF_INCIDENT),
          critical("two-primaries", Duration.ofSeconds(3))
              .inClusters(it ->
                  it.diagnosisIf(
                      it.diagnosis() == Diagnosis.Kind.TWO_PRIMARIES && !it.fencingOnTime()))
              .texts(
                  "two nodes of a cluster accept writes (split brain); a former primary that cannot commit counts only if it is not fenced within 20 s",
                  "only one node accepts writes",
                  "Data can diverge. If one node is a former primary, stop PostgreSQL on it and keep the current primary. Otherwise block client access to one node. Recover rows written to the other node manually.")
              .advises(
                  NAME_PRIMARY,
                  "If neither was replaced, select the correct primary on the cluster page.")
              .recovers(ClusterRecovery::singlePrimary)
              .rank(1),
          critical("writes-stalled", STALL_THRESHOLD)
              .inClusters(it -> it.diagnosisIf(STALL_DIAGNOSES.contains(it.diagnosis())))
              .texts(
                  "a primary responds but commits do not complete",
                  "commits complete again",
                  "Clients cannot commit. If a synchronous standby is down, restore it or remove it from synchronous_standby_names. If the standbys stream, check the bandwidth to them. Otherwise check the primary's disk.")
              .recovers(it -> it.onPrimary("Commits complete again"))
              .traits(Trait.PART_OF_INCIDENT),
          warning("slow", ONE_MINUTE)
              .inClusters(PrimaryAlerts::matchSlowResponse)
              .texts(
                  "a primary takes more than 1 s to respond to a probe",
                  "the primary responds within 1 s",
                  "Client queries may be slow too. Check the load on the primary's host and the network path to it.")
              .recovers(it -> it.onPrimary("The primary responds within 1 s"))
              .coveredBy(REGION_DEGRADED, NODE_DEGRADED),
          warning("slow-commits", ONE_MINUTE)
              .inClusters(PrimaryAlerts::matchSlowCommits)
              .texts(
                  "more than a quarter of a primary's write probes in 40 s take over 500 ms to commit",
                  "three quarters take at most 500 ms",
                  "Client writes are slow. Check the primary's disk. With synchronous replication, also check write_lag and flush_lag in pg_stat_replication for a slow network or standby disk.")
              .recovers(it ->
                  it.cluster().commit() == null
                      ? closed("Commit latency is no longer measured")
                      : it.onPrimary("Commits take at most 500 ms"))
              .coveredBy(REGION_DEGRADED, NODE_DEGRADED, GateAlerts.ABSENT, GateAlerts.AT_LIMIT),
          warning("slower-than-usual", FIVE_MINUTES)
              .inClusters(PrimaryAlerts::matchSlowerThanUsual)
              .texts(
                  "a primary's probe or commit latency is more than three times, and 20 ms above, its level at the same hour on recent days",
                  "latency returns to normal",
                  "Clients may see higher latency. Compare with previous days on the cluster page. Common causes are a new release, a rescheduled job, other load on the host or a network change.")
              .recovers(it ->
                  it.cluster().usual() == null
                      ? closed("There is no baseline to compare the latency with")
                      : it.onPrimary("Latency is back to normal"))
              .coveredBy(REGION_DEGRADED, NODE_DEGRADED, GateAlerts.ABSENT, GateAlerts.AT_LIMIT));

  private PrimaryAlerts() {}

  /** Detached standbys may no longer confirm a failure, which primary-lost already reports. */
  private static Optional<AlertMatch> matchUnconfirmed(
      AlertFacts facts, ClusterAlertFacts cluster) {
    Predicate<Incident> awaitsReplay =
        it -> IncidentAlerts.lostAt(it).isPresent() && it.replayProgress(facts.at()).isPresent();
    return cluster.diagnosisIf(
        UNUSABLE_DIAGNOSES.contains(cluster.diagnosis())
            && cluster.incidents().stream().noneMatch(awaitsReplay));
  }

  private static Optional<AlertMatch> matchSlowResponse(ClusterAlertFacts cluster) {
    return cluster
        .primary()
        .map(NodeView::roundTrip)
        .filter(roundTrip -> roundTrip.compareTo(MAX_RESPONSE_TIME) > 0)
        .map(roundTrip ->
            cluster.createMatch(
                "The primary takes %s to respond".formatted(UnitFormat.time(roundTrip))));
  }

  /** Stalled commits count as slow until they get their own alert. */
  private static Optional<AlertMatch> matchSlowCommits(ClusterAlertFacts cluster) {
    Duration commitTime = cluster.commit();
    return commitTime == null || commitTime.compareTo(MAX_COMMIT_TIME) <= 0 || isStalled(cluster)
        ? Optional.empty()
        : Optional.of(
            cluster.createMatch(
                "Commits take more than %s".formatted(UnitFormat.time(MAX_COMMIT_TIME))));
  }

  private static boolean isStalled(ClusterAlertFacts cluster) {
    return STALL_DIAGNOSES.contains(cluster.diagnosis())
        && cluster
            .primary()
            .map(NodeView::lastAnswerAt)
            .filter(lastResponseAt ->
                !lastResponseAt.isBefore(cluster.view().since().plus(STALL_THRESHOLD)))
            .isPresent();
  }

  /** Omits the current latency, which would change the summary every second. */
  private static Optional<AlertMatch> matchSlowerThanUsual(ClusterAlertFacts cluster) {
    LatencyBaseline latencyBaseline = cluster.usual();
    if (latencyBaseline == null) {
      return Optional.empty();
    }
    Duration responseTime = cluster.primary().map(NodeView::roundTrip).orElse(null);
    if (exceedsBaseline(responseTime, latencyBaseline.latency())) {
      return Optional.of(
          cluster.createMatch(
              "The primary takes more than three times its usual %d ms to respond"
                  .formatted(toPositiveMillis(latencyBaseline.latency()))));
    }
    Duration baselineCommitTime = latencyBaseline.commit();
    return baselineCommitTime != null
            && exceedsBaseline(cluster.commit(), baselineCommitTime)
            && !isStalled(cluster)
        ? Optional.of(
            cluster.createMatch(
                "Commits take more than three times their usual %d ms"
                    .formatted(toPositiveMillis(baselineCommitTime))))
        : Optional.empty();
  }

  private static boolean exceedsBaseline(@Nullable Duration now, Duration baseline) {
    return now != null
        && now.compareTo(baseline.multipliedBy(3)) > 0
        && now.minus(baseline).compareTo(MIN_LATENCY_INCREASE) > 0;
  }

  private static long toPositiveMillis(Duration duration) {
    return Math.max(1, duration.toMillis());
  }
}
