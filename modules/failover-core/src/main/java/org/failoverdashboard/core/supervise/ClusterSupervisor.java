package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Ownership;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.domain.AdoptionRules;
import org.failoverdashboard.core.domain.DecisionFacts;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.core.supervise.operations.ForwardedOperationRunner;
import org.failoverdashboard.core.supervise.operations.OperationRunner;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.core.supervise.rejoin.RewindConnections;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Runs the decision loop of one cluster on one instance. It decides after each new observation, or
 * once a second while the cluster stays healthy, and executes the decision. It starts no thread,
 * and blocks only in its {@link WakeSignal} and its {@link SupervisorContext}.
 *
 * <p>Invariant: one thread calls {@link #run}, so an instance executes one decision per cluster at
 * a time.
 */
public final class ClusterSupervisor {
  /** Wakes the decision loop. Several signals before a wait cause one wake-up. */
  public interface WakeSignal {
    /** Signals the loop without blocking. */
    void signal();

    /** Blocks until a signal has arrived since the previous call. */
    void await() throws InterruptedException;
  }

  /** When to make the next decision. */
  public enum NextEvaluation {
    AT_ONCE,
    /** After the next observation or timer tick, because guards can expire. */
    WHEN_WOKEN,
    /** After a change, or after the longer interval for healthy clusters. */
    WHEN_OBSERVED
  }

  /** The decision interval for a healthy cluster. */
  private static final Duration HEALTHY_INTERVAL = Duration.ofSeconds(1);

  /** Longer than a timer tick: a veto that expires within this time is not left to the timer. */
  private static final Duration VETO_EXPIRY_WINDOW = Duration.ofMillis(300);

  /** Keeps the loop responsive to a returning primary while it waits for a veto to expire. */
  private static final Duration VETO_RECHECK_INTERVAL = Duration.ofMillis(50);

  private final ClusterId cluster;
  private final SupervisorContext supervisorContext;
  private final SnapshotFactory snapshotFactory;
  private final DecisionListener decisions;
  private final PreflightChecks preflightChecks;
  private final WakeSignal wakeSignal;
  private final SupervisedCluster state;
  private final FailoverResumer failoverResumer;
  private final PrimaryReconciler primaryReconciler;
  private final StandbyRepointer standbyRepointer;
  private final SynchronousStandbyManager synchronousStandbys;
  private final RewindConnections rewindConnections;
  private final OperationRunner operationRunner;
  private final ForwardedOperationRunner forwardedRunner;
  private final WitnessPoller witnessPoller;
  private final FailoverStarter failovers;
  private final OperationDispatcher operations;

  /** Separate from the cluster's retry timer, so that it never delays resuming a failover. */
  private final RetryTimer reattachTimer;

  /** Timer ticks are ignored until this monotonic time. */
  private volatile long nextEvaluationNanos;

  /** The cluster as it was when the last decision found it steady; null in any other case. */
  private volatile @Nullable Cluster lastSteadyCluster;

  private volatile Diagnosis.Kind lastSteadyKind = Diagnosis.Kind.HEALTHY;
  private volatile boolean stopping;

  /** The last diagnosis that this instance left to another leader instance, or null. */
  private Diagnosis.@Nullable Kind lastFollowerKind;

  /**
   * @param preflightChecks provides the readiness checks
   * @param decisions receives each automatic decision
   */
  public ClusterSupervisor(
      ClusterId cluster,
      SupervisorContext supervisorContext,
      SnapshotFactory snapshotFactory,
      PreflightChecks preflightChecks,
      DecisionListener decisions,
      WakeSignal wakeSignal) {
    this.wakeSignal = wakeSignal;
    this.cluster = cluster;
    this.decisions = decisions;
    this.preflightChecks = preflightChecks;
    this.supervisorContext = supervisorContext;
    this.snapshotFactory = snapshotFactory;
    this.state = new SupervisedCluster(cluster, supervisorContext, snapshotFactory);
    ClusterFailoverAdvisor advisor =
        new ClusterFailoverAdvisor(cluster, supervisorContext, snapshotFactory);
    this.failoverResumer = new FailoverResumer(supervisorContext, state, advisor);
    this.primaryReconciler = new PrimaryReconciler(supervisorContext, snapshotFactory, state);
    this.synchronousStandbys = new SynchronousStandbyManager(supervisorContext, preflightChecks);
    this.rewindConnections = new RewindConnections(supervisorContext);
    this.standbyRepointer = new StandbyRepointer(supervisorContext, snapshotFactory);
    this.operationRunner =
        new OperationRunner(supervisorContext, snapshotFactory, state, preflightChecks);
    this.forwardedRunner =
        new ForwardedOperationRunner(
            supervisorContext, snapshotFactory, state, primaryReconciler, operationRunner);
    this.reattachTimer = new RetryTimer(supervisorContext.time());
    this.witnessPoller = new WitnessPoller(supervisorContext, snapshotFactory);
    this.failovers =
        new FailoverStarter(cluster, supervisorContext, state, preflightChecks, primaryReconciler);
    this.operations =
        new OperationDispatcher(
            supervisorContext,
            snapshotFactory,
            preflightChecks,
            operationRunner,
            forwardedRunner,
            primaryReconciler,
            failovers,
            witnessPoller);
    this.nextEvaluationNanos = supervisorContext.nanoTime();
  }

  // ---- called by other threads; none of these blocks

  /** Handles a probe result. For a cluster that stays healthy, it counts only as a timer tick. */
  public void observed(ClusterObserved observed) {
    boolean steadyAndUnchanged =
        observed.diagnosis().kind() == lastSteadyKind
            && isSteady(observed)
            && observed.observations().cluster().equals(lastSteadyCluster)
            && observed.observations().managedExternally()
                == preflightChecks.cached(cluster).monitorOnly();
    if (steadyAndUnchanged) {
      onTick();
    } else {
      wake();
    }
  }

  /**
   * Whether the cluster is healthy, lacks only nodes that have not responded for a while, or has no
   * node that accepts writes. In these states, no timeout leads to a failover.
   */
  private boolean isSteady(ClusterObserved observed) {
    if (observed.diagnosis().kind() == Diagnosis.Kind.NO_PRIMARY) {
      return SuccessorDetector.otherWritableNodes(observed.observations()).isEmpty();
    }
    if (observed.diagnosis().kind() != Diagnosis.Kind.DEGRADED) {
      return observed.diagnosis().kind() == Diagnosis.Kind.HEALTHY;
    }
    ClusterObservations observations = observed.observations();
    long now = supervisorContext.nanoTime();
    long limitNanos = observations.cluster().policy().silenceLimit().toNanos();
    return observations.primary().map(it -> it.writes().waitingSinceNanos()).isEmpty()
        && observations.others().stream()
            .allMatch(node ->
                now - node.unusableSince().orElse(now) > limitNanos
                    || node.current()
                        .map(ServerState::receiver)
                        .filter(it -> it.streaming())
                        .isPresent());
  }

  private NextEvaluation awaitChange(ClusterObserved observed) {
    if (isSteady(observed)) {
      lastSteadyKind = observed.diagnosis().kind();
      lastSteadyCluster = observed.observations().cluster();
    }
    return NextEvaluation.WHEN_OBSERVED;
  }

  private void wake() {
    wakeSignal.signal();
  }

  /** Handles a timer tick, and wakes the loop if a decision is due. */
  public void onTick() {
    if (supervisorContext.nanoTime() - nextEvaluationNanos >= 0 || isVoteAwaited()) {
      wake();
    }
  }

  /**
   * Queues a running failover for resumption, unless this supervisor is executing it.
   *
   * @return whether it was queued
   */
  public boolean resume(FailoverClaim claim) {
    boolean claimQueued = failoverResumer.offer(claim);
    if (claimQueued) {
      wake();
    }
    return claimQueued;
  }

  /** Takes over an open incident from a previous leader instance. */
  public void takeOverIncident(RecordedIncident incident) {
    state.offerIncident(incident);
    wake();
  }

  /** Queues a requested operation. */
  public void submit(PendingOperation operation) {
    operationRunner.offer(operation);
    wake();
  }

  /** Ends {@link #run} once no failover or switchover is in progress. */
  public void stop() {
    stopping = true;
    wakeSignal.signal();
  }

  /** Returns whether another instance is waiting for this instance's vote. */
  boolean isVoteAwaited() {
    return snapshotFactory.isVoteAwaited(cluster);
  }

  // ---- called by the supervisor thread

  /**
   * Runs the decision loop until it is stopped or interrupted.
   *
   * @param failures receives unexpected errors
   */
  public void run(Consumer<RuntimeException> failures) throws InterruptedException {
    wakeSignal.await();
    while (!stopping || snapshotFactory.isActing(cluster)) {
      evaluateSafely(failures);
      wakeSignal.await();
    }
  }

  /** Keeps the loop alive when a decision throws. */
  private void evaluateSafely(Consumer<RuntimeException> failures) throws InterruptedException {
    try {
      switch (evaluate()) {
        case AT_ONCE -> wake();
        case WHEN_WOKEN -> {}
        case WHEN_OBSERVED ->
            nextEvaluationNanos = supervisorContext.nanoTime() + HEALTHY_INTERVAL.toNanos();
      }
    } catch (RuntimeException exception) {
      backOffAfterError();
      failures.accept(exception);
    }
  }

  /** Delays the next action after an unexpected error. */
  void backOffAfterError() {
    state.releaseClaim();
    state.retryTimer().backOff();
  }

  /** Makes one decision and executes it. */
  public NextEvaluation evaluate() throws InterruptedException {
    // Reset before reading the observations, so that any later observation wakes the loop.
    lastSteadyCluster = null;
    ClusterObserved observed = supervisorContext.monitors().cluster(cluster).orElse(null);
    if (observed == null) {
      return NextEvaluation.WHEN_WOKEN;
    }
    state.inheritIncident();
    snapshotFactory.voteOnPromotion(observed);
    PendingOperation adoption = operationRunner.pendingAdoption().orElse(null);
    updateOwnership(observed);
    boolean backingOff = state.retryTimer().isBackingOff() && adoption == null;
    FailoverClaim runningClaim = backingOff ? null : failoverResumer.pollClaim().orElse(null);
    if (runningClaim != null) {
      standbyRepointer.cancel();
      synchronousStandbys.cancel();
      // Ownership is unknown until every node was probed. No failover resumes before then.
      boolean canResume = runningClaim.target() != null || observed.observations().complete();
      if (canResume) {
        Ownership ownership = preflightChecks.recent(observed).ownership();
        if (ownership == Ownership.FOREIGN) {
          failoverResumer.yieldToOtherManager(runningClaim);
          return NextEvaluation.AT_ONCE;
        }
        if (ownership == Ownership.UNKNOWN) {
          failoverResumer.offer(runningClaim);
          return NextEvaluation.WHEN_WOKEN;
        }
      }
      if (adoption != null
          && AdoptionRules.decide(
                      snapshotFactory.snapshot(observed), Objects.requireNonNull(adoption.target()))
                  .outcome()
              == DecisionOutcome.ADOPT
          && failoverResumer.yieldToAdoption(
              runningClaim, Objects.requireNonNull(adoption.target()), observed)) {
        return NextEvaluation.AT_ONCE;
      }
      return failoverResumer.resume(runningClaim, observed)
          ? NextEvaluation.WHEN_WOKEN
          : witnessPoller.poll(observed);
    }
    PendingOperation operation = operationRunner.take().orElse(null);
    if (operation != null) {
      standbyRepointer.cancel();
      synchronousStandbys.cancel();
      return operations.execute(operation, observed);
    }
    long leaseToken = supervisorContext.leadership().token();
    forwardedRunner.withdraw(observed.observations(), leaseToken);
    DecisionSnapshot snapshot = snapshotFactory.cachedSnapshot(observed);
    if (onlyRepeatsVote(snapshot)) {
      return NextEvaluation.WHEN_WOKEN;
    }
    Decision decision =
        followExternalPromotion(snapshot, failovers.decide(snapshot, observed), observed);
    if (leaseToken != supervisorContext.leadership().token()) {
      // A write with the old token would be refused, and the backoff would delay the failover.
      return NextEvaluation.AT_ONCE;
    }
    decisions.decided(snapshot, decision);
    boolean repointing = repointStandbys(snapshot, decision, leaseToken);
    boolean reconfiguring = synchronousStandbys.reconcile(observed, snapshot, leaseToken);
    boolean busy = state.retryTimer().isBackingOff() || repointing || reconfiguring;
    switch (decision.outcome()) {
      case NOTHING -> {
        state.recordRecovery(snapshot);
        return busy ? NextEvaluation.WHEN_WOKEN : awaitChange(observed);
      }
      case WATCH -> {
        state.updateIncident(snapshot, decision);
        rewindConnections.reconcile(snapshot, snapshotFactory.rejoining());
        if (!busy
            && !snapshot.circumstances().failoverRunning()
            && observed.diagnosis().kind().acceptsWrites()
            && isSteady(observed)) {
          return awaitChange(observed);
        }
      }
      case ASK_WITNESSES -> {
        state.updateIncident(snapshot, decision);
        reattachStandbys(observed, decision, leaseToken);
        return witnessPoller.poll(observed);
      }
      case ADOPT -> primaryReconciler.adopt(snapshot, decision, leaseToken);
      case FENCE -> primaryReconciler.fence(snapshot, decision, leaseToken);
      case RELEASE -> {
        if (decision.rule().equals(RuleTable.GUARD_FENCE_RULE)) {
          primaryReconciler.removeGuardFence(snapshot, decision);
        } else {
          primaryReconciler.release(snapshot, decision, leaseToken);
        }
      }
      case FAIL_OVER -> {
        if (!state.retryTimer().isBackingOff()) {
          Duration queueDelay = snapshotFactory.queueDelay(observed.observations().cluster());
          if (queueDelay.isPositive()) {
            supervisorContext.time().sleep(queueDelay);
            return NextEvaluation.AT_ONCE;
          }
          if (!snapshotFactory.isStillValid(snapshot)) {
            snapshotFactory.releaseQueueSlot(cluster);
            return NextEvaluation.AT_ONCE;
          }
          failovers.start(supervisorContext.emitter().newId(), snapshot, decision, leaseToken);
        }
      }
      case REFUSE -> {
        state.recordRefusal(snapshot, decision);
        if (!busy
            && decision.rule().equals(RuleTable.NO_PRIMARY_RULE)
            && state.hasIncidentFor(HEALTHY_INTERVAL)) {
          return awaitChange(observed);
        }
        return awaitVetoExpiry(snapshot, decision);
      }
      case SWITCH_OVER ->
          throw new IllegalStateException("The rule table must not return SWITCH_OVER.");
    }
    return NextEvaluation.WHEN_WOKEN;
  }

  /**
   * Passes the ownership on to the monitors. No periodic check runs while the primary is lost, so
   * an unknown ownership is checked here.
   */
  private void updateOwnership(ClusterObserved observed) throws InterruptedException {
    Ownership ownership = preflightChecks.cached(cluster).ownership();
    if (ownership == Ownership.UNKNOWN && observed.diagnosis().kind().primaryLost()) {
      ownership = preflightChecks.recent(observed).ownership();
    }
    if (ownership != Ownership.UNKNOWN) {
      supervisorContext.monitors().setExternallyManaged(cluster, ownership == Ownership.FOREIGN);
    }
  }

  /** Building the snapshot has cast the vote, which is all that a follower adds in these states. */
  private boolean onlyRepeatsVote(DecisionSnapshot snapshot) {
    Diagnosis.Kind previous = lastFollowerKind;
    boolean follower =
        !snapshot.circumstances().leading() && snapshot.circumstances().controlDatabaseUp();
    lastFollowerKind = follower ? snapshot.diagnosis().kind() : null;
    return previous == lastFollowerKind
        && (previous == Diagnosis.Kind.PRIMARY_DEAD
            || previous == Diagnosis.Kind.PRIMARY_UNREACHABLE);
  }

  /**
   * Accepts a new primary in a monitor-only cluster, where another manager decides on data loss.
   */
  private Decision followExternalPromotion(
      DecisionSnapshot snapshot, Decision decision, ClusterObserved observed)
      throws InterruptedException {
    Optional<Decision> adoptionDecision = ReadinessRules.adoptExternalPromotion(snapshot, decision);
    return adoptionDecision.isPresent() && preflightChecks.recent(observed).monitorOnly()
        ? adoptionDecision.get()
        : decision;
  }

  /** Repoints standbys, unless the primary is changing or may change soon. */
  private boolean repointStandbys(DecisionSnapshot snapshot, Decision decision, long token)
      throws InterruptedException {
    return switch (decision.outcome()) {
      case NOTHING, WATCH ->
          preflightChecks.cached(cluster).isOurs()
              && standbyRepointer.reconcile(snapshot.observations(), token);
      case ASK_WITNESSES, ADOPT, FENCE, RELEASE, FAIL_OVER, REFUSE, SWITCH_OVER -> {
        standbyRepointer.cancel();
        yield false;
      }
    };
  }

  private NextEvaluation awaitVetoExpiry(DecisionSnapshot snapshot, Decision decision)
      throws InterruptedException {
    Duration remaining = RuleTable.failsOverIn(snapshot, decision).orElse(null);
    if (remaining == null || remaining.compareTo(VETO_EXPIRY_WINDOW) > 0) {
      return NextEvaluation.WHEN_WOKEN;
    }
    supervisorContext
        .time()
        .sleep(remaining.compareTo(VETO_RECHECK_INTERVAL) < 0 ? remaining : VETO_RECHECK_INTERVAL);
    return NextEvaluation.AT_ONCE;
  }

  private void reattachStandbys(ClusterObserved observed, Decision decision, long token)
      throws InterruptedException {
    if (decision.rule().equals(RuleTable.LEFT_DETACHED_RULE)
        && supervisorContext.leadership().leading()
        && !reattachTimer.isBackingOff()
        && preflightChecks.recent(observed).isOurs()) {
      if (standbyRepointer.reattach(observed.observations(), token)) {
        reattachTimer.reset();
      } else {
        reattachTimer.backOff();
      }
    }
  }

  // ---- called by the warm-up timer

  /** Warms up the failover and switchover code without side effects. */
  public void warmUp() throws InterruptedException {
    ClusterObserved observed = supervisorContext.monitors().cluster(cluster).orElse(null);
    if (observed == null) {
      return;
    }
    DecisionSnapshot snapshot = snapshotFactory.snapshot(observed);
    FailoverWarmUp.runDetection(snapshot, supervisorContext.monitors(), supervisorContext.time());
    Optional<PreFailoverTopology> topology = DecisionFacts.topology(snapshot);
    if (topology.isPresent()) {
      FailoverWarmUp.run(topology.get(), supervisorContext.together(), supervisorContext.time());
      Node target = topology.get().standbys().stream().findFirst().orElse(null);
      if (target != null) {
        FailoverWarmUp.run(
            topology.get(), target, supervisorContext.together(), supervisorContext.time());
      }
    }
  }

  /** Receives each automatic decision before it is executed. */
  @FunctionalInterface
  public interface DecisionListener {
    /** Ignores all decisions. */
    DecisionListener NONE = (snapshot, decision) -> {};

    /** Called by the supervisor thread; must not block. */
    void decided(DecisionSnapshot snapshot, Decision decision);
  }
}
