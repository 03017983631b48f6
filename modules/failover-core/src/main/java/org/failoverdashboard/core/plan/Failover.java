package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.domain.CandidateSelector;
import org.failoverdashboard.core.plan.FailoverState.Trigger;
import org.failoverdashboard.core.readiness.OwnershipChecks;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Executes or resumes one failover: detaches the standbys, waits for their replay, promotes the
 * best one, verifies a write, publishes it and repoints the others. The former primary is fenced in
 * parallel. {@link FailoverState} defines the sequence.
 *
 * <p>Invariants: each change to a server follows an intent that was just recorded under the lease.
 * Only a standby that was detached and read after the claim is promoted. A second node is promoted
 * in the same term only if the first is dead. After an intent to promote, a rollback requires
 * evidence that the promotion did not and will not happen.
 */
public final class Failover {
  /** The rule ID for a failover that ends because another tool manages the cluster. */
  public static final String MANAGED_ELSEWHERE_RULE = OwnershipChecks.MANAGED_ELSEWHERE.id();

  /** The rule ID for a failover that ends because the former primary has returned. */
  public static final String PRIMARY_BACK_RULE = "primary-back";

  private final FailoverClaim claim;
  private final NodeOperations nodeOperations;
  private final FailoverLog failoverLog;
  private final ParallelExecutor executor;
  private final FailoverListener listener;
  private final FailoverAdvisor advisor;
  private final StepTimeouts timeouts;
  private final StepAuthorizer stepAuthorizer;
  private final FormerPrimaryFencer formerPrimaryFencer;
  private final FirstWriteCheck firstWriteCheck;
  private final FailoverStandbys standbys;
  private final FailoverHooks hooks;
  private final Time time;

  private FailoverState state = FailoverState.CLAIMED;
  private boolean primaryMayHaveRun;

  public Failover(
      FailoverClaim claim,
      NodeOperations nodeOperations,
      FailoverLog failoverLog,
      ParallelExecutor parallelExecutor,
      FailoverListener listener,
      FailoverAdvisor failoverAdvisor,
      Time time,
      StepTimeouts stepTimeouts) {
    this.claim = claim;
    this.nodeOperations = nodeOperations;
    this.failoverLog = failoverLog;
    this.executor = parallelExecutor;
    this.listener = listener;
    this.advisor = failoverAdvisor;
    this.timeouts = stepTimeouts;
    this.time = time;
    this.primaryMayHaveRun = claim.topology().mayLive();
    this.stepAuthorizer =
        new StepAuthorizer(claim, failoverLog, listener, time, stepTimeouts.intent());
    this.formerPrimaryFencer =
        new FormerPrimaryFencer(
            claim.topology(), nodeOperations, parallelExecutor, stepAuthorizer, time);
    this.firstWriteCheck =
        new FirstWriteCheck(
            claim,
            nodeOperations,
            failoverLog,
            stepAuthorizer,
            listener,
            failoverAdvisor,
            stepTimeouts);
    this.hooks = new FailoverHooks(claim, failoverAdvisor, stepAuthorizer, formerPrimaryFencer);
    this.standbys =
        new FailoverStandbys(
            hooks.claimForSelection(),
            nodeOperations,
            failoverLog,
            parallelExecutor,
            stepAuthorizer,
            listener,
            stepTimeouts);
  }

  /**
   * Starts a newly claimed failover, unless another failover manager has appeared on the standbys.
   */
  public FailoverResult begin(UpstreamQueries upstreams) throws InterruptedException {
    standbys.usePrefetched(upstreams);
    Optional<String> reason =
        UpstreamQueries.managedElsewhere(topology(), upstreams.prompt().await());
    return reason.isEmpty()
        ? resume(FailoverProgress.NONE)
        : abandonWithoutRollback(null, MANAGED_ELSEWHERE_RULE, reason.get());
  }

  /**
   * Notes that the former primary may have run after the original claim, even if it is dead now.
   */
  public Failover continuing(FailoverClaim original) {
    primaryMayHaveRun |= original.topology().mayLive();
    return this;
  }

  /** Loads the progress of a previous attempt. */
  void loadProgress(FailoverProgress progress) {
    standbys.resumeFrom(progress);
    if (progress.fencing()) {
      formerPrimaryFencer.markPossiblyFenced();
    }
  }

