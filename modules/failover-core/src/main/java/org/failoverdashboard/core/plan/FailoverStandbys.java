package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.domain.CandidateSelector;
import org.failoverdashboard.core.domain.DataLossEstimator;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The standbys of one failover attempt: detaches, promotes, repoints and reattaches them, and
 * tracks their WAL positions and errors.
 *
 * <p>Invariant: a server with another system identifier is never changed.
 */
final class FailoverStandbys {
  private record NodeStep(FailoverStep step, NodeId node) {}

  private final FailoverClaim claim;
  private final NodeOperations nodeOperations;
  private final FailoverLog failoverLog;
  private final ParallelExecutor executor;
  private final StepAuthorizer authorizer;
  private final FailoverListener report;
  private final StepTimeouts timeouts;
  private final Map<NodeId, String> upstreams = new HashMap<>();
  private final Set<NodeId> mayBeDetached = new HashSet<>();
  private final Map<NodeStep, String> errors = new ConcurrentHashMap<>();

  /** The system identifiers read during this attempt. */
  private final Map<NodeId, String> databases = new ConcurrentHashMap<>();

  private final Map<NodeId, StandbyPosition> readings = new ConcurrentHashMap<>();
  private final Set<NodeId> excluded = new HashSet<>();
  private final Set<NodeId> followersOfExcluded = ConcurrentHashMap.newKeySet();
  private ParallelExecutor.@Nullable Pending<NodeOperations.Upstream> asked;
  private int promotedTimeline;

  FailoverStandbys(
      FailoverClaim claim,
      NodeOperations nodeOperations,
      FailoverLog failoverLog,
      ParallelExecutor parallelExecutor,
      StepAuthorizer stepAuthorizer,
      FailoverListener report,
      StepTimeouts stepTimeouts) {
    this.claim = claim;
    this.nodeOperations = nodeOperations;
    this.failoverLog = failoverLog;
    this.executor = parallelExecutor;
    this.authorizer = stepAuthorizer;
    this.report = report;
    this.timeouts = stepTimeouts;
    this.promotedTimeline = claim.electorate().timeline() + 1;
  }

  /** Uses upstreams that were queried while the claim was recorded, which saves a round trip. */
  void usePrefetched(ParallelExecutor.Pending<NodeOperations.Upstream> prefetched) {
    asked = prefetched;
  }

  void resumeFrom(FailoverProgress progress) {
    upstreams.putAll(progress.upstreams());
    mayBeDetached.addAll(progress.upstreams().keySet());
  }

  /** Excludes a node whose promotion failed. Its position still counts for the loss estimate. */
  void exclude(Node failed) {
    excluded.add(failed.id());
  }

  boolean noneExcluded() {
    return excluded.isEmpty();
  }

  @Nullable StandbyPosition position(Node standby) {
    return readings.get(standby.id());
  }

  void detachAll(Collection<Node> standbys) throws InterruptedException {
    readings.keySet().retainAll(excluded);
    errors.clear();
    startDetach(standbys).await();
  }

  /**
   * Selects the standby to promote. A refusal includes the error of each standby that could not be
   * detached.
   *
   * @param primaryEnded whether the former primary's processes are known to have ended
   */
  CandidateSelector.Choice selectCandidate(boolean primaryEnded) throws InterruptedException {
    CandidateSelector.Choice choice =
        CandidateSelector.choose(topology(), readings.values(), excluded);
    if (choice instanceof CandidateSelector.Choice.Refuse refuse
        && primaryEnded
        && excluded.isEmpty()
        && wouldHaveQuorum(refuse.candidates())) {
      pauseUndetached();
      choice = CandidateSelector.choose(topology(), readings.values(), excluded);
    }
    if (choice instanceof CandidateSelector.Choice.Refuse refuse) {
      return new CandidateSelector.Choice.Refuse(
          refuse.rule(),
          refuse.reason() + errors(FailoverStep.CUT) + errorsOfSkippedStandbys(),
          refuse.candidates());
    }
    return choice;
  }

  /** Whether the best candidate could acknowledge commits with the working standbys alone. */
  private boolean wouldHaveQuorum(List<PromotionCandidate> candidates) {
    return candidates.stream()
        .filter(PromotionCandidate::eligible)
        .limit(1)
        .map(PromotionCandidate::node)
        .anyMatch(best ->
            DataLossEstimator.hasCommitQuorum(
                topology(), best, followersOf(best).stream().filter(this::canFollowSoon).toList()));
  }

