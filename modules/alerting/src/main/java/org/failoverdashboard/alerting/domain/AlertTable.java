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
import org.failoverdashboard.alerting.domain.AlertKind.Hit;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.failover.api.Appointment;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.history.api.charts.Charts.Usual;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.text.Amounts;
import org.jspecify.annotations.Nullable;

/**
 * What somebody has to know. Every row is looked for once a second; docs/alerts.md is drawn from
 * them. Another kind is another row.
 */
public final class AlertTable {
  /** One message for all that fails with it. */
  static final String REGION_LOST = "region-lost";

  public static final String DATABASE_AWAY = "control-database-away";

  private static final String APPROVAL_WAITS = "approval-waits";

  private static final DateTimeFormatter MOMENT =
      DateTimeFormatter.ofPattern("d MMM HH:mm 'UTC'", Locale.ENGLISH).withZone(ZoneOffset.UTC);

  private static final DateTimeFormatter SECOND =
      DateTimeFormatter.ofPattern("HH:mm:ss 'UTC'", Locale.ENGLISH).withZone(ZoneOffset.UTC);

  /** People are told of these at once: each second counts for whoever cannot write. */
  static final Set<String> URGENT =
      Set.of("primary-lost", "failover-refused", APPROVAL_WAITS, "failover");

  private static final String NO_PRIMARY = "no-primary";
  private static final String WRITES_STALLED = "writes-stalled";
  private static final String NO_STANDBY = "no-standby";
  private static final String STANDBY_AWAY = "standby-away";
  private static final String LAG = "lag";
  private static final String SLOW = "slow";
  private static final String SLOW_COMMITS = "slow-commits";
  private static final String SLOWER_THAN_USUAL = "slower-than-usual";
  private static final String NOT_READY = "not-ready";
  private static final String CERTIFICATE_ENDS = "certificate-ends";

  /**
   * What comes of the loss of a primary: whoever has that incident in hand looks after these too. A
   * second primary is none of them, and an approval is somebody else's.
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

  /** Most failovers are over by then, and are told as such: nobody is woken by what is mended. */
  private static final Duration TAKEN_OVER = Duration.ofMillis(500);

  private static final Duration ONE_MINUTE = Duration.ofMinutes(1);
  private static final Duration FIVE_MINUTES = Duration.ofMinutes(5);

  /** As the rules that others ship have them: CloudNativePG, pgmonitor, postgres_exporter. */
  private static final Duration LONGEST_LAG = Duration.ofMinutes(5);

  private static final long MOST_LAG = 50L << 20;
  private static final Duration PAUSED = Duration.ofMinutes(15);

  /** A probe asks for no more than a server has in memory. */
  private static final Duration LONGEST_ANSWER = Duration.ofSeconds(1);

  /** A synchronous standby on the other side of an ocean confirms within 300 ms. */
  private static final Duration LONGEST_COMMIT = Duration.ofMillis(500);

  /** So long commits have to be stalled before that is an alert of its own. */
  private static final Duration STALLED = Duration.ofSeconds(10);

  /** Less than this nobody feels, however much more than usual it is. */
  private static final Duration NOTICED = Duration.ofMillis(20);

  /** Observers say every second that they run. */
  private static final Duration MISSED = Duration.ofSeconds(30);

  private static final Set<NodeState> AWAY =
      Set.of(
          NodeState.DOWN,
          NodeState.UNREACHABLE,
          NodeState.DISCONNECTED,
          NodeState.REJECTING,
          NodeState.STARTING);

  /** A suspicion that lasts is one that nobody is left to prove. */
  private static final Set<Diagnosis.Kind> UNUSABLE =
      Set.of(
          Diagnosis.Kind.NO_PRIMARY,
          Diagnosis.Kind.PRIMARY_SUSPECTED,
          Diagnosis.Kind.PRIMARY_REJECTING,
          Diagnosis.Kind.PRIMARY_UNREACHABLE);

  private static final Set<Diagnosis.Kind> STALLS =
      Set.of(Diagnosis.Kind.COMMITS_STALLED, Diagnosis.Kind.WRITES_STALLED);

  private static final int NAMED = 12;

