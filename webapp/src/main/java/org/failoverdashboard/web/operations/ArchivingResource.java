package org.failoverdashboard.web.operations;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.failover.api.SafeguardService;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** REST resource for accepting that a cluster no longer archives WAL. */
@Path("clusters/{name}/accept-no-archiving")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class ArchivingResource {
  @Inject private SafeguardService safeguards;
  @Inject private Inventory inventory;
  @Inject private Caller caller;

  /** The result of the request. */
  public record NoArchivingAccepted(String cluster) {}

  @POST
  @Operation(
      summary = "Accept that a cluster no longer archives WAL",
      description =
          "Ends the finding and the alert archiving-stopped, and changes no server. They return if archiving starts and stops again.")
  @APIResponse(responseCode = "200", description = "The change is accepted")
  @APIResponse(responseCode = "409", ref = "Problem")
  public NoArchivingAccepted acceptNoArchiving(
      @PathParam("name") String name, @Nullable ReasonForm form) {
    Cluster cluster = inventory.requireCluster(name);
    safeguards.acceptNoArchiving(cluster, caller.actor(), ReasonForm.given(form));
    return new NoArchivingAccepted(name);
  }
}
