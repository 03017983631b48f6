package org.failoverdashboard.web.access;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.NotFoundException;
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
import java.util.Arrays;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.access.api.User;
import org.failoverdashboard.access.api.UserForm;
import org.failoverdashboard.access.api.UserService;
import org.failoverdashboard.web.inventory.EntityTags;
import org.failoverdashboard.web.rest.Page;
import org.failoverdashboard.web.rest.PageQuery;
import org.failoverdashboard.web.rest.RequestBodies;
import org.jspecify.annotations.Nullable;

/** REST resource for managing users and their permissions. */
@Path("users")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Access")
@ApplicationScoped
public class UsersResource {
  @Inject private UserService userService;
  @Inject private Caller caller;
  @Inject private PermissionHolders holders;
  @Context private UriInfo uri;
  @Context private HttpServletResponse response;

  @GET
  @Operation(summary = "List users by name")
  @APIResponse(responseCode = "200", description = "A page of users, without passwords")
  public Page<User> users(@BeanParam PageQuery page) {
    return page.byName(userService.all(), User::name);
  }

  @POST
  @Operation(
      summary = "Create a user",
      description =
          "The password is temporary: the user must change it at the first sign-in,"
              + " before password_ends_at. grants lists roles, optionally with a cluster"
              + " name: viewer, operator:orders. If a cluster does not exist, the"
              + " Failover-Warning header reports it and suggests the closest name.")
  @APIResponse(
      responseCode = "201",
      description = "Created; the Location header has the user's URL")
  public Response create(@Nullable UserForm form) {
    UserForm userForm = RequestBodies.require(form, "name, password and grants");
    userService.create(userForm, caller.actor());
    User createdUser = user(String.valueOf(userForm.name()));
    return Response.created(uri.getAbsolutePathBuilder().path(createdUser.name()).build())
        .header(PermissionHolders.WARNING_HEADER, holders.warningHeader(createdUser.grants()))
        .entity(createdUser)
        .build();
  }

  @GET
  @Path("{name}")
  @Operation(summary = "Get a user; the ETag is its version")
  @APIResponse(responseCode = "200", description = "The user")
  public User user(@PathParam("name") String name) {
    User user = find(name);
    response.setHeader(HttpHeaders.ETAG, "\"" + user.version() + "\"");
    return user;
  }

  @PUT
  @Path("{name}")
  @Operation(
      summary = "Update a user's permissions, password or status",
      description =
          "Omitted fields are unchanged, and an empty list of grants removes all permissions."
              + " All sessions of the user end. If-Match is optional.")
  @APIResponse(responseCode = "200", description = "The updated user")
  public User change(
      @PathParam("name") String name,
      @HeaderParam(HttpHeaders.IF_MATCH) @Nullable String ifMatch,
      @Nullable UserForm form) {
    UserForm changes = RequestBodies.require(form, "name, password and grants");
    userService.update(name, changes, expectedVersion(name, ifMatch), caller.actor());
    User updatedUser = user(name);
    response.setHeader(
        PermissionHolders.WARNING_HEADER, holders.warningHeader(updatedUser.grants()));
    return updatedUser;
  }

  @DELETE
  @Path("{name}")
  @Operation(summary = "Delete a user", description = "If-Match is optional.")
  @APIResponse(responseCode = "204", description = "Deleted")
  public void delete(
      @PathParam("name") String name, @HeaderParam(HttpHeaders.IF_MATCH) @Nullable String ifMatch) {
    userService.delete(name, expectedVersion(name, ifMatch), caller.actor());
  }

  @POST
  @Path("{name}/sign-out")
  @Operation(summary = "End all sessions of a user")
  @APIResponse(responseCode = "204", description = "Signed out")
  public void signOut(@PathParam("name") String name) {
    userService.signOutEverywhere(name, caller.actor());
  }

  private User find(String name) {
    return userService
        .find(name)
        .orElseThrow(() -> new NotFoundException("There is no user called " + name + "."));
  }

  /** The versions of a user have no order, so any of several tags may be the current one. */
  private long expectedVersion(String name, @Nullable String ifMatch) {
    if (ifMatch == null || ifMatch.isBlank() || ifMatch.strip().equals("*")) {
      return UserService.ANY_VERSION;
    }
    List<Long> versions =
        Arrays.stream(ifMatch.split(",", -1)).map(EntityTags::parseIfMatch).toList();
    return userService
        .find(name)
        .map(User::version)
        .filter(versions::contains)
        .orElse(versions.getFirst());
  }
}
