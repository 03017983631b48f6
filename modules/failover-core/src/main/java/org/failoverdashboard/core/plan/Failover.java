package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.domain.CandidateSelector;
import org.failoverdashboard.core.plan.FailoverState.Trigger;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Executes or resumes one failover: detaches the standbys, promotes the best one, verifies a write,
 * publishes it and repoints the others. The former primary is fenced in parallel. {@link
 * FailoverState} defines the sequence.
 *
 * <p>Invariants: each change to a server follows an intent that was just recorded under the lease.
 * Only a standby that was detached and read after the claim is promoted. A second node is promoted
 * in the same term only if the first is dead, or was fenced while in recovery and holds nothing
 * that the second lacks. After an intent to promote, a rollback requires evidence that the
 * promotion did not and will not happen.
 */
public final class Failover {
  /** The rule ID for a failover that ends because another tool manages the cluster. */
  public static final String MANAGED = "managed-elsewhere";

  /** The rule ID for a failover that ends because the former primary has returned. */
  public static final String PRIMARY_BACK = "primary-back";

  /**
   * The promotion timeout while other candidates exist. A promotion normally takes milliseconds.
   */
  private static final Duration FIRST_PROMOTION_TIMEOUT = Duration.ofSeconds(4);

  /**
   * A promotion requests about six files from the archive in sequence. Within this time, starting
   * over with another slow candidate would not be faster.
   */
  private static final Duration ARCHIVE_FETCH_TIMEOUT = Duration.ofSeconds(12);

  private final FailoverClaim claim;
  private final NodeOperations nodeOperations;
  private final FailoverLog failoverLog;
  private final ParallelExecutor executor;
  private final FailoverListener report;
  private final FailoverAdvisor advisor;
  private final StepTimeouts timeouts;
  private final StepAuthorizer stepAuthorizer;
  private final FormerPrimaryFencer formerPrimaryFencer;
  private final FirstWriteCheck firstWriteCheck;
  private final FailoverStandbys standbys;
  private final FailoverHooks hooks;

  private FailoverState state = FailoverState.CLAIMED;
  private Duration waitedForRecovery = Duration.ZERO;

  public Failover(
      FailoverClaim claim,
      NodeOperations nodeOperations,
      FailoverLog failoverLog,
      ParallelExecutor parallelExecutor,
      FailoverListener report,
      FailoverAdvisor failoverAdvisor,
      Time time,
      StepTimeouts stepTimeouts) {
    this.claim = claim;
    this.nodeOperations = nodeOperations;
    this.failoverLog = failoverLog;
    this.executor = parallelExecutor;
    this.report = report;
    this.advisor = failoverAdvisor;
    this.timeouts = stepTimeouts;
    this.stepAuthorizer =
        new StepAuthorizer(claim, failoverLog, report, time, stepTimeouts.intent());
    this.formerPrimaryFencer =
        new FormerPrimaryFencer(
            claim.electorate(), nodeOperations, parallelExecutor, stepAuthorizer, time);
    this.firstWriteCheck =
        new FirstWriteCheck(
            claim,
            nodeOperations,
            failoverLog,
            stepAuthorizer,
            report,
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
            report,
            stepTimeouts);
  }

  /** Queries the upstream of each standby. This changes nothing and needs no claim. */
  public static ParallelExecutor.Pending<NodeOperations.Upstream> prefetchUpstreams(
      PreFailoverTopology preFailoverTopology,
      NodeOperations nodeOperations,
      ParallelExecutor parallelExecutor) {
    return parallelExecutor.begin(
        FailoverStandbys.detachable(preFailoverTopology).toList(), nodeOperations::upstream);
  }

