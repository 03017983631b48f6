package org.failoverdashboard.web.operations;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.history.api.moves.RegionMovePreview;
import org.failoverdashboard.history.api.moves.RegionMoveReport;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.PrincipalChain;
import org.failoverdashboard.web.live.status.SimulationItem;
import org.failoverdashboard.web.rest.PathIds;
import org.failoverdashboard.web.rest.RequestBodies;
import org.jspecify.annotations.Nullable;

/** REST resource for region evacuation, failback and drills. */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class RegionMovesResource {
  /**
   * The request body of an evacuation or failback.
   *
   * @param reason required
   * @param dryRun only preview the result; default false
   * @param failureDomain include every region of the same failure domain; default false
   * @param override the checks that every switchover overrides, such as {@code long-pause}
   */
  public record MoveForm(
      @Nullable String reason,
      @Nullable Boolean dryRun,
      @Nullable Boolean failureDomain,
      @Nullable List<String> override) {}

  /**
   * The request body of a region drill.
   *
   * @param reason required
   * @param dryRun as in {@link MoveForm}
   * @param failureDomain as in {@link MoveForm}
   * @param fault in a lab, {@code outage} or {@code silence} to inject; by default the region is
   *     evacuated and failed back
   */
  public record DrillForm(
      @Nullable String reason,
      @Nullable Boolean dryRun,
      @Nullable Boolean failureDomain,
      @Nullable String fault) {}

  private static final String IDEMPOTENCY_HEADER = "Idempotency-Key";
  private static final int MAX_INCIDENTS = 200;

  @Inject private RegionMoveService moveService;
  @Inject private RegionMoveFinder regionMoveFinder;
  @Inject private LabDrillService labDrillService;
  @Inject private IncidentService incidentService;
  @Inject private Caller caller;
  @Inject private PrincipalChain principalChain;
  @Context private UriInfo uri;

  /** Moves, the newest first. */
  public record Page(List<RegionMove> items) {
    public Page {
      items = List.copyOf(items);
    }
  }

  @POST
  @Path("regions/{code}/evacuate")
  @Operation(
      summary = "Evacuate a region: switch every primary over to another region",
      description =
          "The leader instance moves a few clusters at a time. The region is closed to"
              + " promotions until failback. With dry_run, returns the expected result for"
              + " each cluster.")
  @APIResponse(
      responseCode = "200",
      description = "Dry run: each cluster's result, and preview_digest")
  @APIResponse(responseCode = "202", description = "Accepted; Location has the status URL")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response evacuate(
      @PathParam("code") String code,
      @HeaderParam(IDEMPOTENCY_HEADER) @Nullable String key,
      @BeanParam PreviewQuery precondition,
      @Nullable MoveForm form) {
    return submitMove(RegionMove.Kind.EVACUATE, code, key, precondition, form, false);
  }

  @POST
  @Path("regions/{code}/return")
  @Operation(
      summary = "Fail back to a region: return the primaries that were moved out of it",
      description =
          "Reopens the region. Each cluster is switched back once its former primary"
              + " has caught up.")
  @APIResponse(
      responseCode = "200",
      description = "Dry run: each cluster's result, and preview_digest")
  @APIResponse(responseCode = "202", description = "Accepted; Location has the status URL")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response bringHome(
      @PathParam("code") String code,
      @HeaderParam(IDEMPOTENCY_HEADER) @Nullable String key,
      @BeanParam PreviewQuery precondition,
      @Nullable MoveForm form) {
    return submitMove(RegionMove.Kind.RETURN, code, key, precondition, form, false);
  }

  @POST
  @Path("regions/{code}/drill")
  @Operation(
      summary = "Run a region drill: evacuate, then fail back",
      description =
          "Includes only clusters whose policy allows drills. In a lab, fault (outage"
              + " or silence) instead injects a real fault into the region's servers for 30"
              + " seconds and returns the simulation; Idempotency-Key is then not supported.")
  @APIResponse(
      responseCode = "200",
      description = "Dry run: each cluster's result, and preview_digest")
  @APIResponse(responseCode = "202", description = "Accepted; Location has the status URL")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response drill(
      @PathParam("code") String code,
      @HeaderParam(IDEMPOTENCY_HEADER) @Nullable String key,
      @BeanParam PreviewQuery precondition,
      @Nullable DrillForm form) {
    if (form != null && form.fault() != null) {
      OperationRequestParser.rejectIdempotencyKey(key);
      precondition.rejectForFault();
      return Response.accepted(
              SimulationItem.of(labDrillService.startDrill(code, form, caller.actor())))
          .build();
    }
    return submitMove(
        RegionMove.Kind.EVACUATE,
        code,
        key,
        precondition,
        form == null
            ? null
            : new MoveForm(form.reason(), form.dryRun(), form.failureDomain(), null),
        true);
  }

  private Response submitMove(
      RegionMove.Kind kind,
      String code,
      @Nullable String key,
      PreviewQuery precondition,
      @Nullable MoveForm form,
      boolean drill) {
    MoveForm moveForm = RequestBodies.require(form, "at least a reason");
    RegionMoveService.Request request =
        new RegionMoveService.Request(
            kind,
            code,
            Boolean.TRUE.equals(moveForm.failureDomain()),
            moveForm.reason(),
            drill,
            Objects.requireNonNullElse(moveForm.override(), List.of()),
            precondition.digest);
    if (Boolean.TRUE.equals(moveForm.dryRun())) {
      List<RegionMoveService.ClusterMovePreview> previews = moveService.preview(request);
      return Response.ok(
              new DryRunItem(
                  RegionMovePreview.of(previews, incidentService.recent(MAX_INCIDENTS)),
                  request.digest(previews)))
          .build();
    }
    UUID moveId =
        moveService.begin(
            request,
            caller.actor(),
            principalChain.names(),
            OperationRequestParser.parseIdempotencyKey(key));
    URI location = uri.getBaseUriBuilder().path("moves").path(moveId.toString()).build();
    return Response.accepted(requireReport(moveId)).location(location).build();
  }

  @GET
  @Path("moves")
  @Operation(
      summary = "List region evacuations, failbacks and failures",
      description =
          "A region failure (LOSS) means that at least two primaries in one region or"
              + " failure domain failed within ten seconds of each other.")
  @APIResponse(
      responseCode = "200",
      description =
          "Newest first: up to 100 evacuations and failbacks, or the region failures"
              + " among recent incidents")
  public Page moves(
      @Parameter(description = "EVACUATE, RETURN or LOSS; by default EVACUATE and RETURN")
          @QueryParam("kind")
          @Nullable String kind) {
    return new Page(regionMoveFinder.listNewest(kind));
  }

  @GET
  @Path("moves/{id}")
  @Operation(
      summary = "Get the progress or report of a region move",
      description =
          "Includes the requester or first symptom, each cluster's RTO and RPO, and why"
              + " any cluster was not moved.")
  @APIResponse(responseCode = "200", description = "The move with its clusters")
  public RegionMoveReport move(@PathParam("id") String id) {
    return requireReport(parseMoveId(id));
  }

  @POST
  @Path("moves/{id}/pause")
  @Operation(summary = "Pause a region move; running switchovers finish")
  @APIResponse(responseCode = "200", description = "The paused move")
  @APIResponse(responseCode = "409", ref = "Problem")
  public RegionMoveReport hold(@PathParam("id") String id) {
    moveService.setPaused(parseMoveId(id), true, caller.actor());
    return requireReport(parseMoveId(id));
  }

  @POST
  @Path("moves/{id}/resume")
  @Operation(summary = "Resume a paused region move")
  @APIResponse(responseCode = "200", description = "The resumed move")
  @APIResponse(responseCode = "409", ref = "Problem")
  public RegionMoveReport resume(@PathParam("id") String id) {
    moveService.setPaused(parseMoveId(id), false, caller.actor());
    return requireReport(parseMoveId(id));
  }

  @POST
  @Path("moves/{id}/end")
  @Operation(
      summary = "End a paused region move early",
      description =
          "Waiting clusters stay where they are. Refused while a switchover is running."
              + " Use retry to continue later.")
  @APIResponse(responseCode = "200", description = "The move, ended")
  @APIResponse(responseCode = "409", ref = "Problem")
  public RegionMoveReport end(@PathParam("id") String id) {
    moveService.end(parseMoveId(id), caller.actor());
    return requireReport(parseMoveId(id));
  }

  @POST
  @Path("moves/{id}/retry")
  @Operation(summary = "Retry the clusters that were not moved or have moved back")
  @APIResponse(responseCode = "200", description = "The resumed move")
  @APIResponse(responseCode = "409", ref = "Problem")
  public RegionMoveReport tryAgain(@PathParam("id") String id) {
    moveService.retry(parseMoveId(id), caller.actor());
    return requireReport(parseMoveId(id));
  }

  private RegionMoveReport requireReport(UUID moveId) {
    return regionMoveFinder
        .find(moveId)
        .orElseThrow(() -> new NotFoundException("There is no move " + moveId + "."));
  }

  private static UUID parseMoveId(String id) {
    return PathIds.uuid("id", "a move's", id);
  }
}
