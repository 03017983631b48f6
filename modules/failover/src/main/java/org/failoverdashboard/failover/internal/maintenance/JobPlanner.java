package org.failoverdashboard.failover.internal.maintenance;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.domain.MaintenanceRules;
import org.failoverdashboard.failover.api.MaintenanceJob;
import org.failoverdashboard.failover.api.MaintenanceJob.JobKind;
import org.failoverdashboard.failover.api.MaintenanceJob.JobStep;
import org.failoverdashboard.failover.api.MaintenanceJob.StepAction;
import org.failoverdashboard.failover.api.MaintenanceJobService.JobRequest;
import org.failoverdashboard.failover.api.MaintenancePlan;
import org.failoverdashboard.failover.api.NodeVersion;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.domain.RestartOrder;
import org.failoverdashboard.failover.domain.RestartOrder.Limit;
import org.failoverdashboard.failover.internal.maintenance.NodeInspector.Inspection;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.hooks.Hook;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Builds one plan from the current state of a cluster. */
final class JobPlanner {
  private static final String NO_REJOIN_MESSAGE =
      "No rejoin command is configured. Set FAILOVER_REJOIN_COMMAND, or run failover setup.";

  private static final String SHUTDOWN_MESSAGE =
      "The hosts were not checked, because this instance is shutting down.";

  private final JobContext context;
  private final JobRequest request;
  private final ClusterObservations observations;
  private final List<JobStep> steps = new ArrayList<>();
  private final List<String> blockers = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  /** Warnings that quote a changing measurement, and are therefore not part of the digest. */
  private final List<String> measuredWarnings = new ArrayList<>();

  JobPlanner(JobContext context, JobRequest request, ClusterObservations observations) {
    this.context = context;
    this.request = request;
    this.observations = observations;
  }

  /** Returns why no step of this kind of job can start. */
  static Optional<String> clusterBlocker(
      JobContext context, JobKind kind, ClusterObservations observations) {
    Cluster cluster = observations.cluster();
    if (context.inventory().hasPatroni(cluster.id())
        || context.readiness().cached(cluster.id()).monitorOnly()) {
      return Optional.of(
          "The cluster is only monitored. Use its own manager, for example patronictl restart or reinit.");
    }
    if (kind.isRunByClient()) {
      // The client checks the servers over SSH, and may be repairing the logins of the instances.
      return observations.primary().isPresent()
          ? Optional.empty()
          : Optional.of("The cluster has no primary yet.");
    }
    if (!context.readiness().cached(cluster.id()).isOurs()) {
      return Optional.of(
          "The ownership of the cluster has not been checked yet. Try again in a few seconds.");
    }
    if (kind == JobKind.RESTART
        && !context.commands().has(Hook.RESTART, cluster.name())
        && cluster.nodes().stream()
            .anyMatch(node -> !node.maintenance() && context.hostScript().access(node).isEmpty())) {
      return Optional.of(
          "No restart command is configured. Set FAILOVER_RESTART_COMMAND, or run failover setup.");
    }
    if (kind == JobKind.REBUILD
        && cluster.nodes().stream().noneMatch(context.rejoin()::isAvailable)) {
      return Optional.of(NO_REJOIN_MESSAGE);
    }
    if (cluster.paused() && kind != JobKind.REBUILD) {
      return Optional.of("The cluster is paused. Resume it first.");
    }
    if (observations.others().stream().anyMatch(NodeObservations::acceptsWrites)) {
      return Optional.of(
          "A node other than the primary accepts writes. Save any rows that exist only there, and stop it.");
    }
    return observations.primary().filter(NodeObservations::acceptsWrites).isPresent()
            || (kind == JobKind.REBUILD && observations.primaryDataReplaced())
            || (kind == JobKind.ACCEPT_RESTORE
                && observations
                    .primary()
                    .filter(it -> JobContext.holdsRestore(it.node()))
                    .isPresent())
        ? Optional.empty()
        : Optional.of("The primary does not accept writes. Restore it or fail over first.");
  }

