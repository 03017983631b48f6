package org.failoverdashboard.web.simulate;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.monitoring.api.simulation.FaultSimulationService;
import org.failoverdashboard.monitoring.api.simulation.SimulationForm;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.live.status.SimulationItem;
import org.failoverdashboard.web.rest.PathIds;
import org.failoverdashboard.web.rest.RequestBodies;
import org.jspecify.annotations.Nullable;

/** REST endpoints for fault simulations. Faults are real in a lab and only displayed elsewhere. */
@Path("simulations")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Simulate")
@ApplicationScoped
public class SimulationsResource {
  @Inject private FaultSimulationService simulationService;
  @Inject private Caller caller;
  @Context private UriInfo uri;

  /** All that run; never more than a few. */
  public record Running(List<SimulationItem> items) {}

  /** How many were ended. */
  public record Ended(int ended) {}

  @GET
  @Operation(summary = "List running simulations, newest first")
  @APIResponse(responseCode = "200", description = "The running simulations")
  public Running running() {
    VisibleClusters visibleClusters = caller.visible();
    return new Running(
        simulationService.running().stream()
            .map(SimulationItem::of)
            .flatMap(simulation -> simulation.seenBy(visibleClusters).stream())
            .toList());
  }

  @POST
  @Operation(
      summary = "Simulate a temporary fault of a node, a link or a region",
      description =
          "In a lab, the fault is injected into the lab network and can trigger a"
              + " failover. Elsewhere it is only displayed, marked as simulated, and affects"
              + " no decision. The simulation ends automatically.")
  @APIResponse(responseCode = "201", description = "Started; Location contains the URL")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response start(@Nullable SimulationForm form) {
    SimulationForm body = RequestBodies.require(form, "fault, target, duration_s and reason");
    SimulationItem simulation = SimulationItem.of(simulationService.start(body, caller.actor()));
    return Response.created(uri.getAbsolutePathBuilder().path(simulation.id().toString()).build())
        .entity(simulation)
        .build();
  }

  @DELETE
  @Operation(summary = "Stop all simulations")
  @APIResponse(responseCode = "200", description = "The number of stopped simulations")
  public Ended stopAll() {
    return new Ended(simulationService.stopAll(caller.actor()));
  }

  @DELETE
  @Path("{id}")
  @Operation(summary = "Stop a simulation")
  @APIResponse(responseCode = "204", description = "Stopped")
  public void stop(@PathParam("id") String id) {
    simulationService.stop(PathIds.uuid("id", "a simulation's", id), caller.actor());
  }
}
