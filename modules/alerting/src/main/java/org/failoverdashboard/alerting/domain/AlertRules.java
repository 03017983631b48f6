package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.api.Severity.CRITICAL;
import static org.failoverdashboard.alerting.api.Severity.WARNING;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.ScheduledSwitchover;
import org.failoverdashboard.history.api.charts.ChartService.LatencyBaseline;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Defines all alert rules. They are evaluated once per second, and docs/operations/monitoring.md is
 * generated from them.
 */
public final class AlertRules {
  /** One notification covers all failures in the region. */
  static final String REGION_LOST = "region-lost";

  public static final String DATABASE_AWAY = "control-database-away";

  private static final String APPROVAL_WAITS = "approval-waits";

  private static final DateTimeFormatter MOMENT =
      DateTimeFormatter.ofPattern("d MMM HH:mm 'UTC'", Locale.ENGLISH).withZone(ZoneOffset.UTC);

  private static final DateTimeFormatter SECOND =
      DateTimeFormatter.ofPattern("HH:mm:ss 'UTC'", Locale.ENGLISH).withZone(ZoneOffset.UTC);

  /** Sent without the grouping delay, because clients cannot write. */
  static final Set<String> URGENT =
      Set.of("primary-lost", "failover-refused", APPROVAL_WAITS, "failover");

  private static final String NO_PRIMARY = "no-primary";
  private static final String WRITES_STALLED = "writes-stalled";
  private static final String GOAL_UNMET = "synchronous-goal-unmet";
  private static final String NO_STANDBY = "no-standby";
  private static final String STANDBY_AWAY = "standby-away";
  private static final String LAG = "lag";
  private static final String SLOW = "slow";
  private static final String SLOW_COMMITS = "slow-commits";
  private static final String SLOWER_THAN_USUAL = "slower-than-usual";
  private static final String NOT_READY = "not-ready";
  private static final String COMMAND_FAILED = "command-failed";
  private static final String CERTIFICATE_ENDS = "certificate-ends";

  /**
   * Alerts that result from a primary failure and are acknowledged with its incident. Split brain
   * is a separate problem, and an approval needs a different user.
   */
  private static final Set<String> OF_INCIDENT =
      Set.of(
          "primary-lost",
          "failover-refused",
          "not-replaced",
          "failover",
          NO_PRIMARY,
          WRITES_STALLED,
          NO_STANDBY,
          STANDBY_AWAY);

  private static final Duration AT_ONCE = Duration.ZERO;

  /** Most failovers finish within this time and then raise only a warning. */
  private static final Duration FAILOVER_GRACE = Duration.ofMillis(500);

  private static final Duration ONE_MINUTE = Duration.ofMinutes(1);
  private static final Duration FIVE_MINUTES = Duration.ofMinutes(5);

  /** Follows the alert rules of CloudNativePG, pgmonitor and postgres_exporter. */
  private static final Duration LONGEST_LAG = Duration.ofMinutes(5);

  private static final long MOST_LAG = 50L << 20;
  private static final Duration PAUSED = Duration.ofMinutes(15);

  /** A probe reads only data that the server has in memory. */
  private static final Duration LONGEST_ANSWER = Duration.ofSeconds(1);

  /** A synchronous standby on the other side of an ocean confirms within 300 ms. */
  private static final Duration LONGEST_COMMIT = Duration.ofMillis(500);

  /** How long commits must be stalled before the stall gets its own alert. */
  private static final Duration STALLED = Duration.ofSeconds(10);

  /** Smaller increases do not matter, however large they are relative to the baseline. */
  private static final Duration MIN_LATENCY_INCREASE = Duration.ofMillis(20);

  /** Instances send a heartbeat every second. */
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(30);

  private static final Set<NodeState> UNAVAILABLE =
      Set.of(
          NodeState.DOWN,
          NodeState.UNREACHABLE,
          NodeState.DISCONNECTED,
          NodeState.REJECTING,
          NodeState.STARTING);

