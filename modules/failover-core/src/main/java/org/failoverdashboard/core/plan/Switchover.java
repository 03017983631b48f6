package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.domain.SwitchoverForecast;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.readiness.SwitchoverChecks;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Executes one switchover: after the {@link SwitchoverPreparation}, it quiesces the primary, waits
 * for the last WAL, and promotes the target.
 *
 * <p>The invariants of {@link Failover} apply. The target must hold all WAL up to a position read
 * after the primary was quiesced, and no follower may hold more. A failure before the intent to
 * promote rolls everything back. The primary is never released after that intent, so two nodes
 * never accept writes.
 */
public final class Switchover {
  private static final Duration QUIESCE_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /**
   * The wait for the last WAL ends if none arrives for this long. It doubles on a link that is
   * known to be slow.
   */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(5);

  /** Ends even a wait with progress, unless the operator has accepted a long pause. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(30);

  /** Longer than a fetch from the WAL archive may take (docs/concepts/failover.md). */
  private static final Duration BLOCKED_REPLAY_TIMEOUT = Duration.ofSeconds(3);

  private final FailoverClaim claim;
  private final Node primary;
  private final Node target;
  private final NodeOperations nodeOperations;
  private final SwitchoverListener listener;
  private final Failover failover;
  private final Time time;

