package org.failoverdashboard.web.operations;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.UUID;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.failover.api.ClientReport;
import org.failoverdashboard.failover.api.ClientReport.ClientState;
import org.failoverdashboard.failover.api.MaintenanceJob;
import org.failoverdashboard.failover.api.MaintenanceJob.JobKind;
import org.failoverdashboard.failover.api.MaintenanceJobService;
import org.failoverdashboard.failover.api.MaintenanceJobService.JobRequest;
import org.failoverdashboard.failover.api.MaintenancePlan;
import org.failoverdashboard.failover.api.NodeVersion;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.rest.PathIds;
import org.failoverdashboard.web.rest.RequestBodies;
import org.jspecify.annotations.Nullable;

/** REST resource for maintenance jobs and node versions. */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class MaintenanceJobsResource {
  /** The request body of a rolling restart. Only the reason is required. */
  public record RestartForm(
      @Nullable String reason,
      @Nullable Boolean dryRun,
      @Nullable String target,
      @Nullable Boolean switchBack,
      @Nullable Boolean pendingOnly,
      @Nullable Boolean inPlace,
      @Nullable List<@Nullable String> override,
      @Nullable Boolean patch) {}

  /** The request body of a rebuild. The reason is required. */
  public record RebuildForm(
      @Nullable String reason, @Nullable Boolean dryRun, @Nullable Boolean rewind) {}

  /** The request body of a point-in-time restore. The reason and the target are required. */
  public record RestoreForm(
      @Nullable String reason, @Nullable Boolean dryRun, @Nullable String to) {}

  public record AcceptRestoreForm(@Nullable String reason, @Nullable Boolean dryRun) {}

  /** The request body of a job that the command line client executes. */
  public record ClientJobForm(
      @Nullable String reason,
      @Nullable Boolean dryRun,
      @Nullable JobKind kind,
      @Nullable String change) {}

  public record ClientReportForm(
      @Nullable String stepStartedAt,
      @Nullable Long sequence,
      @Nullable ClientState state,
      @Nullable String detail,
      @Nullable String output) {}

  public record RejoinAccepted(String cluster, String node) {}

  public record JobList(List<MaintenanceJob> items) {}

  public record VersionList(List<NodeVersion> items) {}

  @Inject private MaintenanceJobService service;
  @Inject private Caller caller;
  @Context private UriInfo uri;

  @POST
  @Path("clusters/{name}/restart")
  @Operation(
      summary = "Restart a cluster's nodes one at a time",
      description =
          "Runs the restart command on each standby, switches over to target or the best standby,"
              + " and restarts the former primary. switch_back returns to the original primary."
              + " pending_only skips nodes without a pending restart. in_place restarts the primary"
              + " without a switchover, which lowering max_connections requires. override applies to the switchovers.")
  @APIResponse(
      responseCode = "200",
      description = "Dry run: the steps, blockers and warnings",
      content = @Content(schema = @Schema(implementation = MaintenancePlan.class)))
  @APIResponse(
      responseCode = "202",
      description = "Accepted; Location has the job's URL",
      content = @Content(schema = @Schema(implementation = MaintenanceJob.class)))
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response restart(
      @PathParam("name") String name,
      @HeaderParam("Idempotency-Key") @Nullable String key,
      @BeanParam PreviewQuery precondition,
      @Nullable RestartForm form) {
    RestartForm restartForm = RequestBodies.require(form, "at least a reason");
    JobRequest request =
        JobRequest.restart(
            ReasonValidator.stripped(restartForm.reason()),
            restartForm.target(),
            Boolean.TRUE.equals(restartForm.switchBack()),
            Boolean.TRUE.equals(restartForm.pendingOnly()),
            Boolean.TRUE.equals(restartForm.inPlace()),
            OperationRequestParser.parseOverrides(restartForm.override()),
            Boolean.TRUE.equals(restartForm.patch()));
    return submitJob(name, request, Boolean.TRUE.equals(restartForm.dryRun()), key, precondition);
  }

  @POST
  @Path("clusters/{cluster}/nodes/{node}/rebuild")
  @Operation(
      summary = "Rebuild a standby from a base backup, or build a new one",
      description =
          "Runs the rejoin command, which replaces the node's data. With rewind, it saves the"
              + " diverged WAL, and copies the node only if it cannot be rewound. For a new standby,"
              + " first add the node with check=false.")
  @APIResponse(
      responseCode = "200",
      description = "Dry run: the steps, blockers and warnings",
      content = @Content(schema = @Schema(implementation = MaintenancePlan.class)))
  @APIResponse(
      responseCode = "202",
      description = "Accepted; Location has the job's URL",
      content = @Content(schema = @Schema(implementation = MaintenanceJob.class)))
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response rebuild(
      @PathParam("cluster") String cluster,
      @PathParam("node") String node,
      @HeaderParam("Idempotency-Key") @Nullable String key,
      @BeanParam PreviewQuery precondition,
      @Nullable RebuildForm form) {
    RebuildForm rebuildForm = RequestBodies.require(form, "at least a reason");
    String reason = ReasonValidator.stripped(rebuildForm.reason());
    return submitJob(
        cluster,
        Boolean.TRUE.equals(rebuildForm.rewind())
            ? JobRequest.rewind(node, reason)
            : JobRequest.rebuild(node, reason),
        Boolean.TRUE.equals(rebuildForm.dryRun()),
        key,
        precondition);
  }

  @POST
  @Path("clusters/{cluster}/nodes/{node}/restore")
  @Operation(
      summary = "Restore a standby to a point in time",
      description =
          "Runs RESTORE_TO on its host, and pauses the replay before the first commit at or after"
              + " the target. The primary keeps serving. Then accept the restore, or rebuild the node.")
  @APIResponse(
      responseCode = "200",
      description = "Dry run: the steps, blockers and warnings",
      content = @Content(schema = @Schema(implementation = MaintenancePlan.class)))
  @APIResponse(
      responseCode = "202",
      description = "Accepted; Location has the job's URL",
      content = @Content(schema = @Schema(implementation = MaintenanceJob.class)))
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response restore(
      @PathParam("cluster") String cluster,
      @PathParam("node") String node,
      @HeaderParam("Idempotency-Key") @Nullable String key,
      @BeanParam PreviewQuery precondition,
      @Nullable RestoreForm form) {
    RestoreForm restoreForm = RequestBodies.require(form, "a reason and the target time");
    return submitJob(
        cluster,
        JobRequest.restore(
            node,
            parseTime("to", restoreForm.to()),
            ReasonValidator.stripped(restoreForm.reason())),
        Boolean.TRUE.equals(restoreForm.dryRun()),
        key,
        precondition);
  }

  @POST
  @Path("clusters/{name}/accept-restore")
  @Operation(
      summary = "Make the restored node the primary",
      description =
          "Fences the primary, promotes the restored node and rebuilds the others, which keep their"
              + " previous data on their hosts. Every transaction after the target leaves the cluster.")
  @APIResponse(
      responseCode = "200",
      description = "Dry run: the steps, blockers and warnings",
      content = @Content(schema = @Schema(implementation = MaintenancePlan.class)))
  @APIResponse(
      responseCode = "202",
      description = "Accepted; Location has the job's URL",
      content = @Content(schema = @Schema(implementation = MaintenanceJob.class)))
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response acceptRestore(
      @PathParam("name") String name,
      @HeaderParam("Idempotency-Key") @Nullable String key,
      @BeanParam PreviewQuery precondition,
      @Nullable AcceptRestoreForm form) {
    AcceptRestoreForm acceptForm = RequestBodies.require(form, "at least a reason");
    return submitJob(
        name,
        JobRequest.acceptRestore(ReasonValidator.stripped(acceptForm.reason())),
        Boolean.TRUE.equals(acceptForm.dryRun()),
        key,
        precondition);
  }

  @POST
  @Path("clusters/{name}/jobs")
  @Operation(
      summary = "Start a job that the command line client executes",
      description =
          "For failover config and failover setup --rotate-passwords. The job changes no server. It"
              + " records the change, and excludes other jobs and switchovers while reports arrive.")
  @APIResponse(
      responseCode = "200",
      description = "Dry run: the steps, blockers and warnings",
      content = @Content(schema = @Schema(implementation = MaintenancePlan.class)))
  @APIResponse(
      responseCode = "202",
      description = "Accepted; Location has the job's URL",
      content = @Content(schema = @Schema(implementation = MaintenanceJob.class)))
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response startClientJob(
      @PathParam("name") String name,
      @HeaderParam("Idempotency-Key") @Nullable String key,
      @BeanParam PreviewQuery precondition,
      @Nullable ClientJobForm form) {
    ClientJobForm jobForm = RequestBodies.require(form, "a reason, a kind and the change");
    return submitJob(
        name,
        JobRequest.runByClient(
            required("kind", jobForm.kind()),
            ReasonValidator.stripped(jobForm.change()),
            ReasonValidator.stripped(jobForm.reason())),
        Boolean.TRUE.equals(jobForm.dryRun()),
        key,
        precondition);
  }

  @POST
  @Path("clusters/{name}/jobs/{id}/report")
  @Operation(
      summary = "Report on a step that the command line client executes",
      description = "The step fails after 30 seconds without a new report.")
  @APIResponse(responseCode = "200", description = "The job")
  @APIResponse(responseCode = "409", ref = "Problem")
  public MaintenanceJob report(
      @PathParam("name") String name, @PathParam("id") String id, @Nullable ClientReportForm form) {
    ClientReportForm report =
        RequestBodies.require(form, "the step, a sequence number and a state");
    return service.report(
        name,
        parseJobId(id),
        new ClientReport(
            parseTime("step_started_at", report.stepStartedAt()),
            required("sequence", report.sequence()),
            required("state", report.state()),
            ReasonValidator.stripped(report.detail()),
            ReasonValidator.stripped(report.output())));
  }

  @POST
  @Path("clusters/{cluster}/nodes/{node}/rejoin")
  @Operation(
      summary = "Retry a failed rejoin now",
      description = "The node's status and the cluster's events show the result.")
  @APIResponse(
      responseCode = "202",
      description = "The leader instance runs the rejoin command",
      content = @Content(schema = @Schema(implementation = RejoinAccepted.class)))
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response retryRejoin(
      @PathParam("cluster") String cluster,
      @PathParam("node") String node,
      @Nullable ReasonForm form) {
    service.retryRejoin(cluster, node, caller.actor(), ReasonForm.given(form));
    return Response.accepted(new RejoinAccepted(cluster, node)).build();
  }

  @GET
  @Path("clusters/{name}/jobs")
  @Operation(summary = "List a cluster's maintenance jobs")
  @APIResponse(
      responseCode = "200",
      description = "Up to 20 jobs: the running one, then the newest")
  public JobList jobs(@PathParam("name") String name) {
    return new JobList(service.jobs(name));
  }

  @GET
  @Path("clusters/{name}/jobs/{id}")
  @Operation(summary = "Get a maintenance job")
  @APIResponse(responseCode = "200", description = "Its state, steps and progress")
  public MaintenanceJob job(@PathParam("name") String name, @PathParam("id") String id) {
    return service.job(name, parseJobId(id));
  }

  @POST
  @Path("clusters/{name}/jobs/{id}/cancel")
  @Operation(
      summary = "Cancel a running or failed job",
      description = "A running restart command or switchover finishes first. A rebuild is stopped.")
  @APIResponse(responseCode = "200", description = "The job, in state CANCELING or CANCELED")
  @APIResponse(responseCode = "409", ref = "Problem")
  public MaintenanceJob cancel(
      @PathParam("name") String name, @PathParam("id") String id, @Nullable ReasonForm form) {
    return service.cancel(name, parseJobId(id), caller.actor(), ReasonForm.given(form));
  }

  @POST
  @Path("clusters/{name}/jobs/{id}/resume")
  @Operation(
      summary = "Resume a failed job",
      description =
          "Repeats the failed step. If the primary has changed, plans the remaining steps again.")
  @APIResponse(responseCode = "200", description = "The running job")
  @APIResponse(responseCode = "409", ref = "Problem")
  public MaintenanceJob resume(
      @PathParam("name") String name, @PathParam("id") String id, @Nullable ReasonForm form) {
    return service.resume(name, parseJobId(id), caller.actor(), ReasonForm.given(form));
  }

  @GET
  @Path("clusters/{name}/versions")
  @Operation(summary = "Get each node's PostgreSQL version and the settings that need a restart")
  @APIResponse(responseCode = "200", description = "One item per node, at most 5 seconds old")
  public VersionList versions(@PathParam("name") String name) {
    return new VersionList(service.versions(name));
  }

  private Response submitJob(
      String cluster,
      JobRequest request,
      boolean dryRun,
      @Nullable String key,
      PreviewQuery precondition) {
    if (dryRun) {
      return Response.ok(service.plan(cluster, request)).build();
    }
    MaintenanceJob job =
        service.start(
            cluster,
            request,
            caller.actor(),
            OperationRequestParser.parseIdempotencyKey(key),
            precondition.digest);
    return Response.accepted(job)
        .location(
            uri.getBaseUriBuilder()
                .path("clusters/{name}/jobs/{id}")
                .build(cluster, job.id().toString()))
        .build();
  }

  private static <T> T required(String field, @Nullable T value) {
    if (value == null) {
      throw new InvalidInputException(field, "is required");
    }
    return value;
  }

  private static Instant parseTime(String field, @Nullable String text) {
    try {
      return OffsetDateTime.parse(required(field, text)).toInstant();
    } catch (DateTimeParseException _) {
      throw new InvalidInputException(
          field, "must be a time with an offset, such as 2030-01-31T22:00:00Z");
    }
  }

  private static UUID parseJobId(String id) {
    return PathIds.uuid("id", "a job's", id);
  }
}
