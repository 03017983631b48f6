package org.failoverdashboard.web.access;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.time.Duration;
import java.util.UUID;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.access.api.ApiKey;
import org.failoverdashboard.access.api.ApiKeyForm;
import org.failoverdashboard.access.api.ApiKeyService;
import org.failoverdashboard.access.api.NewApiKey;
import org.failoverdashboard.web.rest.Page;
import org.failoverdashboard.web.rest.PageQuery;
import org.failoverdashboard.web.rest.PathIds;
import org.failoverdashboard.web.rest.RequestBodies;
import org.jspecify.annotations.Nullable;

/** REST resource for managing API keys. */
@Path("keys")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Access")
@ApplicationScoped
public class ApiKeysResource {
  @Inject private ApiKeyService keys;
  @Inject private Caller caller;
  @Inject private PermissionHolders holders;
  @Context private UriInfo uri;

  /**
   * A request to rotate an API key.
   *
   * @param overlapMinutes how long the current secret stays valid; null for zero
   */
  public record RotationForm(@Nullable Integer overlapMinutes) {}

  @GET
  @Operation(summary = "List API keys by name, with the prefix of each secret")
  @APIResponse(responseCode = "200", description = "A page of keys")
  public Page<ApiKey> keys(@BeanParam PageQuery page) {
    return page.byName(keys.all(), ApiKey::name);
  }

  @POST
  @Operation(
      summary = "Create an API key",
      description =
          "The response contains the secret, which is never shown again. Send it in the"
              + " header Authorization: Bearer. expires_in_days defaults to 90 and is at most"
              + " 366.")
  @APIResponse(responseCode = "201", description = "The key and its secret")
  public Response create(@Nullable ApiKeyForm form) {
    ApiKeyForm keyForm = RequestBodies.require(form, "name and grants");
    NewApiKey createdKey = keys.create(keyForm, caller.actor());
    return Response.created(
            uri.getAbsolutePathBuilder().path(createdKey.key().id().toString()).build())
        .header(PermissionHolders.WARNING_HEADER, holders.warningHeader(keyForm.grants()))
        .entity(createdKey)
        .build();
  }

  @POST
  @Path("{id}/rotate")
  @Operation(
      summary = "Rotate the secret of an API key",
      description =
          "The current secret stays valid for overlap_minutes, at most one day. By"
              + " default it expires immediately.")
  @APIResponse(responseCode = "200", description = "The key and its new secret")
  public NewApiKey rotate(@PathParam("id") String id, @Nullable RotationForm form) {
    Integer minutes = form == null ? null : form.overlapMinutes();
    return keys.rotate(
        parseKeyId(id), Duration.ofMinutes(minutes == null ? 0 : minutes), caller.actor());
  }

  @DELETE
  @Path("{id}")
  @Operation(summary = "Revoke an API key")
  @APIResponse(responseCode = "204", description = "Revoked")
  public void revoke(@PathParam("id") String id) {
    keys.revoke(parseKeyId(id), caller.actor());
  }

  private static UUID parseKeyId(String id) {
    return PathIds.uuid("id", "a key's", id);
  }
}
