package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.api.Severity.CRITICAL;
import static org.failoverdashboard.alerting.api.Severity.WARNING;
import static org.failoverdashboard.alerting.domain.AlertConditions.AT_ONCE;
import static org.failoverdashboard.alerting.domain.AlertConditions.ONE_MINUTE;
import static org.failoverdashboard.alerting.domain.AlertConditions.clusters;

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
  static final String APPROVAL_WAITS = "approval-waits";

  private static final DateTimeFormatter MOMENT =
      DateTimeFormatter.ofPattern("d MMM HH:mm 'UTC'", Locale.ENGLISH).withZone(ZoneOffset.UTC);

  private static final DateTimeFormatter SECOND =
      DateTimeFormatter.ofPattern("HH:mm:ss 'UTC'", Locale.ENGLISH).withZone(ZoneOffset.UTC);

  /** Most failovers finish within this time and then raise only a warning. */
  private static final Duration FAILOVER_GRACE = Duration.ofMillis(500);

  static final List<AlertRule> ROWS =
      List.of(
          new AlertRule(
              "primary-lost",
              CRITICAL,
              FAILOVER_GRACE,
              "a primary failure is confirmed and no node accepts writes",
              "the cluster accepts writes again",
              "Follow the failover on the cluster page. If it is blocked, the"
                  + " failover-refused alert gives the reason.",
              incidents(
                  cluster -> !hasTwoPrimaries(cluster) && !commitsResumed(cluster),
                  incident ->
                      isOpen(incident) && lostAt(incident).isPresent() && incident.rtoMs() == null,
                  incident ->
                      "Primary %s has failed and the cluster does not accept writes"
                          .formatted(incident.oldPrimary()))),
          new AlertRule(
              "failover-refused",
              CRITICAL,
              AT_ONCE,
              "a primary has failed and a safety rule blocks the failover",
              "a standby is promoted or the primary returns",
              "Clients cannot write. Check the reason on the cluster page. Restore the"
                  + " primary, or force a failover and accept the possible data loss.",
              incidents(
                  cluster -> !isMonitorOnly(cluster) && !hasTwoPrimaries(cluster),
                  incident -> incident.state() == Incident.State.BLOCKED && !waitsBriefly(incident),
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
              incidents(
                  cluster -> isMonitorOnly(cluster) && !hasTwoPrimaries(cluster),
                  incident -> incident.state() == Incident.State.BLOCKED,
                  incident ->
                      "Primary %s has failed and the external failover manager has not promoted a standby"
                          .formatted(incident.oldPrimary()))),
          new AlertRule(
              APPROVAL_WAITS,
              CRITICAL,
              AT_ONCE,
              "a requested failover can lose data and awaits approval by a second user",
              "the request is approved, rejected or expired",
              "The failover does not start without approval. Open any dashboard page,"
                  + " review the possible data loss, and approve or reject the request before"
                  + " it expires.",
              IncidentAlerts::unapproved),
          new AlertRule(
              "switchover-called-off",
              WARNING,
              AT_ONCE,
              "a scheduled switchover did not run",
              "another switchover is scheduled, or one hour has passed",
              "The cluster is unchanged. Fix the cause, then schedule the switchover"
                  + " again on the cluster page.",
              IncidentAlerts::missedSwitchovers),
          new AlertRule(
              "failover",
              WARNING,
              AT_ONCE,
              "a standby was promoted after a primary failure",
              "every standby streams from the new primary",
              "Check the incident report for the cause and any data loss. Rejoin the"
                  + " former primary as a standby if it does not rejoin automatically.",
              incidents(incident -> incident.rtoMs() != null, IncidentAlerts::failoverSummary)));

  private IncidentAlerts() {}

  private static Function<AlertFacts, Stream<AlertMatch>> incidents(
      Predicate<Incident> wanted, Function<Incident, String> told) {
    return incidents(any -> true, wanted, told);
  }

  /** Split brain also blocks an incident, but clients can write, and it has its own alert. */
  private static boolean hasTwoPrimaries(ClusterAlertFacts cluster) {
    return cluster.diagnosis() == Diagnosis.Kind.TWO_PRIMARIES;
  }

  /** A failover that waits for its slowest standby records the end of the outage only afterward. */
  private static boolean commitsResumed(ClusterAlertFacts cluster) {
    return cluster.diagnosis().acceptsWrites()
        && cluster.standbys().anyMatch(ClusterAlertFacts::streams)
        && cluster.incidents().stream()
            .anyMatch(it -> isOpen(it) && it.reached(IncidentPhase.AWAITING_STANDBY).isPresent());
  }

  /** Whether an external manager handles failover, which takes it some time. */
  private static boolean isMonitorOnly(ClusterAlertFacts watched) {
    Readiness readiness = watched.readiness();
    return readiness != null && readiness.watchedOnly();
  }

  /** Matches failovers only, because switchovers and drills are intentional. */
  private static Function<AlertFacts, Stream<AlertMatch>> incidents(
      Predicate<ClusterAlertFacts> of,
      Predicate<Incident> wanted,
      Function<Incident, String> told) {
    return clusters(watched ->
        watched.incidents().stream()
            .filter(incident -> of.test(watched))
            .filter(incident -> incident.kind() == Incident.Kind.FAILOVER)
            .filter(wanted)
            .findFirst()
            .map(incident ->
                watched
                    .at(incident.oldPrimary(), told.apply(incident))
                    .since(lostAt(incident).orElse(null))));
  }

  /** These alerts have no region, so that a region failure does not suppress them. */
  private static Stream<AlertMatch> unapproved(AlertFacts seen) {
    return each(
        seen,
        seen.unapproved(),
        Operation::cluster,
        (watched, order) ->
            watched.hit(
                null,
                "%s requested a failover that can lose data. A second user must approve it%s"
                    .formatted(order.orderedBy().name(), until(order.approval()))));
  }

  private static String until(Operation.@Nullable Approval approval) {
    return approval == null
        ? ""
        : " by " + MOMENT.format(approval.until()) + ": " + approval.loss();
  }

  private static Stream<AlertMatch> missedSwitchovers(AlertFacts seen) {
    return each(
        seen,
        seen.calledOff(),
        ScheduledSwitchover::cluster,
        (watched, one) ->
            watched.hit(
                "The switchover scheduled for %s did not run: %s"
                    .formatted(MOMENT.format(one.beginsAt()), one.outcome())));
  }

  /** Returns at most one match per cluster. */
  private static <T> Stream<AlertMatch> each(
      AlertFacts seen,
      List<T> all,
      Function<T, String> cluster,
      BiFunction<ClusterAlertFacts, T, AlertMatch> told) {
    return seen.clusters().stream()
        .flatMap(watched ->
            all.stream()
                .filter(one -> cluster.apply(one).equals(watched.view().name()))
                .limit(1)
                .map(one -> told.apply(watched, one)));
  }

  private static String nextAction(Incident blocked) {
    return blocked.actsAt() == null
        ? "operator action required"
        : "automatic failover starts at " + SECOND.format(blocked.actsAt());
  }

  /** A planned restart within the default grace period must not page an operator. */
  private static boolean waitsBriefly(Incident blocked) {
    Instant actsAt = blocked.actsAt();
    return actsAt != null
        && !actsAt.isAfter(
            blocked.phases().getLast().at().plus(Policy.DEFAULT.shutdownGrace()).plusMillis(500));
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
            lost(incident));
  }

  /** The loss is a lower bound, based on the last successful probe of the former primary. */
  private static String lost(Incident incident) {
    Long lost = incident.rpoBytes();
    if (lost != null && lost > 0) {
      return "at least " + UnitFormat.bytes(lost) + " may be lost";
    }
    if (Boolean.FALSE.equals(incident.lossExcluded())) {
      return "data loss cannot be ruled out";
    }
    return lost == null ? "data loss unknown" : "no data lost";
  }
}
