package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.domain.AdoptionRules;
import org.failoverdashboard.core.domain.DecisionFacts;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.core.supervise.orders.ForwardedOperationRunner;
import org.failoverdashboard.core.supervise.orders.OperationRunner;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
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
  private static final Duration VETO_EXPIRES_SOON = Duration.ofMillis(300);

  /** Keeps the loop responsive to a returning primary while it waits for a veto to expire. */
  private static final Duration VETO_RECHECK = Duration.ofMillis(50);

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
  private final OperationRunner operationRunner;
  private final ForwardedOperationRunner patroni;
  private final WitnessPoller witnesses;
  private final FailoverStarter failovers;
  private final OperationDispatcher operations;

  /** Separate from the cluster's retry timer, so that it never delays resuming a failover. */
  private final RetryTimer reattaching;

  /** Timer ticks are ignored until this monotonic time. */
  private volatile long calmUntilNanos;

  /** The cluster as it was when the last decision found it healthy; null in any other case. */
  private volatile @Nullable Cluster healthy;

  private volatile boolean ending;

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
    ClusterFailoverAdvisor counsel =
        new ClusterFailoverAdvisor(cluster, supervisorContext, snapshotFactory);
    this.failoverResumer = new FailoverResumer(supervisorContext, state, counsel);
    this.primaryReconciler = new PrimaryReconciler(supervisorContext, snapshotFactory, state);
    this.synchronousStandbys = new SynchronousStandbyManager(supervisorContext, preflightChecks);
    this.standbyRepointer = new StandbyRepointer(supervisorContext, snapshotFactory);
    this.operationRunner =
        new OperationRunner(supervisorContext, snapshotFactory, state, preflightChecks);
    this.patroni =
        new ForwardedOperationRunner(
            supervisorContext, snapshotFactory, state, primaryReconciler, operationRunner);
    this.reattaching = new RetryTimer(supervisorContext.time());
    this.witnesses = new WitnessPoller(supervisorContext, snapshotFactory);
    this.failovers =
        new FailoverStarter(cluster, supervisorContext, state, preflightChecks, primaryReconciler);
    this.operations =
        new OperationDispatcher(
            supervisorContext,
            snapshotFactory,
            preflightChecks,
            operationRunner,
            patroni,
            primaryReconciler,
            failovers,
            witnesses);
    this.calmUntilNanos = supervisorContext.time().nanoTime();
  }

  // ---- called by other threads; none of these blocks

  /** Handles a probe result. For a cluster that stays healthy, it counts only as a timer tick. */
  public void observed(ClusterObserved seen) {
    boolean asBefore =
        seen.diagnosis().kind() == Diagnosis.Kind.HEALTHY
            && seen.observations().cluster().equals(healthy)
            && seen.observations().ledElsewhere() == preflightChecks.cached(cluster).watchedOnly();
    if (asBefore) {
      onTick();
    } else {
      wake();
    }
  }

  private void wake() {
    wakeSignal.signal();
  }

  /** Handles a timer tick, and wakes the loop if a decision is due. */
  public void onTick() {
    if (supervisorContext.time().nanoTime() - calmUntilNanos >= 0 || isVoteAwaited()) {
      wake();
    }
  }

  /**
   * Queues a running failover for resumption, unless this supervisor is executing it.
   *
   * @return whether it was queued
   */
  public boolean resume(FailoverClaim claim) {
    boolean news = failoverResumer.offer(claim);
    if (news) {
      wake();
    }
    return news;
  }

  /** Takes over an open incident from a previous leader instance. */
  public void takeOverIncident(RecordedIncident incident) {
    state.offer(incident);
    wake();
  }

  /** Queues a requested operation. */
  public void submit(PendingOperation ordered) {
    operationRunner.offer(ordered);
    wake();
  }

  /** Ends {@link #run} once no failover or switchover is in progress. */
  public void stop() {
    ending = true;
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
    while (!ending || snapshotFactory.isActing(cluster)) {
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
            calmUntilNanos = supervisorContext.time().nanoTime() + HEALTHY_INTERVAL.toNanos();
      }
    } catch (RuntimeException unexpected) {
      failed();
      failures.accept(unexpected);
    }
  }

  /** Delays the next action after an unexpected error. */
  void failed() {
    state.releaseClaim();
    state.retry().backOff();
  }

  /** Makes one decision and executes it. */
  public NextEvaluation evaluate() throws InterruptedException {
    // Reset before reading the observations, so that any later observation wakes the loop.
    healthy = null;
    ClusterObserved seen = supervisorContext.monitors().cluster(cluster).orElse(null);
    if (seen == null) {
      return NextEvaluation.WHEN_WOKEN;
    }
    state.inherit();
    snapshotFactory.voteOnPromotion(seen);
    PendingOperation naming = operationRunner.pendingAdoption().orElse(null);
    supervisorContext
        .monitors()
        .setExternallyManaged(cluster, preflightChecks.cached(cluster).watchedOnly());
    boolean wait = state.retry().tooSoon() && naming == null;
    FailoverClaim begun = wait ? null : failoverResumer.take().orElse(null);
    if (begun != null) {
      standbyRepointer.cancel();
      synchronousStandbys.cancel();
      // Ownership is unknown until every node was probed. No failover resumes before then.
      boolean known = begun.target() != null || seen.observations().complete();
      if (known && preflightChecks.recent(seen).watchedOnly()) {
        failoverResumer.yieldToOtherManager(begun);
        return NextEvaluation.AT_ONCE;
      }
      if (naming != null
          && AdoptionRules.decide(
                      snapshotFactory.snapshot(seen), Objects.requireNonNull(naming.target()))
                  .outcome()
              == DecisionOutcome.ADOPT
          && failoverResumer.yieldToAdoption(
              begun, Objects.requireNonNull(naming.target()), seen)) {
        return NextEvaluation.AT_ONCE;
      }
      return failoverResumer.resume(begun, seen) ? NextEvaluation.WHEN_WOKEN : witnesses.poll(seen);
    }
    PendingOperation ordered = operationRunner.take().orElse(null);
    if (ordered != null) {
      standbyRepointer.cancel();
      synchronousStandbys.cancel();
      return operations.execute(ordered, seen);
    }
    long token = supervisorContext.leadership().token();
    patroni.withdraw(seen.observations(), token);
    DecisionSnapshot snapshot = snapshotFactory.cachedSnapshot(seen);
    Decision decision = followed(snapshot, failovers.permitted(snapshot.decide(), seen), seen);
    if (token != supervisorContext.leadership().token()) {
      // A write with the old token would be refused, and the backoff would delay the failover.
      return NextEvaluation.AT_ONCE;
    }
    decisions.decided(snapshot, decision);
    boolean lost = repointStandbys(snapshot, decision, token);
    boolean changing = synchronousStandbys.reconcile(seen, snapshot, token);
    switch (decision.outcome()) {
      case NOTHING -> {
        state.recovered(snapshot);
        if (state.retry().tooSoon() || lost || changing) {
          return NextEvaluation.WHEN_WOKEN;
        }
        if (seen.diagnosis().kind() == Diagnosis.Kind.HEALTHY) {
          healthy = seen.observations().cluster();
        }
        return NextEvaluation.WHEN_OBSERVED;
      }
      case WATCH -> state.updateIncident(snapshot, decision);
      case ASK_WITNESSES -> {
        state.updateIncident(snapshot, decision);
        reattach(seen, decision, token);
        return witnesses.poll(seen);
      }
      case ADOPT -> primaryReconciler.adopt(snapshot, decision, token);
      case FENCE -> primaryReconciler.fence(snapshot, decision, token);
      case RELEASE -> primaryReconciler.release(snapshot, decision, token);
      case FAIL_OVER -> {
        if (!state.retry().tooSoon()) {
          Duration forOthers = snapshotFactory.queueDelay(seen.observations().cluster());
          if (forOthers.isPositive()) {
            supervisorContext.time().sleep(forOthers);
            return NextEvaluation.AT_ONCE;
          }
          if (!snapshotFactory.isStillValid(snapshot)) {
            snapshotFactory.releaseQueueSlot(cluster);
            return NextEvaluation.AT_ONCE;
          }
          failovers.start(supervisorContext.emitter().newId(), snapshot, decision, token);
        }
      }
      case REFUSE -> {
        state.refused(snapshot, decision);
        return awaitVetoExpiry(snapshot, decision);
      }
      case SWITCH_OVER ->
          throw new IllegalStateException("The rule table must not return SWITCH_OVER.");
    }
    return NextEvaluation.WHEN_WOKEN;
  }

  /**
   * Accepts a new primary in a monitor-only cluster, where another manager decides on data loss.
   */
  private Decision followed(DecisionSnapshot snapshot, Decision decision, ClusterObserved seen)
      throws InterruptedException {
    Optional<Decision> following = ReadinessRules.adoptExternalPromotion(snapshot, decision);
    return following.isPresent() && preflightChecks.recent(seen).watchedOnly()
        ? following.get()
        : decision;
  }

  /** Repoints standbys, unless the primary is changing or may change soon. */
  private boolean repointStandbys(DecisionSnapshot snapshot, Decision decision, long token)
      throws InterruptedException {
    return switch (decision.outcome()) {
      case NOTHING, WATCH ->
          !preflightChecks.cached(cluster).watchedOnly()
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
    if (remaining == null || remaining.compareTo(VETO_EXPIRES_SOON) > 0) {
      return NextEvaluation.WHEN_WOKEN;
    }
    supervisorContext
        .time()
        .sleep(remaining.compareTo(VETO_RECHECK) < 0 ? remaining : VETO_RECHECK);
    return NextEvaluation.AT_ONCE;
  }

  private void reattach(ClusterObserved seen, Decision decision, long token)
      throws InterruptedException {
    if (decision.rule().equals(RuleTable.LEFT_DETACHED)
        && supervisorContext.leadership().leading()
        && !reattaching.tooSoon()
        && !preflightChecks.recent(seen).watchedOnly()) {
      if (standbyRepointer.reattach(seen.observations(), token)) {
        reattaching.reset();
      } else {
        reattaching.backOff();
      }
    }
  }

  // ---- called by the warm-up timer

  /** Warms up the failover and switchover code without side effects. */
  public void warmUp() throws InterruptedException {
    ClusterObserved seen = supervisorContext.monitors().cluster(cluster).orElse(null);
    if (seen == null) {
      return;
    }
    DecisionSnapshot snapshot = snapshotFactory.snapshot(seen);
    FailoverWarmUp.runDetection(snapshot, supervisorContext.monitors(), supervisorContext.time());
    Optional<PreFailoverTopology> electorate = DecisionFacts.electorate(snapshot);
    if (electorate.isPresent()) {
      FailoverWarmUp.run(electorate.get(), supervisorContext.together(), supervisorContext.time());
      Node target = electorate.get().standbys().stream().findFirst().orElse(null);
      if (target != null) {
        FailoverWarmUp.run(
            electorate.get(), target, supervisorContext.together(), supervisorContext.time());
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