  /** Resumes from the recorded progress. */
  public FailoverResult resume(FailoverProgress progress) throws InterruptedException {
    return resume(progress, true);
  }

  /**
   * Resumes without current proof that the primary is dead, because detached standbys cannot act as
   * witnesses. Promotes only if the detach itself stops the primary's commits, and rolls back
   * otherwise.
   */
  public FailoverResult resumeWithoutProof(FailoverProgress progress) throws InterruptedException {
    return resume(progress, false);
  }

  private FailoverResult resume(FailoverProgress progress, boolean provenDead)
      throws InterruptedException {
    loadProgress(progress);
    try {
      Optional<Node> promotingNode =
          progress.promotingNode().flatMap(id -> topology().cluster().node(id));
      return promotingNode.isPresent()
          ? finishPromotionOf(promotingNode.get(), progress.assessment())
          : promoteBestCandidate(provenDead);
    } catch (FailoverLogException logFailure) {
      return new FailoverResult.Suspended(logFailure.reason());
    } finally {
      formerPrimaryFencer.cancel();
    }
  }

  /** Rolls back a previous attempt that promoted no node. */
  public FailoverResult abort(FailoverProgress progress, String rule, String reason)
      throws InterruptedException {
    loadProgress(progress);
    try {
      return abandon(rule, reason);
    } catch (FailoverLogException logFailure) {
      return new FailoverResult.Suspended(logFailure.reason());
    }
  }

  /**
   * Abandons a previous attempt because a node was promoted externally. The former primary stays
   * fenced. Unavailable standbys are repointed later.
   */
  public FailoverResult yieldToExternalPromotion(
      FailoverProgress progress, String rule, String reason) throws InterruptedException {
    loadProgress(progress);
    try {
      reattachStandbys();
      return recordAbandoned(rule, reason);
    } catch (FailoverLogException logFailure) {
      return new FailoverResult.Suspended(logFailure.reason());
    }
  }

  /**
   * Keeps the candidate of a previous attempt a standby, because the former primary accepts writes
   * again. A standby with a pending promotion does not stream (PostgreSQL's xlogrecovery.c, {@code
   * WaitForWALToBecomeAvailable}), so it stays fenced until it streams.
   */
  public FailoverResult cancelPromotion(FailoverProgress progress, Node candidate)
      throws InterruptedException {
    loadProgress(progress);
    try {
      if (fenceCandidate(candidate)) {
        reattachStandbys();
      }
      return new FailoverResult.Suspended(
          candidate.name()
              + " may still have a pending promotion until it streams again. If it does"
              + " not stream soon, check its log, and rebuild it if the required WAL is"
              + " gone");
    } catch (FailoverLogException logFailure) {
      return new FailoverResult.Suspended(logFailure.reason());
    }
  }

  /** Unfences a former candidate that streams again, then rolls back. */
  public FailoverResult abort(
      FailoverProgress progress, Node heldBackNode, String rule, String reason)
      throws InterruptedException {
    try {
      unfence(heldBackNode);
    } catch (NodeOperationException failure) {
      return new FailoverResult.Suspended(failure.reason());
    }
    return abort(progress, rule, reason);
  }

  /**
   * Abandons the failover without a rollback, because another manager has taken over.
   *
   * @param detachedNode a candidate with a possibly pending promotion, which is fenced first; null
   *     if there is none
   */
  public FailoverResult abandonWithoutRollback(
      @Nullable Node detachedNode, String rule, String reason) throws InterruptedException {
    try {
      if (detachedNode != null && !fenceCandidate(detachedNode)) {
        return new FailoverResult.Suspended(
            detachedNode.name() + " was selected for promotion and may have been promoted");
      }
      return recordAbandoned(rule, reason);
    } catch (FailoverLogException logFailure) {
      return new FailoverResult.Suspended(logFailure.reason());
    }
  }

