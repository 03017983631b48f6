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
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Objects;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.OwnSession;
import org.failoverdashboard.access.api.OwnSessionService;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.api.UserService;
import org.failoverdashboard.web.rest.Page;
import org.failoverdashboard.web.rest.PageQuery;
import org.failoverdashboard.web.rest.PathIds;
import org.failoverdashboard.web.rest.RequestBodies;
import org.jspecify.annotations.Nullable;

/** REST resource for the caller's own account and sessions. */
@Path("me")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Access")
@ApplicationScoped
public class CurrentUserResource {
  @Inject private Caller caller;
  @Inject private UserService userService;
  @Inject private PasswordChangeService password;
  @Inject private OwnSessionService sessions;

  /**
   * The caller's identity.
   *
   * @param kind {@code person} or {@code key}
   * @param grants {@code viewer}, {@code operator:orders}, ...
   */
  public record Me(String kind, String name, List<String> grants, boolean mustChangePassword) {
    public Me {
      grants = List.copyOf(grants);
    }
  }

  /** A request to change the caller's password. */
  public record PasswordForm(@Nullable String oldPassword, @Nullable String password) {
    /** Omits both passwords. */
    @Override
    public String toString() {
      return "PasswordForm[***]";
    }
  }

  @GET
  @Operation(summary = "Get your identity and permissions")
  @APIResponse(responseCode = "200", description = "Your identity")
  public Me me() {
    Identity identity = caller.identity().orElseThrow();
    return new Me(
        identity.kind(),
        identity.name(),
        identity.grants().stream().map(RoleGrant::format).toList(),
        identity.mustChangePassword());
  }

  @POST
  @Path("password")
  @Operation(
      summary = "Change your own password",
      description =
          "The password must have 12 to 128 characters. All your sessions end. A wrong"
              + " old password counts as a failed sign-in.")
  @APIResponse(responseCode = "204", description = "Changed")
  public void password(@Nullable PasswordForm form) {
    PasswordForm passwordForm = RequestBodies.require(form, "old_password and password");
    password.change(
        Objects.requireNonNullElse(passwordForm.oldPassword(), ""),
        Objects.requireNonNullElse(passwordForm.password(), ""));
  }

  @POST
  @Path("sign-out")
  @Operation(
      summary = "End all your sessions everywhere",
      description = "Revokes all your tokens on all instances within a few seconds.")
  @APIResponse(responseCode = "204", description = "Signed out")
  public void signOut() {
    userService.signOutEverywhere(caller.username(), caller.actor());
  }

  @GET
  @Path("sessions")
  @Operation(
      summary = "List your active sessions, newest first",
      description =
          "used_at is the last activity, accurate to ten minutes. current marks the"
              + " session of this request.")
  @APIResponse(responseCode = "200", description = "A page of sessions, without tokens")
  public Page<OwnSession> sessions(@BeanParam PageQuery page) {
    Identity identity = caller.requireUser();
    return page.byId(
        (before, limit) -> sessions.listActive(identity, before, limit), OwnSession::id);
  }

  @DELETE
  @Path("sessions/{id}")
  @Operation(
      summary = "End one of your sessions",
      description =
          "Takes effect immediately on this instance and within two seconds on the others.")
  @APIResponse(responseCode = "204", description = "Ended")
  public void endSession(@PathParam("id") String id) {
    sessions.end(caller.requireUser(), PathIds.uuid("id", "a session's", id));
  }
}
