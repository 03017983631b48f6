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
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.web.rest.Page;
import org.failoverdashboard.web.rest.PageQuery;
import org.jspecify.annotations.Nullable;

/**
 * REST endpoints for clusters. The class path is the root, so that other resources can add paths
 * below a cluster.
 */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Inventory")
@ApplicationScoped
public class ClustersResource {
  @Inject private InventoryRequestHandler requestHandler;
  @Context private UriInfo uri;

  @GET
  @Path("clusters")
  @Operation(summary = "List clusters by name; passwords are never returned")
  @APIResponse(responseCode = "200", description = "A page of clusters")
  public Page<ClusterForm> clusters(@BeanParam PageQuery page) {
    return page.byName(requestHandler.visibleClusters(), cluster -> String.valueOf(cluster.name()));
  }

  @POST
  @Path("clusters")
  @Operation(
      summary = "Create a cluster with its nodes",
      description = "Tests the connection to each server first, unless check=false.")
  @APIResponse(responseCode = "200", description = "The plan of a dry run")
  @APIResponse(
      responseCode = "201",
      description = "Created; Location contains the URL and ETag the version")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response create(
      @BeanParam EditQuery query,
      @QueryParam("check") @DefaultValue("true") boolean checkServers,
      ClusterForm form) {
    InventoryEdit edit = new InventoryEdit.CreateCluster(InventoryRequestHandler.requireBody(form));
    String name = String.valueOf(form.name());
    return requestHandler.respond(
        edit,
        query,
        checkServers,
        () ->
            EntityTags.created(
                uri.getAbsolutePathBuilder().path(name).build(), requestHandler.cluster(name)));
  }

  @GET
  @Path("clusters/{name}")
  @Operation(summary = "Get a cluster; the ETag also covers its nodes and policy")
  @APIResponse(responseCode = "200", description = "The cluster")
  public Response cluster(@PathParam("name") String name) {
    return EntityTags.ok(requestHandler.cluster(name));
  }

  @PUT
  @Path("clusters/{name}")
  @Operation(
      summary = "Replace a cluster; requires its ETag in If-Match",
      description =
          "If nodes is omitted, the nodes are unchanged. Otherwise the list replaces them.")
  @APIResponse(responseCode = "200", description = "The updated cluster")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response replace(
      @BeanParam EditQuery query,
      @PathParam("name") String name,
      @HeaderParam(HttpHeaders.IF_MATCH) @Nullable String ifMatch,
      @QueryParam("check") @DefaultValue("true") boolean checkServers,
      ClusterForm form) {
    long expectedVersion = EntityTags.parseIfMatch(ifMatch);
    return requestHandler.respond(
        new InventoryEdit.ReplaceCluster(
            name, expectedVersion, InventoryRequestHandler.requireBody(form)),
        query,
        checkServers,
        () -> EntityTags.ok(requestHandler.cluster(name)));
  }

  @DELETE
  @Path("clusters/{name}")
  @Operation(
      summary = "Remove a cluster from monitoring",
      description =
          "Removes the managed synchronous_standby_names and the slot copies from its servers.")
  @APIResponse(responseCode = "200", description = "The plan of a dry run")
  @APIResponse(responseCode = "204", description = "Deleted")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response delete(
      @BeanParam EditQuery query,
      @PathParam("name") String name,
      @HeaderParam(HttpHeaders.IF_MATCH) @Nullable String ifMatch) {
    return requestHandler.respond(
        new InventoryEdit.DeleteCluster(name, EntityTags.parseIfMatch(ifMatch)),
        query,
        () -> Response.noContent().build());
  }
}
