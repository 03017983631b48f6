package org.failoverdashboard.core.domain;

import static org.failoverdashboard.core.domain.RuleTable.Rule.row;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Loss;
import org.failoverdashboard.core.api.Order;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.core.api.Vote;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.Succession;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The ordered rules that decide what to do about a cluster. The first matching rule wins.
 *
 * <p>Invariant: the rules that start a failover, from {@code ordered-without-room} to {@code
 * primary-dead}, come after every rule that forbids one.
 */
public final class RuleTable {
  /** The rule that restores the upstream of detached standbys. */
  public static final String LEFT_CUT = "left-cut";

  /** The rule for a manual failover of a primary that is out of disk space or transaction IDs. */
  static final String WITHOUT_ROOM = "ordered-without-room";

  private RuleTable() {}

  static final List<Rule> ROWS =
      List.of(
          row(
                  "stray-primary",
                  "another node accepts writes on an earlier timeline than the"
                      + " published primary, or alongside it on the same timeline",
                  facts -> facts.strays().stream().anyMatch(stray -> toFence(facts, stray)),
                  Outcome.FENCE,
                  "a former primary, or a node whose promotion was abandoned, has"
                      + " returned and must not accept writes")
              .saying(facts -> stray(facts).node().name() + " came back as a primary")
              .about(RuleTable::stray),
          row(
              "failover-running",
              "a failover of this cluster is in progress",
              facts -> facts.circumstances().failoverRunning(),
              Outcome.WATCH,
              "only one failover runs per cluster at a time"),
          row(
                  "promoted-elsewhere",
                  "another node accepts writes and has replaced the published primary:"
                      + " it continues the failed primary's WAL, or the primary or all other"
                      + " nodes replicate from it",
                  facts -> facts.successor().isPresent() && !facts.cluster().paused(),
                  Outcome.ADOPT,
                  "a manual promotion is adopted, not reverted")
              .saying(facts -> successor(facts).node().name() + " was promoted externally")
              .about(RuleTable::successor),
          row(
                  "promoted-while-paused",
                  "another node has replaced the published primary, and the cluster is" + " paused",
                  facts -> facts.successor().isPresent(),
                  Outcome.WATCH,
                  "clients are already routed to it; it is published when the cluster"
                      + " is resumed")
              .saying(facts ->
                  successor(facts).node().name()
                      + " was promoted externally, and clients are routed to it; resume"
                      + " the cluster to publish it as the primary"),
          row(
                  "successor-silent",
                  "the node that replaced the published primary is unresponsive, and"
                      + " the published primary accepts writes again",
                  Facts::successorIsSilent,
                  Outcome.REFUSE,
                  "clients are not routed to any node, because the former primary lacks"
                      + " the newer commits; only an operator can discard them")
              .saying(facts -> facts.snapshot().diagnosis().evidence()),
          row(
                  "competing-primaries",
                  "another node accepts writes alongside the published primary, and is"
                      + " on a later timeline or must not be fenced",
                  facts ->
                      facts.writable().size() > 1
                          && (facts.primaryWrites() || facts.cluster().primary() == null)
                          && facts.strays().stream().anyMatch(stray -> !behind(facts, stray)),
                  Outcome.REFUSE,
                  "each may have commits that the other lacks, so an operator must"
                      + " choose the primary")
              .saying(RuleTable::competing),
          row(
                  "unfenced-primary",
                  "a former primary is running alongside the published primary and"
                      + " cannot be fenced",
                  facts -> facts.primaryWrites() && unfenced(facts).isPresent(),
                  Outcome.REFUSE,
                  "writes to it reach no other node, so it must be stopped on its host")
              .saying(facts -> unfenced(facts).orElseThrow()),
          row(
                  "first-primary",
                  "the cluster has no published primary, and exactly one node accepts" + " writes",
                  facts ->
                      facts.cluster().primary() == null
                          && facts.writable().size() == 1
                          && !facts.cluster().paused(),
                  Outcome.ADOPT,
                  "the only writable node is the primary")
              .saying(facts -> facts.writable().getFirst().node().name() + " accepts writes")
              .about(facts -> facts.writable().getFirst()),
          row(
              "promoted-by-hand",
              "a node started accepting writes after the published primary failed, but"
                  + " lacks some of its WAL",
              facts -> promotedByHand(facts).isPresent(),
              Outcome.REFUSE,
              "clients may already be using that node, so an operator must decide which"
                  + " data to keep"),
          row(
                  "takes-writes",
                  "a manual failover was requested, but the primary accepts writes",
                  facts -> facts.order() != null && facts.diagnosis().takesWrites(),
                  Outcome.REFUSE,
                  "a switchover loses no data and cannot cause split brain")
              .saying(
                  facts -> facts.snapshot().diagnosis().evidence() + "; use a switchover instead"),
          row(
              "healthy",
              "the primary accepts writes, and all standbys are streaming",
              facts -> facts.diagnosis() == Kind.HEALTHY,
              Outcome.NOTHING,
              "no action is needed"),
          row(
              "degraded",
              "the primary accepts writes, but a standby is not streaming",
              facts -> facts.diagnosis() == Kind.DEGRADED,
              Outcome.WATCH,
              "a failover would not bring a standby back"),
          row(
              "commits-stalled",
              "the primary responds, but its commits are waiting for synchronous standbys",
              facts -> facts.diagnosis() == Kind.COMMITS_STALLED,
              Outcome.WATCH,
              "a new primary would wait for the same standbys"),
          row(
              "writes-stalled",
              "the primary responds but cannot complete writes, and either the policy"
                  + " only alerts or it is out of disk space or transaction IDs",
              facts -> facts.merely(Kind.WRITES_STALLED),
              Outcome.WATCH,
              "reads still work, so a failover must be enabled in the policy; it would"
                  + " not fix a lack of space, because the standbys hold the same data"),
          row(
                  "quiesce-left",
                  "the published primary is quiesced, no switchover is in progress, and"
                      + " no other node was promoted",
                  facts ->
                      facts.merely(Kind.NO_PRIMARY)
                          && quiesced(facts).isPresent()
                          && facts.snapshot().observations().complete()
                          && Succession.usurper(facts.snapshot().observations()).isEmpty(),
                  Outcome.RELEASE,
                  "an instance that stalled during a switchover blocked writes after"
                      + " the switchover was rolled back")
              .saying(facts ->
                  quiesced(facts).orElseThrow().node().name()
                      + " was quiesced for a switchover that has ended")
              .about(facts -> quiesced(facts).orElseThrow()),
          row(
                  "follows-elsewhere",
                  "the cluster has no published primary, and its nodes are standbys of a server"
                      + " outside it",
                  facts -> facts.merely(Kind.FOLLOWING),
                  Outcome.NOTHING,
                  "the cluster is a replica of another cluster, such as a Patroni"
                      + " standby cluster")
              .saying(facts -> facts.snapshot().diagnosis().evidence()),
          row(
              "no-primary",
              "neither the published primary nor any other node accepts writes",
              facts -> facts.merely(Kind.NO_PRIMARY),
              Outcome.REFUSE,
              "this is usually deliberate, so an operator must decide"),
          row(
              "primary-rejecting",
              "the primary responds but rejects monitoring connections",
              facts -> facts.merely(Kind.PRIMARY_REJECTING),
              Outcome.WATCH,
              "a server that is starting, is out of connection slots or rejects a"
                  + " password is still running"),
          row(
                  "seen-by-others",
                  "this instance cannot reach the primary, but another instance can",
                  facts ->
                      facts.diagnosis().lost() && !facts.calledFor() && !facts.seenBy().isEmpty(),
                  Outcome.WATCH,
                  "the problem is this instance's connection, not the primary")
              .saying(RuleTable::seenByOthers),
          row(
              "primary-unreachable",
              "monitoring cannot reach the primary, but a standby is still streaming" + " from it",
              facts -> facts.merely(Kind.PRIMARY_UNREACHABLE),
              Outcome.WATCH,
              "the primary is running, and clients may still reach it"),
          row(
                  LEFT_CUT,
                  "the primary has been unavailable for the silence limit, no failover"
                      + " is recorded, and all other nodes are standbys without an upstream",
                  facts -> facts.leftCut() && facts.outOfReach().isEmpty(),
                  Outcome.ASK_WITNESSES,
                  "a failover whose record was lost detached the standbys; their"
                      + " primary_conninfo is restored so that they can check the primary")
              .saying(facts ->
                  facts.snapshot().diagnosis().evidence()
                      + "; all standbys were left detached, so their primary_conninfo is"
                      + " being restored"),
          row(
                  "left-cut-in-part",
                  "the standbys were left detached, and a node is unresponsive or in"
                      + " maintenance",
                  Facts::leftCut,
                  Outcome.REFUSE,
                  "that node may have been promoted")
              .saying(facts ->
                  "%s; the reachable standbys have an empty primary_conninfo, and %s may have been promoted; start it, end its maintenance, or fail over manually"
                      .formatted(
                          facts.snapshot().diagnosis().evidence(),
                          String.join(", ", facts.outOfReach()))),
          row(
              "primary-suspected",
              "this instance cannot reach the primary, and the failure is not confirmed",
              facts -> facts.merely(Kind.PRIMARY_SUSPECTED),
              Outcome.ASK_WITNESSES,
              "the standbys must confirm the failure before a failover starts"),
          row(
                  "vetoed",
                  "a failover is required, but a guard blocks it",
                  facts -> facts.calledFor() && !facts.vetoes().isEmpty(),
                  Outcome.REFUSE,
                  "each guard states how to resolve or override it")
              .saying(facts ->
                  facts.vetoes().stream().map(Veto::reason).collect(Collectors.joining("; "))),
          row(
                  CompetingHistories.COMPETING,
                  "a failover is required, but a standby is on a timeline that the"
                      + " primary was never on",
                  facts -> facts.calledFor() && facts.competingHistories().isPresent(),
                  Outcome.REFUSE,
                  "each timeline may have commits that the other lacks, so an operator"
                      + " must choose one")
              .saying(facts -> facts.competingHistories().map(Refusal::reason).orElse("")),
          row(
                  "no-candidate",
                  "a failover is required, but no standby can be promoted",
                  facts -> facts.calledFor() && facts.loss() == null,
                  Outcome.REFUSE,
                  "a failover needs an eligible standby")
              .saying(facts -> Candidates.whyNone(facts.candidates())),
          row(
                  Losses.LOSS,
                  "a failover is required, but it may lose more data than the policy allows",
                  facts -> facts.calledFor() && refusedBy(facts, Losses.LOSS),
                  Outcome.REFUSE,
                  "only an operator or the policy can accept the loss of acknowledged" + " commits")
              .saying(facts -> facts.lossRefused().map(Refusal::reason).orElse("")),
          row(
                  Losses.UNSTOPPED,
                  "a failover is required, but the primary may still be running, and"
                      + " detaching its standbys would not block all its commits",
                  facts -> facts.calledFor() && refusedBy(facts, Losses.UNSTOPPED),
                  Outcome.REFUSE,
                  "it could keep acknowledging writes alongside the new primary (split" + " brain)")
              .saying(facts -> facts.lossRefused().map(Refusal::reason).orElse("")),
          row(
                  WITHOUT_ROOM,
                  "an operator requested the failover of a primary that is out of disk"
                      + " space or transaction IDs, without the no-room override",
                  facts ->
                      facts.calledFor()
                          && facts.order() != null
                          && facts.diagnosis() == Kind.WRITES_STALLED
                          && facts.snapshot().observations().lackRoom()
                          && !Order.lifted(facts.order(), Obstacles.NO_ROOM),
                  Outcome.FAIL_OVER,
                  "the request is executed; a dry run warns that the standbys hold the"
                      + " same data")
              .saying(RuleTable::ordered),
          row(
                  "ordered",
                  "an operator requested the failover, and no remaining guard or rule"
                      + " blocks it",
                  facts -> facts.calledFor() && facts.order() != null,
                  Outcome.FAIL_OVER,
                  "the operator has accepted the risk of each override")
              .saying(RuleTable::ordered),
          row(
                  "writes-given-up",
                  "the primary responds but cannot complete writes, and the policy"
                      + " requires a failover in that case",
                  facts -> facts.calledFor() && facts.diagnosis() == Kind.WRITES_STALLED,
                  Outcome.FAIL_OVER,
                  "the policy gives restoring writes priority over uninterrupted reads")
              .saying(RuleTable::dead),
          row(
                  "primary-dead",
                  "the primary is confirmed down, and nothing blocks a failover",
                  Facts::calledFor,
                  Outcome.FAIL_OVER,
                  "the probe, the standbys and the required number of instances all"
                      + " confirm the failure")
              .saying(RuleTable::dead),
          row(
                  "stray-left-alone",
                  "a node accepts writes on an earlier timeline, but it is in"
                      + " maintenance or has a different system identifier, or the cluster is"
                      + " paused",
                  facts -> facts.strays().stream().anyMatch(stray -> behind(facts, stray)),
                  Outcome.REFUSE,
                  "an operator may be working on it, so it is reported but not fenced")
              .saying(RuleTable::leftAlone),
          row(
              "unknown",
              "there are too few observations",
              facts -> true,
              Outcome.WATCH,
              "no action is taken without evidence"));

