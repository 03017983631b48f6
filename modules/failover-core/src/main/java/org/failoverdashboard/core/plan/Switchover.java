package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.slots.LogicalSlotRules;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Executes one switchover: quiesces the primary, waits for the target to catch up, and promotes it.
 * Queries and records come first where possible, to shorten the write outage.
 *
 * <p>The invariants of {@link Failover} apply. The target must hold all WAL up to a position read
 * after the primary was quiesced, and no follower may hold more. A failure before the intent to
 * promote rolls everything back. The primary is never released after that intent, so two nodes
 * never accept writes.
 */
public final class Switchover {
  private static final Duration QUIESCE_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);

  /** Longer than a fetch from the WAL archive may take (docs/concepts/failover.md). */
  private static final Duration BLOCKED_REPLAY_TIMEOUT = Duration.ofSeconds(3);

  /**
   * How often the control database is checked during a wait. An outage must be detected while this
   * instance can still release the primary ({@link FailoverLog#WRITE_TIMEOUT}).
   */
  private static final Duration INTENT_RENEWAL_INTERVAL = Duration.ofMillis(500);

  private final FailoverClaim claim;
  private final Node primary;
  private final Node target;
  private final NodeOperations nodeOperations;
  private final SwitchoverListener listener;
  private final Failover failover;
  private final Time time;
  private SlotHandover slots = SlotHandover.NONE;
  private PrimaryShutdown shutdown = PrimaryShutdown.NONE;
  private Runnable resumeClients = () -> {};
  private boolean quiescing;
  private boolean primaryReleased;

  /**
   * @param failover executes the shared steps under the same claim
   * @param target a standby of the claim's cluster
   */
  public Switchover(
      FailoverClaim claim,
      Node target,
      NodeOperations nodeOperations,
      SwitchoverListener listener,
      Failover failover,
      Time time) {
    this.claim = claim;
    this.primary = topology().cluster().node(topology().oldPrimary()).orElseThrow();
    this.target = target;
    this.nodeOperations = nodeOperations;
    this.listener = listener;
    this.failover = failover;
    this.time = time;
  }

  /**
   * Runs the switchover together with a handover of logical slots.
   *
   * @param resumeClients runs after a rollback, so that clients do not wait for the failure hook
   */
  public FailoverResult begin(SlotHandover slots, PrimaryShutdown shutdown, Runnable resumeClients)
      throws InterruptedException {
    this.slots = slots;
    this.shutdown = shutdown;
    this.resumeClients = resumeClients;
    FailoverResult result = begin();
    if (result instanceof FailoverResult.Completed completed
        && completed.primary().id().equals(target.id())) {
      slots.complete();
    }
    return result;
  }

  /** Runs the switchover, and rolls it back on failure. */
  public FailoverResult begin() throws InterruptedException {
    List<Node> standbys = List.of();
    try {
      standbys = List.copyOf(failover.prepareDetach());
      // The hook runs while the primary still accepts writes, so it does not extend the outage.
      FailoverHooks.Refusal veto =
          standbys.contains(target) ? failover.hooks().beforePromotion(target).orElse(null) : null;
      if (veto != null) {
        return rollBack(veto.rule(), veto.reason());
      }
      failover
          .authorizer()
          .recordIntent(
              Map.of(FailoverStep.QUIESCE, List.of(primary)),
              Map.of(FailoverStep.RELEASE, List.of(primary), FailoverStep.RESTORE, standbys));
      quiescing = true;
      return quiesceAndPromote(standbys);
    } catch (FailoverLogException logFailure) {
      return quiescing && !failover.state().isPromotionRecorded()
          ? releasePrimaryUnrecorded(standbys, logFailure.reason())
          : new FailoverResult.Suspended(logFailure.reason());
    }
  }

  /**
   * Completes an interrupted switchover if its promotion was recorded, and otherwise rolls it back,
   * because the request is outdated.
   *
   * @param rollbackReason the reason for a rollback in progress; otherwise null
   */
  public FailoverResult resume(FailoverProgress progress, @Nullable String rollbackReason)
      throws InterruptedException {
    if (progress.promoting() != null) {
      return failover.resume(progress);
    }
    failover.loadProgress(progress);
    try {
      return rollBack(
          "interrupted",
          Objects.requireNonNullElse(
              rollbackReason, "the leader instance became unavailable during the switchover"));
    } catch (FailoverLogException logFailure) {
      return new FailoverResult.Suspended(logFailure.reason());
    }
  }

  /**
   * Releases the primary while the control database is unavailable. If the promotion may have been
   * recorded, the target is reattached first, so that {@link NodeOperations#promote} refuses it.
   */
  private FailoverResult releasePrimaryUnrecorded(List<Node> standbys, String reason)
      throws InterruptedException {
    FailoverResult suspendedResult = new FailoverResult.Suspended(reason, reason);
    if (!primaryReleased && !failover.isLeader()) {
      return suspendedResult;
    }
    List<Node> detachedStandbys = new ArrayList<>(standbys);
    try {
      if (failover.state() == FailoverState.RECORDING_PROMOTION) {
        failover.standbys().restore(target);
        detachedStandbys.remove(target);
        if (!failover.isLeader()) {
          // A new leader may have promoted the target while this instance was suspended.
          return suspendedResult;
        }
      }
      if (!primaryReleased) {
        releasePrimaryNow();
      }
      listener.released(primary, reason);
      failover.restoreUnrecorded(detachedStandbys);
      return suspendedResult;
    } catch (NodeOperationException failure) {
      return new FailoverResult.Suspended(reason + "; " + failure.reason(), reason);
    }
  }

  /** Detaches the other standbys in parallel with quiescing the primary. */
  private FailoverResult quiesceAndPromote(Collection<Node> standbys)
      throws FailoverLogException, InterruptedException {
    if (!standbys.contains(target)) {
      return rollBack("target-lost", failover.standbys().notDetachedReason(target));
    }
    List<Node> otherStandbys = standbys.stream().filter(node -> !node.equals(target)).toList();
    ParallelExecutor.Pending<StandbyPosition> pendingDetach =
        failover.standbys().startDetach(otherStandbys);
    Lsn endLsn;
    try {
      endLsn = quiescePrimary();
      listener.quiesced(primary, endLsn);
    } catch (NodeOperationException failure) {
      pendingDetach.await();
      return rollBack("not-quiesced", failure.reason());
    }
    boolean hadConsumers;
    try {
      hadConsumers = slots.stopConsumers();
    } catch (NodeOperationException failure) {
      pendingDetach.await();
      return rollBack(LogicalSlotRules.SLOT_LOSS_RULE, failure.reason());
    }
    Collection<StandbyPosition> detachedPositions = pendingDetach.await().values();
    return otherStandbys.isEmpty() && !hadConsumers
        ? catchUpAndPromote(endLsn)
        : rereadPositionAndPromote(detachedPositions);
  }

  /**
   * A quiesced primary still writes WAL. Its position is read again after the detach, so that no
   * other standby or logical consumer can be ahead of the target.
   */
  private FailoverResult rereadPositionAndPromote(Collection<StandbyPosition> otherPositions)
      throws FailoverLogException, InterruptedException {
    Lsn endLsn;
    try {
      endRemainingSenders(otherPositions);
      endLsn = quiescePrimary();
    } catch (NodeOperationException failure) {
      return rollBack("not-quiesced", failure.reason());
    }
    return catchUpAndPromote(endLsn);
  }

  /** A standby with blocked replay keeps receiving until the primary ends the connection. */
  private void endRemainingSenders(Collection<StandbyPosition> detachedPositions)
      throws InterruptedException {
    List<String> left =
        detachedPositions.stream()
            .filter(standbyPosition -> standbyPosition.receivesFrom() != null)
            .map(standbyPosition -> topology().waited().nameOf(standbyPosition.node()))
            .toList();
    if (!left.isEmpty()) {
      try {
        failover
            .authorizer()
            .runStep(FailoverStep.QUIESCE, primary, () -> nodeOperations.endSenders(primary, left));
      } catch (NodeOperationException alreadyReported) {
        // That standby may need pg_rewind then. A primary that is gone fails at the next step.
      }
    }
  }

  private FailoverResult catchUpAndPromote(Lsn endLsn)
      throws FailoverLogException, InterruptedException {
    try {
      catchUpTarget(endLsn);
    } catch (NodeOperationException failure) {
      listener.failed(FailoverStep.QUIESCE, target, failure.reason());
      return rollBack("target-behind", failure.reason());
    }
    try {
      if (shutdown != PrimaryShutdown.NONE) {
        failover.authorizer().confirmIntent(FailoverStep.QUIESCE, primary);
        shutdown.run();
      }
    } catch (NodeOperationException failure) {
      // A failing host must not prevent the switchover from it.
      listener.failed(FailoverStep.QUIESCE, primary, failure.reason());
    }
    return detachAndPromote(endLsn);
  }

  private void catchUpTarget(Lsn endLsn)
      throws NodeOperationException, FailoverLogException, InterruptedException {
    long startNanos = time.nanoTime();
    Lsn targetLsn = nodeOperations.catchUp(target, endLsn, INTENT_RENEWAL_INTERVAL);
    for (int intervalCount = 1; targetLsn.compareTo(endLsn) < 0; intervalCount++) {
      Duration elapsed = elapsedWait(startNanos, intervalCount);
      if (elapsed.compareTo(CATCH_UP_TIMEOUT) >= 0) {
        throw new NodeOperationException(
            false,
            "%s holds WAL up to %s after %d ms, and the primary's ends at %s"
                .formatted(target.name(), targetLsn, elapsed.toMillis(), endLsn));
      }
      failover.authorizer().confirmIntent(FailoverStep.QUIESCE, primary);
      targetLsn = nodeOperations.catchUp(target, endLsn, INTENT_RENEWAL_INTERVAL);
    }
  }

  /** Includes the time for recording intents, which also delays clients. */
  private Duration elapsedWait(long startNanos, int intervals) {
    Duration elapsed = Duration.ofNanos(time.nanoTime() - startNanos);
    Duration requestedWait = INTENT_RENEWAL_INTERVAL.multipliedBy(intervals);
    return elapsed.compareTo(requestedWait) > 0 ? elapsed : requestedWait;
  }

  private Lsn quiescePrimary() throws NodeOperationException, InterruptedException {
    return failover
        .authorizer()
        .runStep(
            FailoverStep.QUIESCE,
            primary,
            () -> nodeOperations.quiesce(primary, claim.term(), QUIESCE_TIMEOUT));
  }

  private FailoverResult detachAndPromote(Lsn endLsn)
      throws FailoverLogException, InterruptedException {
    StandbyPosition position;
    try {
      position = detachTarget();
    } catch (NodeOperationException failure) {
      return rollBack("target-lost", failure.reason());
    }
    String lossReason = findLossReason(position, endLsn);
    if (lossReason != null) {
      return rollBack("target-lost", target.name() + " " + lossReason);
    }
    if (position.staysInRecovery()) {
      return rollBack(
          "target-held-up",
          target.name() + " would not accept writes soon: " + position.heldUpBy());
    }
    listener.fenced(primary.name() + " is read-only and no longer acknowledges commits");
    return failover.finish(target, estimateDataLoss());
  }

  /** Some delays, such as a slow archive, become visible only after the detach. */
  private StandbyPosition detachTarget()
      throws NodeOperationException, FailoverLogException, InterruptedException {
    StandbyPosition position = failover.standbys().detachNow(target);
    long startNanos = time.nanoTime();
    for (int intervalCount = 0;
        position.staysInRecovery()
            && elapsedWait(startNanos, intervalCount).compareTo(BLOCKED_REPLAY_TIMEOUT) < 0;
        intervalCount++) {
      failover.authorizer().confirmIntent(FailoverStep.QUIESCE, primary);
      position = nodeOperations.awaitPromotable(position, INTENT_RENEWAL_INTERVAL);
    }
    return position;
  }

  /** Sessions with asynchronous commits can bypass the fence by turning read-only mode off. */
  private DataLoss estimateDataLoss() {
    List<String> exemptions = topology().waited().exempt();
    return exemptions.isEmpty() ? new DataLoss.None() : new DataLoss.Unwaited(0, exemptions);
  }

  /** Returns why the target may lack acknowledged commits, or null. */
  private @Nullable String findLossReason(StandbyPosition standbyPosition, Lsn endLsn) {
    if (standbyPosition.receivesFrom() != null) {
      return "still receives WAL from %s after it was detached"
          .formatted(standbyPosition.receivesFrom());
    }
    if (standbyPosition.timeline() != topology().timeline()) {
      return "is on timeline %d, and %s on %d"
          .formatted(standbyPosition.timeline(), primary.name(), topology().timeline());
    }
    return standbyPosition.position().compareTo(endLsn) >= 0
        ? null
        : "was detached at %s, but the WAL of %s ends at %s"
            .formatted(standbyPosition.position(), primary.name(), endLsn);
  }

  /**
   * Rolls back. The rollback intent was recorded in advance, so the leader releases the primary at
   * once. If the primary has died, the switchover stays open and later continues as a failover.
   */
  private FailoverResult rollBack(String rule, String reason)
      throws FailoverLogException, InterruptedException {
    try {
      if (quiescing && failover.isLeader()) {
        releasePrimaryNow();
      } else {
        failover.authorizer().recordIntent(Map.of(FailoverStep.RELEASE, List.of(primary)));
        failover.authorizer().runStep(FailoverStep.RELEASE, primary, this::releasePrimary);
      }
    } catch (NodeOperationException failure) {
      return new FailoverResult.Suspended(reason + "; " + failure.reason(), reason);
    }
    failover.authorizer().requireLastRecord();
    // The reported outage must not include the duration of the hook.
    failover
        .hooks()
        .setBeforeFailureHook(() -> {
          resumeClients.run();
          listener.released(primary, reason);
        });
    FailoverResult rollbackResult = failover.rollBack(rule, reason);
    if (rollbackResult instanceof FailoverResult.Suspended suspended) {
      return new FailoverResult.Suspended(suspended.reason(), reason);
    }
    listener.released(primary, reason);
    return rollbackResult;
  }

  private void releasePrimaryNow() throws NodeOperationException {
    listener.intended(FailoverStep.RELEASE, List.of(primary));
    try {
      primaryReleased = releasePrimary();
    } catch (NodeOperationException failure) {
      listener.failed(FailoverStep.RELEASE, primary, failure.reason());
      throw failure;
    }
  }

  private boolean releasePrimary() throws NodeOperationException {
    nodeOperations.release(primary, claim.term());
    return true;
  }

  private PreFailoverTopology topology() {
    return claim.electorate();
  }
}
