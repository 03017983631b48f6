package org.failoverdashboard.web.rest;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.charts.ChartAnnotation;
import org.failoverdashboard.history.api.charts.ChartService;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;

/** The REST endpoint for a cluster's chart annotations. */
@Path("clusters/{cluster}/marks")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "History")
@ReplicaReadable
@ApplicationScoped
public class ChartAnnotationsResource {
  /**
   * What explains the charts of a cluster.
   *
   * @param marks what happened in that time, the oldest first
   * @param lagWarningMs from which delay of its replay a standby lags, by the policy
   * @param late the standbys that lag now, whatever time was asked for
   */
  public record MarksItem(
      String cluster,
      Instant from,
      Instant to,
      List<ChartAnnotation> marks,
      long lagWarningMs,
      List<LateNode> late) {}

  /**
   * The start of a standby's current lag.
   *
   * @param since the first minute above the limit
   * @param atLeast true if the lag may have begun before the oldest sample checked
   */
  public record LateNode(String node, Instant since, boolean atLeast) {}

  @Inject private ChartService chartService;
  @Inject private Inventory inventory;
  @Inject private LiveClusterViews live;
  @Inject private Time time;

  @GET
  @Operation(
      summary = "Get the chart annotations and lagging standbys of a cluster",
      description =
          "Returns the latest 100 failovers, switchovers, pauses, maintenance changes"
              + " and restarts in the range. Each currently lagging standby is listed with"
              + " the minute in which its lag began, according to the stored samples.")
  @APIResponse(responseCode = "200", description = "Annotations in chronological order")
  public MarksItem marks(@PathParam("cluster") String name, @BeanParam RangeQuery range) {
    Cluster cluster = inventory.requireCluster(name);
    RangeQuery.Range requestedRange = range.parse(time.now());
    return new MarksItem(
        name,
        requestedRange.from(),
        requestedRange.to(),
        chartService.marks(name, requestedRange.from(), requestedRange.to()),
        cluster.policy().lagWarning().toMillis(),
        lagAnnotations(cluster));
  }

  private List<LateNode> lagAnnotations(Cluster cluster) {
    // The stored minutes still show a lag for a while after it has ended.
    return live.cluster(cluster.name()).stream()
        .flatMap(view -> view.nodes().stream())
        .filter(node -> node.state() == NodeState.LAGGING)
        .flatMap(node ->
            chartService.lagOnset(node.id(), cluster.policy().lagWarning()).stream()
                .map(lagOnset -> new LateNode(node.name(), lagOnset.since(), lagOnset.atLeast())))
        .toList();
  }
}
