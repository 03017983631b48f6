package org.failoverdashboard.bench.campaign;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.failoverdashboard.bench.campaign.EditKind.Effect;
import org.failoverdashboard.bench.campaign.Evidence.Fault;
import org.failoverdashboard.bench.campaign.Evidence.Incident;
import org.failoverdashboard.bench.campaign.Evidence.Notification;
import org.failoverdashboard.bench.campaign.Evidence.Route;
import org.failoverdashboard.bench.campaign.Evidence.Status;
import org.failoverdashboard.bench.campaign.Evidence.Write;
import org.failoverdashboard.bench.campaign.Shape.Durability;
import org.failoverdashboard.bench.campaign.Violation.Claim;

/**
 * Compares the product's claims with the clients' records. Its limits are those of
 * docs/concepts/guarantees.md.
 */
final class Checker {
  /** The write probe's interval and its stall limit. */
  private static final long STALL_DETECTION = 8_000;

  private static final long SPACE_CHECK_INTERVAL = 60_000;
  private static final long TOLERANCE = 2_000;
  private static final long ROUTE_CHECK_INTERVAL = 3_000;
  private static final long SESSION_LIMIT = 15_000;
  private static final long GROUP_DETECTION = 20_000;
  private static final long READ_LAG_LIMIT = 25_000;
  private static final long NOTIFICATION_LIMIT = 75_000;

  private static final Set<String> OUTAGE_ALERTS =
      Set.of(
          "primary-lost",
          "failover-refused",
          "needs-approval",
          "no-primary",
          "writes-stalled",
          "failover-unavailable",
          "clients-misrouted");
  private static final Set<String> HOST_ALERTS =
      Set.of(
          "failover",
          "standby-away",
          "rejoin-failed",
          "rebuild-needed",
          "observer-lost",
          "group-at-risk",
          "lag",
          "setup-broken");

  /** A time in which no new connection could commit. */
  private record Gap(long start, long end) {
    long length() {
      return end - start;
    }

    long overlap(Incident incident) {
      return Math.min(end, incident.start() + incident.outageMillis())
          - Math.max(start, incident.start());
    }
  }

  /** A standby that crashes during its promotion can become a primary on the old timeline. */
  private record Writer(String node, int timeline) {
    static Writer of(Write write) {
      return new Writer(write.node(), write.timeline());
    }
  }

  private final Evidence evidence;

  /** Omits those that reached their timeout, because they prove no working primary. */
  private final List<Write> commits;

  private final List<Gap> gaps;
  private final Map<Writer, Long> firstCommitTimes = new HashMap<>();

  private Checker(Evidence evidence) {
    this.evidence = evidence;
    commits =
        evidence.writes().stream()
            .filter(write -> write.acknowledged() && !write.reachedTimeout())
            .sorted(Comparator.comparing(Write::end))
            .toList();
    commits.forEach(commit -> firstCommitTimes.putIfAbsent(Writer.of(commit), commit.end()));
    gaps =
        evidence.commitTimes(Route.NEW_CONNECTION).stream()
            .gather(Gatherers.windowSliding(2))
            .map(pair -> new Gap(pair.getFirst(), pair.getLast()))
            .toList();
  }

  /** Returns the first violation of each claim. */
  static List<Violation> check(Evidence evidence) {
    Checker checker = new Checker(evidence);
    return Stream.of(Claim.values())
        .flatMap(claim ->
            checker.counterexamples(claim).limit(1).map(detail -> new Violation(claim, detail)))
        .toList();
  }

  private Stream<String> counterexamples(Claim claim) {
    return switch (claim) {
      case NO_DATA_LOST -> lostRows();
      case LOSS_REPORTED -> unreportedLosses();
      case ONE_WRITER -> secondWriters();
      case HEALTHY -> healthyWithoutCommits();
      case WRITES_WORK -> writesWorkWithoutCommits();
      case READ_POOL -> staleReads();
      case PROTECTED -> protectedWithoutMember();
      case PREDICTION -> failedPredictions();
      case OUTAGE ->
          evidence.incidents().stream()
              .filter(it -> !it.newPrimary().isEmpty() && it.outageMillis() >= 0)
              .flatMap(this::wrongOutage);
      case OPEN_SESSIONS -> hungSessions();
      case RESOLVED -> falseResolutions();
      case NOTIFICATION -> unreportedOutages();
      case NO_NEEDLESS_FAILOVER -> needlessFailovers();
      case NO_NEEDLESS_COPY -> needlessCopies();
      case NO_UNAPPROVED_PROMOTION -> new ApprovalChecker(evidence).unapprovedPromotions();
      case APPROVAL_WORKS -> new ApprovalChecker(evidence).failedRequests();
      case EDIT_KEEPS_COMMITS -> new EditChecker(evidence).stoppedCommits();
      case EDIT_KEEPS_SAFEGUARDS -> new EditChecker(evidence).droppedSafeguards();
      case EDIT_RESPONSE -> new EditChecker(evidence).badResponses();
      case HEALS -> Stream.of(evidence.outcome().unhealed()).filter(reason -> !reason.isEmpty());
    };
  }

