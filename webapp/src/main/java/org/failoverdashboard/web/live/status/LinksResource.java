package org.failoverdashboard.web.live.status;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.DegradationService;
import org.failoverdashboard.failover.api.RecordedDegradation;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.links.LinkHealth;
import org.failoverdashboard.monitoring.api.links.LinkSample;
import org.failoverdashboard.monitoring.api.links.LinkStatistics;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.VisibleRegions;
import org.jspecify.annotations.Nullable;

/** REST resource for the health of the links between regions. */
@Path("links")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Live state")
@ApplicationScoped
public class LinksResource {
  private static final int SAMPLES = 60;

  @Inject private LinkHealth links;
  @Inject private DegradationService degradations;
  @Inject private VisibleRegions regions;
  @Inject private Caller caller;
  @Inject private Time time;

  /**
   * The link between two regions.
   *
   * @param statistics null if the link is not measured now
   */
  public record LinkItem(
      List<String> regions,
      @Nullable String instance,
      @Nullable LinkStatistics statistics,
      List<LinkSample> history) {}

  /** The links and the network faults that the caller can view. */
  public record LinkList(List<LinkItem> items, List<Degradation> degradations) {}

  @GET
  @Operation(
      summary = "Get the health of the links between regions",
      description =
          "The statistics cover the last 40 seconds, and are available without the control database. The history has up to 60 samples, each with the worst values of its period.")
  @APIResponse(responseCode = "200", description = "One item for each measured pair of regions")
  public LinkList links(
      @Parameter(description = "The hours of history to include, 1 to 168; by default none")
          @QueryParam("hours")
          @Nullable String hours) {
    Map<List<String>, List<LinkSample>> history = hours == null ? Map.of() : history(hours);
    Map<List<String>, LinkItem> items = new TreeMap<>(Comparator.comparing(Object::toString));
    history.forEach((pair, samples) -> items.put(pair, new LinkItem(pair, null, null, samples)));
    links
        .links()
        .forEach(it ->
            items.put(
                it.regions(),
                new LinkItem(
                    it.regions(),
                    it.instance(),
                    it.statistics(),
                    history.getOrDefault(it.regions(), List.of()))));
    return new LinkList(
        items.values().stream()
            .filter(it -> it.regions().stream().allMatch(regions::sees))
            .toList(),
        degradations.current().stream()
            .filter(it ->
                caller.visible().everything()
                    || it.clusters().stream().anyMatch(caller.visible()::sees))
            .map(RecordedDegradation::degradation)
            .toList());
  }

  private Map<List<String>, List<LinkSample>> history(String hours) {
    long max = LinkHealth.HISTORY_RETENTION.toHours();
    if (!hours.matches("[1-9][0-9]{0,2}") || Integer.parseInt(hours) > max) {
      throw new InvalidInputException("hours", "must be a whole number between 1 and " + max);
    }
    Duration step = Duration.ofHours(Integer.parseInt(hours)).dividedBy(SAMPLES);
    return links.history(time.now().minus(step.multipliedBy(SAMPLES - 1)), step);
  }
}