  private AlertTable() {}

  public static final List<AlertKind> ROWS =
      List.of(
          new AlertKind(
              "primary-lost",
              CRITICAL,
              TAKEN_OVER,
              "a primary is lost for certain, and nobody takes writes in its place",
              "writes come through again",
              "Usually a standby takes over within seconds. Where none may, failover-refused says"
                  + " why.",
              incidents(
                  incident ->
                      isOpen(incident) && lostAt(incident).isPresent() && incident.rtoMs() == null,
                  incident ->
                      "The primary %s is lost, and nobody takes writes"
                          .formatted(incident.oldPrimary()))),
          new AlertKind(
              "failover-refused",
              CRITICAL,
              AT_ONCE,
              "a primary is lost, and the rules let nobody take over",
              "somebody was promoted, or the primary is back",
              "Read on the cluster's page what forbids it. Bring the primary back, or fail over by"
                  + " force there and say what may be lost.",
              incidents(
                  Predicate.not(AlertTable::onlyWatched),
                  incident -> incident.state() == Incident.State.BLOCKED,
                  incident ->
                      "Nobody was promoted, %s: %s"
                          .formatted(whoActs(incident), incident.phases().getLast().reason()))),
          new AlertKind(
              "not-replaced",
              CRITICAL,
              ONE_MINUTE,
              "a cluster that is only watched has lost its primary, and whoever manages it has"
                  + " promoted nobody",
              "somebody was promoted, or the primary is back",
              "See what that other program says: for Patroni, patronictl list and its log on each"
                  + " host.",
              incidents(
                  AlertTable::onlyWatched,
                  incident -> incident.state() == Incident.State.BLOCKED,
                  incident ->
                      "The primary %s is lost, and whoever manages the cluster has promoted nobody"
                          .formatted(incident.oldPrimary()))),
          new AlertKind(
              APPROVAL_WAITS,
              CRITICAL,
              AT_ONCE,
              "a failover was ordered that can lose data, and waits for a second person",
              "somebody has approved or refused it, or its time is over",
              "Every page of the dashboard shows it: see what would be lost, and answer. Nothing is"
                  + " done before that, and nothing at all when its time is over.",
              AlertTable::unapproved),
          new AlertKind(
              "switchover-called-off",
              WARNING,
              AT_ONCE,
              "a switchover at a set time did not take place",
              "another one is set, or an hour has passed",
              "The cluster is as it was before. See to what was in the way, and set another time on"
                  + " the cluster's page.",
              AlertTable::calledOff),
          new AlertKind(
              "failover",
              WARNING,
              AT_ONCE,
              "a standby took over from a lost primary",
              "every standby streams from the new primary",
              "Look at the incident's report: what may be lost, and why the primary failed. Its"
                  + " server comes back as a standby where the program can see to it.",
              incidents(incident -> incident.rtoMs() != null, AlertTable::tookOver)),
          new AlertKind(
              NO_PRIMARY,
              CRITICAL,
              ONE_MINUTE,
              "no primary can be used, though none is known to be lost",
              "there is one again",
              "See on the cluster's page what each server says: one may be starting, full, or"
                  + " refuse the program. Where no standby answers either, nobody can prove the"
                  + " loss, and nothing is done by itself: bring the primary or a standby back.",
              diagnosed(UNUSABLE::contains)),
          new AlertKind(
              "two-primaries",
              CRITICAL,
              Duration.ofSeconds(3),
              "two servers of a cluster take writes",
              "one does",
              "Keep clients from one of them, and name the primary on the cluster's page. Rows of"
                  + " the other one have to be saved by hand.",
              diagnosed(Diagnosis.Kind.TWO_PRIMARIES::equals)),
          new AlertKind(
              WRITES_STALLED,
              CRITICAL,
              STALLED,
              "a primary answers, and commits do not come through",
              "they do",
              "Where commits wait for standbys, bring one back or take it out of"
                  + " synchronous_standby_names. Otherwise look at the primary's disk.",
              diagnosed(STALLS::contains)),
          new AlertKind(
              NO_STANDBY,
              CRITICAL,
              ONE_MINUTE,
              "a primary is left without any standby that streams",
              "one streams",
              "Bring a standby back before the primary fails: there is nobody to take over.",
              clusters(AlertTable::alone)),
          new AlertKind(
              STANDBY_AWAY,
              WARNING,
              FIVE_MINUTES,
              "a standby outside of closed regions does not answer or does not stream, and another"
                  + " one does",
              "all stream",
              "See on the cluster's page what it says, and in its log why.",
              AlertTable::standbysAway),
          new AlertKind(
              LAG,
              WARNING,
              ONE_MINUTE,
              "a standby outside of closed regions replays more than 5 min or 50 MB behind",
              "it has caught up",
              "Look for long queries on the standby, a slow disk, or a way too narrow for what the"
                  + " primary writes. Silence it for standbys that are delayed on purpose.",
              AlertTable::lagging),
          new AlertKind(
              SLOW,
              WARNING,
              ONE_MINUTE,
              "a primary takes more than a second to answer a probe",
              "it answers faster",
              "Look at the load of its machine, and at the network between.",
              clusters(AlertTable::slow)),
          new AlertKind(
              SLOW_COMMITS,
              WARNING,
              ONE_MINUTE,
              "every small write that the program tries takes a primary more than 500 ms to commit",
              "they take less",
              "Look at the primary's disk, and where commits wait for standbys at theirs and at the"
                  + " way to them: write_lag and flush_lag in pg_stat_replication say which it is.",
              clusters(AlertTable::slowCommits)),
          new AlertKind(
              SLOWER_THAN_USUAL,
              WARNING,
              FIVE_MINUTES,
              "a primary takes three times as long to answer probes, or to commit a small write, as"
                  + " at the same hour of the last days, and 20 ms more",
              "it is as fast as usual",
              "Compare with other days on the cluster's page: a new release, a job that runs at"
                  + " another time, a neighbour on its machine or a longer way may be the cause.",
              clusters(AlertTable::slowerThanUsual)),
          new AlertKind(
              REGION_LOST,
              CRITICAL,
              Duration.ofSeconds(2),
              "no server of an open region answers, two at least that nobody works on, and those of"
                  + " another one do",
              "one answers",
              "One message tells of all clusters there. What is still critical after five minutes"
                  + " comes by itself.",
              AlertTable::lostRegions),
          new AlertKind(
              "storm-brake",
              CRITICAL,
              AT_ONCE,
              "so many clusters fail together that the program holds back all failovers",
              "the brake is off",
              "Look first whether the network of the observers is at fault. If not, take the brake"
                  + " off on the overview.",
              seen ->
                  Stream.ofNullable(seen.storm())
                      .map(storm ->
                          Hit.of("fleet", null, "No automatic failover: " + storm.sentence()))),
          new AlertKind(
              NOT_READY,
              WARNING,
              FIVE_MINUTES,
              "a lost primary would not be replaced, though automatic failover is not paused",
              "it would be",
              "The page Readiness says what stands in the way, and how to mend it.",
              AlertTable::notReady),
          new AlertKind(
              CERTIFICATE_ENDS,
              WARNING,
              AT_ONCE,
              "the certificate of a server ends within 30 days",
              "it was replaced",
              "Put a new one in place, and reload the server.",
              clusters(watched ->
                  Stream.ofNullable(watched.readiness())
                      .flatMap(it -> it.findings().stream())
                      .filter(finding -> finding.check().equals(CERTIFICATE_ENDS))
                      .findFirst()
                      .map(finding -> watched.at(finding.node(), finding.consequence())))),
          new AlertKind(
              "paused",
              WARNING,
              PAUSED,
              "automatic failover of a cluster is paused for more than 15 minutes",
              "it is resumed",
              "Resume it on the cluster's page once the work is done.",
              clusters(watched ->
                  Optional.of(watched)
                      .filter(it -> it.view().paused())
                      .map(it -> it.hit("Automatic failover is paused")))),
          new AlertKind(
              "observer-lost",
              WARNING,
              AT_ONCE,
              "an observer has not been heard for 30 s",
              "it runs again, or ten minutes have passed",
              "See whether its host and the program there run.",
              seen ->
                  seen.observers().stream()
                      .filter(observer -> observer.age().compareTo(MISSED) > 0)
                      .map(observer ->
                          Hit.of(
                              "observer " + observer.name(),
                              null,
                              "The observer %s is gone".formatted(observer.name())))),
          new AlertKind(
              "redis-away",
              WARNING,
              ONE_MINUTE,
              "Redis does not answer",
              "it answers",
              "Watching and failover go on. Pages of one observer show no more what others see.",
              seen ->
                  seen.sharing()
                      ? Stream.empty()
                      : Stream.of(Hit.of("fleet", null, "Redis does not answer"))),
          new AlertKind(
              DATABASE_AWAY,
              CRITICAL,
              ONE_MINUTE,
              "the control database does not answer",
              "it answers",
              "Bring it back first: until then no primary is replaced. The observer"
                  + " that led tells all channels, whatever routes and silences say. Other observers"
                  + " that do not hear it either tell them after three minutes.",
              // It could not be stored: AwayNotice tells it from memory.
              _ -> Stream.empty()),
          new AlertKind(
              "history-not-written",
              WARNING,
              ONE_MINUTE,
              "the control database takes no events",
              "it takes them",
              "Look at its disk and its log. Events wait in the journal meanwhile.",
              seen ->
                  seen.storing()
                      ? Stream.empty()
                      : Stream.of(Hit.of("fleet", null, "History is not written"))),
          new AlertKind(
              "not-told",
              WARNING,
              AT_ONCE,
              "a channel twice in a row did not take what it was sent; the others are told",
              "it takes that, or a test, or nothing waits for it any more",
              "The page Alerts says what it answered. Nothing is lost: it is tried again, after a"
                  + " minute at the latest.",
              seen ->
                  seen.channels().stream()
                      .filter(channel -> channel.failures() > 1)
                      .map(channel ->
                          Hit.of(
                              "channel " + channel.name(),
                              null,
                              "The channel %s does not take what it is sent. %s"
                                  .formatted(channel.name(), channel.trouble())))));

