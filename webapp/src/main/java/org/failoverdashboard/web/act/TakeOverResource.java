package org.failoverdashboard.web.act;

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
import org.failoverdashboard.failover.api.TakeOvers;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.time.Time;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** Two installations never act on one cluster; which one does is for people to say. */
@Path("clusters/{name}/take-over")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class TakeOverResource {
  @Inject private TakeOvers takeOvers;
  @Inject private Inventory inventory;
  @Inject private Caller caller;
  @Inject private Time time;

  /**
   * A cluster that was taken over.
   *
   * @param actsFrom until then it is watched only
   */
  public record TakenOver(String cluster, Instant actsFrom) {}

  @POST
  @Operation(
      summary = "Act on a cluster that another installation of this program acts on",
      description =
          "Each installation leaves its mark on the servers that it acts on, and leaves those alone"
              + " that another one marked. After this order it is the other one that only watches. It"
              + " learns that from a server that takes writes: where none does, and the other"
              + " installation still runs, stop that first.")
  @APIResponse(responseCode = "200", description = "Taken over, and from when on this one acts")
  @APIResponse(responseCode = "409", ref = "Problem")
  public TakenOver takeOver(@PathParam("name") String name, @Nullable ReasonForm form) {
    return inventory
        .cluster(name)
        .map(cluster -> takeOvers.takeOver(cluster, caller.actor(), ReasonForm.given(form)))
        .map(pause -> new TakenOver(name, time.now().plus(pause)))
        .orElseThrow(() -> new NotFoundException("No cluster is called " + name + "."));
  }
}
