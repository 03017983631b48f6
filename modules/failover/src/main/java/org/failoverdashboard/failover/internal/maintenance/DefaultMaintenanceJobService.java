package org.failoverdashboard.failover.internal.maintenance;

import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.secrets.Sha256;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.core.api.RecordMaps;
import org.failoverdashboard.failover.api.ClientReport;
import org.failoverdashboard.failover.api.MaintenanceJob;
import org.failoverdashboard.failover.api.MaintenanceJob.JobKind;
import org.failoverdashboard.failover.api.MaintenanceJob.JobState;
import org.failoverdashboard.failover.api.MaintenanceJob.JobStep;
import org.failoverdashboard.failover.api.MaintenanceJob.StepState;
import org.failoverdashboard.failover.api.MaintenanceJobService;
import org.failoverdashboard.failover.api.MaintenanceJobService.JobRequest;
import org.failoverdashboard.failover.api.MaintenancePlan;
import org.failoverdashboard.failover.api.NodeVersion;
import org.failoverdashboard.failover.internal.maintenance.JobStore.StoredJob;
import org.failoverdashboard.failover.internal.maintenance.NodeInspector.Inspection;
import org.failoverdashboard.failover.internal.repository.IdempotentRequest;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Validates and stores requests for maintenance jobs. */
@SingletonBean
public final class DefaultMaintenanceJobService implements MaintenanceJobService {
  private static final String BUSY_MESSAGE =
      "Another job of this cluster is running. Wait for it, or cancel it.";

  /** Limits the connections that open pages cause. */
  private static final Duration VERSIONS_MAX_AGE = Duration.ofSeconds(5);

  private record Versions(
      long readNanos, List<Optional<Instant>> serverStarts, List<NodeVersion> nodes) {}

  private final JobContext context;
  private final JobStore store;
  private final Map<ClusterId, Versions> versionsByCluster = new ConcurrentHashMap<>();

  @Inject
  public DefaultMaintenanceJobService(JobContext context) {
    this.context = context;
    this.store = context.store();
  }

  @Override
  public MaintenancePlan plan(String cluster, JobRequest request) {
    return planNewJob(observeCluster(cluster), request);
  }

  private MaintenancePlan planNewJob(ClusterObservations observations, JobRequest request) {
    return jobs(observations.cluster().name()).stream().anyMatch(it -> it.endedAt() == null)
        ? new MaintenancePlan(
            List.of(), List.of(BUSY_MESSAGE), List.of(), PreviewDigest.of(List.of(BUSY_MESSAGE)))
        : new JobPlanner(context, request, observations).plan(null);
  }

  @Override
  public MaintenanceJob start(
      String cluster,
      JobRequest request,
      Actor actor,
      @Nullable String idempotencyKey,
      @Nullable String previewDigest) {
    IdempotentRequest keyedRequest =
        new IdempotentRequest(
            actor,
            idempotencyKey,
            HexFormat.of().formatHex(Sha256.of(cluster + " " + RecordMaps.write(request))));
    return job(
        cluster,
        store
            .findByIdempotencyKey(keyedRequest)
            .orElseGet(
                () -> insertJob(observeCluster(cluster), request, keyedRequest, previewDigest)));
  }

  private UUID insertJob(
      ClusterObservations observations,
      JobRequest request,
      IdempotentRequest keyedRequest,
      @Nullable String previewDigest) {
    MaintenancePlan plan = planNewJob(observations, request);
    PreviewDigest.require(
        previewDigest, plan.previewDigest(), "Cluster " + observations.cluster().name());
    List<JobStep> steps = requireSteps(plan);
    if (request.kind() == JobKind.REBUILD && observations.primaryDataReplaced()) {
      // This accepts the data of an upgraded or restored primary.
      for (NodeObservations standby : observations.others()) {
        context.holdUntilRebuilt(
            observations.cluster().name(),
            standby.node(),
            keyedRequest.by().name() + " kept the data of the primary");
      }
    }
    String primary = observations.primary().orElseThrow().node().name();
    UUID jobId = context.emitter().newId();
    DomainEvent event =
        context.createEvent(
            observations.cluster().name(),
            "cluster.job_requested",
            jobId,
            request.kind(),
            keyedRequest.by(),
            request.reason());
    JobProgress progress = JobProgress.initial(primary, primary, steps, false);
    return store.insert(jobId, observations.cluster().id(), request, progress, keyedRequest, event)
        ? jobId
        : store.findByIdempotencyKey(keyedRequest).orElseThrow(() -> conflict(BUSY_MESSAGE));
  }

  @Override
  public MaintenanceJob cancel(String cluster, UUID jobId, Actor actor, @Nullable String reason) {
    DomainEvent event =
        context.createEvent(
            cluster,
            "cluster.job_cancel_requested",
            jobId,
            job(cluster, jobId).kind(),
            actor,
            ReasonValidator.required(reason));
    store.cancel(jobId, event);
    MaintenanceJob job = job(cluster, jobId);
    if (job.state() == JobState.COMPLETED) {
      throw conflict("The job is already complete.");
    }
    return job;
  }