  /** Applies the first matching rule. Most callers use {@link Snapshot#decide}. */
  public static Decision decide(Facts facts) {
    Rule rule = ROWS.stream().filter(row -> row.applies().test(facts)).findFirst().orElseThrow();
    return new Decision(
        rule.id(),
        rule.outcome(),
        rule.reason().apply(facts),
        rule.subject().apply(facts),
        facts.candidates(),
        facts.loss(),
        facts.vetoes(),
        facts.guards().lifted(),
        facts.snapshot().votes());
  }

  /**
   * Returns the decision that would still block the failover after all timed guards have expired,
   * so that an operator does not wait in vain. If there is none, returns the given decision.
   *
   * @param decision the decision for this snapshot
   */
  public static Decision lasting(Snapshot snapshot, Decision decision) {
    return decision.vetoes().stream()
        .map(Veto::passesInMs)
        .filter(Objects::nonNull)
        .max(Comparator.naturalOrder())
        .map(last -> snapshot.after(Duration.ofMillis(last + 1)).decide())
        .filter(later -> later.outcome() != Outcome.FAIL_OVER)
        .orElse(decision);
  }

  /**
   * Returns the time until an automatic failover starts, if only timed guards block it.
   *
   * @param decision the decision for this snapshot
   */
  public static Optional<Duration> failsOverIn(Snapshot snapshot, Decision decision) {
    List<Long> remaining =
        decision.vetoes().stream().map(Veto::passesInMs).filter(Objects::nonNull).toList();
    if (remaining.isEmpty() || remaining.size() < decision.vetoes().size()) {
      return Optional.empty();
    }
    Duration all = Duration.ofMillis(Collections.max(remaining) + 1);
    return snapshot.after(all).decide().outcome() == Outcome.FAIL_OVER
        ? Optional.of(all)
        : Optional.empty();
  }

