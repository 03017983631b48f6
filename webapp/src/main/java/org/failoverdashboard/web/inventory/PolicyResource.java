package org.failoverdashboard.web.inventory;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.VersionedForm;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.jspecify.annotations.Nullable;

/** REST endpoints for the failover policy of a cluster. */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Inventory")
@ApplicationScoped
public class PolicyResource {
  @Inject private InventoryRequestHandler requestHandler;

  @GET
  @Path("clusters/{cluster}/policy")
  @Operation(summary = "Get the policy of a cluster; the ETag is the cluster's version")
  @APIResponse(responseCode = "200", description = "The policy, every field filled in")
  public Response policy(@PathParam("cluster") String cluster) {
    return toResponse(requestHandler.cluster(cluster));
  }

  @PUT
  @Path("clusters/{cluster}/policy")
  @Operation(
      summary = "Replace the policy of a cluster; requires its ETag in If-Match",
      description =
          "Omitted fields are reset to their defaults, except the safeguards that an import keeps too. Durations are in milliseconds.")
  @APIResponse(responseCode = "200", description = "The updated policy")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response replace(
      @BeanParam EditQuery query,
      @PathParam("cluster") String cluster,
      @HeaderParam(HttpHeaders.IF_MATCH) @Nullable String ifMatch,
      PolicyForm form) {
    return requestHandler.respond(
        new InventoryEdit.ReplacePolicy(
            cluster, EntityTags.parseIfMatch(ifMatch), InventoryRequestHandler.requireBody(form)),
        query,
        () -> toResponse(requestHandler.cluster(cluster)));
  }

  private static Response toResponse(VersionedForm<ClusterForm> cluster) {
    PolicyForm policy = cluster.form().policy();
    return EntityTags.ok(
        new VersionedForm<>(policy == null ? PolicyForm.EMPTY : policy, cluster.version()));
  }
}