  @Override
  public MaintenanceJob resume(String cluster, UUID jobId, Actor actor, @Nullable String reason) {
    StoredJob failedJob = requireJob(cluster, jobId);
    DomainEvent event =
        context.createEvent(
            cluster,
            "cluster.job_resumed",
            jobId,
            failedJob.job().kind(),
            actor,
            ReasonValidator.required(reason));
    if (failedJob.job().state() != JobState.FAILED) {
      throw conflict(
          "Only a failed job can be resumed. This job is "
              + failedJob.job().state().name().toLowerCase(Locale.ROOT)
              + ".");
    }
    if (failedJob.job().kind().isRunByClient()) {
      throw conflict("This job cannot be resumed. Run its command again, or cancel the job.");
    }
    ClusterObservations observations = observeCluster(cluster);
    JobPlanner.clusterBlocker(context, failedJob.job().kind(), observations)
        .ifPresent(blocker -> {
          throw conflict(blocker);
        });
    JobProgress before = failedJob.progress();
    String primary = observations.primary().orElseThrow().node().name();
    // The remaining steps of a restore follow from the state of its nodes.
    boolean samePlan =
        primary.equals(before.primary())
            && failedJob.job().kind() != JobKind.RESTORE
            && failedJob.job().kind() != JobKind.ACCEPT_RESTORE;
    List<String> hostBlockers =
        samePlan
            ? JobPlanner.hostBlockers(context, before.remainingSteps(), observations)
            : List.of();
    if (!hostBlockers.isEmpty()) {
      throw conflict(String.join(" ", hostBlockers));
    }
    List<JobStep> steps = new ArrayList<>(before.completedSteps());
    steps.addAll(
        samePlan
            ? before.remainingSteps().stream().map(it -> it.action().on(it.node())).toList()
            : requireSteps(
                new JobPlanner(context, failedJob.request(), observations).plan(before)));
    if (!store.resume(
        failedJob,
        JobProgress.initial(before.originalPrimary(), primary, steps, samePlan),
        event)) {
      throw conflict(BUSY_MESSAGE);
    }
    return job(cluster, jobId);
  }

  @Override
  public MaintenanceJob report(String cluster, UUID jobId, ClientReport report) {
    MaintenanceJob job = job(cluster, jobId);
    if (job.steps().stream()
        .noneMatch(step ->
            step.state() == StepState.RUNNING && report.stepStartedAt().equals(step.startedAt()))) {
      throw conflict("That step is not running. " + job.detail());
    }
    store.saveClientReport(jobId, report);
    return job;
  }

  @Override
  public void retryRejoin(String cluster, String name, Actor actor, @Nullable String reason) {
    ClusterObservations observations = observeCluster(cluster);
    Node node =
        observations
            .cluster()
            .node(name)
            .orElseThrow(() -> new NotInInventoryException(cluster + " has no node " + name + "."));
    DomainEvent event =
        context
            .emitter()
            .event(
                cluster,
                "node.rejoin_requested",
                actor,
                ReasonValidator.required(reason),
                Map.of("node", name));
    if (observations.cluster().paused()) {
      throw conflict("The cluster is paused. Resume it first.");
    }
    if (node.maintenance()) {
      throw conflict(name + " is in maintenance. End the maintenance first.");
    }
    if (!store.requestRejoin(node.id(), event)) {
      throw conflict(name + " has no failed rejoin to retry. To replace its data, rebuild it.");
    }
  }

  @Override
  public MaintenanceJob job(String cluster, UUID jobId) {
    return requireJob(cluster, jobId).job();
  }

  @Override
  public List<MaintenanceJob> jobs(String cluster) {
    return store.recentJobs(requireClusterId(cluster)).stream().map(StoredJob::job).toList();
  }

  @Override
  public List<NodeVersion> versions(String cluster) {
    ClusterObservations observations =
        context
            .monitoring()
            .cluster(requireClusterId(cluster))
            .map(ClusterObserved::observations)
            .orElse(null);
    if (observations == null) {
      return List.of();
    }
    long now = context.time().nanoTime();
    versionsByCluster.values().removeIf(it -> now - it.readNanos() > VERSIONS_MAX_AGE.toNanos());
    List<Optional<Instant>> startTimes =
        observations.nodes().stream().map(it -> it.current().map(ServerState::startedAt)).toList();
    Versions cachedVersions = versionsByCluster.get(observations.cluster().id());
    if (cachedVersions == null || !cachedVersions.serverStarts().equals(startTimes)) {
      cachedVersions =
          new Versions(
              now,
              startTimes,
              context.inspector().inspect(observations).values().stream()
                  .map(Inspection::version)
                  .toList());
      versionsByCluster.put(observations.cluster().id(), cachedVersions);
    }
    return cachedVersions.nodes();
  }

  private static List<JobStep> requireSteps(MaintenancePlan plan) {
    if (!plan.blockers().isEmpty()) {
      throw conflict(String.join(" ", plan.blockers()));
    }
    return plan.steps();
  }

  private StoredJob requireJob(String cluster, UUID jobId) {
    ClusterId clusterId = requireClusterId(cluster);
    return store
        .find(jobId)
        .filter(it -> it.cluster().equals(clusterId))
        .orElseThrow(() -> new NotInInventoryException(cluster + " has no job " + jobId + "."));
  }

  private ClusterObservations observeCluster(String cluster) {
    return context.observe(requireClusterId(cluster)).observations();
  }

  private ClusterId requireClusterId(String cluster) {
    return context
        .inventory()
        .cluster(cluster)
        .orElseThrow(() -> new NotInInventoryException("There is no cluster " + cluster + "."))
        .id();
  }

  private static InventoryConflictException conflict(String message) {
    return new InventoryConflictException("", message);
  }
}
