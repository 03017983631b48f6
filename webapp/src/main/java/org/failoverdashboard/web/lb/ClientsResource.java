package org.failoverdashboard.web.lb;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.failover.api.ClientPaths;
import org.failoverdashboard.failover.api.ClientPaths.DnsStatus;
import org.failoverdashboard.failover.api.ClientPaths.PoolerStatus;
import org.failoverdashboard.failover.api.ConnectionSetting;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;

/** REST resource for the ways in which applications reach a cluster. */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class ClientsResource {
  @Inject private Inventory inventory;
  @Inject private ClientPaths paths;

  @Inject
  @Setting.Value(Setting.AGENT_PORT)
  private int agentPort;

  /** The poolers, DNS names and connection settings of one cluster. */
  public record ClusterClients(
      List<PoolerStatus> poolers, List<DnsStatus> dns, List<ConnectionSetting> settings) {}

  @GET
  @Path("clusters/{name}/clients")
  @Operation(
      summary = "Get a cluster's poolers, DNS names and connection settings",
      description =
          "Poolers are read every second. DNS names are read after each change and every 30 seconds. The settings are for libpq, JDBC, Npgsql, pgx, HAProxy and PgBouncer.")
  @APIResponse(responseCode = "200", description = "The last observed state and the settings")
  public ClusterClients clients(@PathParam("name") String name) {
    Cluster cluster =
        inventory
            .cluster(name)
            .orElseThrow(() -> new NotFoundException("There is no cluster called " + name + "."));
    return new ClusterClients(
        paths.poolers(cluster.id()),
        paths.names(cluster.id()),
        ConnectionSetting.of(cluster, agentPort));
  }
}
