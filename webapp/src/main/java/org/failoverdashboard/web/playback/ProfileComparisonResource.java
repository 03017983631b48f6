package org.failoverdashboard.web.playback;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.time.Duration;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.playback.DecisionReplayService;
import org.failoverdashboard.history.api.playback.ProfileComparison;
import org.failoverdashboard.regions.api.inventory.Inventory;

/** REST resource that compares the timing profiles on a cluster's history. */
@Path("clusters/{name}/profile-comparison")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "History")
@ApplicationScoped
public class ProfileComparisonResource {
  private static final Duration COMPARISON_PERIOD = Duration.ofDays(90);

  @Inject private DecisionReplayService replayService;
  @Inject private Inventory inventory;
  @Inject private Time time;

  @GET
  @Operation(
      summary = "Count the past suspicions that each timing profile would have failed over",
      description =
          "Replays up to 2,000 of the newest recorded decisions from the last 90 days with each profile's default delays. Suspicions that history cannot decide are counted as undetermined. Changes nothing.")
  @APIResponse(responseCode = "200", description = "The counts for each profile")
  public ProfileComparison compareProfiles(@PathParam("name") String name) {
    inventory.requireCluster(name);
    return replayService.compareProfiles(name, time.now().minus(COMPARISON_PERIOD));
  }
}
