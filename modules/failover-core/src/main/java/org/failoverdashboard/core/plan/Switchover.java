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
  private static final Duration QUIESCE = Duration.ofSeconds(3);
  private static final Duration CATCH_UP = Duration.ofSeconds(5);

  /** Longer than a fetch from the WAL archive may take (docs/concepts/failover.md). */
  private static final Duration HELD_UP = Duration.ofSeconds(3);

  /**
   * How often the control database is checked during a wait. An outage must be detected while this
   * instance can still release the primary ({@link FailoverLog#WRITE_TIMEOUT}).
   */
  private static final Duration BETWEEN_RECORDS = Duration.ofMillis(500);

  private final FailoverClaim claim;
  private final Node primary;
  private final Node target;
  private final NodeOperations nodeOperations;
  private final SwitchoverListener report;
  private final Failover failover;
  private final Time time;
  private SlotHandover slots = SlotHandover.NONE;
  private PrimaryShutdown shutdown = PrimaryShutdown.NONE;
  private Runnable resumeClients = () -> {};
  private boolean quiescing;
  private boolean released;

  /**
   * @param failover executes the shared steps under the same claim
   * @param target a standby of the claim's cluster
   */
  public Switchover(
      FailoverClaim claim,
      Node target,
      NodeOperations nodeOperations,
      SwitchoverListener report,
      Failover failover,
      Time time) {
    this.claim = claim;
    this.primary = topology().cluster().node(topology().oldPrimary()).orElseThrow();
    this.target = target;
    this.nodeOperations = nodeOperations;
    this.report = report;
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
        return undo(veto.rule(), veto.reason());
      }
      failover
          .authorizer()
          .recordIntent(
              Map.of(FailoverStep.QUIESCE, List.of(primary)),
              Map.of(FailoverStep.RELEASE, List.of(primary), FailoverStep.RESTORE, standbys));
      quiescing = true;
      return quiesceAndPromote(standbys);
    } catch (FailoverLogException lost) {
      return quiescing && !failover.state().isPromotionRecorded()
          ? releaseUnrecorded(standbys, lost.reason())
          : new FailoverResult.Suspended(lost.reason());
    }
  }

  /**
   * Completes an interrupted switchover if its promotion was recorded, and otherwise rolls it back,
   * because the request is outdated.
   *
   * @param undoing the reason for a rollback in progress; otherwise null
   */
  public FailoverResult resume(FailoverProgress progress, @Nullable String undoing)
      throws InterruptedException {
    if (progress.promoting() != null) {
      return failover.resume(progress);
    }
    failover.loadProgress(progress);
    try {
      return undo(
          "interrupted",
          Objects.requireNonNullElse(
              undoing, "the leader instance became unavailable during the switchover"));
    } catch (FailoverLogException lost) {
      return new FailoverResult.Suspended(lost.reason());
    }
  }

  /**
   * Releases the primary while the control database is unavailable. If the promotion may have been
   * recorded, the target is reattached first, so that {@link NodeOperations#promote} refuses it.
   */
  private FailoverResult releaseUnrecorded(List<Node> standbys, String reason)
      throws InterruptedException {
    FailoverResult suspended = new FailoverResult.Suspended(reason, reason);
    if (!released && !failover.isLeader()) {
      return suspended;
    }
    List<Node> cut = new ArrayList<>(standbys);
    try {
      if (failover.state() == FailoverState.RECORDING_PROMOTION) {
        failover.standbys().restore(target);
        cut.remove(target);
        if (!failover.isLeader()) {
          // A new leader may have promoted the target while this instance was suspended.
          return suspended;
        }
      }
      if (!released) {
        releaseNow();
      }
      report.released(primary, reason);
      failover.restoreUnrecorded(cut);
      return suspended;
    } catch (NodeOperationException failed) {
      return new FailoverResult.Suspended(reason + "; " + failed.reason(), reason);
    }
  }

  /** Detaches the other standbys in parallel with quiescing the primary. */
  private FailoverResult quiesceAndPromote(Collection<Node> standbys)
      throws FailoverLogException, InterruptedException {
    if (!standbys.contains(target)) {
      return undo("target-lost", failover.standbys().whyNotDetached(target));
    }
    List<Node> others = standbys.stream().filter(node -> !node.equals(target)).toList();
    ParallelExecutor.Pending<StandbyPosition> cutting = failover.standbys().startDetach(others);
    Lsn end;
    try {
      end = quiesced();
      report.quiesced(primary, end);
    } catch (NodeOperationException failed) {
      cutting.await();
      return undo("not-quiesced", failed.reason());
    }
    boolean hadConsumers;
    try {
      hadConsumers = slots.stopConsumers();
    } catch (NodeOperationException failed) {
      cutting.await();
      return undo(LogicalSlotRules.LOSS, failed.reason());
    }
    Collection<StandbyPosition> cut = cutting.await().values();
    return others.isEmpty() && !hadConsumers ? catchUpAndPromote(end) : readAgainAndPromote(cut);
  }

  /**
   * A quiesced primary still writes WAL. Its position is read again after the detach, so that no
   * other standby or logical consumer can be ahead of the target.
   */
  private FailoverResult readAgainAndPromote(Collection<StandbyPosition> others)
      throws FailoverLogException, InterruptedException {
    Lsn end;
    try {
      endReceiversLeft(others);
      end = quiesced();
    } catch (NodeOperationException failed) {
      return undo("not-quiesced", failed.reason());
    }
    return catchUpAndPromote(end);
  }

  /** A standby with blocked replay keeps receiving until the primary ends the connection. */
  private void endReceiversLeft(Collection<StandbyPosition> cut) throws InterruptedException {
    List<String> left =
        cut.stream()
            .filter(standbyPosition -> standbyPosition.receivesFrom() != null)
            .map(standbyPosition -> topology().waited().nameOf(standbyPosition.node()))
            .toList();
    if (!left.isEmpty()) {
      try {
        failover
            .authorizer()
            .runStep(FailoverStep.QUIESCE, primary, () -> nodeOperations.endSenders(primary, left));
      } catch (NodeOperationException told) {
        // That standby may need pg_rewind then. A primary that is gone fails at the next step.
      }
    }
  }

  private FailoverResult catchUpAndPromote(Lsn end)
      throws FailoverLogException, InterruptedException {
    try {
      catchUp(end);
    } catch (NodeOperationException failed) {
      report.failed(FailoverStep.QUIESCE, target, failed.reason());
      return undo("target-behind", failed.reason());
    }
    try {
      if (shutdown != PrimaryShutdown.NONE) {
        failover.authorizer().confirm(FailoverStep.QUIESCE, primary);
        shutdown.run();
      }
    } catch (NodeOperationException failed) {
      // A failing host must not prevent the switchover from it.
      report.failed(FailoverStep.QUIESCE, primary, failed.reason());
    }
    return detachAndPromote(end);
  }

  private void catchUp(Lsn end)
      throws NodeOperationException, FailoverLogException, InterruptedException {
    long begun = time.nanoTime();
    Lsn held = nodeOperations.catchUp(target, end, BETWEEN_RECORDS);
    for (int slices = 1; held.compareTo(end) < 0; slices++) {
      Duration waited = waited(begun, slices);
      if (waited.compareTo(CATCH_UP) >= 0) {
        throw new NodeOperationException(
            false,
            "%s holds WAL up to %s after %d ms, and the primary's ends at %s"
                .formatted(target.name(), held, waited.toMillis(), end));
      }
      failover.authorizer().confirm(FailoverStep.QUIESCE, primary);
      held = nodeOperations.catchUp(target, end, BETWEEN_RECORDS);
    }
  }

  /** Includes the time for recording intents, which also delays clients. */
  private Duration waited(long begun, int slices) {
    Duration passed = Duration.ofNanos(time.nanoTime() - begun);
    Duration asked = BETWEEN_RECORDS.multipliedBy(slices);
    return passed.compareTo(asked) > 0 ? passed : asked;
  }

  private Lsn quiesced() throws NodeOperationException, InterruptedException {
    return failover
        .authorizer()
        .runStep(
            FailoverStep.QUIESCE,
            primary,
            () -> nodeOperations.quiesce(primary, claim.term(), QUIESCE));
  }

  private FailoverResult detachAndPromote(Lsn end)
      throws FailoverLogException, InterruptedException {
    StandbyPosition held;
    try {
      held = detachTarget();
    } catch (NodeOperationException failed) {
      return undo("target-lost", failed.reason());
    }
    String lacking = lacking(held, end);
    if (lacking != null) {
      return undo("target-lost", target.name() + " " + lacking);
    }
    if (held.staysInRecovery()) {
      return undo(
          "target-held-up", target.name() + " would not accept writes soon: " + held.heldUpBy());
    }
    report.fenced(primary.name() + " is read-only and no longer acknowledges commits");
    return failover.finish(target, loss());
  }

  /** Some delays, such as a slow archive, become visible only after the detach. */
  private StandbyPosition detachTarget()
      throws NodeOperationException, FailoverLogException, InterruptedException {
    StandbyPosition held = failover.standbys().detachNow(target);
    long begun = time.nanoTime();
    for (int slices = 0;
        held.staysInRecovery() && waited(begun, slices).compareTo(HELD_UP) < 0;
        slices++) {
      failover.authorizer().confirm(FailoverStep.QUIESCE, primary);
      held = nodeOperations.awaitPromotable(held, BETWEEN_RECORDS);
    }
    return held;
  }

  /** Sessions with asynchronous commits can bypass the fence by turning read-only mode off. */
  private DataLoss loss() {
    List<String> exempt = topology().waited().exempt();
    return exempt.isEmpty() ? new DataLoss.None() : new DataLoss.Unwaited(0, exempt);
  }

  /** Returns why the target may lack acknowledged commits, or null. */
  private @Nullable String lacking(StandbyPosition standbyPosition, Lsn end) {
    if (standbyPosition.receivesFrom() != null) {
      return "still receives WAL from %s after it was detached"
          .formatted(standbyPosition.receivesFrom());
    }
    if (standbyPosition.timeline() != topology().timeline()) {
      return "is on timeline %d, and %s on %d"
          .formatted(standbyPosition.timeline(), primary.name(), topology().timeline());
    }
    return standbyPosition.position().compareTo(end) >= 0
        ? null
        : "was detached at %s, but the WAL of %s ends at %s"
            .formatted(standbyPosition.position(), primary.name(), end);
  }

  /**
   * Rolls back. The rollback intent was recorded in advance, so the leader releases the primary at
   * once. If the primary has died, the switchover stays open and later continues as a failover.
   */
  private FailoverResult undo(String rule, String reason)
      throws FailoverLogException, InterruptedException {
    try {
      if (quiescing && failover.isLeader()) {
        releaseNow();
      } else {
        failover.authorizer().recordIntent(Map.of(FailoverStep.RELEASE, List.of(primary)));
        failover.authorizer().runStep(FailoverStep.RELEASE, primary, this::release);
      }
    } catch (NodeOperationException failed) {
      return new FailoverResult.Suspended(reason + "; " + failed.reason(), reason);
    }
    failover.authorizer().requireLastRecord();
    // The reported outage must not include the duration of the hook.
    failover
        .hooks()
        .beforeFailureHook(() -> {
          resumeClients.run();
          report.released(primary, reason);
        });
    FailoverResult end = failover.rollBack(rule, reason);
    if (end instanceof FailoverResult.Suspended suspended) {
      return new FailoverResult.Suspended(suspended.reason(), reason);
    }
    report.released(primary, reason);
    return end;
  }

  private void releaseNow() throws NodeOperationException {
    report.intended(FailoverStep.RELEASE, List.of(primary));
    try {
      released = release();
    } catch (NodeOperationException failed) {
      report.failed(FailoverStep.RELEASE, primary, failed.reason());
      throw failed;
    }
  }

  private boolean release() throws NodeOperationException {
    nodeOperations.release(primary, claim.term());
    return true;
  }

  private PreFailoverTopology topology() {
    return claim.electorate();
  }
}
