package org.failoverdashboard.web.rest;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.history.api.incidents.FollowUpForm;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentNoteService;
import org.failoverdashboard.history.api.incidents.IncidentReport;
import org.failoverdashboard.history.api.incidents.IncidentReportService;
import org.failoverdashboard.history.api.incidents.UnknownIncidentException;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** REST endpoints for incident reports, acknowledgements, notes and follow-ups. */
@Path("incidents")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "History")
@ApplicationScoped
public class IncidentReportResource {
  /** The REST representation of an {@link IncidentReport}. */
  public record ReportItem(
      Incident incident,
      Instant from,
      Instant to,
      List<EventItem> timeline,
      boolean complete,
      List<IncidentReport.RuleDecision> decisions,
      List<IncidentReport.StepTaken> steps,
      List<IncidentReport.UserAction> whoDidWhat,
      List<IncidentReport.Note> notes,
      List<IncidentReport.FollowUp> followUps,
      List<ChartItem> lag) {

    static ReportItem of(IncidentReport report) {
      return new ReportItem(
          report.incident(),
          report.from(),
          report.to(),
          report.timeline().stream().map(EventItem::of).toList(),
          report.complete(),
          report.decisions(),
          report.steps(),
          report.deeds(),
          report.notes(),
          report.followUps(),
          report.lag().stream()
              .map(lag -> ChartItem.of(report.incident().cluster(), lag.node(), lag.chart()))
              .toList());
    }
  }

  /** What was added to an incident, by its id. */
  public record AddedItem(UUID id) {}

  /**
   * That a follow-up was done. Null means left out.
   *
   * @param how required: what was done
   */
  public record DoneForm(@Nullable String how) {}

  /**
   * The request to add a note.
   *
   * @param text required
   */
  public record NoteForm(@Nullable String text) {}

  /**
   * The request to mark data loss as reviewed.
   *
   * @param note required: what was lost and what was done about it
   */
  public record LossReviewForm(@Nullable String note) {}

  @Inject private IncidentReportService reports;
  @Inject private IncidentNoteService notes;
  @Inject private Caller caller;

  @GET
  @ReplicaReadable
  @Path("{id}/report")
  @Operation(
      summary = "Get the report of an incident",
      description =
          "Contains the phases with RTO and RPO, decisions with votes and vetoes,"
              + " failover steps, node lag, user actions, notes and follow-ups. The page"
              + " /incidents/{id}/report is a printable version.")
  @APIResponse(responseCode = "200", description = "The report")
  public ReportItem report(@PathParam("id") String id) {
    UUID incidentId = parseIncidentId(id);
    return reports
        .report(incidentId)
        .filter(report -> caller.visible().sees(report.incident().cluster()))
        .map(ReportItem::of)
        .orElseThrow(() -> new UnknownIncidentException(incidentId));
  }

  @POST
  @Path("{id}/acknowledge")
  @Operation(
      summary = "Acknowledge an incident",
      description =
          "Assigns the incident to the caller, replacing any previous assignee. Other"
              + " users see the assignment.")
  @APIResponse(responseCode = "204", description = "Acknowledged")
  public void take(@PathParam("id") String id) {
    notes.acknowledge(parseIncidentId(id), caller.actor());
  }

  @POST
  @Path("{id}/loss-review")
  @Operation(
      summary = "Mark the data loss of an incident as reviewed",
      description =
          "Records the caller and the note, and clears loss_unreviewed until a report finds further lost transactions.")
  @APIResponse(responseCode = "204", description = "Reviewed")
  public void reviewLoss(@PathParam("id") String id, @Nullable LossReviewForm form) {
    notes.reviewLoss(parseIncidentId(id), requireBody(form).note(), caller.actor());
  }

  @POST
  @Path("{id}/notes")
  @Operation(summary = "Add a note to an incident; notes cannot be edited or deleted")
  @APIResponse(responseCode = "201", description = "Added")
  public Response note(@PathParam("id") String id, @Nullable NoteForm form) {
    return createdResponse(
        notes.addNote(parseIncidentId(id), requireBody(form).text(), caller.actor()));
  }

  @POST
  @Path("{id}/follow-ups")
  @Operation(summary = "Add a follow-up task to an incident")
  @APIResponse(responseCode = "201", description = "Added")
  public Response followUp(@PathParam("id") String id, @Nullable FollowUpForm form) {
    return createdResponse(
        notes.addFollowUp(parseIncidentId(id), requireBody(form), caller.actor()));
  }

  @POST
  @Path("{id}/follow-ups/{follow_up}/done")
  @Operation(summary = "Mark a follow-up as done")
  @APIResponse(responseCode = "204", description = "Done")
  public void done(
      @PathParam("id") String id,
      @PathParam("follow_up") String followUp,
      @Nullable DoneForm form) {
    notes.completeFollowUp(
        parseIncidentId(id),
        PathIds.uuid("follow_up", "a follow-up's", followUp),
        requireBody(form).how(),
        caller.actor());
  }

  private static UUID parseIncidentId(String id) {
    return PathIds.uuid("id", "an incident's", id);
  }

  private static <T> T requireBody(@Nullable T body) {
    if (body == null) {
      throw new InvalidInputException("", "The request has no body. Send a JSON object.");
    }
    return body;
  }

  private static Response createdResponse(UUID id) {
    return Response.status(Response.Status.CREATED).entity(new AddedItem(id)).build();
  }
}
