package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.domain.Adoption;
import org.failoverdashboard.core.domain.Facts;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.core.supervise.incidents.ToldIncident;
import org.failoverdashboard.core.supervise.orders.Orders;
import org.failoverdashboard.core.supervise.orders.PatroniRun;
import org.failoverdashboard.core.supervise.orders.PlacedOrder;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Runs the decision loop of one cluster on one instance. It decides after each new observation, or
 * once a second while the cluster stays healthy, and executes the decision. It starts no thread,
 * and blocks only in its {@link Bell} and its {@link Means}.
 *
 * <p>Invariant: one thread calls {@link #run}, so an instance executes one decision per cluster at
 * a time.
 */
public final class ClusterSupervisor {
  /** Wakes the decision loop. Several signals before a wait cause one wake-up. */
  public interface Bell {
    /** Signals the loop without blocking. */
    void ring();

    /** Blocks until a signal has arrived since the previous call. */
    void await() throws InterruptedException;
  }

  /** When to make the next decision. */
  public enum Next {
    AT_ONCE,
    /** After the next observation or timer tick, because guards can expire. */
    WHEN_WOKEN,
    /** After a change, or after the longer interval for healthy clusters. */
    WHEN_OBSERVED
  }

  /** The decision interval for a healthy cluster. */
  private static final Duration CALM = Duration.ofSeconds(1);

  /** Longer than a timer tick: a veto that expires within this time is not left to the timer. */
  private static final Duration VETO_EXPIRES_SOON = Duration.ofMillis(300);

  /** Keeps the loop responsive to a returning primary while it waits for a veto to expire. */
  private static final Duration VETO_RECHECK = Duration.ofMillis(50);

  private final ClusterId cluster;
  private final Means means;
  private final Situation situation;
  private final DecisionListener decisions;
  private final Preflight preflight;
  private final Bell bell;
  private final SupervisedCluster state;
  private final Resumption resumption;
  private final Corrections corrections;
  private final Followers followers;
  private final Orders orders;
  private final PatroniRun patroni;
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
   * @param preflight provides the readiness checks
   * @param decisions receives each automatic decision
   */
  public ClusterSupervisor(
      ClusterId cluster,
      Means means,
      Situation situation,
      Preflight preflight,
      DecisionListener decisions,
      Bell bell) {
    this.bell = bell;
    this.cluster = cluster;
    this.decisions = decisions;
    this.preflight = preflight;
    this.means = means;
    this.situation = situation;
    this.state = new SupervisedCluster(cluster, means, situation);
    ClusterCounsel counsel = new ClusterCounsel(cluster, means, situation);
    this.resumption = new Resumption(means, state, counsel);
    this.corrections = new Corrections(means, situation, state);
    this.followers = new Followers(means, situation);
    this.orders = new Orders(means, situation, state, preflight);
    this.patroni = new PatroniRun(means, situation, state, corrections, orders);
    this.reattaching = new RetryTimer(means.time());
    this.witnesses = new WitnessPoller(means, situation);
    this.failovers = new FailoverStarter(cluster, means, state, preflight, corrections);
    this.operations =
        new OperationDispatcher(
            means, situation, preflight, orders, patroni, corrections, failovers, witnesses);
    this.calmUntilNanos = means.time().nanoTime();
  }

  // ---- called by other threads; none of these blocks

  /** Handles a probe result. For a cluster that stays healthy, it counts only as a timer tick. */
  public void observed(ClusterObserved seen) {
    boolean asBefore =
        seen.diagnosis().kind() == Diagnosis.Kind.HEALTHY
            && seen.observations().cluster().equals(healthy)
            && seen.observations().ledElsewhere() == preflight.lately(cluster).watchedOnly();
    if (asBefore) {
      timePasses();
    } else {
      wake();
    }
  }

  private void wake() {
    bell.ring();
  }

  /** Handles a timer tick, and wakes the loop if a decision is due. */
  public void timePasses() {
    if (means.time().nanoTime() - calmUntilNanos >= 0 || awaited()) {
      wake();
    }
  }

  /**
   * Queues a running failover for resumption, unless this supervisor is executing it.
   *
   * @return whether it was queued
   */
  public boolean carryOn(Claim claim) {
    boolean news = resumption.offer(claim);
    if (news) {
      wake();
    }
    return news;
  }

  /** Takes over an open incident from a previous leader instance. */
  public void inherit(ToldIncident incident) {
    state.offer(incident);
    wake();
  }

  /** Queues a requested operation. */
  public void carryOut(PlacedOrder ordered) {
    orders.offer(ordered);
    wake();
  }

  /** Ends {@link #run} once no failover or switchover is in progress. */
  public void end() {
    ending = true;
    bell.ring();
  }

  /** Returns whether another instance is waiting for this instance's vote. */
  boolean awaited() {
    return situation.awaited(cluster);
  }

  // ---- called by the supervisor thread

  /**
   * Runs the decision loop until it is stopped or interrupted.
   *
   * @param failures receives unexpected errors
   */
  public void run(Consumer<RuntimeException> failures) throws InterruptedException {
    bell.await();
    while (!ending || situation.isActing(cluster)) {
      considerSafely(failures);
      bell.await();
    }
  }

  /** Keeps the loop alive when a decision throws. */
  private void considerSafely(Consumer<RuntimeException> failures) throws InterruptedException {
    try {
      switch (consider()) {
        case AT_ONCE -> wake();
        case WHEN_WOKEN -> {}
        case WHEN_OBSERVED -> calmUntilNanos = means.time().nanoTime() + CALM.toNanos();
      }
    } catch (RuntimeException unexpected) {
      failed();
      failures.accept(unexpected);
    }
  }

  /** Delays the next action after an unexpected error. */
  void failed() {
    state.leave();
    state.retry().backOff();
  }

  /** Makes one decision and executes it. */
  public Next consider() throws InterruptedException {
    // Reset before reading the observations, so that any later observation wakes the loop.
    healthy = null;
    ClusterObserved seen = means.watches().cluster(cluster).orElse(null);
    if (seen == null) {
      return Next.WHEN_WOKEN;
    }
    state.inherit();
    situation.testify(seen);
    PlacedOrder naming = orders.naming().orElse(null);
    means.watches().leaveAlone(cluster, preflight.lately(cluster).watchedOnly());
    boolean wait = state.retry().tooSoon() && naming == null;
    Claim begun = wait ? null : resumption.take().orElse(null);
    if (begun != null) {
      followers.leave();
      // Ownership is unknown until every node was probed. No failover resumes before then.
      boolean known = begun.target() != null || seen.observations().complete();
      if (known && preflight.before(seen).watchedOnly()) {
        resumption.leave(begun);
        return Next.AT_ONCE;
      }
      if (naming != null
          && Adoption.decide(situation.snapshot(seen), Objects.requireNonNull(naming.target()))
                  .outcome()
              == Outcome.ADOPT
          && resumption.giveWay(begun, Objects.requireNonNull(naming.target()), seen)) {
        return Next.AT_ONCE;
      }
      return resumption.resume(begun, seen) ? Next.WHEN_WOKEN : witnesses.poll(seen);
    }
    PlacedOrder ordered = orders.take().orElse(null);
    if (ordered != null) {
      followers.leave();
      return operations.execute(ordered, seen);
    }
    long token = means.leadership().token();
    patroni.withdraw(seen.observations(), token);
    Snapshot snapshot = situation.routine(seen);
    Decision decision = followed(snapshot, failovers.permitted(snapshot.decide(), seen), seen);
    decisions.decided(snapshot, decision);
    boolean lost = tendFollowers(snapshot, decision, token);
    switch (decision.outcome()) {
      case NOTHING -> {
        state.recovered(snapshot);
        if (state.retry().tooSoon() || lost) {
          return Next.WHEN_WOKEN;
        }
        if (seen.diagnosis().kind() == Diagnosis.Kind.HEALTHY) {
          healthy = seen.observations().cluster();
        }
        return Next.WHEN_OBSERVED;
      }
      case WATCH -> state.watching(snapshot, decision);
      case ASK_WITNESSES -> {
        state.watching(snapshot, decision);
        reattach(seen, decision, token);
        return witnesses.poll(seen);
      }
      case ADOPT -> corrections.adopt(snapshot, decision, token);
      case FENCE -> corrections.fence(snapshot, decision, token);
      case RELEASE -> corrections.release(snapshot, decision, token);
      case FAIL_OVER -> {
        if (!state.retry().tooSoon()) {
          Duration forOthers = situation.forOthers(seen.observations().cluster());
          if (forOthers.isPositive()) {
            means.time().sleep(forOthers);
            return Next.AT_ONCE;
          }
          if (!situation.stillHolds(snapshot)) {
            situation.madeRoom(cluster);
            return Next.AT_ONCE;
          }
          failovers.start(means.emitter().newId(), snapshot, decision, token);
        }
      }
      case REFUSE -> {
        state.refused(snapshot, decision);
        return awaitVetoExpiry(snapshot, decision);
      }
      case SWITCH_OVER ->
          throw new IllegalStateException("The rule table must not return SWITCH_OVER.");
    }
    return Next.WHEN_WOKEN;
  }

  /**
   * Accepts a new primary in a monitor-only cluster, where another manager decides on data loss.
   */
  private Decision followed(Snapshot snapshot, Decision decision, ClusterObserved seen)
      throws InterruptedException {
    Optional<Decision> following = ReadinessRules.follow(snapshot, decision);
    return following.isPresent() && preflight.before(seen).watchedOnly()
        ? following.get()
        : decision;
  }

  /** Repoints standbys, unless the primary is changing or may change soon. */
  private boolean tendFollowers(Snapshot snapshot, Decision decision, long token)
      throws InterruptedException {
    return switch (decision.outcome()) {
      case NOTHING, WATCH ->
          !preflight.lately(cluster).watchedOnly()
              && followers.tend(snapshot.observations(), token);
      case ASK_WITNESSES, ADOPT, FENCE, RELEASE, FAIL_OVER, REFUSE, SWITCH_OVER -> {
        followers.leave();
        yield false;
      }
    };
  }

  private Next awaitVetoExpiry(Snapshot snapshot, Decision decision) throws InterruptedException {
    Duration remaining = RuleTable.failsOverIn(snapshot, decision).orElse(null);
    if (remaining == null || remaining.compareTo(VETO_EXPIRES_SOON) > 0) {
      return Next.WHEN_WOKEN;
    }
    means.time().sleep(remaining.compareTo(VETO_RECHECK) < 0 ? remaining : VETO_RECHECK);
    return Next.AT_ONCE;
  }

  private void reattach(ClusterObserved seen, Decision decision, long token)
      throws InterruptedException {
    if (decision.rule().equals(RuleTable.LEFT_CUT)
        && means.leadership().leading()
        && !reattaching.tooSoon()
        && !preflight.before(seen).watchedOnly()) {
      if (followers.reattach(seen.observations(), token)) {
        reattaching.reset();
      } else {
        reattaching.backOff();
      }
    }
  }

  // ---- called by the warm-up timer

  /** Warms up the failover and switchover code without side effects. */
  public void rehearse() throws InterruptedException {
    ClusterObserved seen = means.watches().cluster(cluster).orElse(null);
    if (seen == null) {
      return;
    }
    Snapshot snapshot = situation.snapshot(seen);
    Rehearsal.ofLoss(snapshot, means.watches(), means.time());
    Optional<Electorate> electorate = Facts.electorate(snapshot);
    if (electorate.isPresent()) {
      Rehearsal.of(electorate.get(), means.together(), means.time());
      Node target = electorate.get().standbys().stream().findFirst().orElse(null);
      if (target != null) {
        Rehearsal.of(electorate.get(), target, means.together(), means.time());
      }
    }
  }

  /** Receives each automatic decision before it is executed. */
  @FunctionalInterface
  public interface DecisionListener {
    /** Ignores all decisions. */
    DecisionListener UNHEARD = (snapshot, decision) -> {};

    /** Called by the supervisor thread; must not block. */
    void decided(Snapshot snapshot, Decision decision);
  }
}