  /** Returns the configuration problems that the steps would run into. */
  static Stream<String> settingBlockers(
      List<JobStep> steps, String primary, Map<String, Inspection> inspections) {
    return Stream.concat(
        inspections.values().stream()
            .map(Inspection::version)
            .filter(it ->
                it.error() != null
                    && (it.node().equals(primary)
                        || steps.stream().anyMatch(step -> step.node().equals(it.node()))))
            .map(it -> it.node() + ": " + it.error()),
        RestartOrder.conflict(steps, primary, collectLimits(inspections)).stream());
  }

  private static List<Limit> collectLimits(Map<String, Inspection> inspections) {
    return inspections.values().stream().flatMap(it -> it.limits().stream()).toList();
  }

  /**
   * Plans the remaining steps.
   *
   * @param previousProgress the progress before the primary changed; null for a new job
   */
  MaintenancePlan plan(@Nullable JobProgress previousProgress) {
    Node requestedNode =
        request.node() == null
            ? null
            : observations
                .cluster()
                .node(request.node())
                .orElseThrow(() ->
                    request.kind() != JobKind.RESTART
                        ? new NotInInventoryException(
                            observations.cluster().name() + " has no node " + request.node() + ".")
                        : new InvalidInputException(
                            List.of(OperationService.unknownTarget(observations.cluster()))));
    clusterBlocker(context, request.kind(), observations).ifPresent(blockers::add);
    if (blockers.isEmpty()) {
      planSteps(requestedNode, previousProgress);
    }
    if (blockers.isEmpty() && !steps.isEmpty() && !request.kind().isRunByClient()) {
      blockers.addAll(hostBlockers(context, steps, observations));
      if (steps.stream()
          .flatMap(step -> observations.cluster().node(step.node()).stream())
          .anyMatch(node -> context.hostScript().access(node).isEmpty())) {
        warnings.add(
            "Configured commands cannot be tested in advance. Run failover setup to have the hosts checked.");
      }
    }
    return new MaintenancePlan(
        steps,
        blockers,
        Stream.concat(measuredWarnings.stream(), warnings.stream()).distinct().toList(),
        digest());
  }

  private void planSteps(@Nullable Node requestedNode, @Nullable JobProgress previousProgress) {
    String primary = observations.primary().orElseThrow().node().name();
    Optional<NodeObservations> node =
        Optional.ofNullable(requestedNode).flatMap(it -> observations.node(it.id()));
    RestorePlanner restore = new RestorePlanner(context, observations, steps, blockers, warnings);
    try {
      switch (request.kind()) {
        case RESTART -> planRestart(primary, previousProgress);
        case REBUILD -> planRebuild(node.orElseThrow());
        case RESTORE -> {
          restore.planRestore(node.orElseThrow(), Objects.requireNonNull(request.restoreTo()));
          if (!steps.isEmpty()) {
            checkQuorum(node.orElseThrow());
          }
        }
        case ACCEPT_RESTORE -> restore.planAcceptance(previousProgress != null);
        case CONFIGURE, ROTATE_PASSWORDS ->
            steps.add(
                StepAction.CHANGE_NODES
                    .on(primary)
                    .describedAs(Objects.requireNonNull(request.change())));
      }
    } catch (InterruptedException shutdown) {
      Thread.currentThread().interrupt();
      blockers.add(SHUTDOWN_MESSAGE);
    }
  }

  /** The sentences of the blockers can quote a lag, so only their presence counts. */
  private String digest() {
    Cluster cluster = observations.cluster();
    return PreviewDigest.of(
        Arrays.asList(
            cluster.id(),
            cluster.term(),
            cluster.primary(),
            steps.stream().map(JobStep::description).toList(),
            blockers.isEmpty(),
            warnings));
  }

