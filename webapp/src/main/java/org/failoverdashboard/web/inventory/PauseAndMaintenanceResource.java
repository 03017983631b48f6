package org.failoverdashboard.web.inventory;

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
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.ResumePreview;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.operations.ReasonForm;
import org.failoverdashboard.web.rest.TimestampParser;
import org.jspecify.annotations.Nullable;

/** REST endpoints to pause a cluster and to put a node in maintenance. */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class PauseAndMaintenanceResource {
  /**
   * Starts or ends the maintenance of a node.
   *
   * @param on required
   * @param reason required
   * @param until an optional automatic end, such as 2026-11-24T12:00:00Z
   */
  public record MaintenanceForm(
      @Nullable Boolean on, @Nullable String reason, @Nullable String until) {}

  /**
   * Pauses a cluster.
   *
   * @param reason required
   * @param until an optional automatic end, such as 2026-11-24T12:00:00Z
   */
  public record PauseForm(@Nullable String reason, @Nullable String until) {}

  @Inject private InventoryRequestHandler requestHandler;
  @Inject private Inventory inventory;
  @Inject private PredictionService predictions;
  @Inject private Time time;

  @POST
  @Path("clusters/{cluster}/pause")
  @Operation(
      summary = "Pause automatic actions on a cluster; monitoring continues",
      description =
          "The user and the reason are shown wherever the pause blocks an action. If"
              + " until is set, the cluster resumes automatically at that time. Pause it"
              + " again to change the time.")
  @APIResponse(responseCode = "200", description = "The paused cluster")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response pause(
      @BeanParam EditQuery query, @PathParam("cluster") String cluster, @Nullable PauseForm form) {
    PauseForm body = form == null ? new PauseForm(null, null) : form;
    return requestHandler.respond(
        new InventoryEdit.Pause(cluster, true, body.reason(), parseEndTime(body.until())),
        query,
        () -> EntityTags.ok(requestHandler.cluster(cluster)));
  }

  @POST
  @Path("clusters/{cluster}/resume")
  @Operation(summary = "Resume automatic actions on a cluster")
  @APIResponse(responseCode = "200", description = "The resumed cluster")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response resume(
      @BeanParam EditQuery query, @PathParam("cluster") String cluster, @Nullable ReasonForm form) {
    return requestHandler.respond(
        new InventoryEdit.Pause(cluster, false, ReasonForm.given(form)),
        query,
        () -> EntityTags.ok(requestHandler.cluster(cluster)));
  }

  @GET
  @Path("clusters/{cluster}/resume-preview")
  @Operation(summary = "Show whether resuming a cluster would start a failover")
  @APIResponse(responseCode = "200", description = "The effect of resuming now")
  public ResumePreview previewResume(@PathParam("cluster") String cluster) {
    return predictions.resume(inventory.requireCluster(cluster).id());
  }

  private @Nullable Instant parseEndTime(@Nullable String until) {
    if (until == null) {
      return null;
    }
    Instant endTime = TimestampParser.read("until", until);
    if (!endTime.isAfter(time.now())) {
      throw new InvalidInputException("until", "must be in the future, was " + until);
    }
    return endTime;
  }

  @POST
  @Path("clusters/{cluster}/nodes/{node}/maintenance")
  @Operation(
      summary = "Begin or end the maintenance of a node",
      description =
          "A node in maintenance is monitored but not changed. A standby is not"
              + " promoted, detached or repointed. A primary is not failed over. A former"
              + " primary is not fenced or rejoined.")
  @APIResponse(responseCode = "200", description = "The updated node")
  public Response maintenance(
      @BeanParam EditQuery query,
      @PathParam("cluster") String cluster,
      @PathParam("node") String node,
      @Nullable MaintenanceForm form) {
    MaintenanceForm body = InventoryRequestHandler.requireBody(form);
    if (body.on() == null) {
      throw new InvalidInputException(
          "on", "is required: true to start maintenance, false to end it");
    }
    return requestHandler.respond(
        new InventoryEdit.Maintenance(
            cluster, node, body.on(), body.reason(), parseEndTime(body.until())),
        query,
        () -> EntityTags.ok(requestHandler.node(cluster, node)));
  }
}
