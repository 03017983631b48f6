package org.failoverdashboard.failover.internal.maintenance;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.domain.MaintenanceRules;
import org.failoverdashboard.failover.api.MaintenanceJob;
import org.failoverdashboard.failover.api.MaintenanceJob.CopyProgress;
import org.failoverdashboard.failover.api.MaintenanceJob.JobState;
import org.failoverdashboard.failover.api.MaintenanceJob.JobStep;
import org.failoverdashboard.failover.api.MaintenanceJob.StepAction;
import org.failoverdashboard.failover.api.MaintenanceJob.StepState;
import org.failoverdashboard.failover.internal.maintenance.JobStore.StoredJob;
import org.failoverdashboard.failover.internal.maintenance.NodeInspector.Inspection;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Executes one job on the leader instance, from its stored progress.
 *
 * <p>Invariant: a step is stored as running, under the lease, before it changes a server. Any
 * exception other than {@link StepException} abandons this run, and the next one continues from the
 * stored progress.
 */
final class JobRun {
  /** The time for a temporary blocker to clear before a step. */
  static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

  /** Ends the job with a message for users. */
  static final class StepException extends RuntimeException {
    private static final long serialVersionUID = 1;

    StepException(String message) {
      super(message);
    }
  }

  /** Returns what a step is still waiting for. */
  @FunctionalInterface
  interface Obstacle {
    Optional<String> in(ClusterObservations observations);
  }

  private final JobContext context;
  private final StoredJob stored;
  private JobProgress progress;
  private long revision;
  private long lastSaveNanos;
  private volatile boolean canceled;

  JobRun(JobContext context, StoredJob stored) {
    this.context = context;
    this.stored = stored;
    this.progress = stored.progress();
    this.revision = stored.revision();
    this.lastSaveNanos = context.time().nanoTime();
    this.canceled = stored.job().state() == JobState.CANCELING;
  }

  void execute() throws InterruptedException {
    String jobLabel = "The " + stored.job().kind().label();
    try {
      while (!progress.remainingSteps().isEmpty()) {
        switch (currentStep().action()) {
          case SWITCHOVER -> new SwitchoverStep(context, this).execute();
          case RESTORE -> new RestoreStep(context, this).execute();
          case ACCEPT_RESTORE -> new AcceptRestoreStep(context, this).execute();
          case CHANGE_NODES -> new ClientStep(context, this).execute();
          case RESTART, RESTART_PRIMARY, PATCH, REBUILD, REWIND ->
              new CommandStep(context, this).execute();
        }
        releaseNodes();
        save(
            progress.withCurrent(currentStep().in(StepState.COMPLETED, context.time().now())),
            null,
            createEvents(
                "cluster.job_step_completed", "Completed: " + currentStep().description()));
      }
      finishJob(JobState.COMPLETED, "cluster.job_completed", jobLabel + " is complete.");
    } catch (StepException failure) {
      String failureDetail = " at \"" + currentStep().description() + "\". " + failure.getMessage();
      releaseNodes();
      if (!canceled || currentStep().state() != StepState.PENDING) {
        progress = progress.withCurrent(currentStep().in(StepState.FAILED, context.time().now()));
      }
      finishJob(
          canceled ? JobState.CANCELED : JobState.FAILED,
          canceled ? "cluster.job_canceled" : "cluster.job_failed",
          jobLabel + " stopped" + failureDetail);
    }
  }

  void cancel() {
    canceled = true;
  }

  boolean isCanceled() {
    return canceled;
  }

  StoredJob storedJob() {
    return stored;
  }

  JobProgress progress() {
    return progress;
  }

  JobStep currentStep() {
    return progress.currentStep();
  }

  ClusterObserved observe() {
    return context.observe(stored.cluster());
  }

  NodeObservations stepNode(ClusterObservations observations) {
    return observations
        .cluster()
        .node(currentStep().node())
        .flatMap(it -> observations.node(it.id()))
        .orElseThrow(
            () -> new StepException(currentStep().node() + " was removed from the cluster."));
  }

  /** Stores the progress with the current step in a new state. */
  void enterState(StepState state, JobProgress next) {
    if (state == StepState.RUNNING) {
      stopIfCanceling();
    }
    save(next.withCurrent(next.currentStep().in(state, context.time().now())), null, List.of());
  }

  /** Reads the stored state, because a cancellation may have been accepted a moment ago. */
  void stopIfCanceling() {
    context
        .store()
        .find(stored.job().id())
        .filter(it -> it.job().state() == JobState.CANCELING)
        .ifPresent(_ -> cancel());
    requireNotCanceled();
  }

  /** Keeps the command's output for the next save. PostgreSQL cannot store NUL. */
  void recordOutput(String output) {
    progress = progress.withCurrent(currentStep().withOutput(output.replace("\0", "")));
  }

  void reportProgress(String activity, @Nullable CopyProgress copy) {
    JobProgress next = progress.withDetail(currentStep().description() + ": " + activity, copy);
    if (!next.equals(progress) && hasElapsed(lastSaveNanos, REPORT_INTERVAL)) {
      save(next, null, List.of());
    }
  }

