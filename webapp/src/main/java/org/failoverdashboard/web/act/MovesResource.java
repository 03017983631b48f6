package org.failoverdashboard.web.act;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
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
import java.util.UUID;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.failover.api.MoveService;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.history.api.incidents.Incidents;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.web.access.Backers;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.live.status.SimulationItem;
import org.failoverdashboard.web.rest.PathIds;
import org.jspecify.annotations.Nullable;

/** Regions are emptied by one order, and brought home by another; a drill does both. */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class MovesResource {
  /**
   * An order to empty a region or to bring it home, as people send it. Null means left out.
   *
   * @param reason required: why
   * @param dryRun true: only tell what would be done; by default false
   * @param failureDomain true: every region of the same failure domain is meant; by default false
   */
  public record MoveForm(
      @Nullable String reason, @Nullable Boolean dryRun, @Nullable Boolean failureDomain) {}

  /**
   * An order to practise the emptying of a region. Null means left out.
   *
   * @param reason required: why
   * @param dryRun as in {@link MoveForm}
   * @param failureDomain likewise
   * @param fault in a lab only: {@code outage} or {@code silence}, what every server there shall
   *     suffer; left out, the region is emptied and brought home
   */
  public record DrillForm(
      @Nullable String reason,
      @Nullable Boolean dryRun,
      @Nullable Boolean failureDomain,
      @Nullable String fault) {}

  private static final String KEY = "Idempotency-Key";
  private static final int INCIDENTS = 200;

  @Inject private MoveService moving;
  @Inject private Moves moves;
  @Inject private LabDrills labDrills;
  @Inject private Incidents incidents;
  @Inject private Caller caller;
  @Inject private Backers backers;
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
      summary = "Empty a region: every primary there is switched over to the best place elsewhere",
      description =
          "A few at a time, by the observer that leads. The region is closed from then on: nothing"
              + " is promoted into it until it is brought home. With dry_run it is only told what"
              + " would become of each cluster, and which cannot move.")
  @APIResponse(
      responseCode = "200",
      description = "Of a dry run: what would become of each cluster")
  @APIResponse(
      responseCode = "202",
      description = "Ordered; Location says where it is told how it goes on")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response evacuate(
      @PathParam("code") String code,
      @HeaderParam(KEY) @Nullable String key,
      @Nullable MoveForm form) {
    return order(RegionMove.Kind.EVACUATE, code, key, form, false);
  }

  @POST
  @Path("regions/{code}/return")
  @Operation(
      summary = "Bring a region home: what was moved out of it is moved back, and only that",
      description =
          "Each cluster as soon as its old primary has caught up. The region is open from then on.")
  @APIResponse(
      responseCode = "200",
      description = "Of a dry run: what would become of each cluster")
  @APIResponse(
      responseCode = "202",
      description = "Ordered; Location says where it is told how it goes on")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response bringHome(
      @PathParam("code") String code,
      @HeaderParam(KEY) @Nullable String key,
      @Nullable MoveForm form) {
    return order(RegionMove.Kind.RETURN, code, key, form, false);
  }

  @POST
  @Path("regions/{code}/drill")
  @Operation(
      summary = "Practise it: a region is emptied, and brought home once all have left",
      description =
          "Only clusters whose policy allows drills take part. In a lab, fault names what every"
              + " server there shall suffer for real for half a minute instead, outage or silence,"
              + " and the answer is the simulation; then no Idempotency-Key is taken.")
  @APIResponse(
      responseCode = "200",
      description = "Of a dry run: what would become of each cluster")
  @APIResponse(
      responseCode = "202",
      description = "Ordered; Location says where it is told how it goes on")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response drill(
      @PathParam("code") String code,
      @HeaderParam(KEY) @Nullable String key,
      @Nullable DrillForm form) {
    if (form != null && form.fault() != null) {
      Requests.refuseKey(key);
      return Response.accepted(SimulationItem.of(labDrills.begin(code, form, caller.actor())))
          .build();
    }
    return order(
        RegionMove.Kind.EVACUATE,
        code,
        key,
        form == null ? null : new MoveForm(form.reason(), form.dryRun(), form.failureDomain()),
        true);
  }

  private Response order(
      RegionMove.Kind kind,
      String code,
      @Nullable String key,
      @Nullable MoveForm form,
      boolean drill) {
    if (form == null) {
      throw new InvalidInputException("", "The request has no body; send at least a reason.");
    }
    MoveService.Request request =
        new MoveService.Request(
            kind, code, Boolean.TRUE.equals(form.failureDomain()), form.reason(), drill);
    if (Boolean.TRUE.equals(form.dryRun())) {
      return Response.ok(MovePreview.of(moving.foresee(request), incidents.recent(INCIDENTS)))
          .build();
    }
    UUID id = moving.begin(request, caller.actor(), backers.names(), Requests.key(key));
    URI where = uri.getBaseUriBuilder().path("moves").path(id.toString()).build();
    return Response.accepted(item(id)).location(where).build();
  }

  @GET
  @Path("moves")
  @Operation(
      summary = "Regions that are or were emptied and brought home, or that were lost",
      description =
          "A loss is what one region, or failure domain, lost together: the primaries of two"
              + " clusters at least, within ten seconds of one another.")
  @APIResponse(
      responseCode = "200",
      description =
          "The newest first: a hundred orders at most, or the losses among the newest 200"
              + " incidents")
  public Page moves(
      @Parameter(description = "EVACUATE, RETURN or LOSS; all orders, and no loss, without it")
          @QueryParam("kind")
          @Nullable String kind) {
    return new Page(moves.newest(kind));
  }

  @GET
  @Path("moves/{id}")
  @Operation(
      summary = "How far it is, and what each cluster went through",
      description =
          "When it has ended, this is the report: who ordered it, or the first sign of a loss, RTO"
              + " and RPO of each cluster, and why one was left behind.")
  @APIResponse(responseCode = "200", description = "The move with its clusters")
  public MoveItem move(@PathParam("id") String id) {
    return item(uuid(id));
  }

  @POST
  @Path("moves/{id}/hold")
  @Operation(summary = "Begin nothing more of it; what has begun is ended")
  @APIResponse(responseCode = "200", description = "The move, held")
  @APIResponse(responseCode = "409", ref = "Problem")
  public MoveItem hold(@PathParam("id") String id) {
    moving.hold(uuid(id), true, caller.actor());
    return item(uuid(id));
  }

  @POST
  @Path("moves/{id}/go-on")
  @Operation(summary = "Go on with a move that is held")
  @APIResponse(responseCode = "200", description = "The move, going on")
  @APIResponse(responseCode = "409", ref = "Problem")
  public MoveItem goOn(@PathParam("id") String id) {
    moving.hold(uuid(id), false, caller.actor());
    return item(uuid(id));
  }

  @POST
  @Path("moves/{id}/end")
  @Operation(
      summary = "End a move that is held, though clusters of it still wait",
      description =
          "They stay where they are. It is refused while one is on its way; try-again goes on.")
  @APIResponse(responseCode = "200", description = "The move, ended")
  @APIResponse(responseCode = "409", ref = "Problem")
  public MoveItem end(@PathParam("id") String id) {
    moving.end(uuid(id), caller.actor());
    return item(uuid(id));
  }

  @POST
  @Path("moves/{id}/try-again")
  @Operation(summary = "Move again what was left behind or has come back")
  @APIResponse(responseCode = "200", description = "The move, going on")
  @APIResponse(responseCode = "409", ref = "Problem")
  public MoveItem tryAgain(@PathParam("id") String id) {
    moving.tryAgain(uuid(id), caller.actor());
    return item(uuid(id));
  }

  private MoveItem item(UUID id) {
    return moves.find(id).orElseThrow(() -> new NotFoundException("There is no move " + id + "."));
  }

  private static UUID uuid(String id) {
    return PathIds.uuid("id", "a move's", id);
  }
}
