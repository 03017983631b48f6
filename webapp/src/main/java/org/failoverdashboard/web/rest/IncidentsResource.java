package org.failoverdashboard.web.rest;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.UUID;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.web.access.Caller;

/** REST endpoints to list and read incidents. */
@Path("incidents")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "History")
@ApplicationScoped
public class IncidentsResource {
  @Inject private IncidentService incidentService;
  @Inject private Caller caller;

  @GET
  @Operation(summary = "List incidents, newest first")
  @APIResponse(responseCode = "200", description = "A page of incidents")
  public Page<Incident> incidents(@BeanParam PageQuery page) {
    VisibleClusters visibleClusters = caller.visible();
    return page.by(
        UUID::fromString,
        (before, limit) ->
            visibleClusters.everything()
                ? incidentService.page(before, limit)
                : incidentService.pageOf(visibleClusters.clusters(), before, limit),
        Incident::id,
        incident -> incident);
  }

  @GET
  @Path("{id}")
  @Operation(summary = "Get an incident")
  @APIResponse(responseCode = "200", description = "The incident")
  public Incident incident(@PathParam("id") String id) {
    return incidentService
        .incident(PathIds.uuid("id", "an incident's", id))
        .filter(incident -> caller.visible().sees(incident.cluster()))
        .orElseThrow(() -> new NotFoundException("There is no incident " + id + "."));
  }
}