  /** Whether an alert belongs to an incident: whoever has the one in hand looks after the other. */
  public static boolean comesOf(Incident incident, Alert alert) {
    return isOfIncident(alert.kind())
        && incident.cluster().equals(alert.cluster())
        && !alert.openedAt().isBefore(incident.startedAt());
  }

  static boolean isOfIncident(String kind) {
    return OF_INCIDENT.contains(kind);
  }

  /** What to do about an alert of that kind; empty for a kind of another version. */
  public static Optional<String> remedy(String kind) {
    return ROWS.stream().filter(row -> row.id().equals(kind)).map(AlertKind::remedy).findFirst();
  }

  /**
   * Whether it can be seen that an alert is over: no server may have been asked yet, and one that
   * does not answer may be worse off than before.
   */
  static boolean isKnown(Alert alert, AlertFacts seen) {
    return alert.kind().equals(REGION_LOST)
        ? isHeardOf(alert.region(), seen)
        : seen.clusters().stream()
            .filter(watched -> watched.view().name().equals(alert.cluster()))
            .allMatch(watched -> isKnown(alert, watched));
  }

  private static boolean isKnown(Alert alert, WatchedCluster watched) {
    return switch (alert.kind()) {
      case NOT_READY -> watched.readiness() != null && !watched.view().paused();
      case CERTIFICATE_ENDS -> watched.readiness() != null;
      case NO_PRIMARY ->
          watched.diagnosis().primaryAnswers()
              || watched.diagnosis() == Diagnosis.Kind.FOLLOWING
              || watched.diagnosis() == Diagnosis.Kind.PRIMARY_DEAD;
      case NO_STANDBY, STANDBY_AWAY ->
          watched.diagnosis().primaryAnswers() || watched.diagnosis() == Diagnosis.Kind.FOLLOWING;
      case WRITES_STALLED, SLOW, SLOW_COMMITS, SLOWER_THAN_USUAL ->
          watched.diagnosis() == Diagnosis.Kind.HEALTHY
              || watched.diagnosis() == Diagnosis.Kind.DEGRADED
              || watched.diagnosis() == Diagnosis.Kind.FOLLOWING;
      // It remembers no node; its sentence names the one that it is about.
      case LAG ->
          watched
              .standbys()
              .filter(node -> alert.summary().startsWith(standbyIs(node)))
              .allMatch(WatchedCluster::streams);
      default -> true;
    };
  }