  private FailoverResult promoteBestCandidate(boolean provenDead)
      throws FailoverLogException, InterruptedException {
    if (!hooks.defersSqlFence()) {
      formerPrimaryFencer.tryToFence();
    }
    standbys.detachAll(prepareDetach());
    long detachedNanos = time.nanoTime();
    Map<Node, NodeOperations.Upstream> lateUpstreams = standbys.awaitLateUpstreams();
    Optional<String> managedElsewhere = UpstreamQueries.managedElsewhere(topology(), lateUpstreams);
    if (managedElsewhere.isPresent()) {
      return abandon(MANAGED_ELSEWHERE_RULE, managedElsewhere.get());
    }
    if (!lateUpstreams.isEmpty()) {
      standbys.startDetach(standbys.recordDetachIntent(lateUpstreams)).await();
    }
    boolean primaryStopped = provenDead && !topology().mayLive();
    CandidateSelector.Choice selected = standbys.selectCandidate(primaryStopped);
    // If the primary has stopped, the selection may have paused further standbys.
    if (primaryStopped || !lateUpstreams.isEmpty()) {
      detachedNanos = time.nanoTime();
    }
    CandidateSelector.Choice first = approve(selected, provenDead);
    CandidateSelector.Choice choice = first;
    if (first instanceof CandidateSelector.Choice.Promote promote) {
      // The former primary is fenced first, because it could accept writes throughout a long
      // replay.
      formerPrimaryFencer.tryToFence();
      reportFencing(promote.loss());
      choice =
          new ReplayWait(standbys, listener, time).await(() -> guardReplayWait(promote.loss()));
    }
    if (choice instanceof CandidateSelector.Choice.Promote promote) {
      // A position that became final only during the replay wait may have renewed the lease.
      boolean finalFromStart =
          first instanceof CandidateSelector.Choice.Promote(Node _, DataLoss.Bounded _);
      awaitGateLease(promote.loss(), finalFromStart ? detachedNanos : time.nanoTime());
    }
    return switch (choice.equals(first) ? choice : approve(choice, provenDead)) {
      case CandidateSelector.Choice.Promote promote -> finish(promote.node(), promote.loss());
      case CandidateSelector.Choice.Refuse refuse when standbys.noneExcluded() ->
          abandon(refuse.rule(), refuse.reason());
      case CandidateSelector.Choice.Refuse refuse ->
          new FailoverResult.Suspended(
              refuse.reason()
                  + "; the promoted node is unavailable: restart it, or adopt another"
                  + " node as the primary");
    };
  }

  /**
   * Waits until no lease gate can confirm a new commit of the former primary. Each attempt waits
   * again, because it cannot know for how long the standbys have been detached.
   *
   * @param detachedNanos when no distant standby received WAL any more
   */
  private void awaitGateLease(DataLoss loss, long detachedNanos) throws InterruptedException {
    Duration remaining = timeouts.gateLease().minusNanos(time.nanoTime() - detachedNanos);
    if (loss.isAtRisk() && topology().waited().gatedList().isPresent() && remaining.isPositive()) {
      time.sleep(remaining);
    }
  }

  /** Records the intent to detach the reachable standbys, and returns them. */
  Collection<Node> prepareDetach() throws FailoverLogException, InterruptedException {
    state = state.nextState(Trigger.DETACH);
    return standbys.recordDetachIntent();
  }

  /** Applies the guards and hooks to a choice. */
  private CandidateSelector.Choice approve(CandidateSelector.Choice choice, boolean provenDead)
      throws FailoverLogException, InterruptedException {
    if (!(choice instanceof CandidateSelector.Choice.Promote(Node candidate, DataLoss loss))) {
      return choice;
    }
    if (!provenDead && loss.splitBrainRisk().isPresent()) {
      return refusal(
          "proof-lost",
          "there is no longer proof that the primary is dead; its standbys are"
              + " reattached so that they can check it");
    }
    return hooks
        .approve(candidate, loss, () -> currentVeto(loss))
        .<CandidateSelector.Choice>map(it -> refusal(it.rule(), it.reason()))
        .orElse(choice);
  }

  private Optional<CandidateSelector.Choice.Refuse> guardReplayWait(DataLoss loss)
      throws FailoverLogException {
    if (!isLeader()) {
      throw new FailoverLogException(
          FailoverLogException.Kind.NOT_LEADING, "this instance is no longer the leader");
    }
    hooks.fenceReturnedPrimary();
    return currentVeto(loss).map(veto -> refusal("vetoed", veto.reason()));
  }

