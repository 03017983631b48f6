package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.domain.DecisionFacts;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.plan.Failover;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.PromotionAssessment;
import org.failoverdashboard.core.plan.Switchover;
import org.failoverdashboard.core.readiness.OwnershipChecks;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Resumes a failover or switchover that was interrupted, on this or another instance.
 *
 * <p>Invariant: until a promotion intent is recorded, every guard still applies, and detached
 * standbys are no evidence that the primary has failed. After the intent, the promotion is
 * finished, unless the servers show that it never happened and the cluster continued without it.
 */
final class FailoverResumer {
  /** Extra time after the unresponsive timeout for the remaining witnesses to respond. */
  private static final Duration WITNESS_TIMEOUT = Duration.ofSeconds(1);

  /** The timeout for probing the nodes. */
  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(400);

  /** The override that waives proof of the primary's failure. */
  private static final String NOT_PROVED_RULE = "not-proved";

  private enum PrimaryEvidence {
    /** The primary's failure is confirmed again. */
    DEAD,
    /** The primary is reachable, or another node has replaced it. */
    ALIVE,
    /** The witnesses must be probed. */
    OPEN,
    /** The time is up, and some witnesses cannot provide evidence. */
    UNPROVED
  }

  private record Attempt(UUID failover, long sinceNanos) {}

  private final SupervisorContext supervisorContext;
  private final SupervisedCluster supervised;
  private final ClusterFailoverAdvisor advisor;
  private final AtomicReference<@Nullable FailoverClaim> queuedClaim = new AtomicReference<>();
  private @Nullable Attempt attempt;

  /** The failover whose standbys are known to have streamed from its old primary. */
  private @Nullable UUID registeredFailoverId;

  FailoverResumer(
      SupervisorContext supervisorContext,
      SupervisedCluster supervised,
      ClusterFailoverAdvisor advisor) {
    this.supervisorContext = supervisorContext;
    this.supervised = supervised;
    this.advisor = advisor;
  }

  /** Queues a running failover. Returns false if this supervisor already holds its claim. */
  boolean offer(FailoverClaim claim) {
    supervised.markRecordedAsRunning(claim);
    boolean claimAlreadyHeld = supervised.holdsClaim(claim);
    if (!claimAlreadyHeld) {
      queuedClaim.set(claim);
    }
    return !claimAlreadyHeld;
  }

  /** Removes and returns the queued failover, unless it was queued just before it began here. */
  Optional<FailoverClaim> pollClaim() {
    return Optional.ofNullable(queuedClaim.getAndSet(null))
        .filter(claim -> !supervised.holdsClaim(claim));
  }

  /** Resumes the failover. Returns false if the witnesses must be probed first. */
  boolean resume(FailoverClaim claim, ClusterObserved observed) throws InterruptedException {
    OpenIncident open = supervised.resumeIncident(claim);
    supervised.takeClaim(claim);
    try {
      Cluster cluster = observed.observations().cluster();
      if (cluster.term() > claim.term()) {
        String reason =
            "the cluster is in a later term, and the record that ended this failover was lost";
        supervised.execute(
            claim, open, failover -> failover.abandonWithoutRollback(null, "term-lost", reason));
        return true;
      }
      FailoverProgress progress =
          readProgress(claim, cluster).checkedAgainst(claim.topology(), observed.observations());
      return resume(claim, progress, open, observed);
    } catch (FailoverLogException logFailure) {
      supervised.releaseClaim();
      supervised.blocked(open, "no-progress", logFailure.reason());
      return true;
    }
  }

  /**
   * Reads the progress. Only this failover can publish a primary in its term, so a published node
   * was promoted, even if that record is lost.
   */
  private FailoverProgress readProgress(FailoverClaim claim, Cluster cluster)
      throws FailoverLogException {
    FailoverProgress progress = supervisorContext.records().progress(claim);
    NodeId publishedPrimary = cluster.term() == claim.term() ? cluster.primary() : null;
    return publishedPrimary == null || publishedPrimary.equals(claim.topology().oldPrimary())
        ? progress
        : new FailoverProgress(
            publishedPrimary,
            progress.fencing(),
            progress.upstreams(),
            false,
            publishedPrimary.equals(progress.promoting())
                ? progress.assessment()
                : PromotionAssessment.UNKNOWN);
  }

