package org.failoverdashboard.web.live.samples;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.incidents.DrillHistory;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** REST resource for the overview's figures that change too slowly to be pushed. */
@Path("trends")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Live state")
@ApplicationScoped
public class TrendsResource {
  @Inject private RecentSamples samples;
  @Inject private DrillHistory drillHistory;
  @Inject private Caller caller;

  /** The lag trend and last drill of one cluster. */
  public record ClusterTrend(
      String cluster,
      List<@Nullable Long> lagBytes,
      @Nullable Instant lastDrillAt,
      boolean historyAvailable) {}

  /** The clusters that the caller can view, by name. */
  public record ClusterTrends(List<ClusterTrend> items) {}

  @GET
  @Operation(
      summary = "Get the lag trend and the last drill of every cluster",
      description =
          "lag_bytes has the highest standby lag for every 30 seconds of the last ten minutes,"
              + " oldest first, and null where none was measured. last_drill_at is the last"
              + " completed drill or switchover. It is unknown if history_available is false.")
  @APIResponse(responseCode = "200", description = "One item per cluster that you can view")
  public ClusterTrends trends() {
    Optional<Map<String, Instant>> lastDrillTimes = lastDrills();
    return new ClusterTrends(
        samples.lagTrends().entrySet().stream()
            .filter(lag -> caller.visible().sees(lag.getKey()))
            .map(lag ->
                new ClusterTrend(
                    lag.getKey(),
                    lag.getValue(),
                    lastDrillTimes.orElse(Map.of()).get(lag.getKey()),
                    lastDrillTimes.isPresent()))
            .toList());
  }

  /** Lag comes from memory, and stays available without the control database. */
  private Optional<Map<String, Instant>> lastDrills() {
    try {
      return Optional.of(drillHistory.lastDrills());
    } catch (HistoryUnavailableException unavailable) {
      return Optional.empty();
    }
  }
}