  private Stream<String> lostRows() {
    List<Write> lost =
        evidence.outcome().missing().stream()
            .filter(write ->
                !write.reachedTimeout() && !isReportedLoss(write) && !precedesFencing(write))
            .toList();
    return lost.stream()
        .map(write ->
            "the primary lacks %d acknowledged rows; %s acknowledged the first at %s"
                .formatted(lost.size(), write.node(), Timeline.time(write.end())));
  }

  /** Every lost row needs a review, even if no failover could have kept it. */
  private Stream<String> unreportedLosses() {
    return evidence.outcome().missing().stream()
        .flatMap(write ->
            whyUnreported(write).stream()
                .map(reason ->
                    "a row that %s acknowledged at %s is lost, but %s"
                        .formatted(write.node(), Timeline.time(write.end()), reason)));
  }

  private Optional<String> whyUnreported(Write write) {
    Incident incident =
        evidence.incidents().stream()
            .filter(it -> !it.newPrimary().isEmpty())
            // No incident names a node that was promoted and then passed over.
            .min(
                Comparator.comparing((Incident it) -> !it.oldPrimary().equals(write.node()))
                    .thenComparing(it -> Math.abs(it.start() - write.end())))
            .orElse(null);
    if (incident == null || incident.lossless() || !incident.lossReported()) {
      return Optional.of("no incident asks for a review");
    }
    // Only the WAL report can show what a server acknowledged after it started again.
    boolean restarted =
        evidence.faults().stream()
            .anyMatch(fault ->
                fault.kind().leavesHostIntact()
                    && fault.hosts().contains(write.node())
                    && fault.overlaps(incident.start(), incident.start())
                    && fault.start() < write.start());
    return evidence.notifications().stream()
        .filter(alert -> alert.at() > incident.start() && deniesLoss(alert, incident))
        .filter(_ -> !restarted)
        .findFirst()
        .map(alert ->
            "%s said at %s: %s"
                .formatted(alert.kind(), Timeline.time(alert.at()), alert.summary()));
  }

  /** The alert of another failover names other nodes. */
  private static boolean deniesLoss(Notification alert, Incident incident) {
    return alert.summary().contains(incident.newPrimary() + " replaced " + incident.oldPrimary())
        && alert.summary().matches(".*no data (was )?lost.*");
  }

  private boolean isReportedLoss(Write write) {
    return (isAsynchronous() || new ApprovalChecker(evidence).acceptedLossOf(write))
        && evidence.incidents().stream()
            .anyMatch(it ->
                !it.newPrimary().isEmpty()
                    && !it.lossless()
                    && it.oldPrimary().equals(write.node()));
  }

  /**
   * Until it is fenced, an asynchronous former primary accepts the clients that do not follow the
   * routing.
   */
  private boolean precedesFencing(Write write) {
    return isAsynchronous()
        && write.route() != Route.NEW_CONNECTION
        && write.route() != Route.OPEN_SESSION
        && isBySecondWriter(write)
        && (evidence.faults().stream()
                .anyMatch(fault -> fault.overlaps(write.start() - 20_000, write.start()))
            || evidence
                .editsInEffect(write.start() - 20_000, write.start())
                .anyMatch(edit -> edit.kind().preventsFencing()));
  }

  private boolean isAsynchronous() {
    return evidence.shape().durability() == Durability.ASYNC;
  }

  private boolean isBySecondWriter(Write write) {
    long ownStart = firstCommitTimes.getOrDefault(Writer.of(write), write.end());
    return firstCommitTimes.entrySet().stream()
        .filter(other ->
            !other.getKey().node().equals(write.node()) && other.getValue() < write.start())
        .anyMatch(other ->
            other.getKey().timeline() == write.timeline()
                ? other.getValue() > ownStart
                : other.getKey().timeline() > write.timeline());
  }

  private Stream<String> secondWriters() {
    return commits.stream()
        .filter(write -> isBySecondWriter(write) && !precedesFencing(write))
        .map(write ->
            "%s acknowledged a write (%s) at %s, after its successor"
                .formatted(write.node(), write.route(), Timeline.time(write.end())));
  }