  /**
   * Ends the failover if its chosen standby is down and a user asks to adopt another node.
   *
   * @return whether ending it was attempted
   */
  boolean yieldToAdoption(FailoverClaim claim, NodeId requestedNode, ClusterObserved observed)
      throws InterruptedException {
    try {
      FailoverProgress progress = supervisorContext.records().progress(claim);
      NodeId candidateId = progress.promoting();
      if (candidateId == null
          || candidateId.equals(requestedNode)
          || !isDown(observed.observations(), candidateId)) {
        return false;
      }
      OpenIncident open = supervised.resumeIncident(claim);
      supervised.takeClaim(claim);
      String reason =
          "a user named another primary, and the standby chosen for promotion is unavailable";
      supervised.execute(
          claim, open, failover -> failover.yieldToExternalPromotion(progress, "adopted", reason));
      return true;
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("read the progress of a failover", error);
      supervised.releaseClaim();
      return false;
    }
  }

  /**
   * Ends the failover of a cluster that has become monitor-only, without changing any server. The
   * other manager has already dealt with the state that it left.
   */
  void yieldToOtherManager(FailoverClaim claim) throws InterruptedException {
    OpenIncident open = supervised.resumeIncident(claim);
    supervised.takeClaim(claim);
    String reason = "another failover manager now controls the servers";
    supervised.execute(
        claim,
        open,
        failover ->
            failover.abandonWithoutRollback(null, OwnershipChecks.MONITOR_ONLY.id(), reason));
  }

  private boolean isDown(ClusterObservations observations, NodeId node) {
    long silenceLimitNanos = observations.cluster().policy().silenceLimit().toNanos();
    return observations.node(node).stream()
        .flatMapToLong(it -> it.unusableSince().stream())
        .anyMatch(sinceNanos -> supervisorContext.nanoTime() - sinceNanos >= silenceLimitNanos);
  }

  /**
   * Registers the recorded standbys as witnesses. An instance that started after the failure never
   * saw them stream from the primary.
   */
  private void registerWitnesses(FailoverClaim claim, ClusterObservations observations) {
    NodeObservations formerPrimary = observations.node(claim.topology().oldPrimary()).orElse(null);
    if (formerPrimary == null
        || formerPrimary.lastAnswer() != null
        || claim.id().equals(registeredFailoverId)) {
      return;
    }
    registeredFailoverId = claim.id();
    for (Node standby : claim.topology().standbys()) {
      HostPort from = formerPrimary.node().replicationAddress();
      supervisorContext.monitors().recordStreaming(observations.cluster().id(), standby.id(), from);
    }
  }

  private boolean resume(
      FailoverClaim claim, FailoverProgress progress, OpenIncident open, ClusterObserved observed)
      throws InterruptedException {
    registerWitnesses(claim, observed.observations());
    boolean resumesSwitchoverPromotion = claim.target() != null && progress.promoting() != null;
    if (!resumesSwitchoverPromotion && !observed.observations().complete()) {
      return retryLater(claim);
    }
    NodeObservations externalPrimary =
        findManuallyPromoted(progress, observed.observations()).orElse(null);
    if (externalPrimary != null) {
      String reason =
          externalPrimary.node().name()
              + " was promoted manually, so writes are not restored on the former primary";
      supervised.execute(
          claim,
          open,
          failover -> failover.yieldToExternalPromotion(progress, "promoted-by-hand", reason));
      return true;
    }
    if (claim.target() != null) {
      return resumeSwitchover(claim, progress, open, observed);
    }
    if (progress.promoting() != null) {
      SupervisedCluster.FailoverAction failoverAction =
          continuePromotion(claim, progress, observed).orElse(null);
      if (failoverAction == null) {
        return retryLater(claim);
      }
      supervised.execute(claim, open, failoverAction);
      return true;
    }
    GuardVeto veto = advisor.currentVeto(claim.topology()).orElse(null);
    if (veto != null) {
      String reason = veto.reason();
      supervised.execute(claim, open, failover -> failover.abort(progress, "vetoed", reason));
      return true;
    }
    switch (primaryEvidence(claim, progress, observed)) {
      case DEAD ->
          supervised.execute(
              withFailureProof(claim, observed),
              open,
              failover ->
                  progress.equals(FailoverProgress.NONE)
                      ? failover
                          .continuing(claim)
                          .begin(
                              supervisorContext.queryUpstreams(
                                  claim.topology(), observed.observations()))
                      : failover.continuing(claim).resume(progress));
      case UNPROVED -> {
        if (progress.upstreams().isEmpty()) {
          // A promotion record may be lost too. The rules for detached standbys allow for that.
          String reason = "the standbys are detached, and the record of that step was lost";
          supervised.execute(
              claim,
              open,
              failover -> failover.yieldToExternalPromotion(progress, "proof-lost", reason));
          break;
        }
        supervised.execute(
            claim.withPrimaryMayLive(true),
            open,
            failover -> failover.resumeWithoutProof(progress));
        if (!supervised.holdsClaim(claim)) {
          // The standbys are reattached, and become witnesses once they have tried to connect.
          supervised.retryTimer().backOffToMax();
        }
      }
      case ALIVE -> {
        String reason = observed.diagnosis().evidence();
        supervised.execute(
            claim, open, failover -> failover.abort(progress, Failover.PRIMARY_BACK_RULE, reason));
      }
      case OPEN -> {
        return retryLater(claim);
      }
    }
    attempt = null;
    return true;
  }

