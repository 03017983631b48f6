package org.failoverdashboard.web.operations;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.net.URI;
import java.util.List;
import java.util.UUID;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.failover.api.Operation.Kind;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.PrincipalChain;
import org.failoverdashboard.web.live.status.SimulationItem;
import org.jspecify.annotations.Nullable;

/**
 * REST resource for requesting cluster operations. Any instance records them, and the leader
 * instance executes them.
 */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class ClusterOperationsResource {
  /**
   * An accepted operation.
   *
   * @param link its status URL
   */
  public record OperationItem(URI link, org.failoverdashboard.failover.api.Operation operation) {}

  private static final String IDEMPOTENCY_HEADER = "Idempotency-Key";
  private static final String IDEMPOTENCY_KEY_DESCRIPTION =
      "Up to 200 characters. Repeating a request with the same key does not create a"
          + " second operation";

  @Inject private OperationService operationService;
  @Inject private LabDrillService labDrillService;
  @Inject private Caller caller;
  @Inject private Inventory inventory;
  @Inject private PrincipalChain principalChain;
  @Context private UriInfo uri;

  @POST
  @Path("clusters/{name}/switchover")
  @Operation(
      summary = "Switch over from a healthy primary to a standby, without data loss",
      description =
          "The target is a node or, with Patroni or CloudNativePG, a standby cluster. With dry_run, only"
              + " the decision is returned. Otherwise the leader instance starts the"
              + " operation within a minute, or it expires. If the policy preserves logical slots"
              + " and one would be lost, it is refused unless override lists logical-slot-loss."
              + " A known outage needs the override target-not-ready, and a long wait for WAL needs long-pause.")
  @APIResponse(
      responseCode = "200",
      description = "Dry run: the decision, its inputs and preview_digest")
  @APIResponse(responseCode = "202", description = "Accepted; Location has the status URL")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response switchover(
      @PathParam("name") String name,
      @Parameter(description = IDEMPOTENCY_KEY_DESCRIPTION) @HeaderParam(IDEMPOTENCY_HEADER)
          @Nullable String key,
      @BeanParam PreviewQuery precondition,
      OperationForm form) {
    return submitOperation(name, Kind.SWITCHOVER, key, precondition, form);
  }

  @POST
  @Path("clusters/{name}/failover")
  @Operation(
      summary = "Fail over manually from a failed primary",
      description =
          "List the guards to override by id, such as cool-down or loss-not-allowed. A"
              + " dry run shows the vetoes and the bytes at risk. If the primary accepts"
              + " writes, use a switchover instead. If data may be lost and the policy"
              + " requires approval, the operation stays in AWAITS_APPROVAL until another"
              + " user calls POST /operations/{id}/approve.")
  @APIResponse(
      responseCode = "200",
      description = "Dry run: the decision, its inputs and preview_digest")
  @APIResponse(responseCode = "202", description = "Accepted; Location has the status URL")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response failover(
      @PathParam("name") String name,
      @Parameter(description = IDEMPOTENCY_KEY_DESCRIPTION) @HeaderParam(IDEMPOTENCY_HEADER)
          @Nullable String key,
      @BeanParam PreviewQuery precondition,
      OperationForm form) {
    return submitOperation(name, Kind.FAILOVER, key, precondition, form);
  }

  @POST
  @Path("clusters/{name}/drill")
  @Operation(
      summary = "Run a drill: switch over, then switch back once the former primary streams",
      description =
          "The policy must allow drills. The incidents are marked as drills and report"
              + " RTO and RPO. The switchback is skipped if the rejoin takes over ten minutes"
              + " or another operation is requested. In a lab, fault (outage or silence)"
              + " instead injects a real fault into the primary for 30 seconds and returns"
              + " the simulation; Idempotency-Key is then not supported.")
  @APIResponse(
      responseCode = "200",
      description = "Dry run: the decision, its inputs and preview_digest")
  @APIResponse(responseCode = "202", description = "Accepted; Location has the status URL")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response drill(
      @PathParam("name") String name,
      @Parameter(description = IDEMPOTENCY_KEY_DESCRIPTION) @HeaderParam(IDEMPOTENCY_HEADER)
          @Nullable String key,
      @BeanParam PreviewQuery precondition,
      @Nullable OperationForm form) {
    return form != null && form.fault() != null
        ? startFaultDrill(name, key, precondition, form)
        : submitOperation(name, Kind.DRILL, key, precondition, form);
  }

  @POST
  @Path("clusters/{name}/adopt")
  @Operation(
      summary = "Adopt a node as the primary when the records and the servers disagree",
      description =
          "Publishes the target as the primary if it accepts writes, and fences every"
              + " other writable node. A dry run shows the data that exists on only one side."
              + " The target may be the current primary.")
  @APIResponse(
      responseCode = "200",
      description = "Dry run: the decision, its inputs and preview_digest")
  @APIResponse(responseCode = "202", description = "Accepted; Location has the status URL")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response adopt(
      @PathParam("name") String name,
      @Parameter(description = IDEMPOTENCY_KEY_DESCRIPTION) @HeaderParam(IDEMPOTENCY_HEADER)
          @Nullable String key,
      @BeanParam PreviewQuery precondition,
      OperationForm form) {
    return submitOperation(name, Kind.ADOPT, key, precondition, form);
  }

  @POST
  @Path("clusters/{name}/commit-alone")
  @Operation(
      summary = "Let the primary commit without its unavailable synchronous standbys",
      description =
          "Releases waiting and new commits. They are lost if the primary fails before"
              + " a standby streams again. The event cluster.commits_alone records the"
              + " previous synchronous_standby_names; restore it when the standbys return.")
  @APIResponse(
      responseCode = "200",
      description = "Dry run: the decision, its inputs and preview_digest")
  @APIResponse(responseCode = "202", description = "Accepted; Location has the status URL")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response commitAlone(
      @PathParam("name") String name,
      @Parameter(description = IDEMPOTENCY_KEY_DESCRIPTION) @HeaderParam(IDEMPOTENCY_HEADER)
          @Nullable String key,
      @BeanParam PreviewQuery precondition,
      OperationForm form) {
    return submitOperation(name, Kind.COMMIT_ALONE, key, precondition, form);
  }

  private Response startFaultDrill(
      String name, @Nullable String key, PreviewQuery precondition, OperationForm form) {
    OperationRequestParser.rejectIdempotencyKey(key);
    precondition.rejectForFault();
    return Response.accepted(
            SimulationItem.of(labDrillService.startDrill(name, form, caller.actor())))
        .build();
  }

  /** Does not reveal the existence of a target cluster that the caller cannot operate. */
  private void requireTarget(String name, @Nullable String target) {
    Cluster cluster = inventory.cluster(name).orElse(null);
    if (cluster != null
        && target != null
        && cluster.node(target).isEmpty()
        && inventory.cluster(target).isPresent()
        && !caller.operableClusters().sees(target)) {
      throw new InvalidInputException(List.of(OperationService.unknownTarget(cluster)));
    }
  }

  private Response submitOperation(
      String name,
      Kind kind,
      @Nullable String key,
      PreviewQuery precondition,
      @Nullable OperationForm form) {
    OperationService.Request request =
        OperationRequestParser.parse(name, kind, form, precondition.digest);
    requireTarget(name, request.target());
    Actor actor = caller.actor();
    if (OperationRequestParser.isDryRun(form)) {
      OperationService.DryRun dryRun = operationService.preview(request, actor);
      return Response.ok(new DryRunItem(DecisionItem.of(dryRun.decision()), dryRun.previewDigest()))
          .build();
    }
    UUID operationId =
        operationService.submit(
            request,
            actor,
            principalChain.names(),
            OperationRequestParser.parseIdempotencyKey(key));
    URI location = uri.getBaseUriBuilder().path("operations").path(operationId.toString()).build();
    return Response.accepted(
            new OperationItem(location, operationService.operation(operationId).orElseThrow()))
        .location(location)
        .build();
  }
}
