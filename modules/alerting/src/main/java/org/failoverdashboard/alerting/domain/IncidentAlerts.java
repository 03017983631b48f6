package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.domain.AlertRule.NO_DELAY;
import static org.failoverdashboard.alerting.domain.AlertRule.ONE_MINUTE;
import static org.failoverdashboard.alerting.domain.AlertRule.critical;
import static org.failoverdashboard.alerting.domain.AlertRule.warning;
import static org.failoverdashboard.alerting.domain.RecoveryVerdict.closed;
import static org.failoverdashboard.alerting.domain.RegionAlerts.REGION_LOST;
import static org.failoverdashboard.core.api.OperationBlocker.SuggestedAction.FAIL_OVER;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.alerting.domain.AlertRule.Trait;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/** Alerts about primary failures, failovers and requested operations. */
public final class IncidentAlerts {

  private static final DateTimeFormatter DATE_TIME_FORMAT =
      DateTimeFormatter.ofPattern("d MMM HH:mm 'UTC'", Locale.ENGLISH).withZone(ZoneOffset.UTC);

  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("HH:mm:ss 'UTC'", Locale.ENGLISH).withZone(ZoneOffset.UTC);

  /** Most failovers finish within this time and then raise only a warning. */
  private static final Duration FAILOVER_GRACE_PERIOD = Duration.ofMillis(500);

  static final AlertRule FAILOVER =
      warning("failover", NO_DELAY)
          .inClusters(cluster ->
              matchFailover(cluster, it -> it.rtoMs() != null, IncidentAlerts::failoverSummary))
          .texts(
              "a standby was promoted after a primary failure",
              "every standby streams from the new primary",
              "Check the incident report for the cause and any data loss. Rejoin the former primary as a standby if it does not rejoin automatically.")
          .recovers(ClusterRecovery::followed)
          .coveredBy(REGION_LOST)
          .traits(Trait.URGENT, Trait.PART_OF_INCIDENT)
          .rank(10);

  static final List<AlertRule> RULES =
      List.of(
          critical("primary-lost", FAILOVER_GRACE_PERIOD)
              .inClusters(IncidentAlerts::matchLostPrimary)
              .texts(
                  "a primary failure is confirmed and no node accepts writes",
                  "the cluster accepts writes again",
                  "Follow the failover on the incident page. If it is blocked, the failover-refused alert gives the reason.")
              .recovers(ClusterRecovery::workingPrimary)
              .coveredBy(REGION_LOST, Duration.ofSeconds(20))
              .traits(Trait.URGENT, Trait.PART_OF_INCIDENT)
              .rank(8),
          // Otherwise primary-lost would follow in a second message.
          critical("failover-refused", FAILOVER_GRACE_PERIOD)
              .inClusters(IncidentAlerts::matchRefusal)
              .texts(
                  "a primary has failed and a safety rule blocks the failover",
                  "a standby is promoted or the primary returns",
                  "Clients cannot write. Check the reason on the cluster page. Restore the primary.")
              .advises(
                  FAIL_OVER, "If you cannot, force a failover and accept the possible data loss.")
              .recovers(ClusterRecovery::workingPrimary)
              .traits(Trait.URGENT, Trait.PART_OF_INCIDENT)
              .rank(6),
          critical(ProposedFailover.RULE, FAILOVER_GRACE_PERIOD)
              .inClusters(IncidentAlerts::matchProposal)
              .texts(
                  "a primary has failed, and only a standby that needs approval can replace it",
                  "a standby is promoted or the primary returns",
                  "Clients cannot write. Restore the primary, or approve the failover on the cluster page or with the command in the alert.")
              .recovers(ClusterRecovery::workingPrimary)
              .traits(Trait.URGENT, Trait.PART_OF_INCIDENT)
              .rank(6),
          critical("not-replaced", ONE_MINUTE)
              .inClusters(IncidentAlerts::matchNotReplaced)
              .texts(
                  "the primary of a monitor-only cluster has failed and its failover manager has not promoted a standby",
                  "a standby is promoted or the primary returns",
                  "Clients cannot write. Check the cluster's failover manager. For Patroni, run patronictl list and read the Patroni log on each host.")
              .recovers(ClusterRecovery::workingPrimary)
              .traits(Trait.PART_OF_INCIDENT)
              .rank(7),
          critical("approval-waits", NO_DELAY)
              .inClusters(IncidentAlerts::matchApproval)
              .texts(
                  "a requested failover can lose data and awaits approval by a second user",
                  "the request is approved, rejected or expired",
                  "The failover does not start without approval. Open any dashboard page, review the possible data loss, and approve or reject the request before it expires.")
              .ends(closed("The failover no longer awaits approval"))
              .traits(Trait.URGENT)
              .rank(4),
          warning("switchover-called-off", NO_DELAY)
              .inClusters(IncidentAlerts::matchMissedSwitchover)
              .texts(
                  "a scheduled switchover did not run",
                  "another switchover is scheduled, or one hour has passed",
                  "The cluster is unchanged. Fix the cause, then schedule the switchover again on the cluster page.")
              .ends(closed("The missed switchover was rescheduled, or is an hour old")),
          FAILOVER,
          warning("loss-unreviewed", NO_DELAY)
              .inClusters(IncidentAlerts::matchDataLoss)
              .texts(
                  "a failover lost acknowledged commits, or a loss cannot be ruled out",
                  "a user has reviewed the loss",
                  "Open the incident and check its lost transactions. Restore the data that you need, then select Mark as reviewed.")
              .ends(closed("The data loss no longer awaits a review"))
              .rank(11));