  /**
   * Finishes an intended promotion, unless the cluster continued without it during the
   * interruption.
   *
   * @return empty while the evidence is insufficient
   */
  private Optional<SupervisedCluster.FailoverAction> continuePromotion(
      FailoverClaim claim, FailoverProgress progress, ClusterObserved before)
      throws InterruptedException {
    if (isHeldBackNodeUnusable(progress, before.observations())) {
      String reason = "the promotion was stopped, and the chosen standby accepted no writes";
      return Optional.of(
          failover -> failover.yieldToExternalPromotion(progress, "held-back", reason));
    }
    ClusterObserved observed = before;
    NodeObservations formerPrimary =
        before.observations().node(claim.topology().oldPrimary()).orElse(null);
    if (formerPrimary != null
        && formerPrimary.current().filter(FencingStandbyNames::isFenced).isPresent()) {
      // The previous attempt may have unfenced it.
      supervisorContext
          .monitors()
          .probeNow(
              before.observations().cluster().id(), List.of(formerPrimary.node()), PROBE_TIMEOUT);
      observed = supervised.observed().orElse(before);
    }
    if (endWithoutPromotion(claim, progress, observed).isPresent()) {
      // The latest probes may predate detaching the standbys.
      long now = supervisorContext.nanoTime();
      Cluster cluster = before.observations().cluster();
      supervisorContext.monitors().probeNow(cluster.id(), cluster.nodes(), PROBE_TIMEOUT);
      observed = supervised.observed().orElse(before);
      Optional<SupervisedCluster.FailoverAction> endAction =
          endWithoutPromotion(claim, progress, observedSince(now, observed));
      if (endAction.isPresent() || endWithoutPromotion(claim, progress, observed).isPresent()) {
        return endAction;
      }
    }
    return mayFormerPrimaryServe(claim, progress, observed.observations())
        ? Optional.empty()
        : Optional.of(failover -> failover.resume(progress));
  }

  /**
   * Returns whether the node whose promotion was stopped is down, or left recovery fenced. It was
   * fenced before the standbys were reattached, so it holds no writes of its own.
   */
  private boolean isHeldBackNodeUnusable(
      FailoverProgress progress, ClusterObservations observations) {
    NodeId candidateId = progress.promoting();
    return candidateId != null
        && progress.heldBack()
        && (observations.node(candidateId).isEmpty()
            || isDown(observations, candidateId)
            || observations
                .node(candidateId)
                .flatMap(NodeObservations::current)
                .filter(FencingStandbyNames::isFenced)
                .isPresent());
  }

  /**
   * Returns whether the former primary may still serve clients: it has only just become
   * unresponsive, or the node whose promotion was stopped does not respond.
   */
  private boolean mayFormerPrimaryServe(
      FailoverClaim claim, FailoverProgress progress, ClusterObservations observations) {
    NodeObservations formerPrimary = observations.node(claim.topology().oldPrimary()).orElse(null);
    ServerState candidateState =
        progress
            .promotingNode()
            .flatMap(observations::node)
            .flatMap(NodeObservations::current)
            .orElse(null);
    if (formerPrimary == null || claim.topology().isOverridden(NOT_PROVED_RULE)) {
      return false;
    }
    boolean unresponsive =
        formerPrimary
                .failure()
                .filter(failed -> failed.kind().meaning() != FailureKind.Meaning.DEAD_AT_ONCE)
                .isPresent()
            && !isDown(observations, formerPrimary.node().id());
    // The failover ends once the node has been down for the unresponsive timeout.
    return candidateState == null
        ? progress.heldBack()
        : candidateState.inRecovery() && unresponsive;
  }