  /**
   * Pauses the standbys that could not be detached, so that their positions are final and count
   * towards the quorum. A pause does not survive a restart of the standby. It is therefore a last
   * resort, and never used against a primary that may still be running.
   */
  private void pauseUndetached() throws InterruptedException {
    List<Node> undetached = topology().standbys().stream().filter(this::detachFailed).toList();
    executor
        .begin(
            undetached,
            node ->
                authorizer.runStep(
                    FailoverStep.CUT,
                    node,
                    () -> nodeOperations.pauseReplication(node, timeouts.cut())))
        .await()
        .forEach((node, standbyPosition) -> readings.put(node.id(), standbyPosition));
  }

  /** Selects a candidate other than the one that is stuck in recovery. */
  CandidateSelector.Choice selectReplacementFor(Node stuck) {
    // A server starts its next timeline before recovery_end_command runs, but accepts no writes
    // until that command has ended (PostgreSQL's xlog.c, StartupXLOG).
    readings.computeIfPresent(
        stuck.id(), (_, standbyPosition) -> standbyPosition.onTimeline(topology().timeline()));
    Set<NodeId> skipped = new HashSet<>(excluded);
    skipped.add(stuck.id());
    return CandidateSelector.choose(topology(), readings.values(), skipped);
  }

  NodeOperations.Promoted promote(Node chosen, Duration timeout)
      throws NodeOperationException, InterruptedException {
    NodeOperations.Promoted promoted =
        runStep(FailoverStep.PROMOTE, chosen, () -> nodeOperations.promote(chosen, timeout));
    promotedTimeline = promoted.timeline();
    return promoted;
  }

  void repoint(Node node, Node primary) throws NodeOperationException, InterruptedException {
    String upstream = upstreams.getOrDefault(node.id(), "");
    runStep(
        FailoverStep.REPOINT,
        node,
        () -> {
          nodeOperations.repoint(node, upstream, primary, topology().timeline(), timeouts.follow());
          return node;
        });
  }

  /** A standby that only a previous leader instance has read is assumed to work. */
  boolean canFollowSoon(Node standby) {
    StandbyPosition standbyPosition = position(standby);
    return standbyPosition == null ? !detachFailed(standby) : standbyPosition.canRepointPromptly();
  }

  private boolean detachFailed(Node standby) {
    return errors.containsKey(new NodeStep(FailoverStep.CUT, standby.id()));
  }

  /** Returns the errors of a step as clauses to append to a message. */
  String errors(FailoverStep step) {
    return topology().standbys().stream()
        .flatMap(node -> Stream.ofNullable(errors.get(new NodeStep(step, node.id()))))
        .map(error -> "; failed on standby " + error)
        .collect(Collectors.joining());
  }

  /** Queries the standbys that were left out again, to report why. */
  private String errorsOfSkippedStandbys() throws InterruptedException {
    List<Node> skipped =
        detachable(topology()).filter(node -> !mayBeDetached.contains(node.id())).toList();
    return executor.begin(skipped, this::whyNotDetached).await().values().stream()
        .sorted()
        .map(error -> "; " + error)
        .collect(Collectors.joining());
  }

  /** Returns the standbys that are not in maintenance. */
  static Stream<Node> detachable(PreFailoverTopology preFailoverTopology) {
    return preFailoverTopology.standbys().stream().filter(node -> !node.maintenance());
  }

  /**
   * Records the upstream of each reachable standby with the intent to detach it, and returns those
   * standbys.
   */
  Collection<Node> recordDetachIntent() throws FailoverLogException, InterruptedException {
    List<Node> standbys =
        detachable(topology()).filter(node -> !excluded.contains(node.id())).toList();
    ParallelExecutor.Pending<NodeOperations.Upstream> answers =
        asked == null ? executor.begin(standbys, nodeOperations::upstream) : asked;
    asked = null;
    Map<Node, NodeOperations.Upstream> found = new LinkedHashMap<>(answers.await());
    found.keySet().retainAll(standbys);
    Map<Node, String> now = new LinkedHashMap<>();
    found.forEach((node, upstream) -> {
      databases.put(node.id(), upstream.database());
      if (isForeign(node)) {
        report.failed(FailoverStep.CUT, node, whyLeftAlone(node));
      } else {
        now.put(node, upstream.connection());
      }
    });
    for (Map.Entry<Node, String> each : now.entrySet()) {
      if (each.getValue().isEmpty()) {
        each.setValue(upstreamBefore(each.getKey()));
      }
    }
    authorizer.record(
        Map.of(FailoverStep.CUT, List.copyOf(now.keySet())),
        () -> failoverLog.recordDetachIntent(claim, now));
    now.forEach((node, upstream) -> upstreams.putIfAbsent(node.id(), upstream));
    return now.keySet();
  }

  /**
   * Recovers the upstream of a standby that is already detached, for example by a failover whose
   * record was lost.
   */
  private String upstreamBefore(Node standby) throws FailoverLogException {
    String before = failoverLog.lastUpstream(standby);
    return topology()
        .cluster()
        .node(topology().oldPrimary())
        .filter(_ -> !before.isEmpty())
        .map(primary -> ConnectionString.pointingTo(before, primary.replicationAddress()))
        .orElse(before);
  }