  /** Includes a suspected failure: if it lasts, no standby is able to confirm it. */
  private static final Set<Diagnosis.Kind> UNUSABLE =
      Set.of(
          Diagnosis.Kind.NO_PRIMARY,
          Diagnosis.Kind.PRIMARY_SUSPECTED,
          Diagnosis.Kind.PRIMARY_REJECTING,
          Diagnosis.Kind.PRIMARY_UNREACHABLE);

  private static final Set<Diagnosis.Kind> STALLS =
      Set.of(Diagnosis.Kind.COMMITS_STALLED, Diagnosis.Kind.WRITES_STALLED);

  private static final int MAX_NAMES = 12;

  private AlertRules() {}

  public static final List<AlertRule> ROWS =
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
                  Predicate.not(AlertRules::isMonitorOnly),
                  incident -> incident.state() == Incident.State.BLOCKED && !waitsBriefly(incident),
                  incident ->
                      "Failover is blocked (%s): %s"
                          .formatted(nextAction(incident), incident.phases().getLast().reason()))),
          new AlertRule(
              "primary-lacks-data",
              CRITICAL,
              AT_ONCE,
              "a primary was started with an empty or outdated data directory",
              "a standby is promoted, or the primary returns with its data",
              "Clients are not routed to it. Attach the right volume, or fail over. If you restored it on purpose, put its standbys in maintenance and rebuild them.",
              clusters(watched ->
                  Optional.of(watched)
                      .filter(it -> it.view().primaryLacksData())
                      .map(ClusterAlertFacts::diagnosisMatch))),
          new AlertRule(
              "not-monitored",
              CRITICAL,
              ONE_MINUTE,
              "there is no current probe result for a cluster's primary",
              "the primary is probed again",
              "No failover can start. Check that the nodes are reachable, and look for monitoring errors in the log of this instance.",
              clusters(watched ->
                  Optional.of(watched)
                      .filter(it ->
                          it.diagnosis() == Diagnosis.Kind.UNKNOWN && !it.view().nodes().isEmpty())
                      .map(ClusterAlertFacts::diagnosisMatch))),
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
                  AlertRules::isMonitorOnly,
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
              AlertRules::unapproved),
          new AlertRule(
              "switchover-called-off",
              WARNING,
              AT_ONCE,
              "a scheduled switchover did not run",
              "another switchover is scheduled, or one hour has passed",
              "The cluster is unchanged. Fix the cause, then schedule the switchover"
                  + " again on the cluster page.",
              AlertRules::missedSwitchovers),
          new AlertRule(
              "failover",
              WARNING,
              AT_ONCE,
              "a standby was promoted after a primary failure",
              "every standby streams from the new primary",
              "Check the incident report for the cause and any data loss. Rejoin the"
                  + " former primary as a standby if it does not rejoin automatically.",
              incidents(incident -> incident.rtoMs() != null, AlertRules::failoverSummary)),
          new AlertRule(
              NO_PRIMARY,
              CRITICAL,
              ONE_MINUTE,
              "no primary is usable, but no failure is confirmed",
              "a primary is usable again",
              "Clients may be unable to write. Check each node on the cluster page: it"
                  + " may be starting, out of connections, or rejecting the monitoring user."
                  + " If no standby responds either, the failure cannot be confirmed and no"
                  + " automatic failover starts. Restore the primary or a standby.",
              diagnosed(UNUSABLE::contains)),
          new AlertRule(
              "two-primaries",
              CRITICAL,
              Duration.ofSeconds(3),
              "two nodes of a cluster accept writes (split brain)",
              "only one node accepts writes",
              "Data can diverge. Block client access to one node and select the correct"
                  + " primary on the cluster page. Recover rows written to the other node"
                  + " manually.",
              diagnosed(Diagnosis.Kind.TWO_PRIMARIES::equals)),
          new AlertRule(
              WRITES_STALLED,
              CRITICAL,
              STALLED,
              "a primary responds but commits do not complete",
              "commits complete again",
              "Clients cannot commit. If commits are waiting for a synchronous standby,"
                  + " restore it or remove it from synchronous_standby_names. Otherwise check"
                  + " the primary's disk.",
              diagnosed(STALLS::contains)),
          new AlertRule(
              NO_STANDBY,
              CRITICAL,
              ONE_MINUTE,
              "a primary has no streaming standby",
              "a standby is streaming",
              "If the primary fails now, no up-to-date standby can replace it. Restore"
                  + " a standby.",
              clusters(AlertRules::noStandby)),
          new AlertRule(
              GOAL_UNMET,
              CRITICAL,
              Duration.ofSeconds(10),
              "a primary acknowledges commits without a standby that meets the synchronous goal",
              "an eligible standby has caught up",
              "New commits are not protected as the policy requires, and a failover may be refused. Restore a standby. It becomes synchronous automatically.",
              clusters(watched ->
                  Stream.ofNullable(watched.readiness())
                      .flatMap(it -> it.findings().stream())
                      .filter(finding -> finding.check().equals(GOAL_UNMET))
                      .findFirst()
                      .map(finding -> watched.at(finding.node(), finding.consequence())))),
          new AlertRule(
              STANDBY_AWAY,
              WARNING,
              FIVE_MINUTES,
              "a standby outside evacuated regions is unavailable or not streaming,"
                  + " while another is streaming",
              "all standbys are streaming",
              "Redundancy is reduced. Check the standby's state on the cluster page and"
                  + " its PostgreSQL log.",
              AlertRules::unavailableStandbyMatches),
          new AlertRule(
              LAG,
              WARNING,
              ONE_MINUTE,
              "a standby outside evacuated regions has a replay lag of more than 5 min"
                  + " or 50 MB",
              "the standby catches up",
              "The standby serves stale data and takes longer to promote. Check for"
                  + " long queries on the standby, a slow disk or insufficient network"
                  + " bandwidth. Silence this alert for intentionally delayed standbys.",
              AlertRules::lagging),
          new AlertRule(
              SLOW,
              WARNING,
              ONE_MINUTE,
              "a primary takes more than 1 s to respond to a probe",
              "the primary responds within 1 s",
              "Client queries may be slow too. Check the load on the primary's host and"
                  + " the network path to it.",
              clusters(AlertRules::slow)),
          new AlertRule(
              SLOW_COMMITS,
              WARNING,
              ONE_MINUTE,
              "every write probe on a primary takes more than 500 ms to commit",
              "commits take at most 500 ms",
              "Client writes are slow. Check the primary's disk. With synchronous"
                  + " replication, also check write_lag and flush_lag in pg_stat_replication"
                  + " for a slow network or standby disk.",
              clusters(AlertRules::slowCommits)),
          new AlertRule(
              SLOWER_THAN_USUAL,
              WARNING,
              FIVE_MINUTES,
              "a primary's probe or commit latency is more than three times, and 20 ms"
                  + " above, its level at the same hour on recent days",
              "latency returns to normal",
              "Clients may see higher latency. Compare with previous days on the"
                  + " cluster page. Common causes are a new release, a rescheduled job, other"
                  + " load on the host or a network change.",
              clusters(AlertRules::slowerThanUsual)),
          new AlertRule(
              REGION_LOST,
              CRITICAL,
              Duration.ofSeconds(2),
              "no node in a region responds while another region does; the region is"
                  + " not evacuated and has at least two nodes that are not in maintenance",
              "a node in the region responds",
              "Check on the overview that each affected cluster has a primary. This"
                  + " notification covers all of them. Alerts that are still critical after"
                  + " five minutes are sent separately.",
              AlertRules::lostRegions),
          new AlertRule(
              "storm-brake",
              CRITICAL,
              AT_ONCE,
              "so many clusters fail at once that the mass-failover circuit breaker trips",
              "the circuit breaker is released",
              "Failed primaries are not being replaced. First check the network of the"
                  + " Failover Dashboard instances. If the failures are real, release the"
                  + " circuit breaker on the overview.",
              seen ->
                  Stream.ofNullable(seen.storm())
                      .map(massFailure ->
                          AlertMatch.of(
                              "fleet",
                              null,
                              "The mass-failover circuit breaker has suspended automatic"
                                  + " failover: "
                                  + massFailure.describe()))),
          new AlertRule(
              NOT_READY,
              WARNING,
              FIVE_MINUTES,
              "a cluster is not ready for failover, and automatic failover is not paused",
              "the cluster is ready",
              "A failed primary would not be replaced automatically. The Readiness page"
                  + " lists the problems and how to fix them.",
              AlertRules::notReady),
          new AlertRule(
              CERTIFICATE_ENDS,
              WARNING,
              AT_ONCE,
              "a node's TLS certificate expires within 30 days",
              "the certificate is replaced",
              "Clients that verify the certificate cannot connect after it expires."
                  + " Install a new certificate and reload PostgreSQL.",
              finding(CERTIFICATE_ENDS)),
          new AlertRule(
              COMMAND_FAILED,
              WARNING,
              AT_ONCE,
              "the fence test command fails, or a fence command or hook failed without blocking its operation",
              "the test passes; otherwise after the next operation or one hour",
              "Fix the command. If the after-promotion hook failed, clients may still be routed to the former primary: complete its work manually. The incident page shows the output of hooks.",
              finding(COMMAND_FAILED)),
          new AlertRule(
              "paused",
              WARNING,
              PAUSED,
              "automatic failover has been paused for more than 15 minutes",
              "automatic failover is resumed",
              "A failed primary would not be replaced automatically. Resume automatic"
                  + " failover on the cluster page when the maintenance is complete.",
              clusters(watched ->
                  Optional.of(watched)
                      .filter(it -> it.view().paused())
                      .map(it -> it.hit("Automatic failover is paused")))),
          new AlertRule(
              "observer-lost",
              WARNING,
              AT_ONCE,
              "a Failover Dashboard instance has sent no heartbeat for 30 s",
              "the instance returns, or ten minutes have passed",
              "Fewer instances are available to confirm a failure. Check the instance's"
                  + " host and its Failover Dashboard service.",
              seen ->
                  seen.observers().stream()
                      .filter(observer -> observer.age().compareTo(HEARTBEAT_TIMEOUT) > 0)
                      .map(observer ->
                          AlertMatch.of(
                              "observer " + observer.name(),
                              null,
                              "Failover Dashboard instance %s is unresponsive"
                                  .formatted(observer.name())))),
          new AlertRule(
              "redis-away",
              WARNING,
              ONE_MINUTE,
              "Redis is unavailable",
              "Redis is available",
              "Monitoring and failover continue, but instances no longer share live"
                  + " status. Check the Redis server and the network path to it.",
              seen ->
                  seen.sharing()
                      ? Stream.empty()
                      : Stream.of(AlertMatch.of("fleet", null, "Redis is unavailable"))),
          new AlertRule(
              DATABASE_AWAY,
              CRITICAL,
              ONE_MINUTE,
              "the control database is unavailable",
              "the control database is available",
              "Failover requires the control database. Restore it first. This alert"
                  + " goes to all channels, regardless of routes and silences. Other"
                  + " instances send it after three minutes if they have also lost contact"
                  + " with the leader instance.",
              // This alert cannot be stored, so a separate notifier sends it from memory.
              _ -> Stream.empty()),
          new AlertRule(
              "history-not-written",
              WARNING,
              ONE_MINUTE,
              "events cannot be written to the control database",
              "events are written again",
              "Events are buffered in the local journal. Check the control database's"
                  + " disk space and log.",
              seen ->
                  seen.storing()
                      ? Stream.empty()
                      : Stream.of(
                          AlertMatch.of(
                              "fleet", null, "History cannot be written to the control database"))),
          new AlertRule(
              "not-told",
              WARNING,
              AT_ONCE,
              "delivery to a channel fails twice in a row; the other channels are notified",
              "a retry or a test succeeds, or no notification is pending",
              "Notifications to this channel are delayed and retried automatically."
                  + " Check the error on the Alerts page, fix the channel and send a test.",
              seen ->
                  seen.channels().stream()
                      .filter(channel -> channel.failures() > 1)
                      .map(channel ->
                          AlertMatch.of(
                              "channel " + channel.name(),
                              null,
                              "Delivery to channel %s is failing. %s"
                                  .formatted(channel.name(), channel.trouble())))));

  /** Whether an alert belongs to an incident, so that both are acknowledged together. */
  public static boolean belongsTo(Incident incident, Alert alert) {
    return isOfIncident(alert.kind())
        && incident.cluster().equals(alert.cluster())
        && !alert.openedAt().isBefore(incident.startedAt());
  }

  static boolean isOfIncident(String kind) {
    return OF_INCIDENT.contains(kind);
  }

  /** Returns the recommended action, or empty if this version does not know the kind. */
  public static Optional<String> remedy(String kind) {
    return ROWS.stream().filter(row -> row.id().equals(kind)).map(AlertRule::remedy).findFirst();
  }

  /**
   * Whether there is enough data to resolve the alert. A node may not have been probed yet, and an
   * unresponsive node has not necessarily recovered.
   */
  static boolean isKnown(Alert alert, AlertFacts seen) {
    return alert.kind().equals(REGION_LOST)
        ? regionResponds(alert.region(), seen)
        : seen.clusters().stream()
            .filter(watched -> watched.view().name().equals(alert.cluster()))
            .allMatch(watched -> isKnown(alert, watched));
  }

  private static boolean isKnown(Alert alert, ClusterAlertFacts watched) {
    return switch (alert.kind()) {
      case NOT_READY -> watched.readiness() != null && !watched.view().paused();
      case CERTIFICATE_ENDS, COMMAND_FAILED -> watched.readiness() != null;
      case NO_PRIMARY ->
          watched.diagnosis().primaryResponds()
              || watched.diagnosis() == Diagnosis.Kind.FOLLOWING
              || watched.diagnosis() == Diagnosis.Kind.PRIMARY_DEAD;
      case NO_STANDBY, STANDBY_AWAY ->
          watched.diagnosis().primaryResponds() || watched.diagnosis() == Diagnosis.Kind.FOLLOWING;
      case WRITES_STALLED, SLOW, SLOW_COMMITS, SLOWER_THAN_USUAL ->
          watched.diagnosis() == Diagnosis.Kind.HEALTHY
              || watched.diagnosis() == Diagnosis.Kind.DEGRADED
              || watched.diagnosis() == Diagnosis.Kind.FOLLOWING;
      // An alert has no node field, so the stored summary identifies the standby.
      case LAG ->
          watched
              .standbys()
              .filter(node -> alert.summary().startsWith(standbyIs(node)))
              .allMatch(ClusterAlertFacts::streams);
      default -> true;
    };
  }

  /** Prevents an instance that has lost contact with all regions from resolving the alert. */
  private static boolean regionResponds(@Nullable String region, AlertFacts seen) {
    List<NodeView> there =
        seen.clusters().stream()
            .flatMap(watched -> watched.view().nodes().stream())
            .filter(node -> node.region().equals(region))
            .toList();
    return there.isEmpty() || !areUnresponsive(there);
  }

  private static Function<AlertFacts, Stream<AlertMatch>> finding(String check) {
    return clusters(watched ->
        Stream.ofNullable(watched.readiness())
            .flatMap(it -> it.findings().stream())
            .filter(finding -> finding.check().equals(check))
            .findFirst()
            .map(finding -> watched.at(finding.node(), finding.consequence())));
  }

  private static Function<AlertFacts, Stream<AlertMatch>> clusters(
      Function<ClusterAlertFacts, Optional<AlertMatch>> found) {
    return seen -> seen.clusters().stream().flatMap(watched -> found.apply(watched).stream());
  }

  private static Function<AlertFacts, Stream<AlertMatch>> diagnosed(
      Predicate<Diagnosis.Kind> kinds) {
    return clusters(watched ->
        Optional.of(watched)
            .filter(it -> kinds.test(it.diagnosis()))
            .map(ClusterAlertFacts::diagnosisMatch));
  }

  private static Function<AlertFacts, Stream<AlertMatch>> incidents(
      Predicate<Incident> wanted, Function<Incident, String> told) {
    return incidents(any -> true, wanted, told);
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

  private static Stream<NodeView> unavailableStandbys(ClusterAlertFacts watched) {
    return watched.standbys().filter(it -> UNAVAILABLE.contains(it.state()));
  }

  private static Stream<AlertMatch> notReady(AlertFacts seen) {
    Set<String> lost = lostRegions(seen).map(AlertMatch::region).collect(Collectors.toSet());
    return seen.clusters().stream().flatMap(watched -> notReady(watched, lost).stream());
  }

  /** Attributes the alert to a failed region if an unavailable standby is there. */
  private static Optional<AlertMatch> notReady(ClusterAlertFacts watched, Set<String> lost) {
    return Optional.ofNullable(watched.readiness())
        .filter(it -> !it.ready() && !it.watchedOnly() && !watched.view().paused())
        .map(it -> "Not ready for failover. " + it.blockers().getFirst().consequence())
        .map(summary ->
            unavailableStandbys(watched)
                .filter(node -> lost.contains(node.region()))
                .findFirst()
                .map(node -> watched.hit(node.region(), summary))
                .orElseGet(() -> watched.hit(summary)));
  }

  /** Skips evacuated regions, where restarted standbys need time to catch up. */
  private static Stream<AlertMatch> lagging(AlertFacts seen) {
    return seen.clusters().stream()
        .flatMap(watched ->
            watched
                .standbys()
                .filter(node -> isFarBehind(node) && !seen.closed().contains(node.region()))
                .limit(1)
                .map(node -> watched.at(node.name(), standbyIs(node) + behind(node) + " behind")));
  }

  private static String standbyIs(NodeView node) {
    return "The standby " + node.name() + " is ";
  }

  private static Optional<AlertMatch> slow(ClusterAlertFacts watched) {
    return watched
        .primary()
        .map(NodeView::roundTrip)
        .filter(roundTrip -> roundTrip.compareTo(LONGEST_ANSWER) > 0)
        .map(roundTrip ->
            watched.hit("The primary takes %s to respond".formatted(UnitFormat.time(roundTrip))));
  }

  /** Stalled commits count as slow until they get their own alert. */
  private static Optional<AlertMatch> slowCommits(ClusterAlertFacts watched) {
    Duration commit = watched.commit();
    return commit == null || commit.compareTo(LONGEST_COMMIT) <= 0 || isStalled(watched)
        ? Optional.empty()
        : Optional.of(
            watched.hit("Commits take more than %s".formatted(UnitFormat.time(LONGEST_COMMIT))));
  }

  private static boolean isStalled(ClusterAlertFacts watched) {
    return STALLS.contains(watched.diagnosis())
        && watched
            .primary()
            .map(NodeView::lastAnswerAt)
            .filter(answered -> !answered.isBefore(watched.view().since().plus(STALLED)))
            .isPresent();
  }

  /** Omits the current latency, which would change the summary every second. */
  private static Optional<AlertMatch> slowerThanUsual(ClusterAlertFacts watched) {
    LatencyBaseline latencyBaseline = watched.usual();
    if (latencyBaseline == null) {
      return Optional.empty();
    }
    Duration answer = watched.primary().map(NodeView::roundTrip).orElse(null);
    if (isMuchMore(answer, latencyBaseline.latency())) {
      return Optional.of(
          watched.hit(
              "The primary takes more than three times its usual %d ms to respond"
                  .formatted(ms(latencyBaseline.latency()))));
    }
    Duration commit = latencyBaseline.commit();
    return commit != null && isMuchMore(watched.commit(), commit) && !isStalled(watched)
        ? Optional.of(
            watched.hit(
                "Commits take more than three times their usual %d ms".formatted(ms(commit))))
        : Optional.empty();
  }

  private static boolean isMuchMore(@Nullable Duration now, Duration usual) {
    return now != null
        && now.compareTo(usual.multipliedBy(3)) > 0
        && now.minus(usual).compareTo(MIN_LATENCY_INCREASE) > 0;
  }

  private static long ms(Duration duration) {
    return Math.max(1, duration.toMillis());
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

  /** Reports nothing if no region responds, because this instance is then probably isolated. */
  private static Stream<AlertMatch> lostRegions(AlertFacts seen) {
    Map<String, List<NodeView>> regions =
        regions(seen.clusters().stream().map(ClusterAlertFacts::view));
    boolean blind = regions.values().stream().allMatch(AlertRules::areUnresponsive);
    return regions.entrySet().stream()
        .filter(region -> !blind && !seen.closed().contains(region.getKey()))
        .filter(region -> nodesInService(region).count() > 1 && areUnresponsive(region.getValue()))
        .map(region -> lost(region.getKey(), seen));
  }

  /** Returns the regions in which most nodes are unresponsive; the rest may fail shortly. */
  public static Set<String> failingRegions(List<ClusterView> clusters) {
    return regions(clusters.stream()).entrySet().stream()
        .filter(region -> nodesInService(region).count() > 1)
        .filter(region ->
            nodesInService(region).filter(NodeView::unresponsive).count() * 2
                > nodesInService(region).count())
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  private static Map<String, List<NodeView>> regions(Stream<ClusterView> clusters) {
    return clusters
        .flatMap(view -> view.nodes().stream())
        .collect(Collectors.groupingBy(NodeView::region, TreeMap::new, Collectors.toList()));
  }

  /** Returns the region's nodes that are not in maintenance. */
  private static Stream<NodeView> nodesInService(Map.Entry<String, List<NodeView>> region) {
    return region.getValue().stream().filter(node -> node.state() != NodeState.MAINTENANCE);
  }

  private static boolean areUnresponsive(List<NodeView> nodes) {
    return nodes.stream().allMatch(NodeView::unresponsive);
  }

  private static AlertMatch lost(String region, AlertFacts seen) {
    List<String> clusters =
        seen.clusters().stream()
            .map(ClusterAlertFacts::view)
            .filter(view -> view.nodes().stream().anyMatch(node -> node.region().equals(region)))
            .map(ClusterView::name)
            .sorted()
            .toList();
    return AlertMatch.of(
        "region " + region,
        region,
        "Region %s is unavailable. Affected clusters (%d): %s"
            .formatted(region, clusters.size(), abbreviate(clusters)));
  }

  private static String names(List<NodeView> nodes) {
    return abbreviate(nodes.stream().map(NodeView::name).toList());
  }

  /** Joins names, truncated to fit a phone notification. */
  static String abbreviate(List<String> names) {
    String first = names.stream().limit(MAX_NAMES).collect(Collectors.joining(", "));
    return names.size() > MAX_NAMES
        ? first + " and " + (names.size() - MAX_NAMES) + " more"
        : first;
  }
}