  private static ClusterObserved observedSince(long nanos, ClusterObserved observed) {
    List<NodeObservations> freshNodes =
        observed.observations().nodes().stream()
            .filter(node -> node.respondedSince(nanos) || node.rejectedSince(nanos))
            .toList();
    Cluster cluster = observed.observations().cluster();
    return new ClusterObserved(new ClusterObservations(cluster, freshNodes), observed.diagnosis());
  }

  /**
   * Returns how to end the failover without a promotion. This applies if the chosen node responds
   * and has accepted no writes, and either another node accepts writes or the chosen node has an
   * upstream again, which prevents {@link NodeOperations#promote}.
   */
  private Optional<SupervisedCluster.FailoverAction> endWithoutPromotion(
      FailoverClaim claim, FailoverProgress progress, ClusterObserved observed) {
    NodeObservations candidate =
        progress.promotingNode().flatMap(observed.observations()::node).orElse(null);
    ServerState candidateState = candidate == null ? null : candidate.current().orElse(null);
    if (candidate == null
        || candidateState == null
        || !(candidateState.inRecovery() || FencingStandbyNames.isFenced(candidateState))) {
      return Optional.empty();
    }
    Node node = candidate.node();
    boolean hasUpstream = candidateState.inRecovery() && candidateState.hasUpstream();
    boolean fenced = FencingStandbyNames.isFencingValue(candidateState.synchronousStandbyNames());
    String otherPrimaryName =
        findOtherPromotedNode(claim, progress, observed.observations()).orElse(null);
    if (otherPrimaryName != null) {
      String reason = otherPrimaryName + " was promoted manually, and " + node.name() + " was not";
      Node detachedNode = hasUpstream || fenced ? null : node;
      return Optional.of(
          failover -> failover.abandonWithoutRollback(detachedNode, "promoted-by-hand", reason));
    }
    NodeObservations formerPrimary =
        observed.observations().node(claim.topology().oldPrimary()).orElse(null);
    if (hasPrimaryRecovered(claim, progress, observed)) {
      String reason =
          "%s accepts writes again, and %s was not promoted"
              .formatted(claim.topology().oldPrimaryName(), node.name());
      boolean candidateStreaming =
          hasUpstream && candidateState.receiver() != null && candidateState.receiver().streaming();
      if (candidateState.inRecovery() && !candidateStreaming) {
        return Optional.of(failover -> failover.cancelPromotion(progress, node));
      }
      return Optional.of(failover ->
          candidateState.inRecovery() && fenced
              ? failover.abort(progress, node, Failover.PRIMARY_BACK_RULE, reason)
              : failover.abort(progress, Failover.PRIMARY_BACK_RULE, reason));
    }
    String reason = node.name() + " was given an upstream before it was promoted";
    boolean formerPrimaryResponds = formerPrimary != null && formerPrimary.current().isPresent();
    return hasUpstream
        ? Optional.of(failover ->
            formerPrimaryResponds
                ? failover.abort(progress, "proof-lost", reason)
                : failover.yieldToExternalPromotion(progress, "proof-lost", reason))
        : Optional.empty();
  }

  /** Finds another former standby that accepts writes. */
  private static Optional<String> findOtherPromotedNode(
      FailoverClaim claim, FailoverProgress progress, ClusterObservations observations) {
    return observations.nodes().stream()
        .filter(NodeObservations::acceptsWrites)
        .map(NodeObservations::node)
        .filter(node -> !node.id().equals(claim.topology().oldPrimary()))
        .filter(node -> progress.upstreams().containsKey(node.id()))
        .map(Node::name)
        .findFirst();
  }

