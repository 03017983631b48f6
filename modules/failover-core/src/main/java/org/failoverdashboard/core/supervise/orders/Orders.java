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

/** Carries out what people ordered of one cluster, or refuses it with the reason. */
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

  /** Called from any thread; what is ordered again while it waits here is the same. */
  public void offer(PlacedOrder ordered) {
    waiting.set(ordered);
  }

  /** Handed out once; while it is recorded as waiting, it is offered again and again. */
  public Optional<PlacedOrder> take() {
    return Optional.ofNullable(waiting.getAndSet(null));
  }

  /** The order that waits, where it names the primary. */
  public Optional<PlacedOrder> naming() {
    return Optional.ofNullable(waiting.get()).filter(it -> it.kind() == PlacedOrder.Kind.ADOPT);
  }

  /** It may not be carried out. */
  public void refuse(PlacedOrder ordered, Decision decision, long token) {
    try {
      means.records().answer(ordered, decision, token);
      state.refused(ordered, decision);
    } catch (LedgerException error) {
      means.errors().failed("record a refused operation", error);
      // It stays recorded as waiting, and is offered again until it has expired.
    }
  }

  private static Decision decide(PlacedOrder ordered, Snapshot snapshot, Readiness readiness) {
    return ordered.kind() == PlacedOrder.Kind.DRILL
        ? SwitchoverRules.drill(snapshot, ordered.target(), readiness)
        : SwitchoverRules.decide(snapshot, ordered.target(), readiness);
  }

  /** The servers are asked first: once the writers are gone it is too late to find out. */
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
      return; // It stays recorded as waiting, and is refused with the reason when it comes again.
    }
    try {
      UUID incident = means.emitter().newId();
      Claim claim = means.records().claim(ordered.id(), incident, electorate, decision, token);
      state.at(claim);
      state.switchOver(claim, state.ordered(ordered, decision, claim), Switchover::begin);
    } catch (LedgerException error) {
      means.errors().failed("start a switchover", error);
      // It stays recorded as waiting, and is offered again until it has expired.
    }
  }
}
