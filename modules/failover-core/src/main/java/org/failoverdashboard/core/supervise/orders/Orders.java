package org.failoverdashboard.core.supervise.orders;

import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.domain.Facts;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.plan.Switchover;
import org.failoverdashboard.core.supervise.Means;
import org.failoverdashboard.core.supervise.Preflight;
import org.failoverdashboard.core.supervise.SupervisedCluster;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.jspecify.annotations.Nullable;

/** Holds one cluster's pending operation, executes switchovers and records refusals. */
public final class Orders {
  private final Means means;
  private final Situation situation;
  private final SupervisedCluster state;
  private final Preflight preflight;
  private final AtomicReference<@Nullable PlacedOrder> waiting = new AtomicReference<>();

  public Orders(Means means, Situation situation, SupervisedCluster state, Preflight preflight) {
    this.means = means;
    this.situation = situation;
    this.state = state;
    this.preflight = preflight;
  }

  /** Queues an operation. Any thread may call this, also repeatedly. */
  public void offer(PlacedOrder ordered) {
    waiting.set(ordered);
  }

  /** Removes and returns the queued operation. It is queued again while it is stored as pending. */
  public Optional<PlacedOrder> take() {
    return Optional.ofNullable(waiting.getAndSet(null));
  }

  /** Returns the queued operation if it is an adoption. */
  public Optional<PlacedOrder> naming() {
    return Optional.ofNullable(waiting.get()).filter(it -> it.kind() == PlacedOrder.Kind.ADOPT);
  }

  /** Records that the operation is refused. */
  public void refuse(PlacedOrder ordered, Decision decision, long token) {
    try {
      means.records().answer(ordered, decision, token);
      state.refused(ordered, decision);
    } catch (LedgerException error) {
      means.errors().failed("record a refused operation", error);
      // The operation stays pending, and is retried until it expires.
    }
  }

  private static Decision decide(PlacedOrder ordered, Snapshot snapshot, Readiness readiness) {
    return ordered.kind() == PlacedOrder.Kind.DRILL
        ? SwitchoverRules.drill(snapshot, ordered.target(), readiness)
        : SwitchoverRules.decide(snapshot, ordered.target(), readiness);
  }

  /** Checks readiness before writes are stopped, then executes the switchover. */
  public void switchOver(PlacedOrder ordered, ClusterObserved seen) throws InterruptedException {
    Readiness readiness = preflight.now(seen);
    long token = means.leadership().token();
    Snapshot snapshot = situation.snapshot(seen);
    Decision decision = decide(ordered, snapshot, readiness);
    Electorate electorate = Facts.electorate(snapshot).orElse(null);
    if (decision.outcome() != Outcome.SWITCH_OVER || electorate == null) {
      refuse(ordered, decision, token);
      return;
    }
    if (preflight.hold(seen).watchedOnly()) {
      return; // The next attempt refuses the operation with the reason.
    }
    try {
      UUID incident = means.emitter().newId();
      Claim claim = means.records().claim(ordered.id(), incident, electorate, decision, token);
      state.at(claim);
      state.switchOver(claim, state.ordered(ordered, decision, claim), Switchover::begin);
    } catch (LedgerException error) {
      means.errors().failed("start a switchover", error);
      // The operation stays pending, and is retried until it expires.
    }
  }
}
