package org.failoverdashboard.core.supervise;

import java.util.Objects;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.domain.Adoption;
import org.failoverdashboard.core.domain.LoneCommits;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.domain.SecondPerson;
import org.failoverdashboard.core.supervise.ClusterSupervisor.Next;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.core.supervise.orders.Orders;
import org.failoverdashboard.core.supervise.orders.PatroniRun;
import org.failoverdashboard.core.supervise.orders.PlacedOrder;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;

/** Decides on a user's pending operation and starts or refuses it, on the supervisor thread. */
final class OperationDispatcher {
  private final Means means;
  private final Situation situation;
  private final Preflight preflight;
  private final Orders orders;
  private final PatroniRun patroni;
  private final Corrections corrections;
  private final FailoverStarter failovers;
  private final WitnessPoller witnesses;

  OperationDispatcher(
      Means means,
      Situation situation,
      Preflight preflight,
      Orders orders,
      PatroniRun patroni,
      Corrections corrections,
      FailoverStarter failovers,
      WitnessPoller witnesses) {
    this.means = means;
    this.situation = situation;
    this.preflight = preflight;
    this.orders = orders;
    this.patroni = patroni;
    this.corrections = corrections;
    this.failovers = failovers;
    this.witnesses = witnesses;
  }

  Next execute(PlacedOrder ordered, ClusterObserved seen) throws InterruptedException {
    if (patroni.takes(ordered)) {
      patroni.carryOut(ordered, seen);
      return Next.AT_ONCE;
    }
    return switch (ordered.kind()) {
      case SWITCHOVER, DRILL -> {
        orders.switchOver(ordered, seen);
        yield Next.WHEN_WOKEN;
      }
      case FAILOVER -> failOver(ordered, seen);
      case ADOPT -> {
        adopt(ordered, seen);
        yield Next.AT_ONCE;
      }
      case COMMIT_ALONE -> {
        commitAlone(ordered, seen);
        yield Next.AT_ONCE;
      }
    };
  }

  private static NodeId target(PlacedOrder ordered) {
    return Objects.requireNonNull(ordered.target());
  }

  /** During a failover the request stays pending, and is retried until it expires. */
  private void adopt(PlacedOrder ordered, ClusterObserved seen) throws InterruptedException {
    long token = means.leadership().token();
    Snapshot snapshot = situation.snapshot(seen);
    if (snapshot.circumstances().failoverRunning()) {
      return;
    }
    Decision decision = Adoption.decide(snapshot, target(ordered));
    if (decision.outcome() == Outcome.ADOPT) {
      boolean fences = !preflight.before(seen).watchedOnly();
      corrections.adopt(ordered, snapshot, decision, fences, token);
    } else {
      orders.refuse(ordered, decision, token);
    }
  }

  private void commitAlone(PlacedOrder ordered, ClusterObserved seen) throws InterruptedException {
    long token = means.leadership().token();
    Snapshot snapshot = situation.snapshot(seen);
    Decision wanted = LoneCommits.decide(snapshot);
    Decision decision =
        wanted.outcome() == Outcome.RELEASE
            ? ReadinessRules.permitted(wanted, preflight.hold(seen))
            : wanted;
    if (decision.outcome() == Outcome.RELEASE) {
      corrections.commitAlone(ordered, snapshot, decision, token);
    } else {
      orders.refuse(ordered, decision, token);
    }
  }

  /** An undecided request stays pending, and is retried until it expires. */
  private Next failOver(PlacedOrder ordered, ClusterObserved seen) throws InterruptedException {
    long token = means.leadership().token();
    Snapshot snapshot = situation.snapshot(seen).ordered(ordered.order());
    Decision decision = failovers.permitted(snapshot.decide(), seen);
    switch (decision.outcome()) {
      case FAIL_OVER -> {
        Policy policy = seen.observations().cluster().policy();
        if (!ordered.approved() && SecondPerson.needed(policy, decision)) {
          orders.refuse(ordered, SecondPerson.refused(decision), token);
        } else {
          failovers.start(ordered.id(), snapshot, decision, token);
        }
      }
      case ASK_WITNESSES -> {
        return witnesses.poll(seen);
      }
      case NOTHING, WATCH, REFUSE -> orders.refuse(ordered, decision, token);
      case ADOPT, FENCE, RELEASE, SWITCH_OVER -> {}
    }
    return Next.AT_ONCE;
  }
}
