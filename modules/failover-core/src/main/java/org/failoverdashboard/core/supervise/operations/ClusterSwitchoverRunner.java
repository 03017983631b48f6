package org.failoverdashboard.core.supervise.operations;

import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.domain.ClusterSwitchoverRules;
import org.failoverdashboard.core.domain.ClusterSwitchoverRules.Side;
import org.failoverdashboard.core.domain.PatroniStandbyConfig;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.SupervisedCluster;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover.Begun;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover.Step;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Switches over from a main cluster to its standby cluster, through their failover manager.
 *
 * <pre>
 * step      change                                        until                          or else
 * AIMED     the standby cluster follows the primary       it streams from there          BACK
 * DEMOTED   the main cluster follows the standby cluster  that has all it acknowledged   BACK
 * PROMOTED  the standby cluster is the main one           it is writable                 again
 * BACK      the main cluster is the main one              it is writable                 again
 * </pre>
 *
 * <p>Invariant: a step is recorded before it is sent, and of PROMOTED and BACK only one ever is. So
 * any leader instance can resume it, and the two clusters never both accept writes.
 */
record ClusterSwitchoverRunner(
    SupervisorContext supervisorContext,
    SnapshotFactory snapshotFactory,
    SupervisedCluster supervised,
    OperationRunner operationRunner) {
  /** Starts the switchover, or resumes it at the recorded step. */
  void execute(PendingOperation operation, ClusterSwitchover switchover, ClusterObserved observed)
      throws InterruptedException {
    ClusterObserved standby = supervisorContext.monitors().cluster(switchover.to()).orElse(null);
    if (standby == null || !allNodesProbed(observed) || !allNodesProbed(standby)) {
      return; // The operation is retried until it expires.
    }
    long token = supervisorContext.leadership().token();
    Begun begun = switchover.begun();
    try {
      if (begun == null) {
        beginSwitchover(
            operation,
            switchover,
            snapshotFactory.snapshot(observed),
            standby.observations(),
            token);
      } else {
        NodeObservations formerLeader = observed.observations().node(begun.leader()).orElse(null);
        if (formerLeader == null) {
          String reason =
              "the former leader is no longer in the inventory; check which node is the primary";
          supervisorContext
              .records()
              .recordResult(
                  operation, ClusterSwitchoverRules.result(DecisionOutcome.NOTHING, reason), token);
          return;
        }
        // Roll back a stale request, unless it has reached PROMOTED, which is irreversible.
        Begun now =
            switchover.late() && begun.step() != Step.PROMOTED ? begun.atStep(Step.BACK) : begun;
        supervisorContext.records().intend(operation, now, token);
        OpenIncident open = supervised.resumeIncident(begun.incident(), formerLeader.node().name());
        createSteps(operation, switchover.to(), now, open, token).runSteps();
      }
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("record a cluster switchover step", error);
      // The leader instance resumes at the recorded step.
    }
  }

  private static boolean allNodesProbed(ClusterObserved observed) {
    return observed.observations().nodes().stream().allMatch(node -> node.latest() != null);
  }

  private void beginSwitchover(
      PendingOperation operation,
      ClusterSwitchover switchover,
      DecisionSnapshot snapshot,
      ClusterObservations standby,
      long token)
      throws FailoverLogException, InterruptedException {
    Cluster mainCluster = snapshot.cluster();
    ManagerStatus status = supervisorContext.managers().status(mainCluster);
    ManagerStatus other = supervisorContext.managers().status(standby.cluster());
    Decision decision = ClusterSwitchoverRules.decide(snapshot, status, new Side(standby, other));
    // Only a Patroni switchover changes the upstream and may have to restore it.
    PatroniStandbyConfig before =
        status.manager() == FailoverManager.CLOUDNATIVEPG
            ? new PatroniStandbyConfig(null, null, null)
            : PatroniStandbyConfig.of(supervisorContext.managers().config(standby.cluster()))
                .orElse(null);
    Node leader = status.leader(mainCluster).orElse(null);
    if (decision.outcome() == DecisionOutcome.REFUSE) {
      operationRunner.refuse(operation, decision, token);
    } else if (before != null && leader != null) {
      Begun begun = new Begun(Step.AIMED, supervisorContext.emitter().newId(), leader.id(), before);
      supervisorContext.records().intend(operation, begun, token);
      OpenIncident open =
          supervised.openRequestedIncident(operation, decision, begun.incident(), mainCluster);
      // Lets a later leader instance close the incident.
      supervised.store(open);
      createSteps(operation, switchover.to(), begun, open, token).runSteps();
    }
  }

  private ClusterSwitchoverSteps createSteps(
      PendingOperation operation,
      ClusterId standby,
      Begun progress,
      OpenIncident open,
      long token) {
    var start = new ClusterSwitchoverSteps.Start(operation, standby, progress, open, token);
    return switch (supervisorContext.managers().manager(operation.cluster())) {
      case PATRONI -> new PatroniSwitchoverSteps(supervisorContext, supervised, start);
      case CLOUDNATIVEPG -> new CloudNativePgSwitchoverSteps(supervisorContext, supervised, start);
    };
  }
}
