package org.failoverdashboard.web.alert;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.alerting.api.AlertRoute;
import org.failoverdashboard.alerting.api.AlertSilence;
import org.failoverdashboard.alerting.api.ChannelForm;
import org.failoverdashboard.alerting.api.ChannelService;
import org.failoverdashboard.alerting.api.ChannelService.AlertRecipient;
import org.failoverdashboard.alerting.api.ChannelService.ChannelTestResult;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.alerting.api.SilenceForm;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.rest.PathIds;
import org.jspecify.annotations.Nullable;

/** REST endpoints for notification channels, alert routes and silences. */
@Path("alerting")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Alerts")
@ApplicationScoped
public class ChannelsResource {
  @Inject private ChannelService channelService;
  @Inject private Caller caller;

  /** An unpaginated list. */
  public record Items<T>(List<T> items) {
    public Items {
      items = List.copyOf(items);
    }
  }

  /** All routes, and the names in them that match nothing. */
  public record RouteList(List<AlertRoute> items, List<String> warnings, String previewDigest) {
    public RouteList {
      items = List.copyOf(items);
      warnings = List.copyOf(warnings);
    }
  }

  @GET
  @Path("channels")
  @Operation(
      summary = "List notification channels and their delivery status",
      description = "Parts of an address that may be secret are omitted.")
  @APIResponse(responseCode = "200", description = "All channels, by name")
  public Items<NotificationChannel> channels() {
    return new Items<>(channelService.all());
  }

  @PUT
  @Path("channels/{name}")
  @Operation(
      summary = "Create or update a notification channel",
      description =
          "Slack, Teams, Alertmanager and webhook channels need only an address."
              + " PagerDuty needs its routing key as the secret. Email needs a server, a"
              + " sender and recipients. Omitted fields keep their values, unless the address"
              + " changes to another host. See docs/operations/monitoring.md.")
  @APIResponse(responseCode = "200", description = "The channel")
  @APIResponse(responseCode = "409", ref = "Problem")
  public NotificationChannel save(@PathParam("name") String name, @Nullable ChannelForm form) {
    return channelService.save(name, form, caller.actor());
  }

  @DELETE
  @Path("channels/{name}")
  @Operation(summary = "Delete a notification channel")
  @APIResponse(responseCode = "204", description = "Deleted")
  @APIResponse(responseCode = "409", ref = "Problem")
  public void delete(@PathParam("name") String name) {
    channelService.delete(name, caller.actor());
  }

  @POST
  @Path("channels/{name}/test")
  @Operation(summary = "Send a test notification")
  @APIResponse(
      responseCode = "200",
      description = "The delivery result and the receiver's response")
  public ChannelTestResult test(@PathParam("name") String name) {
    return channelService.test(name, caller.actor());
  }

  @GET
  @Path("routes")
  @Operation(summary = "List alert routes; without routes, every alert goes to all channels")
  @APIResponse(responseCode = "200", description = "All routes in evaluation order")
  public RouteList routes() {
    return withWarnings(channelService.routes());
  }

  @PUT
  @Path("routes")
  @Operation(
      summary = "Replace all alert routes",
      description =
          "The first matching route applies. If it sets go_on, later routes are also"
              + " evaluated. An alert that matches no route goes to all channels.")
  @APIResponse(responseCode = "200", description = "All routes in evaluation order")
  public RouteList route(
      @Parameter(description = PreviewDigest.DESCRIPTION) @QueryParam(PreviewDigest.NAME)
          @Nullable String shown,
      @Nullable List<@Nullable AlertRoute> routes) {
    return withWarnings(channelService.replaceRoutes(routes, shown, caller.actor()));
  }

  private RouteList withWarnings(List<AlertRoute> routes) {
    return new RouteList(routes, channelService.routeWarnings(routes), PreviewDigest.of(routes));
  }

  @GET
  @Path("recipients")
  @Operation(
      summary = "Preview the recipients of an alert",
      description =
          "Evaluates the current channels, routes and silences without sending"
              + " anything. A cluster is matched by its tags and the region of its primary. A"
              + " silenced alert has no recipients.")
  @APIResponse(
      responseCode = "200",
      description =
          "The channels; after_minutes is the escalation delay for an unacknowledged alert")
  public Items<AlertRecipient> recipients(
      @QueryParam("kind") @Nullable String kind, @QueryParam("cluster") @Nullable String cluster) {
    return new Items<>(channelService.recipients(kind, cluster));
  }

  @GET
  @Path("silences")
  @Operation(summary = "List active silences")
  @APIResponse(responseCode = "200", description = "Active silences, ordered by expiry")
  public Items<AlertSilence> silences() {
    return new Items<>(channelService.silences());
  }

  @POST
  @Path("silences")
  @Operation(
      summary = "Silence matching alerts for a limited time",
      description =
          "Silenced alerts are still displayed. The fields minutes and reason are required.")
  @APIResponse(responseCode = "200", description = "The silence")
  public AlertSilence silence(@Nullable SilenceForm form) {
    return channelService.silence(form, caller.actor());
  }

  @DELETE
  @Path("silences/{id}")
  @Operation(summary = "End a silence now")
  @APIResponse(responseCode = "204", description = "The silence has ended")
  public void endSilence(@PathParam("id") String id) {
    channelService.endSilence(PathIds.uuid("id", "a silence's", id), caller.actor());
  }
}