  /** Who sees no region any more would take each for one that is back. */
  private static boolean isHeardOf(@Nullable String region, AlertFacts seen) {
    List<NodeView> there =
        seen.clusters().stream()
            .flatMap(watched -> watched.view().nodes().stream())
            .filter(node -> node.region().equals(region))
            .toList();
    return there.isEmpty() || !areSilent(there);
  }

  private static Function<AlertFacts, Stream<Hit>> clusters(
      Function<WatchedCluster, Optional<Hit>> found) {
    return seen -> seen.clusters().stream().flatMap(watched -> found.apply(watched).stream());
  }

  private static Function<AlertFacts, Stream<Hit>> diagnosed(Predicate<Diagnosis.Kind> kinds) {
    return clusters(watched ->
        Optional.of(watched)
            .filter(it -> kinds.test(it.diagnosis()))
            .map(it -> it.hit(sentence(it.view().diagnosis().evidence()))));
  }

  private static Function<AlertFacts, Stream<Hit>> incidents(
      Predicate<Incident> wanted, Function<Incident, String> told) {
    return incidents(any -> true, wanted, told);
  }

  /** Another program decides about it, and needs its time for that. */
  private static boolean onlyWatched(WatchedCluster watched) {
    Readiness readiness = watched.readiness();
    return readiness != null && readiness.watchedOnly();
  }

