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
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.alerting.api.Channel;
import org.failoverdashboard.alerting.api.ChannelForm;
import org.failoverdashboard.alerting.api.Channels;
import org.failoverdashboard.alerting.api.Channels.Hearer;
import org.failoverdashboard.alerting.api.Channels.Tried;
import org.failoverdashboard.alerting.api.Route;
import org.failoverdashboard.alerting.api.Silence;
import org.failoverdashboard.alerting.api.SilenceForm;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.rest.PathIds;
import org.jspecify.annotations.Nullable;

/** Who is told of alerts, and who is not for a while. */
@Path("alerting")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Alerts")
@ApplicationScoped
public class ChannelsResource {
  @Inject private Channels channels;
  @Inject private Caller caller;

  /** Whole lists: nobody has so many that they need pages. */
  public record Items<T>(List<T> items) {
    public Items {
      items = List.copyOf(items);
    }
  }

  @GET
  @Path("channels")
  @Operation(
      summary = "Where alerts are sent, and how that goes",
      description = "Addresses are shown without what may be a secret.")
  @APIResponse(responseCode = "200", description = "All channels, by name")
  public Items<Channel> channels() {
    return new Items<>(channels.all());
  }

  @PUT
  @Path("channels/{name}")
  @Operation(
      summary = "Make a channel, or change the one of that name",
      description =
          "An address is enough for Slack, Teams, an Alertmanager and webhooks; PagerDuty wants its"
              + " routing key as secret, mail a server, a sender and who gets it. What is left out"
              + " stays as it was, unless the address is at another host. See docs/alerts.md.")
  @APIResponse(responseCode = "200", description = "The channel")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Channel save(@PathParam("name") String name, @Nullable ChannelForm form) {
    return channels.save(name, form, caller.actor());
  }

  @DELETE
  @Path("channels/{name}")
  @Operation(summary = "Send no more alerts there")
  @APIResponse(responseCode = "204", description = "It is gone")
  public void delete(@PathParam("name") String name) {
    channels.delete(name, caller.actor());
  }

  @POST
  @Path("channels/{name}/test")
  @Operation(summary = "Send something there now, and say what came back")
  @APIResponse(responseCode = "200", description = "Whether it was taken, and what was said")
  public Tried test(@PathParam("name") String name) {
    return channels.test(name, caller.actor());
  }

  @GET
  @Path("routes")
  @Operation(summary = "Which alerts go to which channels; without any, all go to all")
  @APIResponse(responseCode = "200", description = "All routes in their order")
  public Items<Route> routes() {
    return new Items<>(channels.routes());
  }

  @PUT
  @Path("routes")
  @Operation(
      summary = "Put these routes in the place of all there are",
      description =
          "The first that fits an alert counts, and those below it where it says go_on. What fits"
              + " none goes to all channels.")
  @APIResponse(responseCode = "200", description = "All routes in their order")
  public Items<Route> route(@Nullable List<@Nullable Route> routes) {
    return new Items<>(channels.route(routes, caller.actor()));
  }

  @GET
  @Path("hearers")
  @Operation(
      summary = "Who would hear of an alert of that kind now",
      description =
          "By channels, routes and silences as they are, without sending anything. Of a cluster its"
              + " tags and the region of its primary count. Nobody hears of what is silenced.")
  @APIResponse(
      responseCode = "200",
      description = "The channels; after_minutes is when one hears of what nobody looks after")
  public Items<Hearer> hearers(
      @QueryParam("kind") @Nullable String kind, @QueryParam("cluster") @Nullable String cluster) {
    return new Items<>(channels.hearers(kind, cluster));
  }

  @GET
  @Path("silences")
  @Operation(summary = "What nobody is told of for now")
  @APIResponse(responseCode = "200", description = "Silences that last, the first to end first")
  public Items<Silence> silences() {
    return new Items<>(channels.silences());
  }

  @POST
  @Path("silences")
  @Operation(
      summary = "Have nobody told of some alerts for a while",
      description = "They are shown all the same. minutes and reason are required.")
  @APIResponse(responseCode = "200", description = "The silence")
  public Silence silence(@Nullable SilenceForm form) {
    return channels.silence(form, caller.actor());
  }

  @DELETE
  @Path("silences/{id}")
  @Operation(summary = "End a silence now")
  @APIResponse(responseCode = "204", description = "It has ended")
  public void endSilence(@PathParam("id") String id) {
    channels.endSilence(PathIds.uuid("id", "a silence's", id), caller.actor());
  }
}
