package org.failoverdashboard.web.operations;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingLong;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.core.api.PromotionForecast;
import org.failoverdashboard.core.api.PromotionForecast.PromotionMode;
import org.failoverdashboard.core.api.Site;
import org.failoverdashboard.core.domain.CandidateSelector;
import org.failoverdashboard.failover.api.FailoverPrediction;
import org.failoverdashboard.failover.api.InstanceRegistry;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.failover.api.RegionComponents;
import org.failoverdashboard.failover.api.RegionLoss;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.history.api.moves.OutageEstimate;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.VisibleRegions;
import org.jspecify.annotations.Nullable;

/** REST resource that predicts the response to a primary or region failure. */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class ExplainResource {
  /**
   * The REST representation of a predicted decision.
   *
   * @param losesPrimary whether the scenario includes the primary
   * @param promotion null if the primary survives
   * @param whyFirst why the first candidate ranks above the next; null if there is only one
   * @param actsInMs the delay before the automatic failover; null if it is immediate or needs an
   *     operator
   * @param writesWait a clause on why commits would block for lack of standbys; null if they would
   *     not
   * @param blockedBy a clause on what prevents a failover or writes; null if nothing does
   */
  public record ExplanationItem(
      String cluster,
      boolean losesPrimary,
      DecisionItem decision,
      @Nullable PromotionMode promotion,
      @Nullable String whyFirst,
      @Nullable Long actsInMs,
      @Nullable String writesWait,
      @Nullable String blockedBy,
      boolean needsOperator,
      OutageEstimate estimate) {}

  /**
   * The predicted effect of a region failure.
   *
   * @param clusters every cluster with a node there, by name
   * @param program the Failover Dashboard components in that region
   */
  public record RegionExplanation(
      String region, List<ExplanationItem> clusters, RegionComponents program) {}

  static final int MAX_INCIDENTS = 200;

  /** Limited, because each region requires evaluating the whole fleet. */
  private static final int MAX_REGIONS = 100;

  @Inject private PredictionService predictionService;
  @Inject private Inventory inventory;
  @Inject private IncidentService incidentService;
  @Inject private Caller caller;
  @Inject private VisibleRegions visibleRegions;
  @Inject private InstanceRegistry instanceRegistry;

  @Inject
  @Setting.Value(Setting.REDIS_REGION)
  private Optional<String> redisRegion;

  @GET
  @Path("clusters/{name}/explain")
  @Operation(
      summary = "Predict what happens if the primary fails now",
      description =
          "Returns the decision with its rule, ranked candidates, votes, vetoes, bytes"
              + " at risk and estimated duration, as seen by the responding instance. Only"
              + " the leader instance would act.")
  @APIResponse(responseCode = "200", description = "The decision and its inputs")
  public ExplanationItem cluster(@PathParam("name") String name) {
    return inventory
        .cluster(name)
        .flatMap(cluster -> predictionService.primaryLost(cluster.id()))
        .map(prediction -> toItem(prediction, incidentService.recent(MAX_INCIDENTS)))
        .orElseThrow(() -> new NotFoundException("No cluster called " + name + " is monitored."));
  }

  @GET
  @Path("regions/{code}/explain")
  @Operation(
      summary = "Predict what happens if a region fails now",
      description =
          "Standbys in that region count as neither candidates nor witnesses. Also"
              + " lists the Failover Dashboard components in the region.")
  @APIResponse(
      responseCode = "200",
      description = "The decision about each cluster with a node there")
  public RegionExplanation region(@PathParam("code") String code) {
    if (!visibleRegions.sees(code)
        || inventory.regions().stream().noneMatch(region -> region.code().equals(code))) {
      throw new NotFoundException("There is no region " + code + ".");
    }
    List<Incident> incidents = incidentService.recent(MAX_INCIDENTS);
    return new RegionExplanation(
        code,
        affectedClusters(code).stream()
            .map(prediction -> toItem(prediction, incidents))
            .sorted(Comparator.comparing(ExplanationItem::cluster))
            .toList(),
        RegionComponents.of(
            Site.ofRegion(code),
            instanceRegistry.all(),
            predictionService.losesControlDatabase(Site.ofRegion(code)),
            redisRegion));
  }

  /** The regions whose failure would have an impact. */
  public record RegionLosses(List<RegionLoss> items) {}

  @GET
  @Path("readiness/regions")
  @Operation(
      summary = "Summarize the impact of each region's failure",
      description =
          "Covers the 100 regions with the most primaries, sorted by the number of"
              + " clusters that would need an operator. That includes clusters that would"
              + " lose their synchronous standbys.")
  @APIResponse(
      responseCode = "200",
      description = "One row per region that has a primary or whose failure needs an operator")
  public RegionLosses regions() {
    Map<String, Long> primariesByRegion =
        inventory.clusters().stream()
            .filter(cluster -> caller.visible().sees(cluster.name()))
            .flatMap(cluster ->
                cluster.nodes().stream()
                    .map(node -> Map.entry(node.region(), node.id().equals(cluster.primary()))))
            .collect(groupingBy(Map.Entry::getKey, summingLong(entry -> entry.getValue() ? 1 : 0)));
    return new RegionLosses(
        primariesByRegion.entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .limit(MAX_REGIONS)
            .map(Map.Entry::getKey)
            .map(region -> RegionLoss.of(region, affectedClusters(region)))
            .filter(loss -> loss.losing() > 0 || !loss.needAction().isEmpty())
            .sorted(
                Comparator.comparingInt((RegionLoss loss) -> -loss.needAction().size())
                    .thenComparing(RegionLoss::region))
            .toList());
  }

  private List<FailoverPrediction> affectedClusters(String region) {
    return predictionService.regionLost(region).stream()
        .filter(prediction -> caller.visible().sees(prediction.cluster().name()))
        .toList();
  }

  private static @Nullable String obstacle(FailoverPrediction prediction) {
    PromotionForecast forecast = prediction.forecast();
    if (!prediction.losesPrimary() || forecast.mode() == PromotionMode.AUTOMATIC) {
      return prediction.writesWait();
    }
    return forecast.caveat() == null ? forecast.describe() : forecast.caveat().consequence();
  }

  static ExplanationItem toItem(FailoverPrediction prediction, List<Incident> incidents) {
    String cluster = prediction.cluster().name();
    PromotionForecast forecast = prediction.forecast();
    List<Incident> similarIncidents = incidents.stream().filter(it -> !it.planned()).toList();
    return new ExplanationItem(
        cluster,
        prediction.losesPrimary(),
        DecisionItem.of(prediction.decision()),
        prediction.losesPrimary() ? forecast.mode() : null,
        CandidateSelector.whyFirst(
            prediction.decision().candidates(), prediction.cluster().policy()),
        forecast.actsIn() == null ? null : forecast.actsIn().toMillis(),
        prediction.writesWait(),
        obstacle(prediction),
        RegionLoss.isStuck(prediction),
        OutageEstimate.of(cluster, forecast.mode().startsByItself(), similarIncidents)
            .plusReplayOf(prediction.replayBacklogs()));
  }
}
