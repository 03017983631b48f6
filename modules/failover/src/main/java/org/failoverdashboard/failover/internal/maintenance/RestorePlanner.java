package org.failoverdashboard.failover.internal.maintenance;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.core.domain.MaintenanceRules;
import org.failoverdashboard.failover.api.MaintenanceJob.JobStep;
import org.failoverdashboard.failover.api.MaintenanceJob.StepAction;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/** Adds the two jobs of a point-in-time restore to the lists of a {@link JobPlanner}. */
record RestorePlanner(
    JobContext context,
    ClusterObservations observations,
    List<JobStep> steps,
    List<String> blockers,
    List<String> warnings) {

  void planRestore(NodeObservations node, Instant target) throws InterruptedException {
    String name = node.node().name();
    NodeObservations primary = observations.primary().orElseThrow();
    findObstacle(node, primary, target).ifPresent(blockers::add);
    if (!blockers.isEmpty()) {
      return;
    }
    CommandRunner.Result preview =
        new RestoreScript(context, node.node()).preview(primary.node(), target);
    if (!preview.succeeded()) {
      blockers.add(
          name
              + " cannot be restored: "
              + RestoreScript.message(preview).replaceFirst("^action: refuse, because ", ""));
    }
    JobStep step = StepAction.RESTORE.on(name);
    steps.add(step.describedAs(step.description() + " to " + target));
    warnings.add(
        "%s keeps serving. %s stays in maintenance, and cannot be promoted by a failover, until you accept or cancel the restore."
            .formatted(primary.node().name(), name));
  }

  private Optional<String> findObstacle(
      NodeObservations node, NodeObservations primary, Instant target) {
    String name = node.node().name();
    Optional<Node> restored = restoredNode();
    if (node.equals(primary)) {
      return Optional.of(name + " is the primary. Choose a standby.");
    }
    if (!target.isBefore(context.time().now())) {
      return Optional.of("The target " + target + " is in the future. Check its time zone.");
    }
    if (context.hostScript().access(node.node()).isEmpty()) {
      return Optional.of("A restore needs access to the host of " + name + ". Run failover setup.");
    }
    if (restored.filter(it -> !it.equals(node.node())).isPresent()) {
      return Optional.of(restored.get().name() + " holds a restore. Accept or cancel it first.");
    }
    if (!context.archiveGaps().gaps(observations.cluster().id()).isEmpty()
        && primary.promotedAt().map(target::isAfter).orElse(true)) {
      return Optional.of(
          "The WAL archive has a gap before the last promotion, and no earlier backup can be recovered past it. Choose an earlier time, or dismiss the gap if you have a later backup.");
    }
    if (restored.isPresent()) {
      return Optional.empty();
    }
    return node.node().maintenance()
        ? Optional.of(name + " is in maintenance. End the maintenance, or choose another standby.")
        : MaintenanceRules.notStreaming(observations, node)
            .map(it -> it + " Choose a standby that is.");
  }

  /**
   * @param resumed whether an earlier attempt may have made the restored node the primary
   */
  void planAcceptance(boolean resumed) throws InterruptedException {
    Cluster cluster = observations.cluster();
    Node restored = restoredNode().orElse(null);
    if (restored == null
        && !resumed
        && cluster.nodes().stream().noneMatch(JobContext::awaitsRebuild)) {
      blockers.add(
          "No node holds a restore. Start one with failover restore-cluster --on NODE --to TIME.");
      return;
    }
    boolean replacesPrimary = restored != null && !restored.id().equals(cluster.primary());
    if (restored != null) {
      steps.add(StepAction.ACCEPT_RESTORE.on(restored.name()));
      if (replacesPrimary) {
        checkAcceptance(restored);
      }
    }
    // The former primary comes last, so that its rows stay readable for longest.
    cluster.nodes().stream()
        .filter(node -> JobContext.awaitsRebuild(node) || (replacesPrimary && !node.maintenance()))
        .sorted(Comparator.comparing(node -> node.id().equals(cluster.primary())))
        .map(node -> StepAction.REBUILD.on(node.name()))
        .forEach(step -> steps.add(step.describedAs(step.description() + ", and keep its data")));
  }

  private void checkAcceptance(Node restored) throws InterruptedException {
    Cluster cluster = observations.cluster();
    CommandRunner.Result check = new RestoreScript(context, restored).check();
    if (!check.succeeded()) {
      blockers.add(restored.name() + " cannot become the primary: " + RestoreScript.message(check));
      return;
    }
    warnings.add(
        RestoreScript.message(check)
            + " Every later transaction leaves the cluster. The other nodes keep their previous data on their hosts.");
    for (Node node : cluster.nodes()) {
      if (node.id().equals(cluster.primary()) && node.maintenance()) {
        blockers.add("The primary is in maintenance. End the maintenance first.");
      } else if (node.maintenance() && !node.equals(restored)) {
        warnings.add(node.name() + " is in maintenance and is skipped. Rebuild it afterward.");
      } else if (context.hostScript().access(node).isEmpty()) {
        blockers.add("The rebuild of " + node.name() + " needs host access. Run failover setup.");
      }
    }
    if (!observations
            .primary()
            .flatMap(NodeObservations::lastKnown)
            .orElseThrow()
            .synchronousStandbyNames()
            .isEmpty()
        && !cluster.policy().continuesWithoutStandby()) {
      warnings.add(
          "Commits wait until the first standby is rebuilt. To write earlier, run failover commit-alone.");
    }
    warnings.add(
        "Logical slots are lost, and subscribers keep the later rows. Take a new full backup afterward.");
  }

  private Optional<Node> restoredNode() {
    return observations.cluster().nodes().stream().filter(JobContext::holdsRestore).findFirst();
  }
}