  /** Of failovers alone: a switchover was ordered, and a drill is meant. */
  private static Function<AlertFacts, Stream<Hit>> incidents(
      Predicate<WatchedCluster> of, Predicate<Incident> wanted, Function<Incident, String> told) {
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

  /** In no region: that it is lost explains nothing here, and would hold this back. */
  private static Stream<Hit> unapproved(AlertFacts seen) {
    return each(
        seen,
        seen.unapproved(),
        Operation::cluster,
        (watched, order) ->
            watched.hit(
                null,
                "%s ordered a failover that can lose data, and a second person has to approve it%s"
                    .formatted(order.orderedBy().name(), until(order.approval()))));
  }

  private static String until(Operation.@Nullable Approval approval) {
    return approval == null
        ? ""
        : " until " + MOMENT.format(approval.until()) + ": " + approval.loss();
  }

  private static Stream<Hit> calledOff(AlertFacts seen) {
    return each(
        seen,
        seen.calledOff(),
        Appointment::cluster,
        (watched, one) ->
            watched.hit(
                "The switchover that was set for %s did not take place: %s"
                    .formatted(MOMENT.format(one.beginsAt()), one.outcome())));
  }

  /** One of each cluster. */
  private static <T> Stream<Hit> each(
      AlertFacts seen,
      List<T> all,
      Function<T, String> cluster,
      BiFunction<WatchedCluster, T, Hit> told) {
    return seen.clusters().stream()
        .flatMap(watched ->
            all.stream()
                .filter(one -> cluster.apply(one).equals(watched.view().name()))
                .limit(1)
                .map(one -> told.apply(watched, one)));
  }

  private static String whoActs(Incident blocked) {
    return blocked.actsAt() == null
        ? "an operator has to decide"
        : "the program fails over by itself at " + SECOND.format(blocked.actsAt());
  }

  private static boolean isOpen(Incident incident) {
    return incident.state() == Incident.State.RUNNING || incident.state() == Incident.State.BLOCKED;
  }

  /** When it was proved that nobody can use the primary; empty until then. */
  public static Optional<Instant> lostAt(Incident incident) {
    return incident.reached(IncidentPhase.CONFIRMED);
  }

  private static String tookOver(Incident incident) {
    return "%s took over from %s: %s without writes, %s"
        .formatted(
            incident.newPrimary(),
            // Whoever told the beginning may have died before that was stored.
            Objects.requireNonNullElse(incident.oldPrimary(), "the lost primary"),
            Amounts.time(Duration.ofMillis(Objects.requireNonNullElse(incident.rtoMs(), 0L))),
            lost(incident));
  }

  /** Known is only what was missing when the old primary was seen last. */
  private static String lost(Incident incident) {
    Long lost = incident.rpoBytes();
    if (lost != null && lost > 0) {
      return "at least " + Amounts.bytes(lost) + " may be lost";
    }
    if (Boolean.FALSE.equals(incident.lossExcluded())) {
      return "it is not proved that nothing is lost";
    }
    return lost == null ? "what is lost is not known" : "nothing lost";
  }

  private static Optional<Hit> alone(WatchedCluster watched) {
    List<NodeView> standbys = watched.standbys().toList();
    boolean left =
        watched.diagnosis().primaryAnswers()
            && !standbys.isEmpty()
            && standbys.stream().noneMatch(WatchedCluster::streams);
    return left
        ? Optional.of(
            watched.at(
                standbys.getFirst().name(), "No standby is left: " + names(standbys) + " gone"))
        : Optional.empty();
  }

  private static Stream<Hit> standbysAway(AlertFacts seen) {
    return seen.clusters().stream()
        .flatMap(watched -> standbyAway(watched, seen.closed()).stream());
  }

  private static Optional<Hit> standbyAway(WatchedCluster watched, Set<String> closed) {
    List<NodeView> away = away(watched).filter(it -> !closed.contains(it.region())).toList();
    return !away.isEmpty() && watched.standbys().anyMatch(WatchedCluster::streams)
        ? Optional.of(watched.at(away.getFirst().name(), "Standby away: " + names(away)))
        : Optional.empty();
  }

  private static Stream<NodeView> away(WatchedCluster watched) {
    return watched.standbys().filter(it -> AWAY.contains(it.state()));
  }

  private static Stream<Hit> notReady(AlertFacts seen) {
    Set<String> lost = lostRegions(seen).map(Hit::region).collect(Collectors.toSet());
    return seen.clusters().stream().flatMap(watched -> notReady(watched, lost).stream());
  }

  /** Where a standby is in a lost region, that explains it. */
  private static Optional<Hit> notReady(WatchedCluster watched, Set<String> lost) {
    return Optional.ofNullable(watched.readiness())
        .filter(it -> !it.ready() && !it.watchedOnly() && !watched.view().paused())
        .map(it -> "Not ready to lose its primary. " + it.unmet().getFirst().consequence())
        .map(summary ->
            away(watched)
                .filter(node -> lost.contains(node.region()))
                .findFirst()
                .map(node -> watched.hit(node.region(), summary))
                .orElseGet(() -> watched.hit(summary)));
  }

  /** Whoever is switched on again in a region that was emptied catches up first. */
  private static Stream<Hit> lagging(AlertFacts seen) {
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

  private static Optional<Hit> slow(WatchedCluster watched) {
    return watched
        .primary()
        .map(NodeView::roundTrip)
        .filter(roundTrip -> roundTrip.compareTo(LONGEST_ANSWER) > 0)
        .map(roundTrip ->
            watched.hit("The primary takes %s to answer".formatted(Amounts.time(roundTrip))));
  }

  /** Those that take longer than the limit for stalls are slow as well, until it is a stall. */
  private static Optional<Hit> slowCommits(WatchedCluster watched) {
    Duration commit = watched.commit();
    return commit == null || commit.compareTo(LONGEST_COMMIT) <= 0 || isStalled(watched)
        ? Optional.empty()
        : Optional.of(
            watched.hit("Commits take more than %s".formatted(Amounts.time(LONGEST_COMMIT))));
  }

  private static boolean isStalled(WatchedCluster watched) {
    return STALLS.contains(watched.diagnosis())
        && watched
            .primary()
            .map(NodeView::lastAnswerAt)
            .filter(answered -> !answered.isBefore(watched.view().since().plus(STALLED)))
            .isPresent();
  }

  /** With no figure of now: it would be told anew each second. */
  private static Optional<Hit> slowerThanUsual(WatchedCluster watched) {
    Usual usual = watched.usual();
    if (usual == null) {
      return Optional.empty();
    }
    Duration answer = watched.primary().map(NodeView::roundTrip).orElse(null);
    if (isMuchMore(answer, usual.latency())) {
      return Optional.of(
          watched.hit(
              "The primary takes more than three times its usual %d ms to answer"
                  .formatted(ms(usual.latency()))));
    }
    Duration commit = usual.commit();
    return commit != null && isMuchMore(watched.commit(), commit) && !isStalled(watched)
        ? Optional.of(
            watched.hit(
                "Commits take more than three times their usual %d ms".formatted(ms(commit))))
        : Optional.empty();
  }

  private static boolean isMuchMore(@Nullable Duration now, Duration usual) {
    return now != null
        && now.compareTo(usual.multipliedBy(3)) > 0
        && now.minus(usual).compareTo(NOTICED) > 0;
  }

  private static long ms(Duration duration) {
    return Math.max(1, duration.toMillis());
  }

  private static boolean isFarBehind(NodeView node) {
    return WatchedCluster.streams(node)
        && ((node.lagTime() != null && node.lagTime().compareTo(LONGEST_LAG) > 0)
            || (node.lagBytes() != null && node.lagBytes() > MOST_LAG));
  }

  private static String behind(NodeView node) {
    return Stream.concat(
            Stream.ofNullable(node.lagTime()).map(Amounts::time),
            Stream.ofNullable(node.lagBytes()).map(Amounts::bytes))
        .collect(Collectors.joining(", "));
  }

  /** Who sees no region at all is blind, and knows of none that it is lost. */
  private static Stream<Hit> lostRegions(AlertFacts seen) {
    Map<String, List<NodeView>> regions =
        regions(seen.clusters().stream().map(WatchedCluster::view));
    boolean blind = regions.values().stream().allMatch(AlertTable::areSilent);
    return regions.entrySet().stream()
        .filter(region -> !blind && !seen.closed().contains(region.getKey()))
        .filter(region -> unattended(region).count() > 1 && areSilent(region.getValue()))
        .map(region -> lost(region.getKey(), seen));
  }

  /** The regions of which most servers do not answer: the others may follow in a moment. */
  public static Set<String> doubtful(List<ClusterView> clusters) {
    return regions(clusters.stream()).entrySet().stream()
        .filter(region -> unattended(region).count() > 1)
        .filter(region ->
            unattended(region).filter(NodeView::silent).count() * 2 > unattended(region).count())
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  private static Map<String, List<NodeView>> regions(Stream<ClusterView> clusters) {
    return clusters
        .flatMap(view -> view.nodes().stream())
        .collect(Collectors.groupingBy(NodeView::region, TreeMap::new, Collectors.toList()));
  }

  /** Its servers without those that somebody works on, and may have switched off. */
  private static Stream<NodeView> unattended(Map.Entry<String, List<NodeView>> region) {
    return region.getValue().stream().filter(node -> node.state() != NodeState.MAINTENANCE);
  }

  private static boolean areSilent(List<NodeView> nodes) {
    return nodes.stream().allMatch(NodeView::silent);
  }

  private static Hit lost(String region, AlertFacts seen) {
    List<String> clusters =
        seen.clusters().stream()
            .map(WatchedCluster::view)
            .filter(view -> view.nodes().stream().anyMatch(node -> node.region().equals(region)))
            .map(ClusterView::name)
            .sorted()
            .toList();
    return Hit.of(
        "region " + region,
        region,
        "The region %s is lost, with servers of %d clusters: %s"
            .formatted(region, clusters.size(), some(clusters)));
  }

  private static String names(List<NodeView> nodes) {
    return some(nodes.stream().map(NodeView::name).toList());
  }

  /** As many as fit on a phone. */
  static String some(List<String> names) {
    String first = names.stream().limit(NAMED).collect(Collectors.joining(", "));
    return names.size() > NAMED ? first + " and " + (names.size() - NAMED) + " more" : first;
  }

  private static String sentence(String evidence) {
    return evidence.isEmpty()
        ? "Something is wrong"
        : evidence.substring(0, 1).toUpperCase(Locale.ROOT) + evidence.substring(1);
  }
}
