package org.failoverdashboard.failover.internal.maintenance;

import java.util.Optional;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.domain.MaintenanceRules;
import org.failoverdashboard.failover.api.MaintenanceJob;
import org.failoverdashboard.failover.api.MaintenanceJob.StepAction;
import org.failoverdashboard.failover.internal.maintenance.JobRun.StepException;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.edits.InventoryEdit;

/** Takes the node of the current step out of service, once the cluster can do without it. */
record StepMaintenance(JobContext context, JobRun run) {

  void awaitReady() throws InterruptedException {
    run.await(JobRun.READY_TIMEOUT, this::findBlocker);
  }

  /**
   * @param holder decides what ends the maintenance
   */
  void start(Actor holder) throws InterruptedException {
    String nodeName = run.currentStep().node();
    if (!run.stepNode(run.observe().observations()).node().maintenance()) {
      context.edit(
          new InventoryEdit.Maintenance(
              run.storedJob().job().cluster(), nodeName, true, run.currentStep().description()),
          holder);
    }
    // Only now can no failover or switchover choose the node, so the blockers are checked again.
    run.await(
        JobRun.READY_TIMEOUT,
        observations -> {
          NodeObservations node = run.stepNode(observations);
          if (!node.node().maintenance()) {
            return Optional.of(nodeName + " is not in maintenance yet.");
          }
          return run.currentStep().action() != StepAction.RESTART_PRIMARY
                  && MaintenanceRules.awaitsRemovalFromQuorum(observations, node)
              ? Optional.of(nodeName + " is still a synchronous standby.")
              : findBlocker(observations);
        });
  }

  private Optional<String> findBlocker(ClusterObservations observations) {
    StepAction action = run.currentStep().action();
    NodeObservations node = run.stepNode(observations);
    String nodeName = node.node().name();
    if (!action.rebuilds() && node.node().maintenance() && !MaintenanceJob.holds(node.node())) {
      throw new StepException(
          "A user has put " + nodeName + " in maintenance. End it, then resume the job.");
    }
    if (context.snapshots().rejoining().contains(node.node().id())) {
      return Optional.of("The rejoin command is already running for " + nodeName + ".");
    }
    return run.blocker(observations)
        .or(() ->
            action == StepAction.RESTART_PRIMARY
                ? Optional.empty()
                : MaintenanceRules.quorumBlocker(observations, node));
  }
}
