package org.failoverdashboard.web.lb;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.failover.api.AgentAddresses;
import org.failoverdashboard.failover.api.ClientPaths;
import org.failoverdashboard.failover.api.ClientPaths.AddressStatus;
import org.failoverdashboard.failover.api.ClientPaths.DnsStatus;
import org.failoverdashboard.failover.api.ClientPaths.PoolerStatus;
import org.failoverdashboard.failover.api.ConnectionSetting;
import org.failoverdashboard.failover.api.HaproxyConfiguration;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterPort;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.jspecify.annotations.Nullable;

/** REST resource for the ways in which applications reach a cluster. */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class ClientsResource {
  private static final int MAX_AGENTS = 32;
  private static final Pattern AGENT_PATTERN =
      Pattern.compile("([A-Za-z0-9][\\w.-]{0,252})(?::(\\d{1,5}))?");

  @Inject private Inventory inventory;
  @Inject private ClientPaths paths;
  @Inject private AgentAddresses agentAddresses;

  @Inject
  @Setting.Value(Setting.AGENT_PORT)
  private int agentPort;

  /** The poolers, DNS names and connection settings of one cluster. */
  public record ClusterClients(
      List<PoolerStatus> poolers,
      List<DnsStatus> dns,
      List<ConnectionSetting> settings,
      @Nullable AddressStatus address,
      @Nullable Integer haproxyPort,
      @Nullable Integer haproxyReadPort) {}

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
        ConnectionSetting.of(cluster, inventory.port(name), agentPort),
        paths.address(cluster.id()).orElse(null),
        inventory.port(name).map(ClusterPort::port).orElse(null),
        inventory.port(name).map(ClusterPort::readPort).orElse(null));
  }

  @GET
  @Path("haproxy")
  @Produces(MediaType.TEXT_PLAIN)
  @Operation(
      summary = "Get the complete HAProxy configuration",
      description =
          "Each cluster has a stable port for writes, and one for reads. A server gets clients only after an instance has confirmed its role.")
  @APIResponse(responseCode = "200", description = "The text of haproxy.cfg")
  public String haproxy(
      @Parameter(
              description =
                  "Where HAProxy reaches the instances: up to 32 values of host or host:port, separated by commas. By default, their own addresses.")
          @QueryParam("agents")
          @Nullable String agents) {
    List<HostPort> addresses =
        agents == null
            ? agentAddresses.all()
            : Stream.of(agents.split(",", -1)).map(this::parseAgent).distinct().toList();
    if (addresses.isEmpty() || addresses.size() > MAX_AGENTS) {
      throw new InvalidInputException(
          "agents",
          "must list 1 to " + MAX_AGENTS + " instances whose FAILOVER_AGENT_PORT is not 0");
    }
    if (inventory.clusters().stream()
        .allMatch(
            cluster -> cluster.nodes().isEmpty() || inventory.port(cluster.name()).isEmpty())) {
      throw new NotFoundException("There is no cluster to route to. Add one first.");
    }
    return HaproxyConfiguration.of(inventory.clusters(), inventory::port, addresses);
  }

  private HostPort parseAgent(String text) {
    Matcher match = AGENT_PATTERN.matcher(text.strip());
    if (match.matches()) {
      int port = match.group(2) == null ? agentPort : Integer.parseInt(match.group(2));
      if (port >= 1 && port <= 65_535) {
        return new HostPort(match.group(1), port);
      }
    }
    throw new InvalidInputException(
        "agents", "must be addresses such as 10.0.0.9:9480, separated by commas");
  }
}
