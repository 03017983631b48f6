package org.failoverdashboard.web.live.status;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.util.Optional;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.monitoring.api.simulation.FaultSimulationService;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** REST resource for the current or past dashboard state. */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Live state")
@ApplicationScoped
public class StatusResource {
  private static final String AS_OF_DESCRIPTION =
      "A past time in ISO-8601, such as 2026-11-24T12:00:00Z; default now";

  @Inject private DashboardStateService stateService;
  @Inject private LiveClusterViews live;
  @Inject private FaultSimulationService simulationService;
  @Inject private PastDashboardStateService past;
  @Inject private Caller caller;

  @GET
  @Path("status")
  @Operation(
      summary = "Get the dashboard state, now or at a past time",
      description =
          "Returns the responding instance's view. A past state comes from history,"
              + " using another instance's view where needed. It has lag and round-trip times"
              + " from the nearest sample, and no WAL positions, simulations or instances.")
  @APIResponse(responseCode = "200", description = "The dashboard state")
  public DashboardState everything(
      @Parameter(description = AS_OF_DESCRIPTION) @QueryParam("as_of") @Nullable String asOf) {
    VisibleClusters visibleClusters = caller.visible();
    return asOf == null ? stateService.now(visibleClusters) : past.stateAt(asOf, visibleClusters);
  }

  @GET
  @Path("clusters/{name}/status")
  @Operation(
      summary = "Get a cluster's state, now or at a past time",
      description = "See GET /status.")
  @APIResponse(responseCode = "200", description = "The cluster with its nodes")
  public ClusterStatus cluster(
      @PathParam("name") String name,
      @Parameter(description = AS_OF_DESCRIPTION) @QueryParam("as_of") @Nullable String asOf) {
    Optional<ClusterStatus> status =
        asOf == null
            ? live.cluster(name).map(simulationService::applyTo).map(stateService::status)
            : past.clusterAt(name, asOf);
    return status.orElseThrow(() ->
        new NotFoundException(
            asOf == null
                ? "There is no cluster called " + name + "."
                : "No cluster called " + name + " was monitored at " + asOf + "."));
  }
}
