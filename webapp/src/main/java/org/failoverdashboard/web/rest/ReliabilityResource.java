package org.failoverdashboard.web.rest;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.time.Duration;
import java.time.Instant;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.incidents.ReliabilityReport;
import org.failoverdashboard.history.api.incidents.ReliabilityService;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** The REST endpoint for cluster reliability statistics. */
@Path("reliability")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "History")
@ReplicaReadable
@ApplicationScoped
public class ReliabilityResource {
  private static final Duration DEFAULT_RANGE = Duration.ofDays(30);
  private static final Duration MIN_RANGE = Duration.ofSeconds(1);
  private static final Duration MAX_RANGE = Duration.ofDays(366);
  private static final double PERCENT_SCALE = 100;

  @Inject private ReliabilityService reliabilityService;
  @Inject private Time time;
  @Inject private Caller caller;

  @GET
  @Operation(
      summary = "Get the availability, error budget, MTTR, RTO and RPO of each cluster",
      description =
          "Computed from incidents. A cluster counts as unavailable from the first"
              + " suspected failure until a write is acknowledged, and while a switchover"
              + " blocks writes. Only monitored time counts.")
  @APIResponse(responseCode = "200", description = "Every cluster, by name")
  public ReliabilityReport reliability(
      @Parameter(description = "ISO-8601. Default: 30 days before `to`") @QueryParam("from")
          @Nullable String from,
      @Parameter(description = "ISO-8601. Default and maximum: now") @QueryParam("to")
          @Nullable String to,
      @Parameter(
              description =
                  "Availability objective in percent for all clusters. Default: the"
                      + " objective in each cluster's policy")
          @QueryParam("objective")
          @Nullable String objective) {
    Instant now = time.now();
    Instant requestedEnd = to == null ? now : TimestampParser.read("to", to);
    Instant end = requestedEnd.isAfter(now) ? now : requestedEnd;
    Instant start = from == null ? end.minus(DEFAULT_RANGE) : TimestampParser.read("from", from);
    if (!start.isBefore(end)) {
      throw new InvalidInputException(
          "from", "must be before `to` and before now; the range is empty");
    }
    Duration rangeDuration = Duration.between(start, end);
    if (rangeDuration.compareTo(MIN_RANGE) < 0 || rangeDuration.compareTo(MAX_RANGE) > 0) {
      throw new InvalidInputException("from", "must be 1 second to 366 days before `to`");
    }
    VisibleClusters visibleClusters = caller.visible();
    return reliabilityService
        .between(start, end, parseObjective(objective))
        .of(visibleClusters::sees);
  }

  private static @Nullable Double parseObjective(@Nullable String value) {
    if (value == null) {
      return null;
    }
    try {
      double percent = Double.parseDouble(value);
      if (percent > 0 && percent < PERCENT_SCALE) {
        return percent / PERCENT_SCALE;
      }
    } catch (NumberFormatException e) {
      // Answered below as any other number that is none of those allowed.
    }
    throw new InvalidInputException(
        "objective", "must be a percentage between 0 and 100 such as 99.9, was " + value);
  }
}