  private Stream<String> healthyWithoutCommits() {
    return statuses("HEALTHY")
        .flatMap(status ->
            detectableGapsAt(status.at())
                .map(gap ->
                    "%s reported a healthy cluster at %s, but %s"
                        .formatted(status.instance(), Timeline.time(status.at()), describe(gap))));
  }

  private Stream<String> writesWorkWithoutCommits() {
    return evidence.notifications().stream()
        .filter(alert -> !alert.cluster().isEmpty() && alert.summary().contains("Writes work"))
        .flatMap(alert ->
            detectableGapsAt(alert.at())
                .map(gap ->
                    "%s said at %s that writes work, but %s"
                        .formatted(alert.kind(), Timeline.time(alert.at()), describe(gap))));
  }

  private Stream<Gap> detectableGapsAt(long time) {
    return gaps.stream()
        .filter(gap ->
            time > gap.start() + detectionTime(gap) + 2 * TOLERANCE
                && time < gap.end() - 2 * TOLERANCE);
  }

  private long detectionTime(Gap gap) {
    boolean diskIsFull =
        evidence.faults().stream()
            .anyMatch(fault ->
                fault.kind() == FaultKind.FULL_DISK
                    && !fault.affectsMember()
                    && fault.overlaps(gap.start(), gap.start() + TOLERANCE));
    return STALL_DETECTION + (diskIsFull ? SPACE_CHECK_INTERVAL : 0);
  }

  private Stream<String> staleReads() {
    return evidence.reads().stream()
        .flatMap(read ->
            commits.stream()
                .takeWhile(write -> write.end() < read.at() - READ_LAG_LIMIT)
                .filter(write ->
                    write.id() > read.newestId() && !evidence.outcome().missing().contains(write))
                .map(write ->
                    "%s served a read at %s without the rows since %s"
                        .formatted(
                            read.node(), Timeline.time(read.at()), Timeline.time(write.end()))));
  }

  private Stream<String> protectedWithoutMember() {
    return statuses("PROTECTED")
        .flatMap(status ->
            evidence.faults().stream()
                .filter(fault ->
                    fault.affectsMember()
                        && (fault.kind().disconnectsHost() || fault.kind() == FaultKind.FULL_DISK))
                .filter(fault ->
                    status.at() > fault.start() + GROUP_DETECTION && status.at() < fault.end())
                .map(fault ->
                    "%s reported a protected group at %s, during %s of %s"
                        .formatted(
                            status.instance(),
                            Timeline.time(status.at()),
                            fault.kind(),
                            fault.hosts())));
  }

  private Stream<Status> statuses(String state) {
    return evidence.statuses().stream().filter(status -> status.state().equals(state));
  }

  private Stream<String> failedPredictions() {
    return evidence.predictions().stream()
        .filter(prediction -> !prediction.fulfilled() && isSingle(prediction.fault()))
        .filter(prediction -> !losesProtectionDuring(prediction.fault()))
        .map(prediction ->
            "the prediction for %s of %s did not hold: %s"
                .formatted(
                    prediction.fault().kind(), prediction.fault().hosts(), prediction.statement()));
  }

  /** A prediction must already reflect the edits that precede its fault. */
  private boolean losesProtectionDuring(Fault fault) {
    return evidence
        .editsInEffect(fault.start(), fault.end())
        .anyMatch(edit -> edit.start() >= fault.start() && edit.kind().effect != Effect.NONE);
  }

  private boolean isSingle(Fault fault) {
    return evidence.faults().stream()
            .filter(other -> other.overlaps(fault.start(), fault.end()))
            .count()
        == 1;
  }

  /** Consecutive incidents can share one gap. */
  private Stream<String> wrongOutage(Incident incident) {
    Gap gap = gaps.stream().max(Comparator.comparing(it -> it.overlap(incident))).orElseThrow();
    List<Incident> parts =
        evidence.incidents().stream()
            .filter(it -> it.equals(incident) || gap.overlap(it) > 0)
            .toList();
    long reported =
        parts.stream().mapToLong(it -> it.start() + it.outageMillis()).max().orElseThrow()
            - parts.stream().mapToLong(Incident::start).min().orElseThrow();
    boolean startsAbruptly =
        evidence.faults().stream()
            .filter(fault -> fault.overlaps(gap.start(), incident.start()))
            .allMatch(fault ->
                fault.hosts().contains(incident.oldPrimary())
                    && (fault.kind().disconnectsHost() || fault.kind().leavesHostIntact()));
    boolean tooShort =
        gap.length() - reported
            > TOLERANCE + RecordingClients.INTERVAL_MILLIS + (startsAbruptly ? 0 : STALL_DETECTION);
    boolean tooLong = reported - gap.length() > TOLERANCE + ROUTE_CHECK_INTERVAL;
    boolean clusterDeleted =
        evidence
            .editsInEffect(gap.start(), gap.end())
            .anyMatch(edit -> edit.kind() == EditKind.DELETE_CLUSTER);
    return (tooShort && !clusterDeleted) || tooLong
        ? Stream.of("%d ms were reported, but %s".formatted(reported, describe(gap)))
        : Stream.empty();
  }

