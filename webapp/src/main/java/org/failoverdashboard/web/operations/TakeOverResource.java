package org.failoverdashboard.web.operations;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.TakeoverService;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** REST resource for taking over a cluster from another installation. */
@Path("clusters/{name}/take-over")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class TakeOverResource {
  @Inject private TakeoverService takeoverService;
  @Inject private Inventory inventory;
  @Inject private Caller caller;
  @Inject private Time time;

  /**
   * The result of a takeover.
   *
   * @param actsFrom until then the cluster is only monitored
   */
  public record TakenOver(String cluster, Instant actsFrom) {}

  @POST
  @Operation(
      summary = "Take over a cluster that another installation manages",
      description =
          "Each installation marks the servers it manages and leaves those marked by"
              + " another alone. After the takeover, the other installation only monitors the"
              + " cluster. It learns of this through the primary, so stop it first if no"
              + " server accepts writes.")
  @APIResponse(
      responseCode = "200",
      description =
          "Taken over; includes the time from which this installation manages the cluster")
  @APIResponse(responseCode = "409", ref = "Problem")
  public TakenOver takeOver(@PathParam("name") String name, @Nullable ReasonForm form) {
    return inventory
        .cluster(name)
        .map(cluster -> takeoverService.takeOver(cluster, caller.actor(), ReasonForm.given(form)))
        .map(pause -> new TakenOver(name, time.now().plus(pause)))
        .orElseThrow(() -> new NotFoundException("There is no cluster called " + name + "."));
  }
}
