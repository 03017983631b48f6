package org.failoverdashboard.web.playback;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.playback.PointInTimeService;
import org.jspecify.annotations.Nullable;

/** REST resource for playing back a cluster's history. */
@Path("clusters/{name}/playback")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "History")
@ApplicationScoped
public class PlaybackResource {
  @Inject private PointInTimeService pointInTimeService;
  @Inject private Time time;

  @GET
  @Operation(
      summary = "Get a cluster's state changes in a time range",
      description =
          "Returns one instance's view, preferably the responding one's, with node"
              + " samples. Limited to 24 hours and 2,000 changes.")
  @APIResponse(responseCode = "200", description = "The frames in the order of time")
  public PlaybackItem playback(
      @PathParam("name") String name,
      @Parameter(description = "ISO-8601, such as 2026-11-24T12:00:00Z") @QueryParam("from")
          @Nullable String from,
      @Parameter(description = "ISO-8601; a future time means now") @QueryParam("to")
          @Nullable String to) {
    PastTimeRange pastTimeRange =
        PastTimeRange.parse(from, to, PointInTimeService.MAX_PLAYBACK_DURATION, time.now());
    return pointInTimeService
        .playback(name, pastTimeRange.from(), pastTimeRange.to())
        .map(PlaybackItem::of)
        .orElseThrow(
            () -> new NotFoundException("No cluster called " + name + " was ever monitored."));
  }
}
