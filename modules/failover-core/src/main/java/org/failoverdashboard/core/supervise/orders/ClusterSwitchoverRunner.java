package org.failoverdashboard.core.supervise.orders;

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
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover.Begun;
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover.Step;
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
final class ClusterSwitchoverRunner {

  private final SupervisorContext supervisorContext;
  private final SnapshotFactory snapshotFactory;
  private final SupervisedCluster state;
  private final OperationRunner operationRunner;

  ClusterSwitchoverRunner(
      SupervisorContext supervisorContext,
      SnapshotFactory snapshotFactory,
      SupervisedCluster state,
      OperationRunner operationRunner) {
    this.supervisorContext = supervisorContext;
    this.snapshotFactory = snapshotFactory;
    this.state = state;
    this.operationRunner = operationRunner;
  }

  /** Starts the switchover, or resumes it at the recorded step. */
  void execute(PendingOperation ordered, ClusterSwitchover across, ClusterObserved seen)
      throws InterruptedException {
    ClusterObserved standby = supervisorContext.monitors().cluster(across.to()).orElse(null);
    if (standby == null || !allProbed(seen) || !allProbed(standby)) {
      return; // The operation is retried until it expires.
    }
    long token = supervisorContext.leadership().token();
    Begun begun = across.begun();
    try {
      if (begun == null) {
        begin(ordered, across, snapshotFactory.snapshot(seen), standby.observations(), token);
      } else {
        NodeObservations led = seen.observations().node(begun.leader()).orElse(null);
        if (led == null) {
          String why =
              "the former leader is no longer in the inventory; check which node is the primary";
          supervisorContext
              .records()
              .recordResult(
                  ordered, ClusterSwitchoverRules.result(DecisionOutcome.NOTHING, why), token);
          return;
        }
        // Roll back a stale request, unless it has reached PROMOTED, which is irreversible.
        Begun now = across.late() && begun.step() != Step.PROMOTED ? begun.at(Step.BACK) : begun;
        supervisorContext.records().intend(ordered, now, token);
        OpenIncident open = state.resumeIncident(begun.incident(), led.node().name());
        steps(ordered, across.to(), now, open, token).follow();
      }
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("record a cluster switchover step", error);
      // The leader instance resumes at the recorded step.
    }
  }

  private static boolean allProbed(ClusterObserved at) {
    return at.observations().nodes().stream().allMatch(node -> node.latest() != null);
  }

  private void begin(
      PendingOperation ordered,
      ClusterSwitchover across,
      DecisionSnapshot snapshot,
      ClusterObservations standby,
      long token)
      throws FailoverLogException, InterruptedException {
    Cluster main = snapshot.observations().cluster();
    ManagerStatus says = supervisorContext.managers().status(main);
    ManagerStatus other = supervisorContext.managers().status(standby.cluster());
    Decision decision = ClusterSwitchoverRules.decide(snapshot, says, new Side(standby, other));
    // Only a Patroni switchover changes the upstream and may have to restore it.
    PatroniStandbyConfig before =
        says.manager() == FailoverManager.CLOUDNATIVEPG
            ? new PatroniStandbyConfig(null, null, null)
            : PatroniStandbyConfig.of(supervisorContext.managers().config(standby.cluster()))
                .orElse(null);
    Node leader = says.leader(main).orElse(null);
    if (decision.outcome() == DecisionOutcome.REFUSE) {
      operationRunner.refuse(ordered, decision, token);
    } else if (before != null && leader != null) {
      Begun begun = new Begun(Step.AIMED, supervisorContext.emitter().newId(), leader.id(), before);
      supervisorContext.records().intend(ordered, begun, token);
      OpenIncident open = state.openRequestedIncident(ordered, decision, begun.incident(), main);
      // Lets a later leader instance close the incident.
      state.store(open);
      steps(ordered, across.to(), begun, open, token).follow();
    }
  }

  private ClusterSwitchoverSteps steps(
      PendingOperation ordered, ClusterId standby, Begun at, OpenIncident open, long token) {
    var start = new ClusterSwitchoverSteps.Start(ordered, standby, at, open, token);
    return switch (supervisorContext.managers().manager(ordered.cluster())) {
      case PATRONI -> new PatroniSwitchoverSteps(supervisorContext, state, start);
      case CLOUDNATIVEPG -> new CloudNativePgSwitchoverSteps(supervisorContext, state, start);
    };
  }
}
