package org.failoverdashboard.core.supervise;

import java.util.Objects;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Ownership;
import org.failoverdashboard.core.domain.AdoptionRules;
import org.failoverdashboard.core.domain.ApprovalRule;
import org.failoverdashboard.core.domain.CommitAloneRules;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.supervise.ClusterSupervisor.NextEvaluation;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.operations.ForwardedOperationRunner;
import org.failoverdashboard.core.supervise.operations.OperationRunner;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;

/** Decides on a user's pending operation and starts or refuses it, on the supervisor thread. */
final class OperationDispatcher {
  private final SupervisorContext supervisorContext;
  private final SnapshotFactory snapshotFactory;
  private final PreflightChecks preflightChecks;
  private final OperationRunner operationRunner;
  private final ForwardedOperationRunner forwardedRunner;
  private final PrimaryReconciler primaryReconciler;
  private final FailoverStarter failovers;
  private final WitnessPoller witnessPoller;

  OperationDispatcher(
      SupervisorContext supervisorContext,
      SnapshotFactory snapshotFactory,
      PreflightChecks preflightChecks,
      OperationRunner operationRunner,
      ForwardedOperationRunner forwardedRunner,
      PrimaryReconciler primaryReconciler,
      FailoverStarter failovers,
      WitnessPoller witnessPoller) {
    this.supervisorContext = supervisorContext;
    this.snapshotFactory = snapshotFactory;
    this.preflightChecks = preflightChecks;
    this.operationRunner = operationRunner;
    this.forwardedRunner = forwardedRunner;
    this.primaryReconciler = primaryReconciler;
    this.failovers = failovers;
    this.witnessPoller = witnessPoller;
  }

  NextEvaluation execute(PendingOperation operation, ClusterObserved observed)
      throws InterruptedException {
    if (forwardedRunner.handles(operation)) {
      forwardedRunner.execute(operation, observed);
      return NextEvaluation.AT_ONCE;
    }
    return switch (operation.kind()) {
      case SWITCHOVER, DRILL -> {
        operationRunner.switchOver(operation, observed);
        yield NextEvaluation.WHEN_WOKEN;
      }
      case FAILOVER -> failOver(operation, observed);
      case ADOPT -> {
        adoptPrimary(operation, observed);
        yield NextEvaluation.AT_ONCE;
      }
      case COMMIT_ALONE -> {
        commitAlone(operation, observed);
        yield NextEvaluation.AT_ONCE;
      }
    };
  }

  private static NodeId requireTarget(PendingOperation operation) {
    return Objects.requireNonNull(operation.target());
  }

  /**
   * During a failover, or while the ownership is unknown, the request is retried until it expires.
   */
  private void adoptPrimary(PendingOperation operation, ClusterObserved observed)
      throws InterruptedException {
    long leaseToken = supervisorContext.leadership().token();
    DecisionSnapshot snapshot = snapshotFactory.snapshot(observed);
    if (snapshot.circumstances().failoverRunning()) {
      return;
    }
    Decision decision = AdoptionRules.decide(snapshot, requireTarget(operation));
    if (decision.outcome() == DecisionOutcome.ADOPT) {
      Ownership ownership = preflightChecks.recent(observed).ownership();
      if (ownership != Ownership.UNKNOWN) {
        primaryReconciler.adopt(
            operation, snapshot, decision, ownership == Ownership.OURS, leaseToken);
      }
    } else {
      operationRunner.refuse(operation, decision, leaseToken);
    }
  }

  private void commitAlone(PendingOperation operation, ClusterObserved observed)
      throws InterruptedException {
    long leaseToken = supervisorContext.leadership().token();
    DecisionSnapshot snapshot = snapshotFactory.snapshot(observed);
    Decision proposedDecision = CommitAloneRules.decide(snapshot);
    Decision decision =
        proposedDecision.outcome() == DecisionOutcome.RELEASE
            ? ReadinessRules.permitted(proposedDecision, preflightChecks.claimOwnership(observed))
            : proposedDecision;
    if (decision.outcome() == DecisionOutcome.RELEASE) {
      primaryReconciler.commitAlone(operation, snapshot, decision, leaseToken);
    } else {
      operationRunner.refuse(operation, decision, leaseToken);
    }
  }

  /** An undecided request stays pending, and is retried until it expires. */
  private NextEvaluation failOver(PendingOperation operation, ClusterObserved observed)
      throws InterruptedException {
    long leaseToken = supervisorContext.leadership().token();
    DecisionSnapshot snapshot =
        snapshotFactory.snapshot(observed).withRequest(operation.toFailoverRequest());
    Decision decision = failovers.decide(snapshot, observed);
    switch (decision.outcome()) {
      case FAIL_OVER -> {
        Policy policy = observed.observations().cluster().policy();
        if (!operation.approved() && ApprovalRule.needed(policy, decision)) {
          operationRunner.refuse(operation, ApprovalRule.refused(decision), leaseToken);
        } else {
          failovers.start(operation.id(), snapshot, decision, leaseToken);
        }
      }
      case ASK_WITNESSES -> {
        return witnessPoller.poll(observed);
      }
      case NOTHING, WATCH, REFUSE -> operationRunner.refuse(operation, decision, leaseToken);
      case ADOPT, FENCE, RELEASE, SWITCH_OVER -> {}
    }
    return NextEvaluation.AT_ONCE;
  }
}