  /**
   * Starts a newly claimed failover, unless another failover manager has appeared on the standbys.
   *
   * @param upstreams queried while the claim was recorded
   */
  public FailoverResult begin(ParallelExecutor.Pending<NodeOperations.Upstream> upstreams)
      throws InterruptedException {
    standbys.usePrefetched(upstreams);
    String manager =
        upstreams.await().values().stream()
            .filter(upstream -> topology().matchesSystemIdentifier(upstream.database()))
            .map(NodeOperations.Upstream::manager)
            .filter(name -> !name.isEmpty())
            .findFirst()
            .orElse(null);
    return manager == null
        ? resume(FailoverProgress.NONE)
        : abandonWithoutRollback(
            null, MANAGED, manager + " is running on the standbys and manages failover");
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

  private FailoverResult resume(FailoverProgress progress, boolean proved)
      throws InterruptedException {
    loadProgress(progress);
    try {
      Optional<Node> promoting =
          progress.promotingNode().flatMap(id -> topology().cluster().node(id));
      return promoting.isPresent() ? finishPromotionOf(promoting.get()) : promoteBest(proved);
    } catch (FailoverLogException lost) {
      return new FailoverResult.Suspended(lost.reason());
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
    } catch (FailoverLogException lost) {
      return new FailoverResult.Suspended(lost.reason());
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
    } catch (FailoverLogException lost) {
      return new FailoverResult.Suspended(lost.reason());
    }
  }

  /**
   * Keeps the candidate of a previous attempt a standby, because the former primary accepts writes
   * again. A standby with a pending promotion does not stream (PostgreSQL's xlogrecovery.c, {@code
   * WaitForWALToBecomeAvailable}), so it stays fenced until it streams.
   */
  public FailoverResult cancelPromotion(FailoverProgress progress, Node chosen)
      throws InterruptedException {
    loadProgress(progress);
    try {
      if (fenceCandidate(chosen)) {
        reattachStandbys();
      }
      return new FailoverResult.Suspended(
          chosen.name()
              + " may still have a pending promotion until it streams again. If it does"
              + " not stream soon, check its log, and rebuild it if the required WAL is"
              + " gone");
    } catch (FailoverLogException lost) {
      return new FailoverResult.Suspended(lost.reason());
    }
  }

  /** Unfences a former candidate that streams again, then rolls back. */
  public FailoverResult abort(FailoverProgress progress, Node heldBack, String rule, String reason)
      throws InterruptedException {
    try {
      stepAuthorizer.runStep(FailoverStep.LIFT, heldBack, () -> unfence(heldBack));
    } catch (NodeOperationException failed) {
      return new FailoverResult.Suspended(failed.reason());
    }
    return abort(progress, rule, reason);
  }

  /**
   * Abandons the failover without a rollback, because another manager has taken over.
   *
   * @param cut a candidate with a possibly pending promotion, which is fenced first; null if there
   *     is none
   */
  public FailoverResult abandonWithoutRollback(@Nullable Node cut, String rule, String reason)
      throws InterruptedException {
    try {
      if (cut != null && !fenceCandidate(cut)) {
        return new FailoverResult.Suspended(
            cut.name() + " was selected for promotion and may have been promoted");
      }
      return recordAbandoned(rule, reason);
    } catch (FailoverLogException lost) {
      return new FailoverResult.Suspended(lost.reason());
    }
  }

  private FailoverResult promoteBest(boolean proved)
      throws FailoverLogException, InterruptedException {
    if (!hooks.defersSqlFence()) {
      formerPrimaryFencer.tryToFence();
    }
    detachAll();
    return switch (standbys.selectCandidate(proved && !topology().mayLive())) {
      case CandidateSelector.Choice.Refuse refuse when standbys.noneExcluded() ->
          abandon(refuse.rule(), refuse.reason());
      case CandidateSelector.Choice.Refuse refuse ->
          new FailoverResult.Suspended(
              refuse.reason()
                  + "; the promoted node is unavailable: restart it, or adopt another"
                  + " node as the primary");
      case CandidateSelector.Choice.Promote promote
          when !proved && promote.loss().splitBrainRisk().isPresent() ->
          abandon(
              "proof-lost",
              "there is no longer proof that the primary is dead; its standbys are"
                  + " reattached so that they can check it");
      case CandidateSelector.Choice.Promote promote -> promote(promote.node(), promote.loss());
    };
  }

  private void detachAll() throws FailoverLogException, InterruptedException {
    standbys.detachAll(prepareDetach());
  }

  /** Records the intent to detach the reachable standbys, and returns them. */
  Collection<Node> prepareDetach() throws FailoverLogException, InterruptedException {
    state = state.after(Trigger.DETACH);
    return standbys.recordDetachIntent();
  }

  FailoverResult promote(Node chosen, DataLoss loss)
      throws FailoverLogException, InterruptedException {
    FailoverHooks.Refusal refusal =
        hooks
            .approve(
                chosen,
                loss,
                () -> advisor.currentVeto(topology()).filter(_ -> standbys.noneExcluded()))
            .orElse(null);
    if (refusal != null) {
      return standbys.noneExcluded()
          ? abandon(refusal.rule(), refusal.reason())
          : new FailoverResult.Suspended(refusal.reason());
    }
    formerPrimaryFencer.tryToFence();
    reportFencing(loss);
    return finish(chosen, loss);
  }

  private void reportFencing(DataLoss loss) {
    if (hooks.hasFenced()) {
      report.fenced(topology().oldPrimaryName() + " was fenced by the fence command");
      return;
    }
    List<String> exempt = topology().waited().asynchronousExemptions();
    if (!loss.isAtRisk() && exempt.isEmpty()) {
      report.fenced(
          "its synchronous standbys are detached, so it cannot acknowledge synchronous commits");
      return;
    }
    String unheld =
        loss instanceof DataLoss.AtRisk risk && !formerPrimaryFencer.isFenced()
            ? risk.why()
            : "these do not wait for a standby: " + String.join(", ", exempt);
    formerPrimaryFencer.proof().ifPresentOrElse(report::fenced, () -> report.notFenced(unheld));
  }

  /** Completes a recorded promotion. No other node may be promoted unless this one fails. */
  private FailoverResult finishPromotionOf(Node chosen)
      throws FailoverLogException, InterruptedException {
    formerPrimaryFencer.tryToFence();
    return finish(chosen, null);
  }

  /**
   * Records the intent to promote, and completes the failover. This attempt cannot roll back
   * afterwards.
   *
   * @param loss null if a previous attempt assessed it
   */
  FailoverResult finish(Node chosen, @Nullable DataLoss loss)
      throws FailoverLogException, InterruptedException {
    List<Node> others = standbys.followersOf(chosen);
    Duration limit = others.isEmpty() ? timeouts.promote() : FIRST_PROMOTION_TIMEOUT;
    state = state.after(Trigger.RECORD_PROMOTION);
    stepAuthorizer.recordIntent(
        Map.of(
            FailoverStep.PROMOTE,
            List.of(chosen),
            FailoverStep.REPOINT,
            others,
            FailoverStep.PROVE,
            List.of(chosen)));
    state = state.after(Trigger.PROMOTE);
    if (formerPrimaryFencer.wasAttempted()) {
      // The former primary may restart before a promotion with a long replay ends.
      formerPrimaryFencer.retryFor(limit.plus(timeouts.prove()));
    }
    ParallelExecutor.Pending<Node> following = executor.begin(others, node -> follow(node, chosen));
    try {
      NodeOperations.Promoted promoted = standbys.promote(chosen, limit);
      report.promoted(chosen, promoted, loss);
      firstWriteCheck.verify(chosen, others.stream().filter(standbys::canFollowSoon).toList());
      advisor.onWritable(chosen);
      publish(chosen, loss != null && loss.isExcluded());
      hooks.afterPromotion(chosen);
      awaitFollowers(chosen, following, others);
    } catch (PromotionTimeoutException late) {
      following.cancel();
      waitedForRecovery = waitedForRecovery.plus(limit);
      if (waitedForRecovery.compareTo(timeouts.promote()) < 0) {
        return replaceStuckCandidate(chosen, loss);
      }
      return isOldPrimaryBack() && standbys.noneExcluded() && fenceCandidate(chosen)
          ? unfenceFormerPrimary(late.reason())
          : new FailoverResult.Suspended(late.reason());
    } catch (NodeOperationException failed) {
      following.cancel();
      // A managed list differs on each node. The former primary's list therefore does not show
      // which standbys hold the commits that the promoted node may have acknowledged.
      boolean sameQuorum = !ManagedStandbyNames.isManaged(topology().waited().standbyNames());
      return sameQuorum && advisor.isProvenDead(chosen)
          ? next(chosen)
          : new FailoverResult.Suspended(
              "%s; %s may have been promoted. If it is down, restart it, or keep it stopped, promote another node manually and adopt that node"
                  .formatted(failed.reason(), chosen.name()));
    } finally {
      // No repoint task may outlive this attempt: the supervisor may resume the failover at once.
      following.cancel();
    }
    failoverLog.completed(claim);
    state = state.after(Trigger.COMPLETE);
    return new FailoverResult.Completed(chosen);
  }

  /** Whether the former primary returned during or before this attempt. */
  private boolean isOldPrimaryBack() {
    boolean wasDead = topology().order() == null && !topology().mayLive();
    return formerPrimaryFencer.cameBack() || (wasDead && formerPrimaryFencer.isFenced());
  }

  /**
   * Unfences the returned primary, because the candidate may be stuck indefinitely. The next
   * attempt calls {@link #cancelPromotion}.
   */
  private FailoverResult unfenceFormerPrimary(String late)
      throws FailoverLogException, InterruptedException {
    formerPrimaryFencer.cancel();
    List<Node> fenced = formerPrimaryFencer.toUnfence();
    stepAuthorizer.recordIntent(Map.of(FailoverStep.LIFT, fenced));
    executor
        .begin(fenced, node -> stepAuthorizer.runStep(FailoverStep.LIFT, node, () -> unfence(node)))
        .await();
    return new FailoverResult.Suspended(
        late + "; " + topology().oldPrimaryName() + " has returned and remains the primary");
  }

  /**
   * Replaces a candidate that is stuck in recovery if another standby qualifies, and otherwise
   * waits again. The others may have streamed missing WAL from it in the meantime.
   */
  private FailoverResult replaceStuckCandidate(Node late, @Nullable DataLoss loss)
      throws FailoverLogException, InterruptedException {
    detachAll();
    CandidateSelector.Choice choice = standbys.selectReplacementFor(late);
    if (choice instanceof CandidateSelector.Choice.Promote next
        && mayReplace(next, standbys.position(late))
        && hooks.approve(next.node(), next.loss(), Optional::empty).isEmpty()
        && fenceCandidate(late)) {
      standbys.exclude(late);
      return finish(next.node(), next.loss());
    }
    return finish(late, loss);
  }

  /**
   * A replacement must hold as much WAL, or all acknowledged commits. One that is delayed itself
   * qualifies only after {@link #ARCHIVE_FETCH_TIMEOUT}.
   *
   * @param late the stuck candidate's position; null if unknown, in which case it may have left
   *     recovery
   */
  private boolean mayReplace(
      CandidateSelector.Choice.Promote next, @Nullable StandbyPosition late) {
    StandbyPosition standbyPosition = standbys.position(next.node());
    if (late == null || standbyPosition == null) {
      return false;
    }
    boolean holdsAsMuch =
        standbyPosition.timeline() == late.timeline()
            && standbyPosition.position().compareTo(late.position()) >= 0;
    boolean free =
        standbyPosition.heldUpBy() == null
            || waitedForRecovery.compareTo(ARCHIVE_FETCH_TIMEOUT) >= 0;
    return free && (!next.loss().isAtRisk() || holdsAsMuch);
  }

  /** Fences the node, and returns whether the fence took effect before it left recovery. */
  private boolean fenceCandidate(Node late) throws FailoverLogException, InterruptedException {
    stepAuthorizer.recordIntent(Map.of(FailoverStep.FENCE, List.of(late)));
    try {
      return stepAuthorizer.runStep(
          FailoverStep.FENCE, late, () -> nodeOperations.fenceInRecovery(late));
    } catch (NodeOperationException unknown) {
      return false;
    }
  }

  private FailoverResult next(Node dead) throws FailoverLogException, InterruptedException {
    standbys.exclude(dead);
    return promoteBest(true);
  }

  private void publish(Node chosen, boolean nothingLost) throws FailoverLogException {
    report.intended(FailoverStep.PUBLISH, List.of(chosen));
    failoverLog.publish(claim, chosen, nothingLost);
    state = state.after(Trigger.PUBLISH);
    report.published(chosen);
  }

  private void awaitFollowers(
      Node chosen, ParallelExecutor.Pending<Node> following, List<Node> others)
      throws FailoverLogException, InterruptedException {
    formerPrimaryFencer.retryFor(timeouts.follow());
    Collection<Node> streaming = following.await().keySet();
    formerPrimaryFencer.cancel();
    formerPrimaryFencer.proof().ifPresent(report::fenced);
    List<Node> missing = new ArrayList<>(others);
    missing.removeAll(streaming);
    if (firstWriteCheck.verifyAgain(chosen, streaming)) {
      report.streamingAgain(streaming, missing);
    }
  }

  private Node follow(Node node, Node primary) throws NodeOperationException, InterruptedException {
    standbys.repoint(node, primary);
    advisor.onStreaming(node, primary);
    return node;
  }

  /** A switchover stays open, so that its quiesced primary is released when it returns. */
  private FailoverResult abandon(String rule, String reason)
      throws FailoverLogException, InterruptedException {
    return claim.target() == null ? rollBack(rule, reason) : new FailoverResult.Suspended(reason);
  }

  /**
   * Reattaches the standbys, unfences the former primary and ends the failover. If the primary is
   * back, unavailable standbys are left to be repointed later.
   */
  FailoverResult rollBack(String rule, String reason)
      throws FailoverLogException, InterruptedException {
    state = state.after(Trigger.ROLL_BACK);
    formerPrimaryFencer.cancel();
    List<Node> cut = standbys.possiblyDetached();
    List<Node> fenced = formerPrimaryFencer.toUnfence();
    stepAuthorizer.recordIntent(Map.of(FailoverStep.RESTORE, cut, FailoverStep.LIFT, fenced));
    int restored = standbys.restore(cut);
    int lifted =
        executor
            .begin(
                fenced,
                node -> stepAuthorizer.runStep(FailoverStep.LIFT, node, () -> unfence(node)))
            .await()
            .size();
    if (restored < standbys.possiblyDetached().size() && !rule.equals(PRIMARY_BACK)) {
      return new FailoverResult.Suspended(
          reason
              + "; not every standby could be reattached"
              + standbys.errors(FailoverStep.RESTORE));
    }
    if (lifted < fenced.size()) {
      return new FailoverResult.Suspended(
          reason + "; the former primary may be fenced and could not be unfenced");
    }
    return recordAbandoned(rule, reason);
  }

  /** Reattaches standbys without recording a new intent, while this instance is the leader. */
  void restoreUnrecorded(Collection<Node> cut) throws InterruptedException {
    executor.begin(cut, node -> isLeader() ? standbys.restore(node) : node).await();
  }

  private void reattachStandbys() throws FailoverLogException, InterruptedException {
    state = state.after(Trigger.ROLL_BACK);
    List<Node> detached = standbys.possiblyDetached();
    stepAuthorizer.recordIntent(Map.of(FailoverStep.RESTORE, detached));
    standbys.restore(detached);
  }

  private FailoverResult recordAbandoned(String rule, String reason)
      throws FailoverLogException, InterruptedException {
    hooks.afterFailure(rule);
    state = state.after(Trigger.ABANDON);
    failoverLog.abandoned(claim, reason);
    return new FailoverResult.Abandoned(rule, reason);
  }

  private Node unfence(Node node) throws NodeOperationException {
    nodeOperations.unfence(node);
    return node;
  }

  FailoverHooks hooks() {
    return hooks;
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
    return claim.electorate();
  }
}
