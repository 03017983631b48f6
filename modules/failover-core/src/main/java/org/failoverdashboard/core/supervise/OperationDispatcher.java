package org.failoverdashboard.core.supervise;

import java.util.Objects;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.domain.AdoptionRules;
import org.failoverdashboard.core.domain.ApprovalRule;
import org.failoverdashboard.core.domain.CommitAloneRules;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.supervise.ClusterSupervisor.NextEvaluation;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.orders.ForwardedOperationRunner;
import org.failoverdashboard.core.supervise.orders.OperationRunner;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;

/** Decides on a user's pending operation and starts or refuses it, on the supervisor thread. */
final class OperationDispatcher {
  private final SupervisorContext supervisorContext;
  private final SnapshotFactory snapshotFactory;
  private final PreflightChecks preflightChecks;
  private final OperationRunner operationRunner;
  private final ForwardedOperationRunner patroni;
  private final PrimaryReconciler primaryReconciler;
  private final FailoverStarter failovers;
  private final WitnessPoller witnesses;

  OperationDispatcher(
      SupervisorContext supervisorContext,
      SnapshotFactory snapshotFactory,
      PreflightChecks preflightChecks,
      OperationRunner operationRunner,
      ForwardedOperationRunner patroni,
      PrimaryReconciler primaryReconciler,
      FailoverStarter failovers,
      WitnessPoller witnesses) {
    this.supervisorContext = supervisorContext;
    this.snapshotFactory = snapshotFactory;
    this.preflightChecks = preflightChecks;
    this.operationRunner = operationRunner;
    this.patroni = patroni;
    this.primaryReconciler = primaryReconciler;
    this.failovers = failovers;
    this.witnesses = witnesses;
  }

  NextEvaluation execute(PendingOperation ordered, ClusterObserved seen)
      throws InterruptedException {
    if (patroni.handles(ordered)) {
      patroni.execute(ordered, seen);
      return NextEvaluation.AT_ONCE;
    }
    return switch (ordered.kind()) {
      case SWITCHOVER, DRILL -> {
        operationRunner.switchOver(ordered, seen);
        yield NextEvaluation.WHEN_WOKEN;
      }
      case FAILOVER -> failOver(ordered, seen);
      case ADOPT -> {
        adopt(ordered, seen);
        yield NextEvaluation.AT_ONCE;
      }
      case COMMIT_ALONE -> {
        commitAlone(ordered, seen);
        yield NextEvaluation.AT_ONCE;
      }
    };
  }

  private static NodeId target(PendingOperation ordered) {
    return Objects.requireNonNull(ordered.target());
  }

  /** During a failover the request stays pending, and is retried until it expires. */
  private void adopt(PendingOperation ordered, ClusterObserved seen) throws InterruptedException {
    long token = supervisorContext.leadership().token();
    DecisionSnapshot snapshot = snapshotFactory.snapshot(seen);
    if (snapshot.circumstances().failoverRunning()) {
      return;
    }
    Decision decision = AdoptionRules.decide(snapshot, target(ordered));
    if (decision.outcome() == DecisionOutcome.ADOPT) {
      boolean fences = !preflightChecks.recent(seen).watchedOnly();
      primaryReconciler.adopt(ordered, snapshot, decision, fences, token);
    } else {
      operationRunner.refuse(ordered, decision, token);
    }
  }

  private void commitAlone(PendingOperation ordered, ClusterObserved seen)
      throws InterruptedException {
    long token = supervisorContext.leadership().token();
    DecisionSnapshot snapshot = snapshotFactory.snapshot(seen);
    Decision wanted = CommitAloneRules.decide(snapshot);
    Decision decision =
        wanted.outcome() == DecisionOutcome.RELEASE
            ? ReadinessRules.permitted(wanted, preflightChecks.claimOwnership(seen))
            : wanted;
    if (decision.outcome() == DecisionOutcome.RELEASE) {
      primaryReconciler.commitAlone(ordered, snapshot, decision, token);
    } else {
      operationRunner.refuse(ordered, decision, token);
    }
  }

  /** An undecided request stays pending, and is retried until it expires. */
  private NextEvaluation failOver(PendingOperation ordered, ClusterObserved seen)
      throws InterruptedException {
    long token = supervisorContext.leadership().token();
    DecisionSnapshot snapshot =
        snapshotFactory.snapshot(seen).withRequest(ordered.toFailoverRequest());
    Decision decision = failovers.permitted(snapshot.decide(), seen);
    switch (decision.outcome()) {
      case FAIL_OVER -> {
        Policy policy = seen.observations().cluster().policy();
        if (!ordered.approved() && ApprovalRule.needed(policy, decision)) {
          operationRunner.refuse(ordered, ApprovalRule.refused(decision), token);
        } else {
          failovers.start(ordered.id(), snapshot, decision, token);
        }
      }
      case ASK_WITNESSES -> {
        return witnesses.poll(seen);
      }
      case NOTHING, WATCH, REFUSE -> operationRunner.refuse(ordered, decision, token);
      case ADOPT, FENCE, RELEASE, SWITCH_OVER -> {}
    }
    return NextEvaluation.AT_ONCE;
  }
}
