package org.failoverdashboard.web.rest;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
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
import org.failoverdashboard.history.api.charts.Chart;
import org.failoverdashboard.history.api.charts.ChartService;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** The REST endpoint for a node's metrics over time. */
@Path("clusters/{cluster}/nodes/{node}/samples")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "History")
@ReplicaReadable
@ApplicationScoped
public class ChartsResource {
  @Inject private ChartService chartService;
  @Inject private Inventory inventory;
  @Inject private Time time;

  @GET
  @Operation(
      summary = "Get the lag, latency, availability and WAL rate of a node over time",
      description =
          "Downsamples to at most the requested number of points. Minimum and maximum"
              + " are exact, so spikes are preserved. Intervals without samples have no"
              + " point.")
  @APIResponse(responseCode = "200", description = "The points in chronological order")
  public ChartItem samples(
      @PathParam("cluster") String cluster,
      @PathParam("node") String node,
      @Parameter(description = "The instance that took the samples. Default: this instance")
          @QueryParam("observer")
          @Nullable String instance,
      @Parameter(description = "Include the lag by stage at each point's highest lag")
          @QueryParam("stages")
          @DefaultValue("false")
          boolean stages,
      @BeanParam RangeQuery range) {
    NodeId id = requireNode(cluster, node).id();
    RangeQuery.Range timeRange = range.parse(time.now());
    Chart chart =
        chartService.chart(
            id, instance, timeRange.from(), timeRange.to(), timeRange.points(), stages);
    return ChartItem.of(cluster, node, chart);
  }

  private Node requireNode(String cluster, String node) {
    return inventory
        .requireCluster(cluster)
        .node(node)
        .orElseThrow(() ->
            new NotInInventoryException(
                "The cluster " + cluster + " has no node called " + node + "."));
  }
}
