package org.failoverdashboard.web.inventory;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.web.access.VisibleRegions;
import org.failoverdashboard.web.rest.Page;
import org.failoverdashboard.web.rest.PageQuery;
import org.jspecify.annotations.Nullable;

/** REST endpoints for regions. */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Inventory")
@ApplicationScoped
public class RegionsResource {
  @Inject private InventoryRequestHandler requestHandler;
  @Inject private VisibleRegions visibleRegions;
  @Context private UriInfo uri;

  @GET
  @Path("regions")
  @Operation(summary = "List regions by code")
  @APIResponse(responseCode = "200", description = "A page of regions")
  public Page<RegionForm> regions(@BeanParam PageQuery page) {
    return page.byName(requestHandler.visibleRegions(), region -> String.valueOf(region.code()));
  }

  @POST
  @Path("regions")
  @Operation(summary = "Create a region")
  @APIResponse(responseCode = "200", description = "The plan of a dry run")
  @APIResponse(
      responseCode = "201",
      description = "Created; Location contains the URL and ETag the version")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response create(@BeanParam EditQuery query, RegionForm form) {
    InventoryEdit edit = new InventoryEdit.CreateRegion(InventoryRequestHandler.requireBody(form));
    String regionCode = String.valueOf(form.code());
    return requestHandler.respond(
        edit,
        query,
        () ->
            EntityTags.created(
                uri.getAbsolutePathBuilder().path(regionCode).build(),
                requestHandler.region(regionCode)));
  }

  @GET
  @Path("regions/{code}")
  @Operation(summary = "Get a region; the ETag is its version")
  @APIResponse(responseCode = "200", description = "The region")
  public Response region(@PathParam("code") String code) {
    if (!visibleRegions.sees(code)) {
      throw InventoryRequestHandler.regionNotFound(code);
    }
    return EntityTags.ok(requestHandler.region(code));
  }

  @PUT
  @Path("regions/{code}")
  @Operation(summary = "Replace a region; requires its ETag in If-Match")
  @APIResponse(responseCode = "200", description = "The updated region")
  public Response replace(
      @BeanParam EditQuery query,
      @PathParam("code") String code,
      @HeaderParam(HttpHeaders.IF_MATCH) @Nullable String ifMatch,
      RegionForm form) {
    return requestHandler.respond(
        new InventoryEdit.ReplaceRegion(
            code, EntityTags.parseIfMatch(ifMatch), InventoryRequestHandler.requireBody(form)),
        query,
        () -> EntityTags.ok(requestHandler.region(code)));
  }

  @DELETE
  @Path("regions/{code}")
  @Operation(summary = "Delete a region that has no nodes")
  @APIResponse(responseCode = "200", description = "The plan of a dry run")
  @APIResponse(responseCode = "204", description = "Deleted")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response delete(
      @BeanParam EditQuery query,
      @PathParam("code") String code,
      @HeaderParam(HttpHeaders.IF_MATCH) @Nullable String ifMatch) {
    return requestHandler.respond(
        new InventoryEdit.DeleteRegion(code, EntityTags.parseIfMatch(ifMatch)),
        query,
        () -> Response.noContent().build());
  }
}
