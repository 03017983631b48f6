package org.failoverdashboard.web.inventory;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.regions.api.postgres.NodePrivilege;
import org.failoverdashboard.regions.api.postgres.NodePrivilegeService;

/** The REST endpoint that checks the PostgreSQL privileges of Failover Dashboard on a node. */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Inventory")
@ApplicationScoped
public class NodePrivilegesResource {
  @Inject private NodePrivilegeService privilegeService;

  /** The privileges that Failover Dashboard uses, and whether each is granted. */
  public record Privileges(List<NodePrivilege> items) {
    public Privileges {
      items = List.copyOf(items);
    }
  }

  @GET
  @Path("clusters/{cluster}/nodes/{node}/privileges")
  @Operation(
      summary = "Check the PostgreSQL privileges of Failover Dashboard on a node",
      description =
          "Queries the server as the user configured in the inventory. Each missing"
              + " privilege is returned with its purpose and the statement that grants it.")
  @APIResponse(responseCode = "200", description = "Each privilege and whether it is granted")
  public Privileges privileges(
      @PathParam("cluster") String cluster, @PathParam("node") String node) {
    return new Privileges(privilegeService.of(cluster, node));
  }
}