  /** Returns the published primary if it is quiesced, unless a pause or maintenance protects it. */
  private static Optional<NodeObservations> quiesced(Facts facts) {
    return facts
        .snapshot()
        .observations()
        .primary()
        .filter(primary -> !primary.node().maintenance() && !facts.cluster().paused())
        .filter(primary -> primary.current().filter(WaitForNobody::quiesces).isPresent());
  }

  private static NodeObservations successor(Facts facts) {
    return facts.successor().orElseThrow();
  }

  /** Finds a manually promoted node, unless the request overrides competing timelines. */
  private static Optional<NodeObservations> promotedByHand(Facts facts) {
    boolean primaryGone =
        facts.diagnosis() == Kind.PRIMARY_DEAD || facts.diagnosis() == Kind.NO_PRIMARY;
    boolean passedOver = Order.lifted(facts.order(), CompetingHistories.COMPETING);
    return primaryGone && !passedOver
        ? facts.strays().stream()
            .filter(stray -> ahead(facts, stray) && ofThisDatabase(facts, stray))
            .filter(stray -> Succession.roseWithoutPrimary(facts.snapshot().observations(), stray))
            .findFirst()
        : Optional.empty();
  }

  /** Describes a former primary that cannot be fenced and may be accepting writes. */
  private static Optional<String> unfenced(Facts facts) {
    return facts.circumstances().unfenced().stream()
        .flatMap(known ->
            facts.snapshot().observations().node(known.node()).stream()
                .filter(node -> node.takesWrites() || Succession.letsUsNotIn(node))
                .map(node -> unfenced(node, known.why())))
        .findFirst()
        .or(() ->
            facts.merely(Kind.TWO_PRIMARIES) && facts.strays().isEmpty()
                ? Optional.of(facts.snapshot().diagnosis().evidence())
                : Optional.empty());
  }