  /** Whether the node's address now serves a different cluster. */
  private boolean isForeign(Node node) {
    String database = databases.get(node.id());
    return database != null && !topology().matchesSystemIdentifier(database);
  }

  private String whyLeftAlone(Node stranger) {
    return "%s has a different system identifier than %s and was skipped: correct its address"
        .formatted(stranger.name(), topology().oldPrimaryName());
  }

  /** Runs a step after verifying the system identifier, and remembers its error. */
  private <T> T runStep(FailoverStep step, Node node, StepAuthorizer.Effect<T> effect)
      throws NodeOperationException, InterruptedException {
    try {
      if (!databases.containsKey(node.id()) || isForeign(node)) {
        authorizer.runStep(step, node, () -> requireSameCluster(node));
      }
      return authorizer.runStep(step, node, effect);
    } catch (NodeOperationException failed) {
      errors.put(new NodeStep(step, node.id()), failed.reason());
      throw failed;
    }
  }

  /** Queries a standby that {@link #recordDetachIntent} skipped, and returns the reason. */
  String whyNotDetached(Node standby) {
    try {
      requireSameCluster(standby);
      return standby.name() + " did not respond";
    } catch (NodeOperationException why) {
      return why.reason();
    }
  }

  private Node requireSameCluster(Node node) throws NodeOperationException {
    databases.put(node.id(), nodeOperations.upstream(node).database());
    if (isForeign(node)) {
      throw new NodeOperationException(false, whyLeftAlone(node));
    }
    return node;
  }

  /** Starts detaching the standbys, and stores their final positions. */
  ParallelExecutor.Pending<StandbyPosition> startDetach(Collection<Node> standbys) {
    if (!standbys.isEmpty()) {
      report.intended(FailoverStep.CUT, standbys);
    }
    standbys.forEach(node -> mayBeDetached.add(node.id()));
    return executor.begin(standbys, node -> runStep(FailoverStep.CUT, node, () -> detach(node)));
  }

  /** Detaches one standby and returns its final position. */
  StandbyPosition detachNow(Node standby) throws NodeOperationException, InterruptedException {
    report.intended(FailoverStep.CUT, List.of(standby));
    mayBeDetached.add(standby.id());
    return authorizer.runStep(FailoverStep.CUT, standby, () -> detach(standby));
  }

  private StandbyPosition detach(Node node) throws NodeOperationException, InterruptedException {
    StandbyPosition cut = nodeOperations.detach(node, timeouts.cut());
    if (excluded.stream().anyMatch(dead -> streamsFrom(cut, dead))) {
      throw new NodeOperationException(
          false, "%s still receives WAL from %s".formatted(node.name(), cut.receivesFrom()));
    }
    boolean followedTheGone = !excluded.isEmpty() && cut.timeline() == promotedTimeline;
    if (followedTheGone) {
      followersOfExcluded.add(node.id());
    }
    StandbyPosition standbyPosition = followedTheGone ? cut.onTimeline(topology().timeline()) : cut;
    readings.put(node.id(), standbyPosition);
    return standbyPosition;
  }

  /** A standby that still streams from a failed candidate may confirm its commits. */
  private boolean streamsFrom(StandbyPosition standby, NodeId sender) {
    return topology()
        .cluster()
        .node(sender)
        .filter(node -> node.replicationAddress().equals(standby.receivesFrom()))
        .isPresent();
  }

  List<Node> possiblyDetached() {
    return topology().standbys().stream()
        .filter(node -> mayBeDetached.contains(node.id()) && !isForeign(node))
        .toList();
  }

  /** Returns the number of standbys that were reattached. */
  int restore(List<Node> cut) throws InterruptedException {
    return executor
        .begin(cut, node -> runStep(FailoverStep.RESTORE, node, () -> restore(node)))
        .await()
        .size();
  }

  Node restore(Node node) throws NodeOperationException {
    nodeOperations.reattach(node, upstreams.getOrDefault(node.id(), ""));
    return node;
  }

  /**
   * Two promotions from one timeline produce the same timeline ID. A standby that followed the
   * first would mix both histories, so it stays detached.
   */
  List<Node> followersOf(Node chosen) {
    boolean knowsTheGone = followersOfExcluded.contains(chosen.id());
    return topology().standbys().stream()
        .filter(node -> upstreams.containsKey(node.id()) && !isForeign(node))
        .filter(node -> !node.equals(chosen) && !excluded.contains(node.id()))
        .filter(node -> knowsTheGone || !followersOfExcluded.contains(node.id()))
        .toList();
  }

  private PreFailoverTopology topology() {
    return claim.electorate();
  }
}