  private Runnable resumeClients = () -> {};
  private WaitTimer pause;
  private boolean quiescing;
  private boolean primaryStopped;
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
    this.pause = new WaitTimer(time);
  }

  /** Runs the switchover, and rolls it back on failure. */
  public FailoverResult begin(SwitchoverOptions options) throws InterruptedException {
    resumeClients = options.environment()::resumeClients;
    try {
      FailoverResult result = switchOverOrRollBack(options.withNodesOf(topology().cluster()));
      if (result instanceof FailoverResult.Completed completed
          && completed.primary().id().equals(target.id())) {
        options.slots().complete();
      }
      return result;
    } catch (FailoverLogException logFailure) {
      List<Node> changedStandbys = failover.standbys().possiblyDetached();
      if (!quiescing) {
        failover.restoreUnrecorded(changedStandbys);
        return new FailoverResult.Suspended(logFailure.reason(), logFailure.reason());
      }
      return failover.state().isPromotionRecorded()
          ? new FailoverResult.Suspended(logFailure.reason())
          : releasePrimaryUnrecorded(changedStandbys, logFailure.reason());
    } finally {
      if (!primaryStopped || !failover.state().isPromotionRecorded()) {
        options.shutdown().cancel();
      }
      if (!failover.state().isPromotionRecorded()
          && failover.state() != FailoverState.RECORDING_PROMOTION) {
        options.slots().cancel();
      }
    }
  }

  private FailoverResult switchOverOrRollBack(SwitchoverOptions options)
      throws FailoverLogException, InterruptedException {
    try {
      List<Node> standbys = List.copyOf(failover.prepareDetach());
      TargetFollowers followers = new TargetFollowers(options, failover, nodeOperations, time);
      SwitchoverPreparation.Result prepared = prepare(options, standbys, followers);
      failover
          .authorizer()
          .recordIntent(
              Map.of(FailoverStep.QUIESCE, List.of(primary)),
              Map.of(FailoverStep.RELEASE, List.of(primary), FailoverStep.DETACH, standbys));
      quiescing = true;
      Lsn endLsn = stopWrites(options, prepared);
      attachRemaining(options, prepared, followers);
      if (options.pauseLimit().hasDeadline()
          && prepared.relay() == null
          && !prepared.remaining().isEmpty()) {
        // The target's commits will wait for these standbys, and no rollback is possible then.
        followers.awaitPosition(endLsn, () -> checkPause(options));
      }
      if (prepared.stopsPrimary() && remainingPause(options).isPositive()) {
        stopPrimary(options.shutdown(), remainingPause(options));
      }
      requirePromotable(detachTarget(), endLsn);
    } catch (SwitchoverException failure) {
      return quiescing ? rollBack(failure.rule(), failure.reason()) : endPreparation(failure);
    }
    listener.fenced(primary.name() + " is read-only and no longer acknowledges commits");
    return failover.finish(target, estimateDataLoss());
  }

  private SwitchoverPreparation.Result prepare(
      SwitchoverOptions options, List<Node> standbys, TargetFollowers followers)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    if (!standbys.contains(target)) {
      throw new SwitchoverException("target-lost", failover.standbys().notDetachedReason(target));
    }
    FailoverHooks.Refusal veto = failover.hooks().beforePromotion(target).orElse(null);
    if (veto != null) {
      throw new SwitchoverException(veto.rule(), veto.reason());
    }
    failover.authorizer().recordIntent(Map.of(), Map.of(FailoverStep.RESTORE, standbys));
    SwitchoverPreparation.Result prepared =
        new SwitchoverPreparation(options, primary, failover, nodeOperations, time)
            .run(standbys.stream().filter(node -> !node.equals(target)).toList(), followers);
    pause = new WaitTimer(time);
    try {
      options.environment().pauseClients();
    } catch (NodeOperationException failure) {
      throw new SwitchoverException(SwitchoverRules.POOLER_RULE, failure);
    }
    return prepared;
  }

  private FailoverResult endPreparation(SwitchoverException failure)
      throws FailoverLogException, InterruptedException {
    resumeClients.run();
    failover.authorizer().requireLastRecord();
    // The supervisor repoints an unavailable standby when it returns.
    FailoverResult result = failover.rollBack(failure.rule(), failure.reason(), false);
    listener.preparationFailed(primary, failure.reason());
    return result;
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

  /** Returns the end of the primary's WAL, once the target has received it. */
  private Lsn stopWrites(SwitchoverOptions options, SwitchoverPreparation.Result prepared)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    Lsn endLsn = quiescePrimary();
    listener.quiesced(primary, endLsn);
    boolean hadReaders;
    try {
      hadReaders = options.slots().stopConsumers();
    } catch (NodeOperationException failure) {
      throw new SwitchoverException(SwitchoverChecks.LOGICAL_SLOT_LOSS.id(), failure);
    }
    List<StandbyPosition> detached = new ArrayList<>(prepared.detached());
    if (!prepared.remaining().isEmpty()) {
      // The primary needs these streams after a rollback, so they end only after the longest wait.
      catchUpTarget(endLsn, options, prepared);
      detached.addAll(failover.standbys().startDetach(prepared.remaining()).await().values());
      hadReaders = true;
    }
    if (hadReaders || detached.stream().anyMatch(it -> it.receivesFrom() != null)) {
      // A quiesced primary still writes WAL, and no standby or logical consumer may be ahead of the
      // target.
      endRemainingSenders(detached);
      endLsn = quiescePrimary();
    }
    catchUpTarget(endLsn, options, prepared);
    return endLsn;
  }

  /** Completes the new replication path while a rollback is still possible. */
  private void attachRemaining(
      SwitchoverOptions options, SwitchoverPreparation.Result prepared, TargetFollowers followers)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    List<Node> standbys = new ArrayList<>(prepared.remaining());
    Node relay = prepared.relay();
    if (relay != null) {
      try {
        catchUpTarget(failover.standbys().detachNow(relay).position(), options, prepared);
      } catch (NodeOperationException failure) {
        throw new SwitchoverException(WalTransfer.BEHIND_RULE, failure);
      }
      // Otherwise, the two would stream from each other.
      detachTarget();
      standbys.add(relay);
    }
    if (!followers.suffice() && !options.acceptsUnreadyTarget()) {
      followers.attach(standbys, CONNECT_TIMEOUT, () -> checkPause(options));
      followers.require(List.of());
    }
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

  private void catchUpTarget(
      Lsn endLsn, SwitchoverOptions options, SwitchoverPreparation.Result prepared)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    boolean slowLink =
        prepared.relay() != null || prepared.catchUp().compareTo(SwitchoverForecast.CAUGHT_UP) > 0;
    Duration limit =
        options.acceptsLongPause()
            ? CATCH_UP_TIMEOUT.plus(prepared.catchUp().multipliedBy(3))
            : CATCH_UP_TIMEOUT;
    WalTransfer transfer = new WalTransfer(target, nodeOperations, time);
    try {
      WalTransfer.Progress progress =
          transfer.await(
              endLsn,
              limit,
              STALL_TIMEOUT.multipliedBy(slowLink ? 2 : 1),
              () -> checkPause(options));
      if (!progress.isComplete()) {
        throw transfer.failure(progress);
      }
    } catch (SwitchoverException failure) {
      listener.failed(FailoverStep.QUIESCE, target, failure.reason());
      throw failure;
    }
  }

  private Duration remainingPause(SwitchoverOptions options) {
    return options.pauseLimit().deadline().minus(pause.elapsed());
  }

  /** Runs between the polls of a wait during which writes are paused. */
  private void checkPause(SwitchoverOptions options)
      throws SwitchoverException, FailoverLogException {
    if (!remainingPause(options).isPositive()) {
      throw new SwitchoverException(
          SwitchoverRules.LONG_PAUSE_RULE,
          "%s was not ready after writes had paused for %s, so the switchover could not finish within its limit. Reduce the write load, or switch over manually"
              .formatted(target.name(), UnitFormat.time(pause.elapsed())));
    }
    confirmLease();
  }

  private void stopPrimary(PrimaryShutdown shutdown, Duration limit)
      throws FailoverLogException, InterruptedException {
    if (shutdown == PrimaryShutdown.NONE) {
      return;
    }
    confirmLease();
    try {
      primaryStopped = shutdown.isPlanned();
      shutdown.run(limit);
    } catch (NodeOperationException failure) {
      // A failing host must not prevent the switchover from it.
      listener.failed(FailoverStep.QUIESCE, primary, failure.reason());
    }
  }

  /** Also renews the intent to detach the target, which saves that step a round trip. */
  private void confirmLease() throws FailoverLogException {
    failover
        .authorizer()
        .recordIntent(
            Map.of(),
            Map.of(FailoverStep.QUIESCE, List.of(primary), FailoverStep.DETACH, List.of(target)));
  }

  private Lsn quiescePrimary() throws SwitchoverException, InterruptedException {
    try {
      return failover
          .authorizer()
          .runStep(
              FailoverStep.QUIESCE,
              primary,
              () -> nodeOperations.quiesce(primary, claim.term(), QUIESCE_TIMEOUT));
    } catch (NodeOperationException failure) {
      throw new SwitchoverException("not-quiesced", failure);
    }
  }

  private void requirePromotable(StandbyPosition position, Lsn endLsn) throws SwitchoverException {
    String lossReason = findLossReason(position, endLsn);
    if (lossReason != null) {
      throw new SwitchoverException("target-lost", target.name() + " " + lossReason);
    }
    if (position.staysInRecovery()) {
      throw new SwitchoverException(
          "target-held-up",
          target.name() + " would not accept writes soon: " + position.heldUpBy());
    }
  }

  /** Some delays, such as a slow archive, become visible only after the detach. */
  private StandbyPosition detachTarget()
      throws SwitchoverException, FailoverLogException, InterruptedException {
    try {
      StandbyPosition position = failover.standbys().detachNow(target);
      WaitTimer timer = new WaitTimer(time);
      while (position.staysInRecovery() && !timer.hasReached(BLOCKED_REPLAY_TIMEOUT)) {
        confirmLease();
        position = nodeOperations.awaitPromotable(position, WaitTimer.INTERVAL);
        timer.countPoll();
      }
      return position;
    } catch (NodeOperationException failure) {
      throw new SwitchoverException("target-lost", failure);
    }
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
    if (!standbyPosition.history().counts()) {
      return "is not known to replay the WAL of " + primary.name();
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
    return claim.topology();
  }
}