  /**
   * Returns whether the former primary is usable again. Stalled writes may be the reason for this
   * failover: on a full disk, small transactions still reach their commit and wait for the detached
   * standbys.
   */
  private boolean hasPrimaryRecovered(
      FailoverClaim claim, FailoverProgress progress, ClusterObserved observed) {
    Kind kind = observed.diagnosis().kind();
    boolean requestedForStall =
        claim.topology().request() != null
            && (kind == Kind.WRITES_STALLED || kind == Kind.COMMITS_STALLED);
    return !requestedForStall
        && observed
            .observations()
            .node(claim.topology().oldPrimary())
            .filter(node ->
                node.acceptsWrites() || (SuccessorDetector.rejectsProbes(node) && !isFenced(node)))
            .isPresent()
        && primaryEvidence(claim, progress, observed) == PrimaryEvidence.ALIVE;
  }

  private static boolean isFenced(NodeObservations node) {
    return node.lastKnown().filter(FencingStandbyNames::isFenced).isPresent();
  }

  private boolean retryLater(FailoverClaim claim) {
    supervised.releaseClaim();
    queuedClaim.compareAndSet(null, claim);
    return false;
  }

  /**
   * Finds a manually promoted node. After a promotion intent, it counts only if the chosen node is
   * down and the manual promotion followed the primary's failure.
   */
  private Optional<NodeObservations> findManuallyPromoted(
      FailoverProgress progress, ClusterObservations observations) {
    NodeId candidateId = progress.promoting();
    if (candidateId == null) {
      return SuccessorDetector.externallyPromoted(observations);
    }
    return (isDown(observations, candidateId)
            ? SuccessorDetector.allExternallyPromoted(observations)
            : Stream.<NodeObservations>empty())
        .filter(node -> SuccessorDetector.promotedAfterPrimaryLoss(observations, node))
        .filter(node -> !node.node().id().equals(candidateId))
        .findFirst();
  }

  /** Keeps earlier proof of the primary's failure, and adds any new proof. */
  private static FailoverClaim withFailureProof(FailoverClaim claim, ClusterObserved observed) {
    return claim.topology().mayLive()
        ? claim.withPrimaryMayLive(
            DecisionFacts.mayLive(observed.observations(), observed.diagnosis()))
        : claim;
  }

  /**
   * Finishes or rolls back a switchover once the primary responds. It continues as a failover if
   * the primary is confirmed dead and its writes were never restored. Otherwise the standbys are
   * reattached as witnesses, and the rules decide again.
   */
  private boolean resumeSwitchover(
      FailoverClaim claim, FailoverProgress progress, OpenIncident open, ClusterObserved before)
      throws InterruptedException {
    boolean rolledBack = progress.promoting() != null && wasRolledBack(claim, progress);
    FailoverProgress effectiveProgress = rolledBack ? progress.withoutPromotion() : progress;
    ClusterObserved observed = supervised.observed().orElse(before);
    String otherPrimary =
        rolledBack
            ? findOtherPromotedNode(claim, progress, observed.observations()).orElse(null)
            : null;
    if (otherPrimary != null) {
      String reason =
          otherPrimary + " was promoted manually, so writes are not restored on the former primary";
      supervised.execute(
          claim,
          open,
          failover -> failover.abandonWithoutRollback(null, "promoted-by-hand", reason));
      return true;
    }
    if (effectiveProgress.promoting() != null || isPrimaryResponding(observed)) {
      String rollbackReason = supervised.rollbackReason(claim);
      supervised.switchOver(
          claim, open, switchover -> switchover.resume(effectiveProgress, rollbackReason));
      return true;
    }
    PrimaryEvidence primaryEvidence = primaryEvidence(claim, effectiveProgress, observed);
    if (primaryEvidence == PrimaryEvidence.DEAD && !rolledBack) {
      supervised.execute(
          withFailureProof(claim, observed),
          open,
          failover -> failover.continuing(claim).resume(effectiveProgress));
      return true;
    }
    if (primaryEvidence == PrimaryEvidence.DEAD || primaryEvidence == PrimaryEvidence.UNPROVED) {
      String reason =
          "the primary failed during the switchover: " + observed.diagnosis().evidence();
      supervised.execute(
          claim,
          open,
          failover -> failover.yieldToExternalPromotion(effectiveProgress, "proof-lost", reason));
      return true;
    }
    return retryLater(claim);
  }

