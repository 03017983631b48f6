package org.failoverdashboard.web.operations;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.time.Duration;
import java.time.Instant;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.ActionPreview;
import org.failoverdashboard.failover.api.TakeoverService;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** REST resource for taking over a cluster from another installation. */
@Path("/")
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

  @GET
  @Path("clusters/{name}/take-over-preview")
  @Operation(summary = "Show which installation a takeover would replace")
  @APIResponse(responseCode = "200", description = "The effect of a takeover now")
  public ActionPreview previewTakeover(@PathParam("name") String name) {
    return takeoverService.preview(inventory.requireCluster(name));
  }

  @POST
  @Path("clusters/{name}/take-over")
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
  public TakenOver takeOver(
      @PathParam("name") String name,
      @BeanParam PreviewQuery precondition,
      @Nullable ReasonForm form) {
    Cluster cluster = inventory.requireCluster(name);
    PreviewDigest.require(
        precondition.digest,
        takeoverService.preview(cluster).previewDigest(),
        "The manager of " + name);
    Duration wait = takeoverService.takeOver(cluster, caller.actor(), ReasonForm.given(form));
    return new TakenOver(name, time.now().plus(wait));
  }
}
