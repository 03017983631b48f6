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
 * The rule table: the first row whose condition holds decides.
 *
 * <p>Invariant: the rows that lead to a failover, from {@code ordered-without-room} to {@code
 * primary-dead}, stand below every row that forbids one.
 */
public final class RuleTable {
  /** By it standbys get their upstream back. */
  public static final String LEFT_CUT = "left-cut";

  /** By it an order is carried out that leads from one full disk to another. */
  static final String WITHOUT_ROOM = "ordered-without-room";

  private RuleTable() {}

  static final List<Rule> ROWS =
      List.of(
          row(
                  "stray-primary",
                  "a node takes writes on an earlier timeline than the published primary's, or"
                      + " beside it on the same",
                  facts -> facts.strays().stream().anyMatch(stray -> toFence(facts, stray)),
                  Outcome.FENCE,
                  "an old primary has come back, or one that was given up while it was promoted; it"
                      + " must not take another write")
              .saying(facts -> stray(facts).node().name() + " came back as a primary")
              .about(RuleTable::stray),
          row(
              "failover-running",
              "a failover of this cluster has begun and not ended",
              facts -> facts.circumstances().failoverRunning(),
              Outcome.WATCH,
              "one failover at a time"),
          row(
                  "promoted-elsewhere",
                  "a node takes writes in the published primary's place: that one is gone, and its"
                      + " history goes on there, or it follows that node itself, or all others do",
                  facts -> facts.successor().isPresent() && !facts.cluster().paused(),
                  Outcome.ADOPT,
                  "somebody promoted it by hand; it is followed, not fought")
              .saying(facts -> successor(facts).node().name() + " was promoted elsewhere")
              .about(RuleTable::successor),
          row(
                  "promoted-while-paused",
                  "the same, and the cluster is paused",
                  facts -> facts.successor().isPresent(),
                  Outcome.WATCH,
                  "clients are led to it already; it is published when the cluster is resumed")
              .saying(facts ->
                  successor(facts).node().name()
                      + " was promoted elsewhere, and clients are led there; it is published when"
                      + " the cluster is resumed"),
          row(
                  "successor-silent",
                  "a node has taken the published primary's place and gives no answer, and that one"
                      + " takes writes again",
                  Facts::successorIsSilent,
                  Outcome.REFUSE,
                  "clients are led to nobody, since the old primary lacks the other's rows: to give"
                      + " these up is for an operator")
              .saying(facts -> facts.snapshot().diagnosis().evidence()),
          row(
                  "competing-primaries",
                  "a node takes writes beside the published primary, on a later timeline or where"
                      + " nothing may be done to it",
                  facts ->
                      facts.writable().size() > 1
                          && (facts.primaryWrites() || facts.cluster().primary() == null)
                          && facts.strays().stream().anyMatch(stray -> !behind(facts, stray)),
                  Outcome.REFUSE,
                  "both may hold rows the other lacks: which history counts is for an operator")
              .saying(RuleTable::competing),
          row(
                  "unfenced-primary",
                  "an old primary is up beside the published one, and lets nobody fence it",
                  facts -> facts.primaryWrites() && unfenced(facts).isPresent(),
                  Outcome.REFUSE,
                  "what is written there is on no other node: it has to be stopped on its host")
              .saying(facts -> unfenced(facts).orElseThrow()),
          row(
                  "first-primary",
                  "the cluster has no published primary and exactly one node takes writes",
                  facts ->
                      facts.cluster().primary() == null
                          && facts.writable().size() == 1
                          && !facts.cluster().paused(),
                  Outcome.ADOPT,
                  "the servers know best who their primary is")
              .saying(facts -> facts.writable().getFirst().node().name() + " takes writes")
              .about(facts -> facts.writable().getFirst()),
          row(
              "promoted-by-hand",
              "a node began to take writes after the published primary was lost, and lacks what"
                  + " that one had",
              facts -> promotedByHand(facts).isPresent(),
              Outcome.REFUSE,
              "whoever promoted it led clients there: another primary beside it, or rows given"
                  + " up, are for an operator"),
          row(
                  "takes-writes",
                  "a failover was ordered and the primary takes writes",
                  facts -> facts.order() != null && facts.diagnosis().takesWrites(),
                  Outcome.REFUSE,
                  "a switchover loses nothing, and leaves one primary only")
              .saying(facts -> facts.snapshot().diagnosis().evidence() + ": order a switchover"),
          row(
              "healthy",
              "the primary takes writes and every standby streams",
              facts -> facts.diagnosis() == Kind.HEALTHY,
              Outcome.NOTHING,
              "nothing is wrong"),
          row(
              "degraded",
              "the primary takes writes and a standby is missing",
              facts -> facts.diagnosis() == Kind.DEGRADED,
              Outcome.WATCH,
              "a failover would not bring a standby back"),
          row(
              "commits-stalled",
              "the primary answers, and its commits wait for synchronous standbys",
              facts -> facts.diagnosis() == Kind.COMMITS_STALLED,
              Outcome.WATCH,
              "whoever was promoted would have to wait for the same standbys"),
          row(
              "writes-stalled",
              "the primary answers, its writes do not come through, and the policy alerts only, or"
                  + " only room for data is missing",
              facts -> facts.merely(Kind.WRITES_STALLED),
              Outcome.WATCH,
              "reads go on, and only the policy may give them up for writes; where room is missing,"
                  + " the standbys hold the same"),
          row(
                  "quiesce-left",
                  "the published primary is quiesced, no switchover is under way, and nobody was"
                      + " promoted in its place",
                  facts ->
                      facts.merely(Kind.NO_PRIMARY)
                          && quiesced(facts).isPresent()
                          && facts.snapshot().observations().complete()
                          && Succession.usurper(facts.snapshot().observations()).isEmpty(),
                  Outcome.RELEASE,
                  "whoever slept in the middle of a switchover took its writers away after the"
                      + " switchover had been undone")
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
                  "it is another cluster's copy, as a standby cluster of Patroni is")
              .saying(facts -> facts.snapshot().diagnosis().evidence()),
          row(
              "no-primary",
              "the published primary takes no writes, nor does any other node",
              facts -> facts.merely(Kind.NO_PRIMARY),
              Outcome.REFUSE,
              "somebody made it so on purpose: an operator must say what is meant"),
          row(
              "primary-rejecting",
              "the primary answers, and takes no connection of ours",
              facts -> facts.merely(Kind.PRIMARY_REJECTING),
              Outcome.WATCH,
              "full, starting or refusing our password is not death"),
          row(
                  "seen-by-others",
                  "the primary cannot be used from here, and it answers another observer",
                  facts ->
                      facts.diagnosis().lost() && !facts.calledFor() && !facts.seenBy().isEmpty(),
                  Outcome.WATCH,
                  "it is this observer's problem, not the primary's")
              .saying(RuleTable::seenByOthers),
          row(
              "primary-unreachable",
              "only observers have lost the primary: a standby still streams from it",
              facts -> facts.merely(Kind.PRIMARY_UNREACHABLE),
              Outcome.WATCH,
              "its clients and standbys may well still reach it"),
          row(
                  LEFT_CUT,
                  "the primary is lost for the silence limit, no failover is recorded, and all other"
                      + " nodes answer as standbys without an upstream",
                  facts -> facts.leftCut() && facts.outOfReach().isEmpty(),
                  Outcome.ASK_WITNESSES,
                  "a failover cut them whose records were lost: they get their upstream back, to bear"
                      + " witness")
              .saying(facts ->
                  facts.snapshot().diagnosis().evidence()
                      + ": every standby was left cut, and gets its upstream back"),
          row(
                  "left-cut-in-part",
                  "the same, but a node does not answer or is in maintenance",
                  Facts::leftCut,
                  Outcome.REFUSE,
                  "whoever is out of reach may have been promoted")
              .saying(facts ->
                  "%s; the standbys that answer have no upstream (primary_conninfo), and %s may have been promoted: start it, or end its maintenance; or order a failover"
                      .formatted(
                          facts.snapshot().diagnosis().evidence(),
                          String.join(", ", facts.outOfReach()))),
          row(
              "primary-suspected",
              "the primary cannot be used from here, and nothing is proved",
              facts -> facts.merely(Kind.PRIMARY_SUSPECTED),
              Outcome.ASK_WITNESSES,
              "suspicion is fast, confirmation is evidence"),
          row(
                  "vetoed",
                  "a failover is called for, and a guard forbids to act",
                  facts -> facts.calledFor() && !facts.vetoes().isEmpty(),
                  Outcome.REFUSE,
                  "every guard names how an operator lifts it")
              .saying(facts ->
                  facts.vetoes().stream().map(Veto::reason).collect(Collectors.joining("; "))),
          row(
                  CompetingHistories.COMPETING,
                  "a failover is called for, and a standby is on a timeline that the primary never"
                      + " was on",
                  facts -> facts.calledFor() && facts.competingHistories().isPresent(),
                  Outcome.REFUSE,
                  "each history may hold rows the other lacks: which one counts is for an operator")
              .saying(facts -> facts.competingHistories().map(Refusal::reason).orElse("")),
          row(
                  "no-candidate",
                  "a failover is called for, and no standby may be promoted",
                  facts -> facts.calledFor() && facts.loss() == null,
                  Outcome.REFUSE,
                  "there is nobody to promote")
              .saying(facts -> Candidates.whyNone(facts.candidates())),
          row(
                  Losses.LOSS,
                  "a failover is called for, and a promotion may lose more than the policy allows",
                  facts -> facts.calledFor() && refusedBy(facts, Losses.LOSS),
                  Outcome.REFUSE,
                  "acknowledged rows are given up by a person, or by a policy that says so")
              .saying(facts -> facts.lossRefused().map(Refusal::reason).orElse("")),
          row(
                  Losses.UNSTOPPED,
                  "a failover is called for, the primary may still live, and no quorum of standbys"
                      + " stops all its clients",
                  facts -> facts.calledFor() && refusedBy(facts, Losses.UNSTOPPED),
                  Outcome.REFUSE,
                  "it may go on acknowledging writes beside a new primary, and nobody could stop"
                      + " it")
              .saying(facts -> facts.lossRefused().map(Refusal::reason).orElse("")),
          row(
                  WITHOUT_ROOM,
                  "an operator ordered the failover of a primary that lacks only room for data or"
                      + " transaction IDs, and does not lift no-room",
                  facts ->
                      facts.calledFor()
                          && facts.order() != null
                          && facts.diagnosis() == Kind.WRITES_STALLED
                          && facts.snapshot().observations().lackRoom()
                          && !Order.lifted(facts.order(), Obstacles.NO_ROOM),
                  Outcome.FAIL_OVER,
                  "it is ordered; a dry run names the risk, since the standbys hold the same data")
              .saying(RuleTable::ordered),
          row(
                  "ordered",
                  "an operator ordered the failover, and nothing that cannot be lifted forbids it",
                  facts -> facts.calledFor() && facts.order() != null,
                  Outcome.FAIL_OVER,
                  "an operator has taken upon them what the order lifts")
              .saying(RuleTable::ordered),
          row(
                  "writes-given-up",
                  "the primary answers, its writes do not come through, and the policy fails over",
                  facts -> facts.calledFor() && facts.diagnosis() == Kind.WRITES_STALLED,
                  Outcome.FAIL_OVER,
                  "the owner wants writes more than the reads of a primary that takes none")
              .saying(RuleTable::dead),
          row(
                  "primary-dead",
                  "nobody can use the primary, and nothing forbids to act",
                  Facts::calledFor,
                  Outcome.FAIL_OVER,
                  "proof by the socket, the witnesses and the observers asked for")
              .saying(RuleTable::dead),
          row(
                  "stray-left-alone",
                  "a node takes writes on an earlier timeline, and it is in maintenance, holds"
                      + " another database, or the cluster is paused",
                  facts -> facts.strays().stream().anyMatch(stray -> behind(facts, stray)),
                  Outcome.REFUSE,
                  "an operator works there, or has stopped every action: it is shown, not touched")
              .saying(RuleTable::leftAlone),
          row(
              "unknown",
              "too little was seen",
              facts -> true,
              Outcome.WATCH,
              "what is not known is not acted on"));

  /** The first row that applies. A snapshot asks by {@link Snapshot#decide}. */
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
   * What forbids a failover for as long as nobody acts: where something else still does once the
   * guards that time ends have passed, whoever waited for those would wait in vain.
   *
   * @param decision about that snapshot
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
   * After how long the program fails over by itself, where only guards forbid it that time ends.
   *
   * @param decision about that snapshot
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

  /** The published primary, as a switchover leaves it; empty where people forbid to touch it. */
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

  /** An order to promote another node, whatever history that has, may pass it over. */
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

  /** Of the old primary that nobody can fence, and takes writes or may do so. */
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
            + " takes writes beside the published primary and could not be fenced: "
            + why
            + "; stop it on its host, or give the program's role the right to ALTER SYSTEM there"
        : "%s was the primary before, is up again and %s: it may take writes beside the published"
                .formatted(old.node().name(), why)
            + " one; stop it on its host, or let the program in, so that it can fence it";
  }

  private static boolean ahead(Facts facts, NodeObservations stray) {
    return stray.current().map(ServerState::timeline).orElse(0) > facts.publishedTimeline();
  }

  private static boolean behind(Facts facts, NodeObservations stray) {
    return stray.current().map(ServerState::timeline).orElse(0) < facts.publishedTimeline();
  }

  /**
   * Two that are promoted one after the other from the same timeline both call theirs the next. Of
   * those the published one counts, as long as it takes writes.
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
      return "its server does not let the program do it";
    }
    return ofThisDatabase(facts, stray) ? null : "it holds another database";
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
        .collect(Collectors.joining(" and ", "take writes: ", beside));
  }

  private static String seenByOthers(Facts facts) {
    return facts.snapshot().diagnosis().evidence()
        + "; it answers "
        + String.join(", ", facts.seenBy())
        + ", so that the trouble is between it and "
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
    return "ordered by %s: %s; %s".formatted(order.actor().name(), order.reason(), dead(facts));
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
    return facts.snapshot().diagnosis().evidence() + "; " + next + " is next" + lost + barred;
  }

  /**
   * One row of the rule table.
   *
   * @param id stable; every event caused by the row carries it
   * @param condition the condition in words
   * @param why why the outcome is right, in words
   * @param reason a sentence about this very case
   * @param subject the node to adopt or to fence
   */
  record Rule(
      String id,
      String condition,
      Predicate<Facts> applies,
      Outcome outcome,
      String why,
      Function<Facts, String> reason,
      Function<Facts, @Nullable NodeId> subject) {

    /** A row whose reason is the diagnosis' own evidence. */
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
