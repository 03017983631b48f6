package org.failoverdashboard.web.inventory;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.failover.api.HostAccess;
import org.failoverdashboard.failover.api.HostAccessService;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** REST resource for the restricted SSH access that {@code failover setup} installs. */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Inventory")
@ApplicationScoped
public class HostAccessResource {
  private static final String NODE_PATH = "clusters/{cluster}/nodes/{node}/host-access";

  /** The installation's public key, in OpenSSH format. */
  public record SshKey(String publicKey) {}

  /** The fields of {@link HostAccess}, before validation. */
  public record HostAccessForm(
      @Nullable String user, @Nullable Integer port, @Nullable List<String> hostKeys) {}

  @Inject private HostAccessService hosts;
  @Inject private Inventory inventory;
  @Inject private Caller caller;

  @GET
  @Path("ssh-key")
  @Operation(summary = "Get the public key with which Failover Dashboard logs in to database hosts")
  @APIResponse(responseCode = "200", description = "The key, which is created on first use")
  @APIResponse(responseCode = "409", ref = "Problem")
  public SshKey sshKey() throws InterruptedException {
    return new SshKey(hosts.publicKey());
  }

  @GET
  @Path(NODE_PATH)
  @Operation(summary = "Get the SSH user, port and host keys of a node")
  @APIResponse(responseCode = "200", description = "The host access")
  public HostAccess hostAccess(
      @PathParam("cluster") String cluster, @PathParam("node") String node) {
    return hosts
        .find(requireNode(cluster, node))
        .orElseThrow(
            () -> new NotFoundException(node + " has no host access. Run failover setup."));
  }

  @PUT
  @Path(NODE_PATH)
  @Operation(
      summary = "Set the SSH user, port and host keys of a node",
      description =
          "Rejoins, rebuilds, restarts and host checks then use the host script. No command line is accepted.")
  @APIResponse(responseCode = "200", description = "The stored host access")
  public HostAccess setHostAccess(
      @PathParam("cluster") String cluster, @PathParam("node") String node, HostAccessForm form) {
    HostAccess access =
        HostAccess.of(
            InventoryRequestHandler.requireBody(form).user(), form.port(), form.hostKeys());
    hosts.update(
        inventory.requireCluster(cluster), requireNode(cluster, node), access, caller.actor());
    return access;
  }

  @DELETE
  @Path(NODE_PATH)
  @Operation(
      summary = "Stop using the host script of a node",
      description = "The configured commands apply again. The host is not changed.")
  @APIResponse(responseCode = "204", description = "The node has no host access")
  public void removeHostAccess(
      @PathParam("cluster") String cluster, @PathParam("node") String node) {
    hosts.update(
        inventory.requireCluster(cluster), requireNode(cluster, node), null, caller.actor());
  }

  private Node requireNode(String cluster, String name) {
    return inventory
        .requireCluster(cluster)
        .node(name)
        .orElseThrow(() -> new NotInInventoryException(cluster + " has no node " + name + "."));
  }
}