  private static String unfenced(NodeObservations old, String why) {
    return old.takesWrites()
        ? old.node().name()
            + " accepts writes alongside the published primary and could not be fenced: "
            + why
            + "; stop PostgreSQL on its host, or grant the monitoring role the ALTER"
            + " SYSTEM privilege there"
        : "former primary %s is running again but %s; it may be accepting writes (split brain)"
                .formatted(old.node().name(), why)
            + "; stop PostgreSQL on its host, or let Failover Dashboard connect and fence it";
  }

  private static boolean ahead(Facts facts, NodeObservations stray) {
    return stray.current().map(ServerState::timeline).orElse(0) > facts.publishedTimeline();
  }

  private static boolean behind(Facts facts, NodeObservations stray) {
    return stray.current().map(ServerState::timeline).orElse(0) < facts.publishedTimeline();
  }

  /**
   * Two nodes promoted from the same timeline choose the same new timeline number. The published
   * one wins as long as it accepts writes.
   */
  private static boolean beside(Facts facts, NodeObservations stray) {
    return facts.writable().size() > facts.strays().size()
        && stray.current().map(ServerState::timeline).orElse(0) == facts.publishedTimeline();
  }

  private static NodeObservations stray(Facts facts) {
    return facts.strays().stream().filter(it -> toFence(facts, it)).findFirst().orElseThrow();
  }

