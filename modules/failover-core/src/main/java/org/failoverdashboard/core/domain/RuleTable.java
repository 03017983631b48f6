package org.failoverdashboard.core.domain;

import static org.failoverdashboard.core.domain.RuleTable.Rule.rule;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.HookStatus;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.regions.api.inventory.Node;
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
  public static final String LEFT_DETACHED_RULE = "left-cut";

  /** The rule for a cluster in which no node accepts writes. */
  public static final String NO_PRIMARY_RULE = "no-primary";

  /** The rule that removes the fence of a host's guard. */
  public static final String GUARD_FENCE_RULE = "guard-fence";

  /** The rule for a manual failover of a primary that is out of disk space or transaction IDs. */
  static final String REQUESTED_WITHOUT_SPACE_RULE = "ordered-without-room";

  private static final String RETRY_SUFFIX = " (retried after one minute)";

  private RuleTable() {}

  static final List<Rule> RULES =
      List.of(
          rule(
                  "stray-primary",
                  "another node accepts writes on an earlier timeline than the"
                      + " published primary, or alongside it on the same timeline",
                  facts -> facts.strayPrimaries().anyMatch(node -> shouldFence(facts, node)),
                  DecisionOutcome.FENCE,
                  "a former primary, or a node whose promotion was abandoned, has"
                      + " returned and must not accept writes")
              .withReason(
                  facts -> strayPrimaryToFence(facts).node().name() + " returned as a primary")
              .withSubject(RuleTable::strayPrimaryToFence),
          rule(
              "failover-running",
              "a failover of this cluster is in progress",
              facts -> facts.context().failoverRunning(),
              DecisionOutcome.WATCH,
              "only one failover runs per cluster at a time"),
          rule(
                  "promoted-elsewhere",
                  "another node accepts writes and has replaced the published primary:"
                      + " it continues the failed primary's WAL, or the primary or all other"
                      + " nodes replicate from it",
                  facts -> facts.successor().isPresent() && !facts.cluster().paused(),
                  DecisionOutcome.ADOPT,
                  "a manual promotion is adopted, not reverted")
              .withReason(facts -> successor(facts).node().name() + " was promoted externally")
              .withSubject(RuleTable::successor),
          rule(
                  "promoted-while-paused",
                  "another node has replaced the published primary, and the cluster is" + " paused",
                  facts -> facts.successor().isPresent(),
                  DecisionOutcome.WATCH,
                  "clients are already routed to it; it is published when the cluster"
                      + " is resumed")
              .withReason(facts ->
                  successor(facts).node().name()
                      + " was promoted externally, and clients are routed to it; resume"
                      + " the cluster to publish it as the primary"),
          rule(
                  "successor-silent",
                  "the node that replaced the published primary is unresponsive, and"
                      + " the published primary accepts writes again",
                  DecisionFacts::successorIsUnresponsive,
                  DecisionOutcome.REFUSE,
                  "clients are not routed to any node, because the former primary lacks"
                      + " the newer commits; only an operator can discard them")
              .withReason(facts -> facts.snapshot().diagnosis().evidence()),
          rule(
                  "competing-primaries",
                  "another node accepts writes alongside the published primary, and is"
                      + " on a later timeline or must not be fenced",
                  facts ->
                      facts.writable().size() > 1
                          && (facts.isPrimaryWritable() || facts.cluster().primary() == null)
                          && facts.unpublishedWriters().stream()
                              .anyMatch(strayPrimary -> !isOnEarlierTimeline(facts, strayPrimary)),
                  DecisionOutcome.REFUSE,
                  "each may have commits that the other lacks, so an operator must"
                      + " choose the primary")
              .withReason(RuleTable::competingPrimariesReason),
          rule(
                  "unfenced-primary",
                  "a former primary is running alongside the published primary and"
                      + " cannot be fenced",
                  facts -> facts.isPrimaryWritable() && describeUnfencedPrimary(facts).isPresent(),
                  DecisionOutcome.REFUSE,
                  "writes to it reach no other node, so it must be stopped on its host")
              .withReason(facts -> describeUnfencedPrimary(facts).orElseThrow()),
          rule(
                  "first-primary",
                  "the cluster has no published primary, and exactly one node accepts" + " writes",
                  facts ->
                      facts.cluster().primary() == null
                          && facts.writable().size() == 1
                          && !facts.cluster().paused(),
                  DecisionOutcome.ADOPT,
                  "the only writable node is the primary")
              .withReason(facts -> facts.writable().getFirst().node().name() + " accepts writes")
              .withSubject(facts -> facts.writable().getFirst()),
          rule(
              "promoted-by-hand",
              "a node started accepting writes after the published primary failed, but"
                  + " lacks some of its WAL",
              facts -> manuallyPromotedNode(facts).isPresent(),
              DecisionOutcome.REFUSE,
              "clients may already be using that node, so an operator must decide which"
                  + " data to keep"),
          rule(
                  "takes-writes",
                  "a manual failover was requested, but the primary accepts writes",
                  facts -> facts.manualRequest() != null && facts.diagnosis().acceptsWrites(),
                  DecisionOutcome.REFUSE,
                  "a switchover loses no data and cannot cause split brain")
              .withReason(
                  facts -> facts.snapshot().diagnosis().evidence() + "; use a switchover instead"),
          rule(
              "healthy",
              "the primary accepts writes, and all standbys are streaming",
              facts -> facts.diagnosis() == Kind.HEALTHY,
              DecisionOutcome.NOTHING,
              "no action is needed"),
          rule(
              "degraded",
              "the primary accepts writes, but a standby is not streaming",
              facts -> facts.diagnosis() == Kind.DEGRADED,
              DecisionOutcome.WATCH,
              "a failover would not bring a standby back"),
          rule(
              "commits-stalled",
              "the primary responds, but its commits are waiting for synchronous standbys",
              facts -> facts.diagnosis() == Kind.COMMITS_STALLED,
              DecisionOutcome.WATCH,
              "a new primary would wait for the same standbys"),
          rule(
              "writes-stalled",
              "the primary responds but cannot complete writes, and either the policy"
                  + " only alerts or it is out of disk space or transaction IDs",
              facts -> facts.diagnosedWithoutFailover(Kind.WRITES_STALLED),
              DecisionOutcome.WATCH,
              "reads still work, so a failover must be enabled in the policy; it would"
                  + " not fix a lack of space, because the standbys hold the same data"),
          rule(
                  "quiesce-left",
                  "the published primary is quiesced, no switchover is in progress, and"
                      + " no other node was promoted",
                  facts ->
                      facts.diagnosedWithoutFailover(Kind.NO_PRIMARY)
                          && quiescedPrimary(facts).isPresent()
                          && facts.snapshot().observations().complete()
                          && SuccessorDetector.externallyPromoted(facts.snapshot().observations())
                              .isEmpty(),
                  DecisionOutcome.RELEASE,
                  "an instance that stalled during a switchover blocked writes after"
                      + " the switchover was rolled back")
              .withReason(facts ->
                  quiescedPrimary(facts).orElseThrow().node().name()
                      + " was quiesced for a switchover that has ended")
              .withSubject(facts -> quiescedPrimary(facts).orElseThrow()),
          rule(
                  "approval-unknown",
                  "the guard on its host has fenced the published primary, and a standby that needs approval has not responded since this instance started",
                  facts -> mayRemoveGuardFence(facts) && !unreachedApprovalTargets(facts).isEmpty(),
                  DecisionOutcome.REFUSE,
                  "an emergency failover may have promoted that standby while this site was down")
              .withReason(facts ->
                  "the primary stays fenced, because %s may have been promoted on approval and does not respond; restore the connection, or check that it is still a standby and put it in maintenance"
                      .formatted(String.join(" or ", unreachedApprovalTargets(facts)))),
          rule(
                  GUARD_FENCE_RULE,
                  "the guard on its host has fenced the published primary, and no other node"
                      + " was promoted",
                  RuleTable::mayRemoveGuardFence,
                  DecisionOutcome.RELEASE,
                  "the guard fences a primary at each start, because it may have been replaced")
              .withReason(facts ->
                  facts.snapshot().primary().orElseThrow().node().name()
                      + " was fenced by its guard, and is still the primary")
              .withSubject(facts -> facts.snapshot().primary().orElseThrow()),
          rule(
                  "follows-elsewhere",
                  "the cluster has no published primary, and its nodes are standbys of a server"
                      + " outside it",
                  facts -> facts.diagnosedWithoutFailover(Kind.FOLLOWING),
                  DecisionOutcome.NOTHING,
                  "the cluster is a replica of another cluster, such as a Patroni"
                      + " standby cluster")
              .withReason(facts -> facts.snapshot().diagnosis().evidence()),
          rule(
              NO_PRIMARY_RULE,
              "neither the published primary nor any other node accepts writes",
              facts -> facts.diagnosedWithoutFailover(Kind.NO_PRIMARY),
              DecisionOutcome.REFUSE,
              "this is usually deliberate, so an operator must decide"),
          rule(
              "primary-rejecting",
              "the primary responds but rejects monitoring connections",
              facts -> facts.diagnosedWithoutFailover(Kind.PRIMARY_REJECTING),
              DecisionOutcome.WATCH,
              "a server that is starting, is out of connection slots or rejects a"
                  + " password is still running"),
          rule(
                  "seen-by-others",
                  "this instance cannot reach the primary, but another instance can",
                  facts ->
                      facts.diagnosis().primaryLost()
                          && !facts.failoverRequired()
                          && !facts.instancesReachingPrimary().isEmpty(),
                  DecisionOutcome.WATCH,
                  "the problem is this instance's connection, not the primary")
              .withReason(RuleTable::seenByOthersReason),
          rule(
              "primary-unreachable",
              "monitoring cannot reach the primary, but a standby is still streaming" + " from it",
              facts -> facts.diagnosedWithoutFailover(Kind.PRIMARY_UNREACHABLE),
              DecisionOutcome.WATCH,
              "the primary is running, and clients may still reach it"),
          rule(
                  LEFT_DETACHED_RULE,
                  "the primary has been unavailable for the unresponsive timeout, no failover"
                      + " is recorded, and all other nodes are standbys without an upstream",
                  facts -> facts.standbysLeftDetached() && facts.unverifiableStandbys().isEmpty(),
                  DecisionOutcome.ASK_WITNESSES,
                  "a failover whose record was lost detached the standbys; their"
                      + " primary_conninfo is restored so that they can check the primary")
              .withReason(facts ->
                  facts.snapshot().diagnosis().evidence()
                      + "; all standbys were left detached, so their primary_conninfo is"
                      + " being restored"),
          rule(
                  "left-cut-in-part",
                  "the standbys were left detached, and a node is unresponsive or in"
                      + " maintenance",
                  DecisionFacts::standbysLeftDetached,
                  DecisionOutcome.REFUSE,
                  "that node may have been promoted")
              .withReason(facts ->
                  "%s; the reachable standbys have an empty primary_conninfo, and %s may have been promoted; start it, end its maintenance, or fail over manually"
                      .formatted(
                          facts.snapshot().diagnosis().evidence(),
                          String.join(", ", facts.unverifiableStandbys()))),
          rule(
              "primary-suspected",
              "this instance cannot reach the primary, and the failure is not confirmed",
              facts -> facts.diagnosedWithoutFailover(Kind.PRIMARY_SUSPECTED),
              DecisionOutcome.ASK_WITNESSES,
              "the standbys must confirm the failure before a failover starts"),
          rule(
                  "vetoed",
                  "a failover is required, but a guard blocks it",
                  facts -> facts.failoverRequired() && !facts.vetoes().isEmpty(),
                  DecisionOutcome.REFUSE,
                  "each guard states how to resolve or override it")
              .withReason(facts ->
                  facts.vetoes().stream().map(GuardVeto::reason).collect(Collectors.joining("; "))),
          rule(
                  TimelineDivergence.COMPETING_HISTORIES_RULE,
                  "a failover is required, but a standby is on a timeline that the"
                      + " primary was never on",
                  facts -> facts.failoverRequired() && facts.divergenceRefusal().isPresent(),
                  DecisionOutcome.REFUSE,
                  "each timeline may have commits that the other lacks, so an operator"
                      + " must choose one")
              .withReason(
                  facts -> facts.divergenceRefusal().map(FailoverRefusal::reason).orElse("")),
          rule(
                  ProposedFailover.RULE,
                  "a failover is required, but only standbys that need approval can be promoted, or the others cannot fetch their WAL",
                  facts -> facts.failoverRequired() && facts.approvalRefusal().isPresent(),
                  DecisionOutcome.REFUSE,
                  "promotion: manual and other_domains: manual leave that choice to an operator")
              .withReason(facts -> facts.approvalRefusal().orElseThrow().reason()),
          rule(
                  "no-candidate",
                  "a failover is required, but no standby can be promoted",
                  facts -> facts.failoverRequired() && facts.loss() == null,
                  DecisionOutcome.REFUSE,
                  "a failover needs an eligible standby")
              .withReason(facts -> CandidateSelector.whyNone(facts.candidates())),
          rule(
                  DataLossEstimator.LOSS_RULE,
                  "a failover is required, but it may lose more data than the policy allows",
                  facts ->
                      facts.failoverRequired() && isRefusedBy(facts, DataLossEstimator.LOSS_RULE),
                  DecisionOutcome.REFUSE,
                  "only an operator or the policy can accept the loss of acknowledged" + " commits")
              .withReason(facts -> facts.lossRefusal().map(FailoverRefusal::reason).orElse("")),
          rule(
                  DataLossEstimator.SPLIT_BRAIN_RULE,
                  "a failover is required, but the primary may still be running,"
                      + " detaching its standbys would not block all its commits, and no working fence command exists",
                  facts ->
                      facts.failoverRequired()
                          && isRefusedBy(facts, DataLossEstimator.SPLIT_BRAIN_RULE),
                  DecisionOutcome.REFUSE,
                  "it could keep acknowledging writes alongside the new primary (split" + " brain)")
              .withReason(RuleTable::splitBrainRisk),
          rule(
                  HookStatus.VETOED_RULE,
                  "the before-promotion hook refused a failover less than a minute ago",
                  facts ->
                      facts.failoverRequired()
                          && facts.manualRequest() == null
                          && facts.context().hookStatus().veto() != null,
                  DecisionOutcome.REFUSE,
                  "the hook runs again after that minute, or at once for a manual failover")
              .withReason(facts -> facts.context().hookStatus().veto() + RETRY_SUFFIX),
          rule(
                  REQUESTED_WITHOUT_SPACE_RULE,
                  "an operator requested the failover of a primary that is out of disk"
                      + " space or transaction IDs, without the no-room override",
                  facts ->
                      facts.failoverRequired()
                          && facts.manualRequest() != null
                          && facts.diagnosis() == Kind.WRITES_STALLED
                          && facts.snapshot().observations().primaryOutOfSpace()
                          && !ManualFailoverRequest.isOverridden(
                              facts.manualRequest(), OperationBlockers.NO_SPACE_RULE),
                  DecisionOutcome.FAIL_OVER,
                  "the request is executed; a dry run warns that the standbys hold the"
                      + " same data")
              .withReason(RuleTable::requestReason),
          rule(
                  "ordered",
                  "an operator requested the failover, and no remaining guard or rule"
                      + " blocks it",
                  facts -> facts.failoverRequired() && facts.manualRequest() != null,
                  DecisionOutcome.FAIL_OVER,
                  "the operator has accepted the risk of each override")
              .withReason(RuleTable::requestReason),
          rule(
                  "writes-given-up",
                  "the primary responds but cannot complete writes, and the policy"
                      + " requires a failover in that case",
                  facts -> facts.failoverRequired() && facts.diagnosis() == Kind.WRITES_STALLED,
                  DecisionOutcome.FAIL_OVER,
                  "the policy gives restoring writes priority over uninterrupted reads")
              .withReason(RuleTable::deadPrimaryReason),
          rule(
                  "primary-dead",
                  "the primary is confirmed down, and nothing blocks a failover",
                  DecisionFacts::failoverRequired,
                  DecisionOutcome.FAIL_OVER,
                  "the probe, the standbys and the required number of instances all"
                      + " confirm the failure")
              .withReason(RuleTable::deadPrimaryReason),
          rule(
                  "stray-left-alone",
                  "a node accepts writes on an earlier timeline, but it is in"
                      + " maintenance or has a different system identifier, or the cluster is"
                      + " paused",
                  facts ->
                      facts.unpublishedWriters().stream()
                          .anyMatch(strayPrimary -> isOnEarlierTimeline(facts, strayPrimary)),
                  DecisionOutcome.REFUSE,
                  "an operator may be working on it, so it is reported but not fenced")
              .withReason(RuleTable::notFencedReason),
          rule(
              "unknown",
              "there are too few observations",
              facts -> true,
              DecisionOutcome.WATCH,
              "no action is taken without evidence"));

  /** Applies the first matching rule. */
  public static Decision decide(DecisionSnapshot snapshot) {
    return decide(DecisionFacts.of(snapshot));
  }

  public static Decision decide(DecisionFacts facts) {
    Rule rule = RULES.stream().filter(row -> row.applies().test(facts)).findFirst().orElseThrow();
    return new Decision(
        rule.id(),
        rule.outcome(),
        rule.reason().apply(facts),
        rule.subject().apply(facts),
        facts.candidates(),
        facts.loss(),
        facts.vetoes(),
        facts.guards().overridden(),
        facts.snapshot().votes());
  }

  /**
   * Returns the decision that would still block the failover after all timed guards have expired,
   * so that an operator does not wait in vain. If there is none, returns the given decision.
   *
   * @param decision the decision for this snapshot
   */
  public static Decision afterTimedGuards(DecisionSnapshot snapshot, Decision decision) {
    return decision.vetoes().stream()
        .map(GuardVeto::passesInMs)
        .filter(Objects::nonNull)
        .max(Comparator.naturalOrder())
        .map(last -> RuleTable.decide(snapshot.after(Duration.ofMillis(last + 1))))
        .filter(laterDecision -> laterDecision.outcome() != DecisionOutcome.FAIL_OVER)
        .orElse(decision);
  }

  /**
   * Returns the time until an automatic failover starts, if only timed guards block it.
   *
   * @param decision the decision for this snapshot
   */
  public static Optional<Duration> failsOverIn(DecisionSnapshot snapshot, Decision decision) {
    List<Long> remainingMillis =
        decision.vetoes().stream().map(GuardVeto::passesInMs).filter(Objects::nonNull).toList();
    if (remainingMillis.isEmpty() || remainingMillis.size() < decision.vetoes().size()) {
      return Optional.empty();
    }
    Duration longestDelay = Duration.ofMillis(Collections.max(remainingMillis) + 1);
    return RuleTable.decide(snapshot.after(longestDelay)).outcome() == DecisionOutcome.FAIL_OVER
        ? Optional.of(longestDelay)
        : Optional.empty();
  }

  /** Returns the published primary if it is quiesced, unless a pause or maintenance protects it. */
  private static Optional<NodeObservations> quiescedPrimary(DecisionFacts facts) {
    return facts
        .snapshot()
        .primary()
        .filter(primary -> !primary.node().maintenance() && !facts.cluster().paused())
        .filter(primary -> primary.current().filter(FencingStandbyNames::isQuiesced).isPresent());
  }

  private static NodeObservations successor(DecisionFacts facts) {
    return facts.successor().orElseThrow();
  }

  /** A node that accepted writes alongside the primary is a separate copy, not its successor. */
  private static boolean mayRemoveGuardFence(DecisionFacts facts) {
    ClusterObservations observations = facts.snapshot().observations();
    return facts.diagnosedWithoutFailover(Kind.NO_PRIMARY)
        && observations
            .primary()
            .flatMap(NodeObservations::current)
            .filter(FencingStandbyNames::isFencedByGuard)
            .isPresent()
        && observations.complete()
        && observations.others().stream()
            .filter(node -> SuccessorDetector.promotedAfterPrimaryLoss(observations, node))
            .flatMap(node -> node.lastKnown().stream())
            .filter(state -> state.systemIdentifier().equals(facts.publishedSystemIdentifier()))
            .noneMatch(
                state -> !state.inRecovery() && state.timeline() > facts.publishedTimeline());
  }

  private static List<String> unreachedApprovalTargets(DecisionFacts facts) {
    return facts.snapshot().observations().others().stream()
        .filter(it -> it.lastAnswer() == null)
        .map(NodeObservations::node)
        .filter(node -> facts.cluster().needsApproval(node) && !node.maintenance())
        .map(Node::name)
        .toList();
  }

  /** Finds a manually promoted node, unless the request overrides competing timelines. */
  private static Optional<NodeObservations> manuallyPromotedNode(DecisionFacts facts) {
    boolean primaryGone =
        facts.diagnosis() == Kind.PRIMARY_DEAD || facts.diagnosis() == Kind.NO_PRIMARY;
    boolean divergenceOverridden =
        ManualFailoverRequest.isOverridden(
            facts.manualRequest(), TimelineDivergence.COMPETING_HISTORIES_RULE);
    return primaryGone && !divergenceOverridden
        ? facts.unpublishedWriters().stream()
            .filter(strayPrimary ->
                isOnLaterTimeline(facts, strayPrimary)
                    && hasSameSystemIdentifier(facts, strayPrimary))
            .filter(strayPrimary ->
                SuccessorDetector.promotedAfterPrimaryLoss(
                    facts.snapshot().observations(), strayPrimary))
            .findFirst()
        : Optional.empty();
  }

  /** Describes a former primary that cannot be fenced and may be accepting writes. */
  private static Optional<String> describeUnfencedPrimary(DecisionFacts facts) {
    return facts.context().unfenced().stream()
        .flatMap(unfencedNode ->
            facts.snapshot().observations().node(unfencedNode.node()).stream()
                .filter(node -> node.acceptsWrites() || SuccessorDetector.rejectsProbes(node))
                .map(node -> describeUnfencedPrimary(node, unfencedNode.why())))
        .findFirst()
        .or(() ->
            facts.diagnosedWithoutFailover(Kind.TWO_PRIMARIES)
                    && facts.unpublishedWriters().isEmpty()
                ? Optional.of(facts.snapshot().diagnosis().evidence())
                : Optional.empty());
  }

  private static String describeUnfencedPrimary(NodeObservations formerPrimary, String reason) {
    return formerPrimary.acceptsWrites()
        ? formerPrimary.node().name()
            + " accepts writes alongside the published primary and could not be fenced: "
            + reason
            + "; stop PostgreSQL on its host, or grant the monitoring role the ALTER"
            + " SYSTEM privilege there"
        : "former primary %s is running again but %s; it may be accepting writes (split brain)"
                .formatted(formerPrimary.node().name(), reason)
            + "; stop PostgreSQL on its host, or let Failover Dashboard connect and fence it";
  }

  private static boolean isOnLaterTimeline(DecisionFacts facts, NodeObservations strayPrimary) {
    return strayPrimary.current().map(ServerState::timeline).orElse(0) > facts.publishedTimeline();
  }

  private static boolean isOnEarlierTimeline(DecisionFacts facts, NodeObservations strayPrimary) {
    return strayPrimary.current().map(ServerState::timeline).orElse(0) < facts.publishedTimeline();
  }

  /**
   * Two nodes promoted from the same timeline choose the same new timeline number. The published
   * one wins as long as it accepts writes.
   */
  private static boolean isOnSameTimeline(DecisionFacts facts, NodeObservations strayPrimary) {
    return facts.writable().size() > facts.unpublishedWriters().size()
        && strayPrimary.current().map(ServerState::timeline).orElse(0) == facts.publishedTimeline();
  }

  private static NodeObservations strayPrimaryToFence(DecisionFacts facts) {
    return facts.strayPrimaries().filter(it -> shouldFence(facts, it)).findFirst().orElseThrow();
  }

  private static boolean shouldFence(DecisionFacts facts, NodeObservations strayPrimary) {
    return (isOnEarlierTimeline(facts, strayPrimary) || isOnSameTimeline(facts, strayPrimary))
        && fenceBlocker(facts, strayPrimary) == null;
  }

  private static @Nullable String fenceBlocker(DecisionFacts facts, NodeObservations strayPrimary) {
    if (facts.cluster().paused()) {
      return "the cluster is paused";
    }
    if (strayPrimary.node().maintenance()) {
      return "it is in maintenance";
    }
    if (facts.context().unfenced().stream()
        .anyMatch(unfencedNode -> unfencedNode.node().equals(strayPrimary.node().id()))) {
      return "the server rejected the fencing attempt";
    }
    return hasSameSystemIdentifier(facts, strayPrimary)
        ? null
        : "it has a different system identifier";
  }

  private static boolean hasSameSystemIdentifier(
      DecisionFacts facts, NodeObservations strayPrimary) {
    return strayPrimary
        .current()
        .filter(state -> state.systemIdentifier().equals(facts.publishedSystemIdentifier()))
        .isPresent();
  }

  private static String notFencedReason(DecisionFacts facts) {
    return facts.unpublishedWriters().stream()
        .filter(strayPrimary -> isOnEarlierTimeline(facts, strayPrimary))
        .map(strayPrimary ->
            strayPrimary.node().name()
                + " returned as a primary and is not fenced: "
                + fenceBlocker(facts, strayPrimary))
        .collect(Collectors.joining("; "));
  }

  private static String competingPrimariesReason(DecisionFacts facts) {
    String noSuccessorReason = SuccessorDetector.whyNoSuccessor(facts.snapshot().observations());
    return facts.writable().stream()
        .map(node ->
            node.node().name()
                + " on timeline "
                + node.current().map(ServerState::timeline).orElse(0))
        .collect(Collectors.joining(" and ", "multiple nodes accept writes: ", noSuccessorReason));
  }

  private static String seenByOthersReason(DecisionFacts facts) {
    return facts.snapshot().diagnosis().evidence()
        + "; the primary still responds to instance "
        + String.join(", ", facts.instancesReachingPrimary())
        + ", so the problem is its connection to instance "
        + facts.snapshot().votes().stream()
            .filter(vote -> !vote.reachesPrimary())
            .map(InstanceVote::instance)
            .collect(Collectors.joining(", "));
  }

  private static String splitBrainRisk(DecisionFacts facts) {
    String lossRisk = facts.lossRefusal().map(FailoverRefusal::reason).orElse("");
    String fenceFailure = facts.context().hookStatus().fenceFailure();
    return fenceFailure == null ? lossRisk : fenceFailure + RETRY_SUFFIX + "; " + lossRisk;
  }

  private static boolean isRefusedBy(DecisionFacts facts, String rule) {
    return facts.lossRefusal().filter(refusal -> refusal.rule().equals(rule)).isPresent();
  }

  private static String requestReason(DecisionFacts facts) {
    ManualFailoverRequest failoverRequest = Objects.requireNonNull(facts.manualRequest());
    return "requested by %s: %s; %s"
        .formatted(
            failoverRequest.actor().name(), failoverRequest.reason(), deadPrimaryReason(facts));
  }

  private static String deadPrimaryReason(DecisionFacts facts) {
    String candidateName = facts.candidates().getFirst().node().name();
    DataLoss loss = facts.loss();
    String lossText = loss == null ? "" : "; " + loss.describe();
    String blockedCandidatesText =
        facts.candidates().stream()
            .filter(candidate -> candidate.blockedBy() != null)
            .map(candidate -> "; " + candidate.node().name() + " " + candidate.blockedBy())
            .collect(Collectors.joining());
    return facts.snapshot().diagnosis().evidence()
        + FailoverDelays.shutdownNanos(facts.snapshot())
            .map(_ -> "; " + Decision.ORDERLY_SHUTDOWN)
            .orElse("")
        + "; "
        + candidateName
        + " is the promotion candidate"
        + lossText
        + blockedCandidatesText;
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
      Predicate<DecisionFacts> applies,
      DecisionOutcome outcome,
      String why,
      Function<DecisionFacts, String> reason,
      Function<DecisionFacts, @Nullable NodeId> subject) {

    /** Creates a rule whose reason is the evidence of the diagnosis. */
    static Rule rule(
        String id,
        String condition,
        Predicate<DecisionFacts> applies,
        DecisionOutcome outcome,
        String rationale) {
      return new Rule(
          id,
          condition,
          applies,
          outcome,
          rationale,
          facts -> facts.snapshot().diagnosis().evidence(),
          facts -> null);
    }

    Rule withReason(Function<DecisionFacts, String> reasonFunction) {
      return new Rule(id, condition, applies, outcome, why, reasonFunction, subject);
    }

    Rule withSubject(Function<DecisionFacts, NodeObservations> node) {
      return new Rule(
          id, condition, applies, outcome, why, reason, facts -> node.apply(facts).node().id());
    }
  }
}