  /**
   * Returns whether the switchover was rolled back despite a promotion intent. The control database
   * may have committed the intent without responding, which makes {@link Switchover} roll back.
   * Only fresh probes count. An unavailable target was not promoted if the primary accepts writes
   * again.
   */
  private boolean wasRolledBack(FailoverClaim claim, FailoverProgress progress)
      throws InterruptedException {
    long now = supervisorContext.nanoTime();
    Cluster cluster = claim.topology().cluster();
    List<Node> primaryAndTarget =
        cluster.nodes().stream()
            .filter(node ->
                node.id().equals(progress.promoting())
                    || node.id().equals(claim.topology().oldPrimary()))
            .toList();
    supervisorContext.monitors().probeNow(cluster.id(), primaryAndTarget, PROBE_TIMEOUT);
    List<NodeObservations> freshNodes =
        supervised.observed().stream()
            .flatMap(observed -> observed.observations().nodes().stream())
            .filter(node -> node.respondedSince(now))
            .toList();
    boolean anyNodeWritable = freshNodes.stream().anyMatch(NodeObservations::acceptsWrites);
    return freshNodes.stream()
        .filter(node -> node.node().id().equals(progress.promoting()))
        .findFirst()
        .map(target ->
            target.current().stream()
                .anyMatch(state -> state.inRecovery() && (state.hasUpstream() || anyNodeWritable)))
        .orElse(anyNodeWritable);
  }

  /** Returns whether the primary responds, even if it is quiesced or a second primary exists. */
  private static boolean isPrimaryResponding(ClusterObserved observed) {
    return switch (observed.diagnosis().kind()) {
      case HEALTHY,
          DEGRADED,
          COMMITS_STALLED,
          WRITES_STALLED,
          NO_PRIMARY,
          FOLLOWING,
          TWO_PRIMARIES ->
          true;
      case PRIMARY_SUSPECTED, PRIMARY_UNREACHABLE, PRIMARY_REJECTING, PRIMARY_DEAD, UNKNOWN ->
          false;
    };
  }

  private PrimaryEvidence primaryEvidence(
      FailoverClaim claim, FailoverProgress progress, ClusterObserved observed) {
    PrimaryEvidence respondingEvidence =
        claim.topology().isOverridden(NOT_PROVED_RULE)
            ? PrimaryEvidence.DEAD
            : PrimaryEvidence.ALIVE;
    return switch (observed.diagnosis().kind()) {
      case HEALTHY, DEGRADED, COMMITS_STALLED, TWO_PRIMARIES -> PrimaryEvidence.ALIVE;
      case PRIMARY_REJECTING, PRIMARY_UNREACHABLE, NO_PRIMARY, FOLLOWING -> respondingEvidence;
      case WRITES_STALLED ->
          policy(observed).onWritesStalled() == FailureResponse.FAIL_OVER
                  && !observed.observations().primaryOutOfSpace()
              ? PrimaryEvidence.DEAD
              : respondingEvidence;
      case PRIMARY_DEAD ->
          advisor.hasRequiredVotes(observed)
              ? PrimaryEvidence.DEAD
              : evidenceWithoutProof(claim, progress, observed);
      case PRIMARY_SUSPECTED -> evidenceWithoutProof(claim, progress, observed);
      case UNKNOWN -> PrimaryEvidence.OPEN;
    };
  }

  private static Policy policy(ClusterObserved observed) {
    return observed.observations().cluster().policy();
  }

  private PrimaryEvidence evidenceWithoutProof(
      FailoverClaim claim, FailoverProgress progress, ClusterObserved observed) {
    long now = supervisorContext.nanoTime();
    Attempt currentAttempt = attempt;
    if (currentAttempt == null || !currentAttempt.failover().equals(claim.id())) {
      currentAttempt = new Attempt(claim.id(), now);
      attempt = currentAttempt;
    }
    Duration waitLimit = policy(observed).silenceLimit().plus(WITNESS_TIMEOUT);
    boolean waitedLongEnough =
        now - currentAttempt.sinceNanos() >= waitLimit.toNanos() && !progress.upstreams().isEmpty();
    return waitedLongEnough
            || DecisionFacts.allWitnessesDetached(
                observed.observations(), observed.diagnosis(), now)
        ? PrimaryEvidence.UNPROVED
        : PrimaryEvidence.OPEN;
  }
}
