package org.failoverdashboard.web.page;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.model.SelectItem;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.incidents.FollowUpForm;
import org.failoverdashboard.history.api.incidents.IncidentNoteService;
import org.failoverdashboard.history.api.incidents.IncidentReport;
import org.failoverdashboard.history.api.incidents.IncidentReport.FollowUp;
import org.failoverdashboard.history.api.incidents.IncidentReportService;
import org.failoverdashboard.history.api.incidents.UnknownIncidentException;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.rest.PathIds;
import org.jspecify.annotations.Nullable;

/** Backing bean of the printable incident report and its note and follow-up forms. */
@Named("reportPage")
@RequestScoped
public class IncidentReportPage {
  @Inject private IncidentReportService reports;
  @Inject private IncidentNoteService notes;
  @Inject private Caller caller;
  @Inject private SubmittedForm form;
  @Inject private FormActions actions;
  private String incidentId = "";
  private String unavailableMessage = "";
  private @Nullable IncidentReport report;

  /** Loads the report. The servlet has already validated the id. */
  @PostConstruct
  void init() {
    incidentId = InventoryPage.requestAttribute("subject");
    try {
      report =
          reports
              .report(incidentId())
              .orElseThrow(() -> new UnknownIncidentException(incidentId()));
    } catch (HistoryUnavailableException e) {
      unavailableMessage = String.valueOf(e.getMessage());
    }
  }

  private UUID incidentId() {
    return UUID.fromString(incidentId);
  }

  public String getId() {
    return incidentId;
  }

  /** Returns why the report is unavailable, or an empty string. */
  public String getUnavailable() {
    return unavailableMessage;
  }

  public @Nullable IncidentReport getReport() {
    return report;
  }

  public List<LagSvg> getLag() {
    return report == null ? List.of() : report.lag().stream().map(LagSvg::new).toList();
  }

  public List<SelectItem> getOpenFollowUps() {
    List<FollowUp> followUps = report == null ? List.of() : report.followUps();
    return followUps.stream()
        .filter(followUp -> followUp.done() == null)
        .map(followUp -> new SelectItem(followUp.id().toString(), followUp.what()))
        .toList();
  }

  public void addNote() {
    applyAndRedirect(
        "The note was added.",
        () -> notes.addNote(incidentId(), form.text("text"), caller.actor()));
  }

  public void addFollowUp() {
    applyAndRedirect(
        "The follow-up was added.",
        () ->
            notes.addFollowUp(
                incidentId(),
                form.read(FollowUpForm.class, "what", "owner", "due"),
                caller.actor()));
  }

  public void finish() {
    applyAndRedirect(
        "The follow-up is done.",
        () ->
            notes.completeFollowUp(
                incidentId(),
                PathIds.uuid("follow_up", "a follow-up's", String.valueOf(form.text("follow_up"))),
                form.text("how"),
                caller.actor()));
  }

  private void applyAndRedirect(String result, Runnable edit) {
    actions.change(edit, result, "/incidents/" + incidentId + "/report#notes");
  }
}