  private Optional<GuardVeto> currentVeto(DataLoss loss) {
    return advisor.currentVeto(topology(), loss).filter(_ -> standbys.noneExcluded());
  }

  private static CandidateSelector.Choice.Refuse refusal(String rule, String reason) {
    return new CandidateSelector.Choice.Refuse(rule, reason, List.of());
  }

  private void reportFencing(DataLoss loss) {
    if (hooks.hasFenced()) {
      listener.fenced(topology().oldPrimaryName() + " was fenced by the fence command");
      return;
    }
    List<String> exemptions = topology().waited().asynchronousExemptions();
    if (loss instanceof DataLoss.Bounded) {
      listener.fenced("its distant standbys are detached, so its lease ends before the promotion");
      return;
    }
    if (!loss.isAtRisk() && exemptions.isEmpty()) {
      listener.fenced("its synchronous standbys are detached, so no standby confirms its commits");
      return;
    }
    String fenceCaveat =
        loss instanceof DataLoss.AtRisk risk && !formerPrimaryFencer.isFenced()
            ? risk.why()
            : "these do not wait for a standby: " + String.join(", ", exemptions);
    formerPrimaryFencer
        .fencingEvidence()
        .ifPresentOrElse(listener::fenced, () -> listener.notFenced(fenceCaveat));
  }

  /** Completes a recorded promotion. No other node may be promoted unless this one fails. */
  private FailoverResult finishPromotionOf(Node candidate, PromotionAssessment assessment)
      throws FailoverLogException, InterruptedException {
    formerPrimaryFencer.tryToFence();
    return finish(candidate, assessment);
  }

  /**
   * Records the intent to promote, and completes the failover. This attempt cannot roll back
   * afterwards.
   */
  FailoverResult finish(Node candidate, DataLoss loss)
      throws FailoverLogException, InterruptedException {
    StandbyPosition position = Objects.requireNonNull(standbys.position(candidate));
    return finish(candidate, new PromotionAssessment(position.lastRecord(), loss));
  }

  private FailoverResult finish(Node candidate, PromotionAssessment assessment)
      throws FailoverLogException, InterruptedException {
    List<Node> followers = standbys.followersOf(candidate);
    state = state.nextState(Trigger.RECORD_PROMOTION);
    stepAuthorizer.recordPromotionIntent(candidate, followers, assessment);
    state = state.nextState(Trigger.PROMOTE);
    keepFencing();
    ParallelExecutor.Pending<Node> pendingRepoints =
        executor.begin(followers, node -> repointFollower(node, candidate));
    try {
      NodeOperations.Promoted promoted = promote(candidate, assessment);
      DataLoss loss = assessment.lossAt(promoted.position());
      listener.promoted(candidate, promoted, loss, isUnverified(loss, promoted));
      firstWriteCheck.verify(
          candidate, followers.stream().filter(standbys::canFollowSoon).toList());
      advisor.onWritable(candidate);
      publishPrimary(candidate, loss != null && loss.isExcluded());
      hooks.afterPromotion(candidate);
      awaitFollowers(candidate, pendingRepoints, followers);
    } catch (PromotionTimeoutException timeout) {
      pendingRepoints.cancel();
      return isOldPrimaryBack() && standbys.noneExcluded() && fenceCandidate(candidate)
          ? unfenceFormerPrimary(timeout.reason())
          : new FailoverResult.Suspended(timeout.reason());
    } catch (NodeOperationException failure) {
      pendingRepoints.cancel();
      // A managed list differs on each node. The former primary's list therefore does not show
      // which standbys hold the commits that the promoted node may have acknowledged.
      boolean sameQuorum = !ManagedStandbyNames.isManaged(topology().waited().standbyNames());
      return sameQuorum && advisor.isProvenDead(candidate)
          ? promoteNextCandidate(candidate)
          : new FailoverResult.Suspended(
              "%s; %s may have been promoted. If it is down, restart it, or keep it stopped, promote another node manually and adopt that node. Before that, check the node for an unproven timeline (docs/operations/troubleshooting.md)"
                  .formatted(failure.reason(), candidate.name()));
    } finally {
      // No repoint task may outlive this attempt: the supervisor may resume the failover at once.
      pendingRepoints.cancel();
    }
    failoverLog.completed(claim);
    state = state.nextState(Trigger.COMPLETE);
    return new FailoverResult.Completed(candidate);
  }