  private Stream<String> hungSessions() {
    return evidence.writes().stream()
        .filter(write ->
            (write.route() == Route.OPEN_SESSION || write.route() == Route.RELOADED_SESSION)
                && !write.acknowledged())
        .flatMap(write ->
            commits.stream()
                .filter(other ->
                    other.route() == Route.NEW_CONNECTION
                        && other.start() > write.start() + TOLERANCE
                        && other.end() + SESSION_LIMIT < Math.min(write.end(), evidence.end()))
                .map(other ->
                    "a session waited from %s to %s, although a new connection committed at %s"
                        .formatted(
                            Timeline.time(write.start()),
                            Timeline.time(Math.min(write.end(), evidence.end())),
                            Timeline.time(other.end()))));
  }

  private Stream<String> falseResolutions() {
    return evidence.notifications().stream()
        .filter(alert ->
            alert.state().equals("resolved") && (outageContinues(alert) || hostStaysLost(alert)))
        .map(alert ->
            "%s was resolved at %s while its fault continued: %s"
                .formatted(alert.kind(), Timeline.time(alert.ended()), alert.summary()));
  }

  private boolean outageContinues(Notification alert) {
    return OUTAGE_ALERTS.contains(alert.kind())
        && alert.opened() > evidence.start()
        && commits.stream()
            .noneMatch(write ->
                write.end() > alert.opened() - TOLERANCE
                    && write.end() < alert.ended() + 2 * TOLERANCE)
        && evidence.faults().stream()
            .noneMatch(fault -> Math.abs(fault.start() - alert.ended()) < 2 * TOLERANCE);
  }

  private boolean hostStaysLost(Notification alert) {
    return HOST_ALERTS.contains(alert.kind())
        && evidence.faults().stream()
            .anyMatch(fault ->
                fault.kind().disconnectsHost()
                    && fault.start() < alert.opened()
                    && fault.end() > alert.ended()
                    && fault.hosts().stream().anyMatch(alert.summary()::contains));
  }

  private Stream<String> unreportedOutages() {
    return gaps.stream()
        .filter(gap -> gap.length() > NOTIFICATION_LIMIT)
        .filter(gap ->
            evidence
                .editsInEffect(gap.start(), gap.start() + NOTIFICATION_LIMIT)
                .noneMatch(edit -> edit.kind().suppressesAlerts()))
        .filter(gap ->
            evidence.notifications().stream()
                .noneMatch(alert ->
                    alert.critical()
                        && alert.state().equals("firing")
                        && alert.at() < gap.start() + NOTIFICATION_LIMIT
                        && !endsBefore(alert, gap.start() + NOTIFICATION_LIMIT)))
        .map(gap -> "the channel had no open critical alert, but " + describe(gap));
  }

  private boolean endsBefore(Notification alert, long time) {
    return evidence.notifications().stream()
        .anyMatch(other ->
            other.kind().equals(alert.kind())
                && other.opened() == alert.opened()
                && !other.state().equals("firing")
                && other.at() < time);
  }

  private Stream<String> needlessFailovers() {
    return evidence.incidents().stream()
        .filter(it -> it.kind().equals("FAILOVER") && !it.newPrimary().isEmpty())
        .filter(it ->
            evidence.faults().stream().noneMatch(fault -> fault.hosts().contains(it.oldPrimary())))
        .map(it ->
            "%s was replaced at %s without a fault"
                .formatted(it.oldPrimary(), Timeline.time(it.start())));
  }

  /**
   * No round writes more WAL than the nodes retain. Two primaries with the same timeline ID prevent
   * a rewind, and a second promotion can reuse an ID.
   */
  private Stream<String> needlessCopies() {
    boolean sharesTimeline =
        firstCommitTimes.keySet().stream().map(Writer::timeline).distinct().count()
            < firstCommitTimes.size();
    return Stream.of(evidence.outcome())
        .filter(_ -> !sharesTimeline)
        .filter(it ->
            it.copies() > 0
                && it.promotions().size() < 2
                && (it.rebuilds() == 0 || !isAsynchronous()))
        .map(it ->
            "%d base backups were started after %d promotions"
                .formatted(it.copies(), it.promotions().size()));
  }

  private static String describe(Gap gap) {
    return "no new connection committed for %d ms from %s"
        .formatted(gap.length(), Timeline.time(gap.start()));
  }
}
