package org.failoverdashboard.web.operations;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.failover.api.ScheduledSwitchover;
import org.failoverdashboard.failover.api.SwitchoverScheduler;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.PrincipalChain;
import org.failoverdashboard.web.rest.PathIds;
import org.failoverdashboard.web.rest.RequestBodies;
import org.failoverdashboard.web.rest.TimestampParser;
import org.jspecify.annotations.Nullable;

/** REST resource for scheduled switchovers. */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class ScheduledSwitchoversResource {
  /**
   * The request body for scheduling a switchover.
   *
   * @param target the standby to promote; by default the best one at that time
   * @param at the start time in ISO-8601, such as 2026-12-24T22:00:00Z
   * @param windowMinutes how much later it may still start; default 15
   * @param reason required
   * @param override the checks to override, such as {@code unlogged-tables}
   */
  public record ScheduledSwitchoverForm(
      @Nullable String target,
      @Nullable String at,
      @Nullable Long windowMinutes,
      @Nullable String reason,
      @Nullable List<@Nullable String> override) {}

  private static final long DEFAULT_WINDOW_MINUTES = 15;

  @Inject private SwitchoverScheduler switchoverScheduler;
  @Inject private Caller caller;
  @Inject private PrincipalChain principalChain;
  @Context private UriInfo uri;

  /** Those to come, the next one first, then the newest that have ended. */
  public record Page(List<ScheduledSwitchover> items) {}

  @GET
  @Path("scheduled-switchovers")
  @Operation(summary = "List scheduled switchovers: upcoming first, then finished")
  @APIResponse(
      responseCode = "200",
      description = "The scheduled switchovers of clusters you can view")
  public Page switchovers() {
    return new Page(
        switchoverScheduler.all().stream()
            .filter(switchover -> caller.visible().sees(switchover.cluster()))
            .toList());
  }

  @POST
  @Path("clusters/{name}/scheduled-switchovers")
  @Operation(
      summary = "Schedule a switchover",
      description =
          "The leader instance starts it at the given time, or as soon as possible"
              + " within the window. A blocker is reported as obstacle. It is canceled, with"
              + " an event, if the window ends or the requester loses the permission. A"
              + " cluster can have one at a time. Its preview is the dry run of a switchover.")
  @APIResponse(responseCode = "201", description = "Scheduled; Location has the status URL")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response make(
      @PathParam("name") String name,
      @HeaderParam("Idempotency-Key") @Nullable String key,
      @BeanParam PreviewQuery precondition,
      @Nullable ScheduledSwitchoverForm form) {
    ScheduledSwitchoverForm scheduleForm = RequestBodies.require(form, "at least at and reason");
    SwitchoverScheduler.Request request =
        new SwitchoverScheduler.Request(
            name,
            scheduleForm.target(),
            parseStartTime(scheduleForm.at()),
            parseWindow(scheduleForm.windowMinutes()),
            scheduleForm.reason(),
            OperationRequestParser.parseOverrides(scheduleForm.override()));
    UUID id =
        switchoverScheduler.schedule(
            request,
            caller.actor(),
            principalChain.names(),
            OperationRequestParser.parseIdempotencyKey(key),
            precondition.digest);
    return Response.created(
            uri.getBaseUriBuilder()
                .path("clusters/{name}/scheduled-switchovers/{id}")
                .build(name, id.toString()))
        .entity(requireSwitchover(name, id))
        .build();
  }

  private static Instant parseStartTime(@Nullable String text) {
    if (text == null) {
      throw new InvalidInputException("at", "is required: the start time of the switchover");
    }
    return TimestampParser.read("at", text);
  }

  /** Clamps the value, so that an overflow is rejected like any other out-of-range window. */
  private static Duration parseWindow(@Nullable Long minutes) {
    return Duration.ofMinutes(
        minutes == null ? DEFAULT_WINDOW_MINUTES : Math.clamp(minutes, -1, Integer.MAX_VALUE));
  }

  @GET
  @Path("clusters/{name}/scheduled-switchovers/{id}")
  @Operation(summary = "Get a scheduled switchover")
  @APIResponse(responseCode = "200", description = "Its current state")
  public ScheduledSwitchover switchover(
      @PathParam("name") String name, @PathParam("id") String id) {
    return requireSwitchover(name, PathIds.uuid("id", "a scheduled switchover's", id));
  }

  @POST
  @Path("clusters/{name}/scheduled-switchovers/{id}/cancel")
  @Operation(
      summary = "Cancel a scheduled switchover",
      description = "Returns 409 once it has started; follow its operation instead.")
  @APIResponse(responseCode = "200", description = "Canceled")
  @APIResponse(responseCode = "409", ref = "Problem")
  public ScheduledSwitchover callOff(
      @PathParam("name") String name, @PathParam("id") String id, @Nullable ReasonForm form) {
    ScheduledSwitchover switchover = switchover(name, id);
    switchoverScheduler.cancel(switchover.id(), caller.actor(), ReasonForm.given(form));
    return requireSwitchover(name, switchover.id());
  }

  private ScheduledSwitchover requireSwitchover(String cluster, UUID id) {
    return switchoverScheduler
        .find(id)
        .filter(switchover -> switchover.cluster().equals(cluster))
        .orElseThrow(
            () -> new NotFoundException(cluster + " has no scheduled switchover " + id + "."));
  }
}
