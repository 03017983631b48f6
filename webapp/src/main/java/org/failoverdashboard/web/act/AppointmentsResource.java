package org.failoverdashboard.web.act;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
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
import org.failoverdashboard.failover.api.Appointment;
import org.failoverdashboard.failover.api.Appointments;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.web.access.Backers;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.rest.Moments;
import org.failoverdashboard.web.rest.PathIds;
import org.jspecify.annotations.Nullable;

/** Switchovers at a set time. */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class AppointmentsResource {
  /**
   * A switchover at a set time, as people send it. Null means left out.
   *
   * @param target the standby to promote; left out, the best one when its time has come
   * @param at when it is begun: ISO-8601, such as 2026-12-24T22:00:00Z
   * @param windowMinutes for how long after that it may still be begun; left out, 15
   * @param reason required: why
   */
  public record AppointmentForm(
      @Nullable String target,
      @Nullable String at,
      @Nullable Long windowMinutes,
      @Nullable String reason) {}

  private static final long WINDOW_MINUTES = 15;

  @Inject private Appointments appointments;
  @Inject private Caller caller;
  @Inject private Backers backers;
  @Context private UriInfo uri;

  /** Those to come, the next one first, then the newest that have ended. */
  public record Page(List<Appointment> items) {
    public Page {
      items = List.copyOf(items);
    }
  }

  @GET
  @Path("appointments")
  @Operation(
      summary =
          "Switchovers that are set for a time, the next one first, and what became of others")
  @APIResponse(responseCode = "200", description = "Those of clusters that you may see")
  public Page appointments() {
    return new Page(
        appointments.all().stream().filter(one -> caller.visible().sees(one.cluster())).toList());
  }

  @POST
  @Path("clusters/{name}/appointments")
  @Operation(
      summary = "Switch a cluster over at a set time",
      description =
          "The observer that leads begins it at that moment or as soon after as it can, and never"
              + " after the window. What is in its way is told as its obstacle, and waited for until"
              + " the window ends; then it is called off, with an event that says why. So it is when"
              + " whoever set it may not switch the cluster over any more. A cluster has one at a"
              + " time.")
  @APIResponse(responseCode = "201", description = "Set; Location says where it is told")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Response make(
      @PathParam("name") String name,
      @HeaderParam("Idempotency-Key") @Nullable String key,
      @Nullable AppointmentForm form) {
    if (form == null) {
      throw new InvalidInputException("", "The request has no body; send at least at and reason.");
    }
    Appointments.Request request =
        new Appointments.Request(
            name, form.target(), at(form.at()), window(form.windowMinutes()), form.reason());
    UUID id = appointments.make(request, caller.actor(), backers.names(), Requests.key(key));
    return Response.created(
            uri.getBaseUriBuilder()
                .path("clusters/{name}/appointments/{id}")
                .build(name, id.toString()))
        .entity(appointment(name, id))
        .build();
  }

  private static Instant at(@Nullable String at) {
    if (at == null) {
      throw new InvalidInputException("at", "is required: when it is to be begun");
    }
    return Moments.read("at", at);
  }

  /** Beyond what a duration holds it is as wrong as beyond the longest window. */
  private static Duration window(@Nullable Long minutes) {
    return Duration.ofMinutes(
        minutes == null ? WINDOW_MINUTES : Math.clamp(minutes, -1, Integer.MAX_VALUE));
  }

  @GET
  @Path("clusters/{name}/appointments/{id}")
  @Operation(summary = "A switchover at a set time, and what became of it")
  @APIResponse(responseCode = "200", description = "As it stands now")
  public Appointment appointment(@PathParam("name") String name, @PathParam("id") String id) {
    return appointment(name, PathIds.uuid("id", "an appointment's", id));
  }

  @POST
  @Path("clusters/{name}/appointments/{id}/call-off")
  @Operation(
      summary = "Call a switchover at a set time off",
      description = "Once it was ordered this is a 409: the operation tells how it goes on.")
  @APIResponse(responseCode = "200", description = "Called off")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Appointment callOff(
      @PathParam("name") String name, @PathParam("id") String id, @Nullable ReasonForm form) {
    Appointment there = appointment(name, id);
    appointments.callOff(there.id(), caller.actor(), ReasonForm.given(form));
    return appointment(name, there.id());
  }

  private Appointment appointment(String cluster, UUID id) {
    return appointments
        .appointment(id)
        .filter(one -> one.cluster().equals(cluster))
        .orElseThrow(() -> new NotFoundException(cluster + " has no appointment " + id + "."));
  }
}