  /** Checks the hosts now, and returns the failures that the steps would run into. */
  static List<String> hostBlockers(
      JobContext context, List<JobStep> steps, ClusterObservations observations) {
    Node primary = observations.primary().orElseThrow().node();
    try {
      return context.hosts().check(observations).stream()
          .filter(check ->
              steps.stream()
                  .anyMatch(step ->
                      step.node().equals(check.node())
                          && check.blocksJob(step.action().rebuilds() ? primary.name() : null)))
          .map(check ->
              "%s failed the check of its %s: %s. Run failover setup %s."
                  .formatted(check.node(), check.label(), check.detail(), primary.address()))
          .distinct()
          .sorted()
          .toList();
    } catch (InterruptedException shutdown) {
      Thread.currentThread().interrupt();
      return List.of(SHUTDOWN_MESSAGE);
    }
  }

  private void planRebuild(NodeObservations node) {
    String name = node.node().name();
    if (node.node().id().equals(observations.cluster().primary())) {
      blockers.add(name + " is the primary. Switch over first.");
      return;
    }
    if (!context.rejoin().isAvailable(node.node())) {
      blockers.add(NO_REJOIN_MESSAGE);
    } else if (request.rewind() && !context.rejoin().runsScript(node.node())) {
      blockers.add(
          "The rejoin command is not known to save the diverged WAL. Run failover setup, or save the rows that exist only on %s and rebuild it with a full copy."
              .formatted(name));
    }
    if (request.rewind()
        && (observations.primaryDataReplaced() || JobContext.isHeld(node.node()))) {
      blockers.add(
          "After an upgrade or a restore, %s cannot be rewound. Rebuild it with a full copy."
              .formatted(name));
    }
    steps.add((request.rewind() ? StepAction.REWIND : StepAction.REBUILD).on(name));
    Node primary = observations.primary().orElseThrow().node();
    String size =
        context
            .inspector()
            .dataSize(primary)
            .map(bytes -> " (" + UnitFormat.bytes(bytes) + ")")
            .orElse("");
    measuredWarnings.add(
        (request.rewind() ? "Only if a rewind is impossible, the data on " : "Any data on ")
            + name
            + " is replaced with a copy of the primary"
            + size
            + ".");
    if (observations.primaryDataReplaced()) {
      warnings.add(
          "This accepts the upgraded or restored data of %s, and routes clients to it. Check that data first. Each standby stays in maintenance until you rebuild it."
              .formatted(primary.name()));
    }
    observations
        .primarySuspicion()
        .ifPresent(suspicion ->
            warnings.add(
                suspicion
                    + ". Compare the data of both nodes first: the rebuild keeps only that of the primary."));
    if (observations.fork(node).isPresent() || observations.replaced().contains(node.node().id())) {
      warnings.add(
          name
              + " may hold rows that the primary lacks. "
              + (request.rewind()
                  ? "They are saved on its host, and then removed from the database."
                  : "Save them first."));
    }
    if (node.node().maintenance() && !JobContext.isHeld(node.node())) {
      warnings.add(name + " stays in maintenance afterwards.");
    }
    checkQuorum(node);
  }