  /**
   * A commit succeeds without a standby if its client cancels the wait, as a query timeout does
   * (PostgreSQL's syncrep.c, {@code SyncRepWaitForLSN}). The quorum is therefore proof only for a
   * primary that was seen to stop, stayed down, and had replicated all WAL of its last probe. A
   * fence comes too late for the commits before it.
   */
  private boolean isUnverified(@Nullable DataLoss loss, NodeOperations.Promoted promoted) {
    return loss instanceof DataLoss.Unwaited
        && loss.isExcluded()
        && (primaryMayHaveRun
            || formerPrimaryFencer.isFenced()
            || topology().position().compareTo(promoted.position()) > 0);
  }

  /** Waits for as long as replay advances, which it does after an apply delay or a restart. */
  private NodeOperations.Promoted promote(Node candidate, PromotionAssessment assessment)
      throws NodeOperationException, InterruptedException {
    ReplayMeter meter = new ReplayMeter(listener, time);
    while (true) {
      try {
        return standbys.promote(candidate, assessment.requiredPosition());
      } catch (ReplayPendingException progress) {
        meter.report(candidate, progress.remainingBytes());
        standbys.onCandidateProgress();
        keepFencing();
      }
    }
  }

  /** The former primary may restart before a slow promotion ends. */
  private void keepFencing() {
    if (formerPrimaryFencer.wasAttempted()) {
      formerPrimaryFencer.retryFor(timeouts.promote().plus(timeouts.prove()));
    }
  }

  /** Whether the former primary returned during or before this attempt. */
  private boolean isOldPrimaryBack() {
    boolean primaryWasDead = topology().request() == null && !topology().mayLive();
    return formerPrimaryFencer.wasFencedAfterReturn()
        || (primaryWasDead && formerPrimaryFencer.isFenced());
  }

  /**
   * Unfences the returned primary, because the candidate may be stuck indefinitely. The next
   * attempt calls {@link #cancelPromotion}.
   */
  private FailoverResult unfenceFormerPrimary(String timeoutReason)
      throws FailoverLogException, InterruptedException {
    formerPrimaryFencer.cancel();
    List<Node> fencedNodes = formerPrimaryFencer.nodesToUnfence();
    stepAuthorizer.recordIntent(Map.of(FailoverStep.UNFENCE, fencedNodes));
    executor.begin(fencedNodes, this::unfence).await();
    return new FailoverResult.Suspended(
        timeoutReason
            + "; "
            + topology().oldPrimaryName()
            + " has returned and remains the primary");
  }

  /** Fences the node, and returns whether the fence took effect before it left recovery. */
  private boolean fenceCandidate(Node stuckCandidate)
      throws FailoverLogException, InterruptedException {
    stepAuthorizer.recordIntent(Map.of(FailoverStep.FENCE, List.of(stuckCandidate)));
    try {
      return stepAuthorizer.runStep(
          FailoverStep.FENCE, stuckCandidate, () -> nodeOperations.fenceInRecovery(stuckCandidate));
    } catch (NodeOperationException failure) {
      return false;
    }
  }

  private FailoverResult promoteNextCandidate(Node deadCandidate)
      throws FailoverLogException, InterruptedException {
    standbys.exclude(deadCandidate);
    return promoteBestCandidate(true);
  }

  private void publishPrimary(Node candidate, boolean lossless) throws FailoverLogException {
    listener.intended(FailoverStep.PUBLISH, List.of(candidate));
    failoverLog.publish(claim, candidate, lossless);
    state = state.nextState(Trigger.PUBLISH);
    listener.published(candidate);
  }

  private void awaitFollowers(
      Node candidate, ParallelExecutor.Pending<Node> pendingRepoints, List<Node> followers)
      throws FailoverLogException, InterruptedException {
    formerPrimaryFencer.retryFor(timeouts.follow());
    Collection<Node> streamingNodes = pendingRepoints.await().keySet();
    formerPrimaryFencer.cancel();
    formerPrimaryFencer.fencingEvidence().ifPresent(listener::fenced);
    List<Node> missingNodes = new ArrayList<>(followers);
    missingNodes.removeAll(streamingNodes);
    if (firstWriteCheck.verifyAgain(candidate, streamingNodes)) {
      listener.streamingAgain(streamingNodes, missingNodes);
    }
  }

