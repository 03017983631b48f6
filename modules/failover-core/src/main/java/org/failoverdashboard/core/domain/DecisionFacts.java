package org.failoverdashboard.core.domain;

import static java.util.Comparator.naturalOrder;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.api.CaughtUpStandbys;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.api.SynchronousCommitConfig;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.monitoring.api.observations.TimelineProof;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * The values that the failover rules test, computed once per snapshot.
 *
 * @param topology null if no primary is published
 * @param candidates as last observed; positions are read again after the standbys are detached
 * @param loss the possible data loss of promoting the first candidate; null if none is eligible
 */
public record DecisionFacts(
    DecisionSnapshot snapshot,
    @Nullable PreFailoverTopology topology,
    List<PromotionCandidate> candidates,
    @Nullable DataLoss loss,
    FailoverGuard.Vetoes guards,
    List<NodeObservations> writable) {
  static final String NOT_PROVED_RULE = "not-proved";
  static final String SEEN_BY_OTHERS_RULE = "seen-by-others";

  public static DecisionFacts of(DecisionSnapshot snapshot) {
    return of(snapshot, FailoverGuard.vetoes(snapshot));
  }

  /** Whether the policy would promote a candidate that may lack data, after its delay. */
  static boolean acceptsPossibleLoss(DecisionSnapshot snapshot) {
    DecisionFacts facts = of(snapshot, new FailoverGuard.Vetoes(List.of(), List.of()));
    DataLoss loss = facts.loss();
    return loss != null
        && loss.delaysFailover(mayLive(snapshot.observations(), snapshot.diagnosis()))
        && facts.lossRefusal().isEmpty();
  }

  /**
   * Whether the standbys and the required instances, at least two, confirm the failure, and the
   * failover loses nothing. A network problem of this instance cannot cause that.
   */
  public static boolean isConfirmedLossless(DecisionSnapshot snapshot) {
    int required =
        snapshot.circumstances().requiredVotes(snapshot.cluster().policy().observersRequired());
    if (snapshot.diagnosis().kind() != Diagnosis.Kind.PRIMARY_DEAD
        || snapshot.votes().stream().filter(InstanceVote::confirmsFailure).count()
            < Math.max(2, required)) {
      return false;
    }
    DataLoss loss = of(snapshot, new FailoverGuard.Vetoes(List.of(), List.of())).loss();
    return loss != null && loss.isExcluded();
  }

  private static DecisionFacts of(DecisionSnapshot snapshot, FailoverGuard.Vetoes guards) {
    return of(snapshot, guards, topology(snapshot).orElse(null));
  }

  static DecisionFacts of(
      DecisionSnapshot snapshot,
      FailoverGuard.Vetoes guards,
      @Nullable PreFailoverTopology preFailoverTopology) {
    List<NodeObservations> writableNodes =
        snapshot.observations().nodes().stream()
            .filter(node -> acceptsWrites(snapshot, node))
            .toList();
    if (preFailoverTopology == null) {
      return new DecisionFacts(snapshot, null, List.of(), null, guards, writableNodes);
    }
    List<StandbyPosition> observed =
        CaughtUpStandbys.level(standbyPositions(snapshot), snapshot.caughtUp());
    List<StandbyPosition> positions =
        CatchUpRules.isDue(snapshot.circumstances())
            ? CatchUpRules.assumeCaughtUp(preFailoverTopology, observed, Set.of())
            : observed;
    List<PromotionCandidate> candidates = CandidateSelector.of(preFailoverTopology, positions);
    DataLoss loss =
        candidates.stream()
            .filter(PromotionCandidate::eligible)
            .findFirst()
            .map(best -> DataLossEstimator.of(preFailoverTopology, positions, best))
            .orElse(null);
    return new DecisionFacts(
        snapshot, preFailoverTopology, candidates, loss, guards, writableNodes);
  }

  /**
   * Returns the topology as of the primary's last observation; empty without a published primary.
   */
  public static Optional<PreFailoverTopology> topology(DecisionSnapshot snapshot) {
    return snapshot
        .primary()
        .map(primary ->
            primary
                .lastKnown()
                .filter(state -> !state.inRecovery())
                .map(state -> observedTopology(snapshot, primary.node().id(), state))
                .orElseGet(() -> topologyForUnseenPrimary(snapshot, primary.node().id()))
                .withDrawbacks(snapshot.drawbacks()));
  }

  /** A recent change of the settings is complete once the standbys have all earlier commits. */
  private static PreFailoverTopology observedTopology(
      DecisionSnapshot snapshot, NodeId primary, ServerState state) {
    Cluster cluster = snapshot.cluster();
    Lsn seenAt = Objects.requireNonNullElse(state.waitsSince(), Lsn.ZERO);
    SynchronousQuorum.Applied applied =
        ManagedQuorumRules.appliedChange(cluster, state).orElse(null);
    if (applied != null) {
      String names = ManagedStandbyNames.of(applied.standbys());
      PreFailoverTopology changed =
          topology(
              snapshot,
              primary,
              state,
              commitConfig(snapshot, state, names, state.synchronousCommit()));
      if (quorumHasReached(snapshot, changed, applied.position().max(seenAt))) {
        return changed;
      }
    }
    PreFailoverTopology observed =
        topology(
            snapshot,
            primary,
            state,
            ManagedQuorumRules.guaranteedConfig(
                cluster,
                state,
                commitConfig(
                    snapshot, state, state.synchronousStandbyNames(), state.synchronousCommit())));
    return state.waitsSince() == null || quorumHasReached(snapshot, observed, seenAt)
        ? observed
        : topology(
            snapshot,
            primary,
            state,
            ManagedQuorumRules.guaranteedConfig(cluster, state, commitConfig(snapshot, state)));
  }

  /**
   * Whether as many synchronous standbys hold the WAL up to there as must confirm a commit. With a
   * gate, one distant standby is enough, because a failover reads all of them.
   */
  private static boolean quorumHasReached(
      DecisionSnapshot snapshot, PreFailoverTopology topology, Lsn position) {
    SynchronousStandbys synchronous = SynchronousStandbys.of(topology);
    GatedList gated = topology.waited().gatedList().orElse(null);
    return standbyPositions(snapshot).stream()
            .filter(it ->
                gated == null
                    ? synchronous.isSynchronous(it.node())
                    : synchronous.isDistant(gated, it.node()))
            .filter(it -> it.timeline() == topology.timeline())
            .filter(it -> it.history().counts() && !it.hasDiverged())
            .filter(it -> it.position().compareTo(position) >= 0)
            .count()
        >= (gated == null ? Math.max(1, synchronous.needed()) : 1);
  }

  private static PreFailoverTopology topology(
      DecisionSnapshot snapshot,
      NodeId primary,
      ServerState state,
      SynchronousCommitConfig config) {
    return new PreFailoverTopology(
        snapshot.cluster(),
        primary,
        state.systemIdentifier(),
        state.position(),
        state.timeline(),
        config,
        mayLive(snapshot.observations(), snapshot.diagnosis()),
        snapshot.circumstances().request());
  }

  /** Returns the synchronous commit settings that a node in this state has as the primary. */
  static SynchronousCommitConfig commitConfig(DecisionSnapshot snapshot, ServerState state) {
    return commitConfig(
        snapshot,
        state,
        state.synchronousStandbyNames(),
        state.waitsSince() == null
            ? state.synchronousCommit()
            : SynchronousCommitConfig.RECENTLY_CHANGED);
  }

  private static SynchronousCommitConfig commitConfig(
      DecisionSnapshot snapshot, ServerState state, String standbyNames, String level) {
    return new SynchronousCommitConfig(
        FencingStandbyNames.withoutGuardFence(standbyNames),
        level,
        state.senders().stream().map(ServerState.Sender::name).toList(),
        snapshot.observations().nodes().stream()
            .collect(Collectors.toMap(node -> node.node().id(), NodeObservations::receiverName)),
        state.exempt() == null ? List.of() : state.exempt());
  }

  private static PreFailoverTopology topologyForUnseenPrimary(
      DecisionSnapshot snapshot, NodeId primary) {
    List<StandbyPosition> positions = standbyPositions(snapshot);
    return new PreFailoverTopology(
        snapshot.cluster(),
        primary,
        systemIdentifier(snapshot),
        positions.stream()
            .filter(it -> it.history().counts())
            .map(StandbyPosition::position)
            .max(naturalOrder())
            .orElse(Lsn.ZERO),
        positions.stream().map(StandbyPosition::timeline).max(naturalOrder()).orElse(0),
        SynchronousCommitConfig.UNKNOWN,
        mayLive(snapshot.observations(), snapshot.diagnosis()),
        snapshot.circumstances().request());
  }

  /** Whether the primary may still be running. A host that does not respond proves nothing. */
  public static boolean mayLive(ClusterObservations observations, Diagnosis diagnosis) {
    return diagnosis.kind() != Diagnosis.Kind.PRIMARY_DEAD
        || observations.primary().filter(DecisionFacts::isUnresponsive).isPresent();
  }

  /**
   * Whether the primary has been unavailable for the unresponsive timeout while every responding
   * standby is detached. A detached standby cannot serve as a witness.
   */
  public static boolean allWitnessesDetached(
      ClusterObservations observations, Diagnosis diagnosis, long nowNanos) {
    long silenceLimitNanos = observations.cluster().policy().silenceLimit().toNanos();
    boolean lostLongEnough =
        observations.primary().stream()
            .flatMapToLong(primary -> primary.unusableSince().stream())
            .anyMatch(sinceNanos -> nowNanos - sinceNanos >= silenceLimitNanos);
    List<ServerState> respondingStates =
        observations.others().stream().flatMap(node -> node.current().stream()).toList();
    return lostLongEnough
        && diagnosis.kind() == Diagnosis.Kind.PRIMARY_SUSPECTED
        && !respondingStates.isEmpty()
        && respondingStates.stream().allMatch(state -> state.inRecovery() && !state.hasUpstream());
  }

  private static boolean isUnresponsive(NodeObservations primary) {
    return primary.latest() == null
        || primary
            .failure()
            .filter(failed -> failed.kind().meaning() != FailureKind.Meaning.DEAD_AT_ONCE)
            .isPresent();
  }

  Policy policy() {
    return cluster().policy();
  }

  Cluster cluster() {
    return snapshot.cluster();
  }

  DecisionContext context() {
    return snapshot.circumstances();
  }

  Diagnosis.Kind diagnosis() {
    return snapshot.diagnosis().kind();
  }

  @Nullable ManualFailoverRequest manualRequest() {
    return context().request();
  }

  List<GuardVeto> vetoes() {
    return guards.standing();
  }

  /** Whether the cluster has the given diagnosis and no failover is required. */
  boolean diagnosedWithoutFailover(Diagnosis.Kind kind) {
    return diagnosis() == kind && !failoverRequired();
  }

  /** Whether a failover is required, regardless of guards. */
  boolean failoverRequired() {
    return switch (diagnosis()) {
      case PRIMARY_DEAD ->
          instancesReachingPrimary().isEmpty()
              || ManualFailoverRequest.isOverridden(manualRequest(), SEEN_BY_OTHERS_RULE);
      case WRITES_STALLED ->
          manualRequest() != null
              || (policy().onWritesStalled() == FailureResponse.FAIL_OVER
                  && !snapshot.observations().primaryOutOfSpace());
      case PRIMARY_SUSPECTED, PRIMARY_UNREACHABLE, PRIMARY_REJECTING, NO_PRIMARY ->
          ManualFailoverRequest.isOverridden(manualRequest(), NOT_PROVED_RULE);
      case HEALTHY, DEGRADED, COMMITS_STALLED, FOLLOWING, TWO_PRIMARIES, UNKNOWN -> false;
    };
  }

  /** Whether a failover whose record was lost left every standby detached. */
  boolean standbysLeftDetached() {
    return diagnosedWithoutFailover(Diagnosis.Kind.PRIMARY_SUSPECTED)
        && !cluster().paused()
        && allWitnessesDetached(snapshot.observations(), snapshot.diagnosis(), snapshot.nowNanos());
  }

  /** Returns the standbys that may have been promoted: those unreachable or in maintenance. */
  List<String> unverifiableStandbys() {
    return snapshot.observations().others().stream()
        .filter(node -> node.current().isEmpty() || node.node().maintenance())
        .map(node -> node.node().name())
        .toList();
  }

  /** Returns the instances that can reach the primary. */
  List<String> instancesReachingPrimary() {
    return snapshot.votes().stream()
        .filter(InstanceVote::reachesPrimary)
        .map(InstanceVote::instance)
        .toList();
  }

  /** Returns the refusal caused by diverged timelines, if any. */
  Optional<FailoverRefusal> divergenceRefusal() {
    return topology == null
        ? Optional.empty()
        : TimelineDivergence.findDivergence(
            topology, standbyPositions(snapshot), snapshot.observations());
  }

  /** Returns the refusal caused by possible data loss, if any. */
  Optional<FailoverRefusal> lossRefusal() {
    return topology == null || loss == null
        ? Optional.empty()
        : DataLossEstimator.refused(
            loss,
            context().hookStatus().canFence() ? topology.withMayLive(false) : topology,
            policy());
  }

  /** Returns the refusal of a failover that only a user's choice of the target would allow. */
  Optional<FailoverRefusal> approvalRefusal() {
    PromotionCandidate best =
        candidates.stream().filter(PromotionCandidate::eligible).findFirst().orElse(null);
    if (best == null) {
      return candidates.stream().anyMatch(PromotionCandidate::awaitsApproval)
          ? Optional.of(
              new FailoverRefusal(ProposedFailover.RULE, CandidateSelector.whyNone(candidates)))
          : Optional.empty();
    }
    return lossRefusal()
        .map(it ->
            CatchUpRules.explain(
                it, Objects.requireNonNull(topology), standbyPositions(snapshot), best))
        .filter(it -> it.rule().equals(ProposedFailover.RULE));
  }

  /** Returns the nodes other than the published primary that accept writes. */
  List<NodeObservations> unpublishedWriters() {
    return writable.stream().filter(node -> !isPublishedPrimary(node)).toList();
  }

  /** Returns the unpublished nodes that accept writes, or would once their guard allows it. */
  Stream<NodeObservations> strayPrimaries() {
    return snapshot.observations().others().stream()
        .filter(node ->
            writable.contains(node)
                || node.current().filter(FencingStandbyNames::isFencedByGuard).isPresent());
  }

  /** Whether the published primary accepts writes. */
  boolean isPrimaryWritable() {
    return writable.stream().anyMatch(this::isPublishedPrimary);
  }

  /** Returns the writable node that has replaced the published primary, judging by server state. */
  Optional<NodeObservations> successor() {
    return SuccessorDetector.of(snapshot.observations(), diagnosis(), snapshot.nowNanos())
        .filter(NodeObservations::acceptsWrites);
  }

  /**
   * Whether the published primary accepts writes while the node that replaced it is unresponsive.
   */
  boolean successorIsUnresponsive() {
    return isPrimaryWritable()
        && unpublishedWriters().isEmpty()
        && SuccessorDetector.of(snapshot.observations(), diagnosis(), snapshot.nowNanos())
            .isPresent();
  }

  /** The timeline on which the published primary was last seen; 0 when it never was. */
  int publishedTimeline() {
    return snapshot
        .primary()
        .flatMap(NodeObservations::lastKnown)
        .map(ServerState::timeline)
        .orElse(0);
  }

  /** Returns the published primary's system identifier; empty if unknown. */
  String publishedSystemIdentifier() {
    return systemIdentifier(snapshot);
  }

  private boolean isPublishedPrimary(NodeObservations node) {
    return node.node().id().equals(cluster().primary());
  }

  /** A primary diagnosed as dead is not writable, even in a what-if snapshot where it responds. */
  private static boolean acceptsWrites(DecisionSnapshot snapshot, NodeObservations node) {
    boolean diagnosedDead =
        snapshot.diagnosis().kind() == Diagnosis.Kind.PRIMARY_DEAD
            && node.node().id().equals(snapshot.cluster().primary());
    return node.acceptsWrites() && !diagnosedDead;
  }

  /**
   * Returns the positions of the responding standbys that have the primary's system identifier. If
   * the primary was never observed, all standbys must have the same one.
   */
  private static List<StandbyPosition> standbyPositions(DecisionSnapshot snapshot) {
    String systemId = systemIdentifier(snapshot);
    return snapshot.observations().others().stream()
        .flatMap(node ->
            node
                .current()
                .filter(ServerState::inRecovery)
                .filter(state -> state.systemIdentifier().equals(systemId))
                .map(state -> standbyPosition(snapshot, node, state))
                .stream())
        .toList();
  }

  static StandbyPosition standbyPosition(
      DecisionSnapshot snapshot, NodeObservations node, ServerState state) {
    ReplayProgress replayProgress = state.recovery();
    boolean replayComplete = replayProgress == null || replayProgress.complete();
    return new StandbyPosition(
            node.node(),
            state.position(),
            state.timeline(),
            state.replayPaused(),
            replayComplete ? StandbyPosition.Extent.WHOLE : StandbyPosition.Extent.REPLAYING,
            replayProgress == null ? null : replayProgress.heldUpBy())
        .withHistory(TimelineProof.statusOf(state.timelineProof()))
        .checkedAgainst(snapshot.observations().expectedPosition(node));
  }

  private static String systemIdentifier(DecisionSnapshot snapshot) {
    return snapshot
        .primary()
        .flatMap(NodeObservations::lastKnown)
        .map(ServerState::systemIdentifier)
        .orElseGet(() -> commonSystemIdentifier(snapshot));
  }

  private static String commonSystemIdentifier(DecisionSnapshot snapshot) {
    List<String> systemIdentifiers =
        snapshot.observations().others().stream()
            .flatMap(node -> node.current().map(ServerState::systemIdentifier).stream())
            .distinct()
            .toList();
    return systemIdentifiers.size() == 1 ? systemIdentifiers.getFirst() : "";
  }
}
