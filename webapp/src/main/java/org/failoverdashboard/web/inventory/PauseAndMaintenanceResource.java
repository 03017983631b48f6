package org.failoverdashboard.web.inventory;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.ResumePreview;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.inventory.Cluster;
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
        query.orMatching(() -> previewPause(cluster)),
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
        query.orMatching(() -> previewResume(cluster)),
        () -> EntityTags.ok(requestHandler.cluster(cluster)));
  }

  @GET
  @Path("clusters/{cluster}/resume-preview")
  @Operation(summary = "Show whether resuming a cluster would start a failover")
  @APIResponse(responseCode = "200", description = "The effect of resuming now")
  public ResumePreview previewResume(@PathParam("cluster") String cluster) {
    return predictions.resume(inventory.requireCluster(cluster));
  }

  @GET
  @Path("clusters/{cluster}/pause-preview")
  @Operation(summary = "Show whether pausing a cluster would replace another pause")
  @APIResponse(responseCode = "200", description = "The effect of pausing now")
  public ResumePreview previewPause(@PathParam("cluster") String cluster) {
    return predictions.pause(inventory.requireCluster(cluster));
  }

  @GET
  @Path("clusters/{cluster}/nodes/{node}/maintenance-preview")
  @Operation(summary = "Show the effect of starting or ending a maintenance on failovers")
  @APIResponse(responseCode = "200", description = "The effect of the change now")
  public ResumePreview previewMaintenance(
      @PathParam("cluster") String cluster,
      @PathParam("node") String node,
      @Parameter(description = "true for the start of a maintenance, false for its end")
          @QueryParam("on")
          @DefaultValue("false")
          boolean start) {
    Cluster stored = inventory.requireCluster(cluster);
    return predictions.maintenance(
        stored,
        stored
            .node(node)
            .orElseThrow(
                () -> new NotFoundException("Cluster " + cluster + " has no node " + node + ".")),
        start);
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
    boolean start = body.on();
    return requestHandler.respond(
        new InventoryEdit.Maintenance(
            cluster, node, start, body.reason(), parseEndTime(body.until())),
        query.orMatching(() -> previewMaintenance(cluster, node, start)),
        () -> EntityTags.ok(requestHandler.node(cluster, node)));
  }
}