  private IncidentAlerts() {}

  private static Optional<AlertMatch> matchLostPrimary(
      AlertFacts facts, ClusterAlertFacts cluster) {
    Function<Incident, String> summary =
        incident ->
            "Primary %s has failed".formatted(incident.oldPrimary())
                + incident
                    .replayProgress(facts.at())
                    .map(it -> ". The failover is in progress: " + it)
                    .orElse("");
    return matchFailover(cluster, IncidentAlerts::lacksPrimary, summary)
        .filter(_ -> !hasTwoPrimaries(cluster) && !commitsResumed(cluster));
  }

  private static Optional<AlertMatch> matchRefusal(ClusterAlertFacts cluster) {
    Function<Incident, String> summary =
        it ->
            "Failover is blocked (%s): %s"
                .formatted(nextAction(it), it.phases().getLast().reason());
    return matchFailover(cluster, IncidentAlerts::isBlocked, summary)
        .filter(_ ->
            !cluster.isMonitorOnly() && !hasTwoPrimaries(cluster) && cluster.proposal() == null);
  }

  private static Optional<AlertMatch> matchProposal(ClusterAlertFacts cluster) {
    ProposedFailover proposal = cluster.proposal();
    return proposal == null
        ? Optional.empty()
        : matchFailover(cluster, IncidentAlerts::isOpen, _ -> proposal.describe())
            .map(it -> it.advising(approvalAdvice(cluster.view().name(), proposal)));
  }

  /** The command comes last, so that no punctuation is copied with it. */
  private static String approvalAdvice(String cluster, ProposedFailover proposal) {
    return "Clients cannot write. Restore the primary, or approve the failover. "
        + proposal.risks().stream().map(it -> it.risk() + " ").collect(Collectors.joining())
        + (proposal.writesWait() == null
            ? ""
            : "Afterward, "
                + proposal.writesWait()
                + ", until you restore one or run failover commit-alone. ")
        + "Approve on the cluster page, or run: "
        + proposal.command(cluster);
  }

  private static Optional<AlertMatch> matchNotReplaced(ClusterAlertFacts cluster) {
    String summary =
        "Primary %s has failed and the external failover manager has not promoted a standby";
    return matchFailover(
            cluster,
            it -> it.state() == Incident.State.BLOCKED,
            it -> summary.formatted(it.oldPrimary()))
        .filter(_ -> cluster.isMonitorOnly() && !hasTwoPrimaries(cluster));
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

  /** Matches failovers only, because switchovers and drills are intentional. */
  private static Optional<AlertMatch> matchFailover(
      ClusterAlertFacts cluster, Predicate<Incident> filter, Function<Incident, String> summary) {
    return cluster.incidents().stream()
        .filter(it -> it.kind() == Incident.Kind.FAILOVER && filter.test(it))
        .findFirst()
        .map(it -> cluster.createMatchFor(it, summary.apply(it), lostAt(it).orElse(null)));
  }

  private static Optional<AlertMatch> matchApproval(AlertFacts facts, ClusterAlertFacts cluster) {
    return facts.unapproved().stream()
        .filter(it -> it.cluster().equals(cluster.view().name()))
        .findFirst()
        .map(it ->
            "%s requested a failover that can lose data. A second user must approve it%s"
                .formatted(it.requestedBy().name(), formatApprovalDeadline(it.approval())))
        .map(summary -> cluster.createMatch(null, summary));
  }

  private static String formatApprovalDeadline(Operation.@Nullable Approval approval) {
    return approval == null
        ? ""
        : " by " + DATE_TIME_FORMAT.format(approval.until()) + ": " + approval.loss();
  }

  private static Optional<AlertMatch> matchMissedSwitchover(
      AlertFacts facts, ClusterAlertFacts cluster) {
    return facts.calledOff().stream()
        .filter(it -> it.cluster().equals(cluster.view().name()))
        .findFirst()
        .map(it ->
            "The switchover scheduled for %s did not run: %s"
                .formatted(DATE_TIME_FORMAT.format(it.beginsAt()), it.outcome()))
        .map(cluster::createMatch);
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

  static String failoverSummary(Incident incident) {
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
    Long limitBytes = incident.lossLimitBytes();
    if (limitBytes != null && !isLossless(incident)) {
      return "at most " + UnitFormat.bytes(limitBytes) + " may be lost";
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

  /** The limit of one failover says nothing about another. */
  private static String describeLimit(List<Incident> losses) {
    Long limitBytes = losses.size() == 1 ? losses.getFirst().lossLimitBytes() : null;
    return limitBytes == null ? "" : ", at most " + UnitFormat.bytes(limitBytes) + " of WAL";
  }

  private static Optional<AlertMatch> matchDataLoss(ClusterAlertFacts cluster) {
    List<Incident> losses = cluster.unreviewedLosses();
    if (losses.isEmpty()) {
      return Optional.empty();
    }
    Incident latestLoss = losses.getFirst();
    String cause =
        losses.size() == 1
            ? "The failover to " + latestLoss.newPrimary()
            : losses.size() + " failovers";
    String effect =
        lostTransactions(latestLoss)
            .map(amount -> " lost " + amount + " that may have been acknowledged")
            .orElse(" may have lost acknowledged commits" + describeLimit(losses));
    return Optional.of(
        cluster.createMatchFor(
            latestLoss, cause + effect + ". Review the loss", latestLoss.startedAt()));
  }
}
