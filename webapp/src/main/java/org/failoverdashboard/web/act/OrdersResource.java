package org.failoverdashboard.web.act;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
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
import org.failoverdashboard.failover.api.Operation.Kind;
import org.failoverdashboard.failover.api.OrderService;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.Backers;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.live.status.SimulationItem;
import org.jspecify.annotations.Nullable;

/** Orders: recorded by whichever observer is asked, carried out by the one that leads. */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class OrdersResource {
  /**
   * An order and what came of it, as REST tells it.
   *
   * @param link where it is told how it goes on
   */
  public record OperationItem(URI link, org.failoverdashboard.failover.api.Operation operation) {}

  private static final String KEY = "Idempotency-Key";
  private static final String KEY_MEANS =
      "Any text, up to 200 characters: the same key with the same order is the same order";

  @Inject private OrderService ordering;
  @Inject private LabDrills labDrills;
  @Inject private Caller caller;
  @Inject private Inventory inventory;
  @Inject private Backers backers;
  @Context private UriInfo uri;

  @POST
  @Path("clusters/{name}/switchover")
  @Operation(
      summary = "Make a standby the primary in place of one that does well; nothing is lost",
      description =
          "The target is a node, or, where Patroni decides, the standby cluster to which the writes"
              + " go. With dry_run it is only told what would be decided. Otherwise the order is"
              + " recorded and carried out by the observer that leads, within a minute or not at all.")
  @APIResponse(
      responseCode = "200",
      description = "Of a dry run: the decision and all that leads to it")
  @APIResponse(
      responseCode = "202",
      description = "Ordered; Location says where it is told how it goes on")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response switchover(
      @PathParam("name") String name,
      @Parameter(description = KEY_MEANS) @HeaderParam(KEY) @Nullable String key,
      OrderForm form) {
    return order(name, Kind.SWITCHOVER, key, form);
  }

  @POST
  @Path("clusters/{name}/failover")
  @Operation(
      summary = "Replace a primary that is gone, where the rules alone do not",
      description =
          "What forbids it and is to be lifted is named in override, each by its id: cool-down,"
              + " loss-not-allowed, ... A dry run shows the vetoes and the bytes at risk. A primary"
              + " that takes writes is not failed over: order a switchover. Where the policy asks for a"
              + " second person and data can be lost, the order is AWAITS_APPROVAL until another"
              + " person approves it: POST /operations/{id}/approve.")
  @APIResponse(
      responseCode = "200",
      description = "Of a dry run: the decision and all that leads to it")
  @APIResponse(
      responseCode = "202",
      description = "Ordered; Location says where it is told how it goes on")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response failover(
      @PathParam("name") String name,
      @Parameter(description = KEY_MEANS) @HeaderParam(KEY) @Nullable String key,
      OrderForm form) {
    return order(name, Kind.FAILOVER, key, form);
  }

  @POST
  @Path("clusters/{name}/drill")
  @Operation(
      summary = "See whether it works: a switchover there and, once the old primary streams, back",
      description =
          "Only where the policy allows drills. Its incidents are marked as drills and have RTO and"
              + " RPO as any other. It is not sent back when the old primary rejoins later than ten"
              + " minutes after, or something else was ordered meanwhile. In a lab, fault names"
              + " what the primary shall suffer for real for half a minute instead, outage or"
              + " silence, and the answer is the simulation; then no Idempotency-Key is taken.")
  @APIResponse(
      responseCode = "200",
      description = "Of a dry run: the decision and all that leads to it")
  @APIResponse(
      responseCode = "202",
      description = "Ordered; Location says where it is told how it goes on")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response drill(
      @PathParam("name") String name,
      @Parameter(description = KEY_MEANS) @HeaderParam(KEY) @Nullable String key,
      @Nullable OrderForm form) {
    return form != null && form.fault() != null
        ? failForReal(name, key, form)
        : order(name, Kind.DRILL, key, form);
  }

  @POST
  @Path("clusters/{name}/adopt")
  @Operation(
      summary = "Say which node is the primary, where the records and the servers differ",
      description =
          "The node that target names is published as the primary if it takes writes, and whoever"
              + " takes writes beside it is fenced: whose rows count is for you. A dry run tells"
              + " what would be on one side only. With the published primary as target it stays,"
              + " and the other one is fenced.")
  @APIResponse(
      responseCode = "200",
      description = "Of a dry run: the decision and all that leads to it")
  @APIResponse(
      responseCode = "202",
      description = "Ordered; Location says where it is told how it goes on")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response adopt(
      @PathParam("name") String name,
      @Parameter(description = KEY_MEANS) @HeaderParam(KEY) @Nullable String key,
      OrderForm form) {
    return order(name, Kind.ADOPT, key, form);
  }

  @POST
  @Path("clusters/{name}/commit-alone")
  @Operation(
      summary = "Let commits go on without a standby, where those that they wait for are gone",
      description =
          "The primary confirms what it alone holds, also to whoever waits already: that is lost if it"
              + " dies before a standby streams again. For whom it waited before is told by the event"
              + " cluster.commits_alone; set synchronous_standby_names to that when they are back.")
  @APIResponse(
      responseCode = "200",
      description = "Of a dry run: the decision and all that leads to it")
  @APIResponse(
      responseCode = "202",
      description = "Ordered; Location says where it is told how it goes on")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response commitAlone(
      @PathParam("name") String name,
      @Parameter(description = KEY_MEANS) @HeaderParam(KEY) @Nullable String key,
      OrderForm form) {
    return order(name, Kind.COMMIT_ALONE, key, form);
  }

  private Response failForReal(String name, @Nullable String key, OrderForm form) {
    Requests.refuseKey(key);
    return Response.accepted(SimulationItem.of(labDrills.begin(name, form, caller.actor())))
        .build();
  }

  /** Of another cluster nobody learns here what they may not act on. */
  private void requireTarget(String name, @Nullable String target) {
    Cluster cluster = inventory.cluster(name).orElse(null);
    if (cluster != null
        && target != null
        && cluster.node(target).isEmpty()
        && inventory.cluster(target).isPresent()
        && !caller.commanded().sees(target)) {
      throw new InvalidInputException(List.of(OrderService.unknownTarget(cluster)));
    }
  }

  private Response order(String name, Kind kind, @Nullable String key, @Nullable OrderForm form) {
    OrderService.Request request = Requests.of(name, kind, form);
    requireTarget(name, request.target());
    Actor by = caller.actor();
    if (Requests.isDryRun(form)) {
      return Response.ok(DecisionItem.of(ordering.wouldDecide(request, by))).build();
    }
    UUID id = ordering.place(request, by, backers.names(), Requests.key(key));
    URI where = uri.getBaseUriBuilder().path("operations").path(id.toString()).build();
    return Response.accepted(new OperationItem(where, ordering.operation(id).orElseThrow()))
        .location(where)
        .build();
  }
}