  private Node repointFollower(Node node, Node primary)
      throws NodeOperationException, InterruptedException {
    standbys.repoint(node, primary);
    advisor.onStreaming(node, primary);
    return node;
  }

  /**
   * A switchover stays open, so that its quiesced primary is released when it returns. It ends if
   * it would block an approval.
   */
  private FailoverResult abandon(String rule, String reason)
      throws FailoverLogException, InterruptedException {
    if (claim.target() == null) {
      return rollBack(rule, reason);
    }
    if (!rule.equals(ProposedFailover.RULE)) {
      return new FailoverResult.Suspended(reason);
    }
    reattachStandbys();
    return recordAbandoned(rule, reason);
  }

  /**
   * Reattaches the standbys, unfences the former primary and ends the failover. If the primary is
   * back, unavailable standbys are left to be repointed later.
   */
  FailoverResult rollBack(String rule, String reason)
      throws FailoverLogException, InterruptedException {
    return rollBack(rule, reason, !rule.equals(PRIMARY_BACK_RULE));
  }

  FailoverResult rollBack(String rule, String reason, boolean needsAllStandbys)
      throws FailoverLogException, InterruptedException {
    state = state.nextState(Trigger.ROLL_BACK);
    formerPrimaryFencer.cancel();
    List<Node> detachedNodes = standbys.possiblyDetached();
    List<Node> fencedNodes = formerPrimaryFencer.nodesToUnfence();
    stepAuthorizer.recordIntent(
        Map.of(FailoverStep.RESTORE, detachedNodes, FailoverStep.UNFENCE, fencedNodes));
    int restoredCount = standbys.restore(detachedNodes);
    int unfencedCount = executor.begin(fencedNodes, this::unfence).await().size();
    if (restoredCount < standbys.possiblyDetached().size() && needsAllStandbys) {
      return new FailoverResult.Suspended(
          reason
              + "; not every standby could be reattached"
              + standbys.describeErrors(FailoverStep.RESTORE));
    }
    if (unfencedCount < fencedNodes.size()) {
      return new FailoverResult.Suspended(
          reason + "; the former primary may be fenced and could not be unfenced");
    }
    return recordAbandoned(rule, reason);
  }

  /** Reattaches standbys without recording a new intent, while this instance is the leader. */
  void restoreUnrecorded(Collection<Node> detachedNodes) throws InterruptedException {
    executor.begin(detachedNodes, node -> isLeader() ? standbys.restore(node) : node).await();
  }

  private void reattachStandbys() throws FailoverLogException, InterruptedException {
    state = state.nextState(Trigger.ROLL_BACK);
    List<Node> detachedNodes = standbys.possiblyDetached();
    stepAuthorizer.recordIntent(Map.of(FailoverStep.RESTORE, detachedNodes));
    standbys.restore(detachedNodes);
  }

  private FailoverResult recordAbandoned(String rule, String reason)
      throws FailoverLogException, InterruptedException {
    hooks.afterFailure(rule);
    state = state.nextState(Trigger.ABANDON);
    failoverLog.abandoned(claim, reason);
    return new FailoverResult.Abandoned(rule, reason);
  }

  private Node unfence(Node node) throws NodeOperationException, InterruptedException {
    return stepAuthorizer.runStep(
        FailoverStep.UNFENCE,
        node,
        () -> {
          nodeOperations.unfence(node);
          return node;
        });
  }

  FailoverHooks hooks() {
    return hooks;
  }

  ParallelExecutor executor() {
    return executor;
  }

  FailoverState state() {
    return state;
  }

  FailoverStandbys standbys() {
    return standbys;
  }

  /** Whether this instance is the leader. */
  boolean isLeader() {
    return advisor.isLeader();
  }

  StepAuthorizer authorizer() {
    return stepAuthorizer;
  }

  private PreFailoverTopology topology() {
    return claim.topology();
  }
}
