package org.failoverdashboard.web.operations;

import com.fasterxml.jackson.annotation.JsonProperty;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.core.api.FailoverVerdict;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.SettingComparison;
import org.failoverdashboard.core.api.WalCoverage;
import org.failoverdashboard.core.api.WalRemovalForecast;
import org.failoverdashboard.failover.api.ClusterAssessment;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.operations.ExplainResource.ExplanationItem;
import org.jspecify.annotations.Nullable;

/** REST resource for the failover readiness of clusters. */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class ReadinessResource {
  @Inject private ReadinessService readinessService;
  @Inject private Inventory inventory;
  @Inject private Caller caller;
  @Inject private PredictionService predictionService;
  @Inject private IncidentService incidentService;
  @Inject private ReadinessDetails details;

  /**
   * The readiness of one cluster.
   *
   * @param ready whether the verdict is READY; null before the first check
   * @param needsAction whether an operator must act
   * @param monitorOnly whether the cluster is only monitored
   * @param findings most severe first
   * @param verdict the overall state, from which the flags are derived
   * @param explanation the predicted decision behind the verdict; null in lists and while there is
   *     no working primary
   * @param unverified the checks that could not run, each with its reason
   * @param coverage the effect of each kind of failure; empty whenever there is no explanation
   * @param lastDrillAt the latest completed drill or switchover among the recent incidents; null in
   *     lists
   * @param walRemoval when absent or lagging standbys can lose their WAL; empty in lists
   * @param walCoverage which outages the retained WAL covers; empty in lists
   * @param settings how the standbys differ from the primary; null in lists, or if unknown
   */
  public record ReadinessItem(
      String cluster,
      @Nullable Boolean ready,
      @JsonProperty("needs_somebody") boolean needsAction,
      @JsonProperty("watched_only") boolean monitorOnly,
      @Nullable Instant askedAt,
      List<Finding> findings,
      FailoverVerdict verdict,
      @Nullable ExplanationItem explanation,
      List<Finding> unverified,
      List<FailureCoverage> coverage,
      @Nullable Instant lastDrillAt,
      List<WalRemovalForecast> walRemoval,
      List<WalCoverage> walCoverage,
      @Nullable SettingComparison settings) {
    static ReadinessItem from(
        Cluster cluster,
        ClusterAssessment assessment,
        @Nullable ExplanationItem explanation,
        List<FailureCoverage> coverage,
        List<Incident> incidents,
        List<WalRemovalForecast> walRemoval,
        List<WalCoverage> walCoverage,
        @Nullable SettingComparison settings) {
      Readiness readiness = assessment.readiness();
      return new ReadinessItem(
          cluster.name(),
          assessment.ready(),
          assessment.needsOperator(),
          readiness != null && readiness.monitorOnly(),
          readiness == null ? null : readiness.askedAt(),
          readiness == null ? List.of() : readiness.findings(),
          assessment.verdict(),
          explanation,
          readiness == null ? List.of() : readiness.unverified(),
          coverage,
          incidents.stream()
              .filter(
                  it -> it.kind() == Incident.Kind.DRILL || it.kind() == Incident.Kind.SWITCHOVER)
              .filter(it -> it.state() == Incident.State.RESOLVED)
              .map(Incident::startedAt)
              .findFirst()
              .orElse(null),
          walRemoval,
          walCoverage,
          settings);
    }
  }

  /**
   * The readiness of all clusters.
   *
   * @param sentence a summary of the counts
   * @param items most urgent first
   */
  public record FleetReadiness(
      String sentence,
      int clusters,
      long ready,
      @JsonProperty("need_somebody") long needAction,
      List<ReadinessItem> items) {
    static FleetReadiness from(List<ReadinessItem> items) {
      long readyCount = items.stream().filter(item -> Boolean.TRUE.equals(item.ready())).count();
      long attentionCount = items.stream().filter(ReadinessItem::needsAction).count();
      String summary =
          "%d of %d clusters are ready for failover; %d need%s attention"
              .formatted(readyCount, items.size(), attentionCount, attentionCount == 1 ? "s" : "");
      return new FleetReadiness(summary, items.size(), readyCount, attentionCount, items);
    }
  }

  @GET
  @Path("clusters/{name}/readiness")
  @Operation(
      summary = "Get a cluster's failover verdict and readiness findings",
      description =
          "The verdict always reflects the current state. The checks use a new"
              + " connection to every server, about every 30 seconds or at once with"
              + " now=true. Each finding has the impact, the fix and the SQL to run. The"
              + " checks are listed in docs/reference/rules-and-checks.md.")
  @APIResponse(
      responseCode = "200",
      description = "The verdict and the findings, most severe first")
  public ReadinessItem cluster(
      @PathParam("name") String name, @QueryParam("now") @DefaultValue("false") boolean now)
      throws InterruptedException {
    Cluster cluster = inventory.requireCluster(name);
    if (now && caller.operableClusters().sees(cluster.name())) {
      readinessService.now(cluster.id());
    } else if (now) {
      readinessService.checkServers(cluster.id());
    }
    return details.of(cluster, details.recentIncidents());
  }

  /** The findings that a cluster would have without its present failover manager. */
  public record ReadinessPreview(@Nullable List<Finding> findings) {}

  @GET
  @Path("clusters/{name}/readiness/preview")
  @Operation(
      summary = "Get the findings that a monitored cluster would have after a takeover",
      description =
          "Most readiness checks are left out while another failover manager runs a cluster. This applies them to the last inspection of its servers.")
  @APIResponse(responseCode = "200", description = "The findings, most severe first")
  public ReadinessPreview previewReadiness(@PathParam("name") String name) {
    return new ReadinessPreview(
        readinessService.preview(inventory.requireCluster(name).id()).orElse(null));
  }

  @GET
  @Path("readiness")
  @Operation(
      summary = "Get the readiness of all clusters",
      description = "Returns the verdict and findings of every cluster you can view.")
  @APIResponse(responseCode = "200", description = "The counts and one item per cluster")
  public FleetReadiness fleet() {
    Map<ClusterId, ClusterAssessment> assessments = predictionService.assessAll();
    List<Incident> openIncidents = incidentService.running();
    return FleetReadiness.from(
        inventory.clusters().stream()
            .filter(cluster -> caller.visible().sees(cluster.name()))
            .map(cluster ->
                ReadinessItem.from(
                    cluster,
                    details.withReplayProgress(
                        cluster,
                        assessments.getOrDefault(cluster.id(), ClusterAssessment.PENDING),
                        openIncidents),
                    null,
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    null))
            .sorted(
                Comparator.comparing((ReadinessItem item) -> !Boolean.FALSE.equals(item.ready()))
                    .thenComparing(ReadinessResource::urgencyRank)
                    .thenComparing(ReadinessItem::cluster))
            .toList());
  }

  private static int urgencyRank(ReadinessItem item) {
    return item.findings().isEmpty()
        ? Finding.Severity.values().length
        : item.findings().getFirst().severity().ordinal();
  }
}
