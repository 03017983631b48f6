package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.api.Severity.CRITICAL;
import static org.failoverdashboard.alerting.api.Severity.WARNING;
import static org.failoverdashboard.alerting.domain.AlertConditions.NO_DELAY;
import static org.failoverdashboard.alerting.domain.AlertConditions.ONE_MINUTE;
import static org.failoverdashboard.alerting.domain.AlertConditions.matchClusters;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.ScheduledSwitchover;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/** Alerts about primary failures, failovers and requested operations. */
public final class IncidentAlerts {
  static final String APPROVAL_PENDING = "approval-waits";
  static final String FAILOVER = "failover";

  private static final DateTimeFormatter DATE_TIME_FORMAT =
      DateTimeFormatter.ofPattern("d MMM HH:mm 'UTC'", Locale.ENGLISH).withZone(ZoneOffset.UTC);

  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("HH:mm:ss 'UTC'", Locale.ENGLISH).withZone(ZoneOffset.UTC);

  /** Most failovers finish within this time and then raise only a warning. */
  private static final Duration FAILOVER_GRACE_PERIOD = Duration.ofMillis(500);

  static final List<AlertRule> RULES =
      List.of(
          new AlertRule(
              "primary-lost",
              CRITICAL,
              FAILOVER_GRACE_PERIOD,
              "a primary failure is confirmed and no node accepts writes",
              "the cluster accepts writes again",
              "Follow the failover on the incident page. If it is blocked, the failover-refused alert gives the reason.",
              IncidentAlerts::matchLostPrimaries),
          new AlertRule(
              "failover-refused",
              CRITICAL,
              // Otherwise primary-lost would follow in a second message.
              FAILOVER_GRACE_PERIOD,
              "a primary has failed and a safety rule blocks the failover",
              "a standby is promoted or the primary returns",
              "Clients cannot write. Check the reason on the cluster page. Restore the"
                  + " primary, or force a failover and accept the possible data loss.",
              matchIncidents(
                  cluster -> !isMonitorOnly(cluster) && !hasTwoPrimaries(cluster),
                  IncidentAlerts::isBlocked,
                  incident ->
                      "Failover is blocked (%s): %s"
                          .formatted(nextAction(incident), incident.phases().getLast().reason()))),
          new AlertRule(
              "not-replaced",
              CRITICAL,
              ONE_MINUTE,
              "the primary of a monitor-only cluster has failed and its failover"
                  + " manager has not promoted a standby",
              "a standby is promoted or the primary returns",
              "Clients cannot write. Check the cluster's failover manager. For Patroni,"
                  + " run patronictl list and read the Patroni log on each host.",
              matchIncidents(
                  cluster -> isMonitorOnly(cluster) && !hasTwoPrimaries(cluster),
                  incident -> incident.state() == Incident.State.BLOCKED,
                  incident ->
                      "Primary %s has failed and the external failover manager has not promoted a standby"
                          .formatted(incident.oldPrimary()))),
          new AlertRule(
              APPROVAL_PENDING,
              CRITICAL,
              NO_DELAY,
              "a requested failover can lose data and awaits approval by a second user",
              "the request is approved, rejected or expired",
              "The failover does not start without approval. Open any dashboard page,"
                  + " review the possible data loss, and approve or reject the request before"
                  + " it expires.",
              IncidentAlerts::matchPendingApprovals),
          new AlertRule(
              "switchover-called-off",
              WARNING,
              NO_DELAY,
              "a scheduled switchover did not run",
              "another switchover is scheduled, or one hour has passed",
              "The cluster is unchanged. Fix the cause, then schedule the switchover"
                  + " again on the cluster page.",
              IncidentAlerts::missedSwitchovers),
          new AlertRule(
              FAILOVER,
              WARNING,
              NO_DELAY,
              "a standby was promoted after a primary failure",
              "every standby streams from the new primary",
              "Check the incident report for the cause and any data loss. Rejoin the"
                  + " former primary as a standby if it does not rejoin automatically.",
              matchIncidents(
                  _ -> true,
                  incident -> incident.rtoMs() != null,
                  IncidentAlerts::failoverSummary)));

  private IncidentAlerts() {}

  private static Stream<AlertMatch> matchLostPrimaries(AlertFacts facts) {

    return matchIncidents(
            cluster -> !hasTwoPrimaries(cluster) && !commitsResumed(cluster),
            IncidentAlerts::lacksPrimary,
            incident ->
                "Primary %s has failed".formatted(incident.oldPrimary())
                    + incident
                        .replayProgress(facts.at())
                        .map(it -> ". The failover is in progress: " + it)
                        .orElse(""))
        .apply(facts);
  }

  static boolean isBlocked(Incident incident) {
    return incident.state() == Incident.State.BLOCKED && !waitsBriefly(incident);
  }

  static boolean lacksPrimary(Incident incident) {
    return isOpen(incident) && lostAt(incident).isPresent() && incident.rtoMs() == null;
  }

  /** Split brain also blocks an incident, but clients can write, and it has its own alert. */
  private static boolean hasTwoPrimaries(ClusterAlertFacts cluster) {
    return cluster.diagnosis() == Diagnosis.Kind.TWO_PRIMARIES;
  }

  /** A failover that waits for its slowest standby records the end of the outage only afterward. */
  private static boolean commitsResumed(ClusterAlertFacts cluster) {
    return cluster.diagnosis().acceptsWrites()
        && cluster.standbys().anyMatch(ClusterAlertFacts::isStreaming)
        && cluster.incidents().stream()
            .anyMatch(it -> isOpen(it) && it.reached(IncidentPhase.AWAITING_STANDBY).isPresent());
  }

