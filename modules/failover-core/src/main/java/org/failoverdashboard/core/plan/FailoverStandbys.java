package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.domain.CandidateSelector;
import org.failoverdashboard.core.domain.CatchUpRules;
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
  private static final Duration TRANSFER_STALL_TIMEOUT = Duration.ofSeconds(5);

  private record NodeStep(FailoverStep step, NodeId node) {}

  private final FailoverClaim claim;
  private final NodeOperations nodeOperations;
  private final FailoverLog failoverLog;
  private final ParallelExecutor executor;
  private final StepAuthorizer authorizer;
  private final FailoverListener listener;
  private final StepTimeouts timeouts;
  private final Map<NodeId, String> upstreams = new HashMap<>();
  private final Set<NodeId> mayBeDetached = new HashSet<>();
  private final Map<NodeStep, String> stepErrors = new ConcurrentHashMap<>();

  /** The system identifiers read during this attempt. */
  private final Map<NodeId, String> systemIdentifiers = new ConcurrentHashMap<>();

  private final Map<NodeId, StandbyPosition> positions = new ConcurrentHashMap<>();
  private final Set<NodeId> excludedNodes = new HashSet<>();
  private final Set<NodeId> followersOfExcluded = ConcurrentHashMap.newKeySet();
  private @Nullable UpstreamQueries prefetchedUpstreams;
  private final AtomicInteger candidateProgress = new AtomicInteger();
  private int promotedTimeline;
  private List<Node> lateFollowers = List.of();

  /** The WAL that the last chosen candidate had. */
  private Lsn promotedPosition = Lsn.ZERO;

  FailoverStandbys(
      FailoverClaim claim,
      NodeOperations nodeOperations,
      FailoverLog failoverLog,
      ParallelExecutor parallelExecutor,
      StepAuthorizer stepAuthorizer,
      FailoverListener listener,
      StepTimeouts stepTimeouts) {
    this.claim = claim;
    this.nodeOperations = nodeOperations;
    this.failoverLog = failoverLog;
    this.executor = parallelExecutor;
    this.authorizer = stepAuthorizer;
    this.listener = listener;
    this.timeouts = stepTimeouts;
    this.promotedTimeline = claim.topology().timeline() + 1;
  }

  /** Uses upstreams that were queried while the claim was recorded, which saves a round trip. */
  void usePrefetched(UpstreamQueries prefetched) {
    prefetchedUpstreams = prefetched;
  }

  void resumeFrom(FailoverProgress progress) {
    upstreams.putAll(progress.upstreams());
    mayBeDetached.addAll(progress.upstreams().keySet());
  }

  /** Excludes a node whose promotion failed. Its position still counts for the loss estimate. */
  void exclude(Node failedNode) {
    excludedNodes.add(failedNode.id());
  }

  boolean noneExcluded() {
    return excludedNodes.isEmpty();
  }

  @Nullable StandbyPosition position(Node standby) {
    return positions.get(standby.id());
  }

  /** Returns the known positions in inventory order. */
  List<StandbyPosition> positions() {
    return topology().standbys().stream()
        .flatMap(node -> Stream.ofNullable(position(node)))
        .toList();
  }

  void update(StandbyPosition position) {
    positions.put(position.node().id(), position);
  }

  Set<NodeId> excludedNodes() {
    return Set.copyOf(excludedNodes);
  }

  /** Sets the standbys that the first write must not wait for. */
  void setLateFollowers(List<Node> nodes) {
    lateFollowers = nodes;
  }

  void detachAll(Collection<Node> standbys) throws InterruptedException {
    positions.keySet().retainAll(excludedNodes);
    stepErrors.clear();
    startDetach(standbys).await();
  }

  /**
   * Selects the standby to promote. A refusal includes the error of each standby that could not be
   * detached.
   *
   * @param primaryStopped whether the former primary's processes are known to have ended
   */
  CandidateSelector.Choice selectCandidate(boolean primaryStopped) throws InterruptedException {
    CandidateSelector.Choice choice = chooseAssumingCatchUp();
    if (choice instanceof CandidateSelector.Choice.Refuse refuse
        && primaryStopped
        && excludedNodes.isEmpty()
        && wouldHaveQuorum(refuse.candidates())) {
      pauseUndetachedStandbys();
      choice = chooseAssumingCatchUp();
    }
    if (choice instanceof CandidateSelector.Choice.Refuse refuse) {
      return new CandidateSelector.Choice.Refuse(
          refuse.rule(),
          refuse.reason() + describeErrors(FailoverStep.DETACH) + errorsOfSkippedStandbys(),
          refuse.candidates());
    }
    return choice;
  }

  /** {@link ReplayWait} makes the final choice, from the actual positions. */
  private CandidateSelector.Choice chooseAssumingCatchUp() {
    return CandidateSelector.choose(
        topology(),
        CatchUpRules.assumeCaughtUp(topology(), positions.values(), excludedNodes),
        excludedNodes);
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
  private void pauseUndetachedStandbys() throws InterruptedException {
    List<Node> undetached = topology().standbys().stream().filter(this::detachFailed).toList();
    executor
        .begin(
            undetached,
            node ->
                authorizer.runStep(
                    FailoverStep.DETACH,
                    node,
                    () -> nodeOperations.pauseReplication(node, timeouts.detach())))
        .await()
        .forEach((node, standbyPosition) -> positions.put(node.id(), standbyPosition));
  }

  /**
   * Reads the standbys again, and returns those that responded.
   *
   * @param awaited those whose replay is unblocked and waited for
   */
  Set<Node> awaitReplay(List<Node> nodes, List<Node> awaited, Duration timeout)
      throws InterruptedException {
    Map<Node, StandbyPosition> readings =
        executor
            .begin(
                nodes,
                node -> {
                  StandbyPosition before = Objects.requireNonNull(position(node));
                  boolean isAwaited = awaited.contains(node);
                  return before.updatedWith(
                      onFormerTimeline(
                          nodeOperations.awaitReplay(
                              before, isAwaited, isAwaited ? timeout : Duration.ZERO)));
                })
            .await();
    readings.values().forEach(this::update);
    return readings.keySet();
  }

  /** Streams WAL from one detached standby to another, and returns whether any has arrived. */
  boolean transferWal(StandbyPosition source, Node receiver)
      throws FailoverLogException, InterruptedException {
    recordAttachIntent(List.of(receiver));
    Lsn before = Objects.requireNonNull(positions.remove(receiver.id())).position();
    executor
        .begin(
            List.of(receiver),
            node -> attach(node, source.node()) && awaitTransfer(source, node, before))
        .await();
    return startDetach(List.of(receiver)).await().values().stream()
        .anyMatch(it -> it.position().compareTo(before) > 0);
  }

  /** The receiver first streams its last segment again, which can be slow on a distant link. */
  private boolean awaitTransfer(StandbyPosition source, Node receiver, Lsn before)
      throws NodeOperationException, InterruptedException {
    Lsn streamed = Lsn.ZERO;
    while (!nodeOperations.awaitStream(
        receiver, source.node(), source.position(), true, TRANSFER_STALL_TIMEOUT)) {
      Lsn previous = streamed;
      streamed = nodeOperations.streamPosition(receiver);
      if (streamed.compareTo(previous) <= 0 || streamed.compareTo(before) > 0) {
        return false;
      }
    }
    return true;
  }

  NodeOperations.Promoted promote(Node candidate, Lsn requiredPosition)
      throws NodeOperationException, InterruptedException {
    promotedPosition = requiredPosition;
    NodeOperations.Promoted promoted =
        runStep(
            FailoverStep.PROMOTE,
            candidate,
            () -> nodeOperations.promote(candidate, requiredPosition, timeouts.promote()));
    promotedTimeline = promoted.timeline();
    return promoted;
  }

  void repoint(Node node, Node primary) throws NodeOperationException, InterruptedException {
    String upstream = upstreams.getOrDefault(node.id(), "");
    runStep(
        FailoverStep.REPOINT,
        node,
        () -> {
          while (true) {
            int reportsBefore = candidateProgress.get();
            try {
              nodeOperations.repoint(
                  node, upstream, primary, topology().timeline(), timeouts.follow());
              return node;
            } catch (NodeOperationException failure) {
              // A standby cannot stream the new timeline while the candidate still replays.
              if (candidateProgress.get() == reportsBefore) {
                throw failure;
              }
              authorizer.renewIntent(FailoverStep.REPOINT, node);
            }
          }
        });
  }

  /** Notes that the promotion is pending, but its replay advances. */
  void onCandidateProgress() {
    candidateProgress.incrementAndGet();
  }

  /** Records the intent for {@link #attach}. A rollback restores these standbys. */
  void recordAttachIntent(List<Node> standbys) throws FailoverLogException {
    authorizer.recordIntent(Map.of(FailoverStep.REPOINT, standbys));
    standbys.forEach(node -> mayBeDetached.add(node.id()));
  }

  /** See {@link NodeOperations#attach}. */
  boolean attach(Node node, Node source) throws NodeOperationException, InterruptedException {
    String upstream = upstreams.getOrDefault(node.id(), "");
    return runStep(FailoverStep.REPOINT, node, () -> nodeOperations.attach(node, upstream, source));
  }

  /** A standby that only a previous leader instance has read is assumed to work. */
  boolean canFollowSoon(Node standby) {
    StandbyPosition standbyPosition = position(standby);
    return standbyPosition == null
        ? !detachFailed(standby)
        : standbyPosition.canRepointPromptly() && !lateFollowers.contains(standby);
  }

  private boolean detachFailed(Node standby) {
    return stepErrors.containsKey(new NodeStep(FailoverStep.DETACH, standby.id()));
  }

  /** Returns the errors of a step as clauses to append to a message. */
  String describeErrors(FailoverStep step) {
    return topology().standbys().stream()
        .flatMap(node -> Stream.ofNullable(stepErrors.get(new NodeStep(step, node.id()))))
        .map(error -> "; failed on standby " + error)
        .collect(Collectors.joining());
  }

  /** Queries the standbys that were left out again, to report why. */
  private String errorsOfSkippedStandbys() throws InterruptedException {
    List<Node> skippedNodes =
        detachableStandbys(topology()).filter(node -> !mayBeDetached.contains(node.id())).toList();
    return executor.begin(skippedNodes, this::notDetachedReason).await().values().stream()
        .sorted()
        .map(error -> "; " + error)
        .collect(Collectors.joining());
  }

  /** Returns the standbys that are not in maintenance. */
  static Stream<Node> detachableStandbys(PreFailoverTopology preFailoverTopology) {
    return preFailoverTopology.standbys().stream().filter(node -> !node.maintenance());
  }

  private List<Node> remainingStandbys() {
    return detachableStandbys(topology()).filter(it -> !excludedNodes.contains(it.id())).toList();
  }

  /**
   * Records the upstream of each reachable standby with the intent to detach it, and returns those
   * standbys.
   */
  Collection<Node> recordDetachIntent() throws FailoverLogException, InterruptedException {
    return recordDetachIntent(
        prefetchedUpstreams == null
            ? executor.begin(remainingStandbys(), nodeOperations::upstream).await()
            : prefetchedUpstreams.prompt().await());
  }

  /** Returns the prefetched upstreams that {@link #recordDetachIntent()} did not wait for. */
  Map<Node, NodeOperations.Upstream> awaitLateUpstreams() throws InterruptedException {
    UpstreamQueries queries = prefetchedUpstreams;
    prefetchedUpstreams = null;
    return queries == null ? Map.of() : queries.late().await();
  }

  Collection<Node> recordDetachIntent(Map<Node, NodeOperations.Upstream> responses)
      throws FailoverLogException {
    Map<Node, NodeOperations.Upstream> upstreamsByNode = new LinkedHashMap<>(responses);
    upstreamsByNode.keySet().retainAll(remainingStandbys());
    Map<Node, String> now = new LinkedHashMap<>();
    upstreamsByNode.forEach((node, upstream) -> {
      systemIdentifiers.put(node.id(), upstream.database());
      if (isForeignNode(node)) {
        listener.failed(FailoverStep.DETACH, node, foreignNodeReason(node));
      } else {
        now.put(node, upstream.connection());
      }
    });
    for (Map.Entry<Node, String> upstreamEntry : now.entrySet()) {
      if (upstreamEntry.getValue().isEmpty()) {
        upstreamEntry.setValue(previousUpstream(upstreamEntry.getKey()));
      }
    }
    authorizer.record(
        Map.of(FailoverStep.DETACH, List.copyOf(now.keySet())),
        () -> failoverLog.recordDetachIntent(claim, now));
    now.forEach((node, upstream) -> upstreams.putIfAbsent(node.id(), upstream));
    return now.keySet();
  }

  /**
   * Recovers the upstream of a standby that is already detached, for example by a failover whose
   * record was lost.
   */
  private String previousUpstream(Node standby) throws FailoverLogException {
    String recordedUpstream = failoverLog.lastUpstream(standby);
    return topology()
        .cluster()
        .node(topology().oldPrimary())
        .filter(_ -> !recordedUpstream.isEmpty())
        .map(primary -> ConnectionString.pointingTo(recordedUpstream, primary.replicationAddress()))
        .orElse(recordedUpstream);
  }

  /** Whether the node's address now serves a different cluster. */
  private boolean isForeignNode(Node node) {
    String systemId = systemIdentifiers.get(node.id());
    return systemId != null && !topology().matchesSystemIdentifier(systemId);
  }

  private String foreignNodeReason(Node foreignNode) {
    return "%s has a different system identifier than %s and was skipped: correct its address"
        .formatted(foreignNode.name(), topology().oldPrimaryName());
  }

  /** Runs a step after verifying the system identifier, and remembers its error. */
  private <T> T runStep(FailoverStep step, Node node, StepAuthorizer.Effect<T> effect)
      throws NodeOperationException, InterruptedException {
    try {
      if (!systemIdentifiers.containsKey(node.id()) || isForeignNode(node)) {
        authorizer.runStep(step, node, () -> requireSameCluster(node));
      }
      return authorizer.runStep(step, node, effect);
    } catch (NodeOperationException failure) {
      stepErrors.put(new NodeStep(step, node.id()), failure.reason());
      throw failure;
    }
  }

  /** Queries a standby that {@link #recordDetachIntent()} skipped, and returns the reason. */
  String notDetachedReason(Node standby) {
    try {
      requireSameCluster(standby);
      return standby.name() + " did not respond";
    } catch (NodeOperationException failure) {
      return failure.reason();
    }
  }

  private Node requireSameCluster(Node node) throws NodeOperationException {
    systemIdentifiers.put(node.id(), nodeOperations.upstream(node).database());
    if (isForeignNode(node)) {
      throw new NodeOperationException(false, foreignNodeReason(node));
    }
    return node;
  }

  /** Starts detaching the standbys, and stores their final positions. */
  ParallelExecutor.Pending<StandbyPosition> startDetach(Collection<Node> standbys) {
    if (!standbys.isEmpty()) {
      listener.intended(FailoverStep.DETACH, standbys);
    }
    standbys.forEach(node -> mayBeDetached.add(node.id()));
    return executor.begin(standbys, node -> runStep(FailoverStep.DETACH, node, () -> detach(node)));
  }

  /** Detaches one standby and returns its final position. */
  StandbyPosition detachNow(Node standby) throws NodeOperationException, InterruptedException {
    listener.intended(FailoverStep.DETACH, List.of(standby));
    mayBeDetached.add(standby.id());
    return authorizer.runStep(FailoverStep.DETACH, standby, () -> detach(standby));
  }

  private StandbyPosition detach(Node node) throws NodeOperationException, InterruptedException {
    StandbyPosition position = nodeOperations.detach(node, timeouts.detach());
    if (excludedNodes.stream().anyMatch(excludedId -> streamsFrom(position, excludedId))) {
      throw new NodeOperationException(
          false, "%s still receives WAL from %s".formatted(node.name(), position.receivesFrom()));
    }
    StandbyPosition standbyPosition = onFormerTimeline(position);
    update(standbyPosition);
    return standbyPosition;
  }

  /** The timeline of a failed candidate continues that of the former primary. */
  private StandbyPosition onFormerTimeline(StandbyPosition position) {
    if (excludedNodes.isEmpty() || position.timeline() != promotedTimeline) {
      return position;
    }
    followersOfExcluded.add(position.node().id());
    return position.onTimeline(topology().timeline()).checkedAgainst(promotedPosition);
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
        .filter(node -> mayBeDetached.contains(node.id()) && !isForeignNode(node))
        .toList();
  }

  /** Returns the number of standbys that were reattached. */
  int restore(List<Node> detachedNodes) throws InterruptedException {
    return executor
        .begin(detachedNodes, node -> runStep(FailoverStep.RESTORE, node, () -> restore(node)))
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
  List<Node> followersOf(Node candidate) {
    boolean followedExcludedNode = followersOfExcluded.contains(candidate.id());
    return topology().standbys().stream()
        .filter(node -> upstreams.containsKey(node.id()) && !isForeignNode(node))
        .filter(node -> !node.equals(candidate) && !excludedNodes.contains(node.id()))
        .filter(node -> followedExcludedNode || !followersOfExcluded.contains(node.id()))
        .filter(node -> !needsRewind(node, candidate))
        .toList();
  }

  /** Waiting for such a standby to stream would delay its rejoin, and commits that need it. */
  private boolean needsRewind(Node node, Node candidate) {
    StandbyPosition standby = position(node);
    StandbyPosition chosen = position(candidate);
    if (standby == null || chosen == null) {
      return false;
    }
    // Without its WAL receiver, a standby past a fork reports its old timeline again.
    return standby.hasDiverged()
        || (standby.timeline() < chosen.timeline()
            && standby.replay().position().compareTo(chosen.position()) > 0);
  }

  PreFailoverTopology topology() {
    return claim.topology();
  }
}