  /**
   * Waits until the obstacle is gone. Stops the job on a timeout, a cancellation, a pause, or a
   * failure of the primary.
   */
  void await(Duration timeout, Obstacle obstacle) throws InterruptedException {
    long startNanos = context.time().nanoTime();
    while (true) {
      ClusterObserved observed = observe();
      requireSamePrimary(observed);
      String waitReason = obstacle.in(observed.observations()).orElse(null);
      if (waitReason == null) {
        return;
      }
      // A step that is about to finish gets a moment, so that its result is recorded.
      if (currentStep().state() != StepState.VERIFYING
          || hasElapsed(startNanos, Duration.ofSeconds(10))) {
        requireNotCanceled();
      }
      if (observed.observations().cluster().paused() && !currentStep().action().rebuilds()) {
        throw new StepException("The cluster was paused. Resume it, then resume the job.");
      }
      if (hasElapsed(startNanos, timeout)) {
        throw new StepException("It timed out. " + waitReason);
      }
      reportProgress(waitReason, null);
      sleep();
    }
  }

  /** Returns whether the condition held before the timeout. Nothing else ends this wait. */
  boolean poll(Duration timeout, Predicate<ClusterObservations> condition)
      throws InterruptedException {
    long startNanos = context.time().nanoTime();
    while (!condition.test(observe().observations())) {
      if (hasElapsed(startNanos, timeout)) {
        return false;
      }
      sleep();
    }
    return true;
  }

  /** Waits until the selected standbys have replayed what the primary has written so far. */
  void awaitCatchUp(Duration timeout, Predicate<Node> nodeFilter) throws InterruptedException {
    long startNanos = context.time().nanoTime();
    await(
        timeout,
        observations ->
            observations.primary().filter(it -> it.respondedSince(startNanos)).isPresent()
                ? Optional.empty()
                : Optional.of("The primary has not responded yet."));
    Lsn primaryLsn =
        observe()
            .observations()
            .primary()
            .flatMap(NodeObservations::lastKnown)
            .orElseThrow()
            .position();
    await(
        timeout,
        observations ->
            observations.others().stream()
                .filter(it -> nodeFilter.test(it.node()))
                .flatMap(it -> MaintenanceRules.notCaughtUp(observations, it, primaryLsn).stream())
                .findFirst());
  }

  /** Returns why no step can start now. */
  Optional<String> blocker(ClusterObservations observations) {
    requireNotCanceled();
    if (observations.primaryDataReplaced()) {
      return Optional.of(
          "The data of the primary has not been accepted. Put all standbys in maintenance.");
    }
    return context.snapshots().isActing(stored.cluster())
            || context.store().hasActiveOperation(stored.cluster())
        ? Optional.of("Another operation is running.")
        : JobPlanner.clusterBlocker(context, stored.job().kind(), observations);
  }

  /**
   * Checks the remaining steps again, because the configuration files may have changed since the
   * plan.
   */
  Map<String, Inspection> checkSettings() {
    Map<String, Inspection> inspections = context.inspector().inspect(observe().observations());
    inspections
        .values()
        .removeIf(it ->
            progress.retry()
                && it.version().version() == null
                && it.version().node().equals(currentStep().node()));
    JobPlanner.settingBlockers(progress.remainingSteps(), progress.primary(), inspections)
        .findFirst()
        .ifPresent(blocker -> {
          throw new StepException(blocker);
        });
    return inspections;
  }

  void sleep() throws InterruptedException {
    context.time().sleep(POLL_INTERVAL);
    requireLeadership();
  }

  boolean hasElapsed(long sinceNanos, Duration duration) {
    return context.time().nanoTime() - sinceNanos >= duration.toNanos();
  }

  void releaseNodes() {
    requireLeadership();
    context.inventory().cluster(stored.cluster()).ifPresent(context::releaseNodes);
  }

  /** Stops the job if the primary has failed or changed. */
  void requireSamePrimary(ClusterObserved observed) {
    String primary =
        observed.observations().primary().map(it -> it.node().name()).orElse("no node");
    if (!primary.equals(progress.primary())) {
      throw new StepException(
          "The primary changed to "
              + primary
              + ". Resume the job to plan the remaining steps again.");
    }
    boolean restartingPrimary =
        currentStep().action() == StepAction.RESTART_PRIMARY
            && currentStep().state() != StepState.PENDING
            && observed
                .observations()
                .primary()
                .filter(it -> MaintenanceJob.holds(it.node()))
                .isPresent();
    if (observed.diagnosis().kind() == Diagnosis.Kind.PRIMARY_DEAD && !restartingPrimary) {
      throw new StepException(
          "The primary has failed. Resume the job when the cluster is healthy.");
    }
  }

  private void requireNotCanceled() {
    if (canceled) {
      throw new StepException("A user canceled it.");
    }
  }

  private void requireLeadership() {
    if (!context.leadership().leading()) {
      throw new CancellationException("this instance is no longer the leader");
    }
  }

  private void finishJob(JobState result, String type, String detail) {
    save(progress.withDetail(detail, null), result, createEvents(type, detail));
  }

  private List<DomainEvent> createEvents(String type, String reason) {
    MaintenanceJob job = stored.job();
    return List.of(
        context.createEvent(
            job.cluster(),
            type,
            job.id(),
            job.kind(),
            Actor.instance(context.monitoring().instanceName()),
            reason));
  }

  private void save(JobProgress next, @Nullable JobState result, List<DomainEvent> events) {
    if (!context.store().save(stored.job().id(), revision, next, result, events)) {
      throw new CancellationException("another instance has taken over the job");
    }
    progress = next;
    revision++;
    lastSaveNanos = context.time().nanoTime();
  }
}