  private static boolean toFence(Facts facts, NodeObservations stray) {
    return (behind(facts, stray) || beside(facts, stray)) && whyLeftAlone(facts, stray) == null;
  }

  private static @Nullable String whyLeftAlone(Facts facts, NodeObservations stray) {
    if (facts.cluster().paused()) {
      return "the cluster is paused";
    }
    if (stray.node().maintenance()) {
      return "it is in maintenance";
    }
    if (facts.circumstances().unfenced().stream()
        .anyMatch(known -> known.node().equals(stray.node().id()))) {
      return "the server rejected the fencing attempt";
    }
    return ofThisDatabase(facts, stray) ? null : "it has a different system identifier";
  }

  private static boolean ofThisDatabase(Facts facts, NodeObservations stray) {
    return stray
        .current()
        .filter(state -> state.systemIdentifier().equals(facts.publishedDatabase()))
        .isPresent();
  }

  private static String leftAlone(Facts facts) {
    return facts.strays().stream()
        .filter(stray -> behind(facts, stray))
        .map(stray ->
            stray.node().name()
                + " came back as a primary and is not fenced: "
                + whyLeftAlone(facts, stray))
        .collect(Collectors.joining("; "));
  }

  private static String competing(Facts facts) {
    String beside = Succession.whyNobody(facts.snapshot().observations());
    return facts.writable().stream()
        .map(node ->
            node.node().name()
                + " on timeline "
                + node.current().map(ServerState::timeline).orElse(0))
        .collect(Collectors.joining(" and ", "multiple nodes accept writes: ", beside));
  }

  private static String seenByOthers(Facts facts) {
    return facts.snapshot().diagnosis().evidence()
        + "; the primary still responds to instance "
        + String.join(", ", facts.seenBy())
        + ", so the problem is its connection to instance "
        + facts.snapshot().votes().stream()
            .filter(vote -> !vote.seesPrimary())
            .map(Vote::observer)
            .collect(Collectors.joining(", "));
  }

  private static boolean refusedBy(Facts facts, String rule) {
    return facts.lossRefused().filter(refusal -> refusal.rule().equals(rule)).isPresent();
  }

  private static String ordered(Facts facts) {
    Order order = Objects.requireNonNull(facts.order());
    return "requested by %s: %s; %s".formatted(order.actor().name(), order.reason(), dead(facts));
  }

  private static String dead(Facts facts) {
    String next = facts.candidates().getFirst().node().name();
    Loss loss = facts.loss();
    String lost = loss == null ? "" : ", " + loss.sentence();
    String barred =
        facts.candidates().stream()
            .filter(candidate -> candidate.blockedBy() != null)
            .map(candidate -> "; " + candidate.node().name() + " " + candidate.blockedBy())
            .collect(Collectors.joining());
    return facts.snapshot().diagnosis().evidence()
        + "; "
        + next
        + " is the promotion candidate"
        + lost
        + barred;
  }

  /**
   * One row of the rule table.
   *
   * @param id the stable id, included in every event that the rule causes
   * @param condition the condition, for the manual
   * @param why the rationale, for the manual
   * @param reason explains a specific decision
   * @param subject selects the node to adopt or fence
   */
  record Rule(
      String id,
      String condition,
      Predicate<Facts> applies,
      Outcome outcome,
      String why,
      Function<Facts, String> reason,
      Function<Facts, @Nullable NodeId> subject) {

    /** Creates a rule whose reason is the evidence of the diagnosis. */
    static Rule row(
        String id, String condition, Predicate<Facts> applies, Outcome outcome, String why) {
      return new Rule(
          id,
          condition,
          applies,
          outcome,
          why,
          facts -> facts.snapshot().diagnosis().evidence(),
          facts -> null);
    }

    Rule saying(Function<Facts, String> sentence) {
      return new Rule(id, condition, applies, outcome, why, sentence, subject);
    }

    Rule about(Function<Facts, NodeObservations> node) {
      return new Rule(
          id, condition, applies, outcome, why, reason, facts -> node.apply(facts).node().id());
    }
  }
}
