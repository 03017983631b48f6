package org.failoverdashboard.web.inventory;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.web.rest.Page;
import org.failoverdashboard.web.rest.PageQuery;
import org.jspecify.annotations.Nullable;

/** REST endpoints for nodes. A node shares the version of its cluster. */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Inventory")
@ApplicationScoped
public class NodesResource {
  @Inject private InventoryRequestHandler requestHandler;
  @Context private UriInfo uri;

  @GET
  @Path("clusters/{cluster}/nodes")
  @Operation(summary = "List the nodes of a cluster by name")
  @APIResponse(responseCode = "200", description = "A page of nodes")
  public Page<NodeForm> nodes(@PathParam("cluster") String cluster, @BeanParam PageQuery page) {
    return page.byName(
        InventoryRequestHandler.nodes(requestHandler.cluster(cluster).form()),
        node -> String.valueOf(node.name()));
  }

  @POST
  @Path("clusters/{cluster}/nodes")
  @Operation(
      summary = "Add a node to a cluster",
      description = "Tests the connection to the server first, unless check=false.")
  @APIResponse(responseCode = "200", description = "The plan of a dry run")
  @APIResponse(
      responseCode = "201",
      description = "Created; Location contains the URL and ETag the version")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response create(
      @BeanParam EditQuery query,
      @PathParam("cluster") String cluster,
      @QueryParam("check") @DefaultValue("true") boolean checkServers,
      NodeForm form) {
    InventoryEdit edit =
        new InventoryEdit.CreateNode(cluster, InventoryRequestHandler.requireBody(form));
    String name = String.valueOf(form.name());
    return requestHandler.respond(
        edit,
        query,
        checkServers,
        () ->
            EntityTags.created(
                uri.getAbsolutePathBuilder().path(name).build(),
                requestHandler.node(cluster, name)));
  }

  @GET
  @Path("clusters/{cluster}/nodes/{node}")
  @Operation(summary = "Get a node; the ETag is its cluster's version")
  @APIResponse(responseCode = "200", description = "The node; its password is never shown")
  public Response node(@PathParam("cluster") String cluster, @PathParam("node") String node) {
    return EntityTags.ok(requestHandler.node(cluster, node));
  }

  @PUT
  @Path("clusters/{cluster}/nodes/{node}")
  @Operation(
      summary = "Replace a node; requires its ETag in If-Match",
      description =
          "Tests changed connection settings first. With check=false, they may fail for a standby in"
              + " maintenance, or if no node responds. An omitted password, promotion or maintenance is kept.")
  @APIResponse(responseCode = "200", description = "The updated node")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response replace(
      @BeanParam EditQuery query,
      @PathParam("cluster") String cluster,
      @PathParam("node") String node,
      @HeaderParam(HttpHeaders.IF_MATCH) @Nullable String ifMatch,
      @QueryParam("check") @DefaultValue("true") boolean checkServers,
      NodeForm form) {
    long expectedVersion = EntityTags.parseIfMatch(ifMatch);
    return requestHandler.respond(
        new InventoryEdit.ReplaceNode(
            cluster, node, expectedVersion, InventoryRequestHandler.requireBody(form)),
        query,
        checkServers,
        () -> EntityTags.ok(requestHandler.node(cluster, node)));
  }

  @DELETE
  @Path("clusters/{cluster}/nodes/{node}")
  @Operation(
      summary = "Remove a node other than the primary from monitoring",
      description =
          "Removes the managed synchronous_standby_names and the slot copies from its server.")
  @APIResponse(responseCode = "200", description = "The plan of a dry run")
  @APIResponse(responseCode = "204", description = "Deleted")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response delete(
      @BeanParam EditQuery query,
      @PathParam("cluster") String cluster,
      @PathParam("node") String node,
      @HeaderParam(HttpHeaders.IF_MATCH) @Nullable String ifMatch) {
    return requestHandler.respond(
        new InventoryEdit.DeleteNode(cluster, node, EntityTags.parseIfMatch(ifMatch)),
        query,
        () -> Response.noContent().build());
  }
}