  /** Whether an external manager handles failover, which takes it some time. */
  private static boolean isMonitorOnly(ClusterAlertFacts facts) {
    Readiness readiness = facts.readiness();
    return readiness != null && readiness.monitorOnly();
  }

  /** Matches failovers only, because switchovers and drills are intentional. */
  private static Function<AlertFacts, Stream<AlertMatch>> matchIncidents(
      Predicate<ClusterAlertFacts> clusterFilter,
      Predicate<Incident> incidentFilter,
      Function<Incident, String> summarizer) {
    return matchClusters(facts ->
        facts.incidents().stream()
            .filter(incident -> clusterFilter.test(facts))
            .filter(incident -> incident.kind() == Incident.Kind.FAILOVER)
            .filter(incidentFilter)
            .findFirst()
            .map(incident ->
                facts
                    .createMatchForNode(incident.oldPrimary(), summarizer.apply(incident))
                    .inIncident(incident.id(), lostAt(incident).orElse(null))));
  }

  private static Stream<AlertMatch> matchPendingApprovals(AlertFacts alertFacts) {
    return matchPerCluster(
        alertFacts,
        alertFacts.unapproved(),
        Operation::cluster,
        (facts, operation) ->
            facts.createMatch(
                null,
                "%s requested a failover that can lose data. A second user must approve it%s"
                    .formatted(
                        operation.requestedBy().name(),
                        formatApprovalDeadline(operation.approval()))));
  }

  private static String formatApprovalDeadline(Operation.@Nullable Approval approval) {
    return approval == null
        ? ""
        : " by " + DATE_TIME_FORMAT.format(approval.until()) + ": " + approval.loss();
  }

  private static Stream<AlertMatch> missedSwitchovers(AlertFacts alertFacts) {
    return matchPerCluster(
        alertFacts,
        alertFacts.calledOff(),
        ScheduledSwitchover::cluster,
        (facts, switchover) ->
            facts.createMatch(
                "The switchover scheduled for %s did not run: %s"
                    .formatted(
                        DATE_TIME_FORMAT.format(switchover.beginsAt()), switchover.outcome())));
  }

  /** Returns at most one match per cluster. */
  private static <T> Stream<AlertMatch> matchPerCluster(
      AlertFacts alertFacts,
      List<T> items,
      Function<T, String> cluster,
      BiFunction<ClusterAlertFacts, T, AlertMatch> matchFactory) {
    return alertFacts.clusters().stream()
        .flatMap(facts ->
            items.stream()
                .filter(item -> cluster.apply(item).equals(facts.view().name()))
                .limit(1)
                .map(item -> matchFactory.apply(facts, item)));
  }

  private static String nextAction(Incident incident) {
    return incident.actsAt() == null
        ? "operator action required"
        : "automatic failover starts at " + TIME_FORMAT.format(incident.actsAt());
  }

  /** A planned restart within the default grace period must not page an operator. */
  private static boolean waitsBriefly(Incident incident) {
    Instant failoverAt = incident.actsAt();
    return failoverAt != null
        && !failoverAt.isAfter(
            incident.phases().getLast().at().plus(Policy.DEFAULT.shutdownGrace()).plusMillis(500));
  }

  private static boolean isOpen(Incident incident) {
    return incident.state() == Incident.State.RUNNING || incident.state() == Incident.State.BLOCKED;
  }

  /** Returns when the primary failure was confirmed, or empty if it has not been. */
  public static Optional<Instant> lostAt(Incident incident) {
    return incident.reached(IncidentPhase.CONFIRMED);
  }

  private static String failoverSummary(Incident incident) {
    return "%s replaced %s as primary: %s without writes, %s"
        .formatted(
            incident.newPrimary(),
            // An instance may have crashed before it stored the start of the incident.
            Objects.requireNonNullElse(incident.oldPrimary(), "the failed node"),
            UnitFormat.time(Duration.ofMillis(Objects.requireNonNullElse(incident.rtoMs(), 0L))),
            describeDataLoss(incident));
  }

  /** The loss is a lower bound, based on the last successful probe of the former primary. */
  private static String describeDataLoss(Incident incident) {
    if (incident.lossUnverified()) {
      return "data loss not yet ruled out";
    }
    Optional<String> transactions = lostTransactions(incident);
    if (transactions.isPresent()) {
      return transactions.get() + " lost";
    }
    Long lostBytes = incident.rpoBytes();
    if (lostBytes != null && lostBytes > 0) {
      return "at least " + UnitFormat.bytes(lostBytes) + " may be lost";
    }
    if (isLossless(incident)) {
      return "no data lost";
    }
    return Boolean.FALSE.equals(incident.lossExcluded())
        ? "data loss cannot be ruled out"
        : "data loss unknown";
  }

  /** Returns an amount such as "at least 3 transactions", if a report has found any. */
  static Optional<String> lostTransactions(Incident incident) {
    return Optional.ofNullable(incident.lostTransactions())
        .filter(count -> count > 0)
        .map(count -> "at least " + count + (count == 1 ? " transaction" : " transactions"));
  }

  static boolean isLossless(Incident incident) {
    return Objects.equals(incident.rpoBytes(), 0L)
        && !Boolean.FALSE.equals(incident.lossExcluded());
  }
}