  private void planRestart(String primary, @Nullable JobProgress previousProgress) {
    Map<String, Inspection> inspections = context.inspector().inspect(observations);
    List<String> nodesToRestart =
        inspections.values().stream()
            .map(Inspection::version)
            .filter(it ->
                !request.pendingOnly() || !it.pendingRestart().isEmpty() || it.error() != null)
            .map(NodeVersion::node)
            .filter(name ->
                previousProgress == null
                    || previousProgress.completedSteps().stream()
                        .noneMatch(
                            it -> it.action() != StepAction.SWITCHOVER && it.node().equals(name)))
            .toList();
    List<String> standbys = checkStandbys(nodesToRestart);
    String finalPrimary = primary;
    if (!nodesToRestart.contains(primary)) {
      standbys.forEach(name -> steps.add(StepAction.RESTART.on(name)));
    } else if (observations.primary().orElseThrow().node().maintenance()) {
      blockers.add("The primary is in maintenance. End the maintenance first.");
    } else if (request.inPlace()) {
      steps.addAll(RestartOrder.inPlace(standbys, primary, collectLimits(inspections)));
      warnings.add("Writes are interrupted while " + primary + " restarts.");
    } else {
      String target =
          chooseTarget(
              previousProgress != null && primary.equals(request.node()) ? null : request.node());
      if (target != null) {
        steps.addAll(RestartOrder.withSwitchover(standbys, primary, target));
        finalPrimary = target;
      }
    }
    String originalPrimary =
        previousProgress == null ? primary : previousProgress.originalPrimary();
    if (request.switchBack() && !finalPrimary.equals(originalPrimary)) {
      steps.add(StepAction.SWITCHOVER.on(originalPrimary));
    }
    if (request.patch()) {
      steps.replaceAll(
          it -> it.action() == StepAction.RESTART ? StepAction.PATCH.on(it.node()) : it);
    }
    settingBlockers(steps, primary, inspections).forEach(blockers::add);
    if (steps.isEmpty() && blockers.isEmpty()) {
      warnings.add("No node needs a restart.");
    }
  }

  /** Returns the standbys to restart. */
  private List<String> checkStandbys(List<String> nodesToRestart) {
    List<String> standbys = new ArrayList<>();
    for (NodeObservations standby : observations.others()) {
      String standbyName = standby.node().name();
      if (standby.node().maintenance()) {
        warnings.add(standbyName + " is in maintenance and is skipped.");
        continue;
      }
      Optional<String> problem =
          MaintenanceRules.isDelayed(standby)
              ? Optional.of("Replay on " + standbyName + " is paused or delayed.")
              : MaintenanceRules.notStreaming(observations, standby);
      problem.ifPresent(
          it -> blockers.add(it + " Fix this, or put the node in maintenance to skip it."));
      if (problem.isEmpty() && nodesToRestart.contains(standbyName)) {
        standbys.add(standbyName);
        checkQuorum(standby);
      }
    }
    return standbys;
  }

  private void checkQuorum(NodeObservations standby) {
    Optional<String> blocker = MaintenanceRules.quorumBlocker(observations, standby);
    if (blocker.isPresent()) {
      blockers.add(blocker.get());
    } else if (MaintenanceRules.isNeededForQuorum(observations, standby)) {
      warnings.add(
          "When "
              + standby.node().name()
              + " stops, commits wait briefly and then continue without it, as the policy allows.");
    } else if (MaintenanceRules.delaysFailover(observations, standby)) {
      warnings.add(
          "While a synchronous standby is stopped, a lossless failover has to wait for it. Managed synchronous replication avoids this.");
    }
  }

  private @Nullable String chooseTarget(@Nullable String requestedTarget) {
    Decision decision =
        context
            .operations()
            .dryRun(
                SwitchoverStep.switchoverRequest(
                    observations.cluster().name(), requestedTarget, request),
                MaintenanceJob.ACTOR);
    if (decision.outcome() != DecisionOutcome.SWITCH_OVER) {
      blockers.add(
          "No switchover is possible: "
              + decision.reason()
              + ". Fix this, or restart the primary in place.");
      return null;
    }
    if (!observations.cluster().nodes().stream()
        .allMatch(node -> node.maintenance() || context.rejoin().isAvailable(node))) {
      blockers.add(
          "The former primary could not rejoin after the switchover. " + NO_REJOIN_MESSAGE);
    }
    if (context.inventory().clientRouting(observations.cluster().id()).poolers().isEmpty()) {
      warnings.add("No pooler is declared, so clients must reconnect after a switchover.");
    }
    return observations
        .cluster()
        .node(Objects.requireNonNull(decision.subject()))
        .orElseThrow()
        .name();
  }
}
