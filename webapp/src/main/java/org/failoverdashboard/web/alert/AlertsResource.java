package org.failoverdashboard.web.alert;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.ForbiddenException;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertService;
import org.failoverdashboard.alerting.api.AlertSilence;
import org.failoverdashboard.alerting.api.ChannelService;
import org.failoverdashboard.alerting.api.SilencedAlert;
import org.failoverdashboard.web.access.Authorizer;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.operations.ReasonForm;
import org.failoverdashboard.web.rest.PathIds;
import org.failoverdashboard.web.rest.TimestampParser;
import org.jspecify.annotations.Nullable;

/** REST endpoints to list and acknowledge alerts. */
@Path("alerts")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Alerts")
@ApplicationScoped
public class AlertsResource {
  /** The number of resolved alerts to return. */
  private static final int MAX_ENDED_ALERTS = 50;

  @Inject private AlertService alertService;
  @Inject private ChannelService channelService;
  @Inject private Caller caller;
  @Inject private Authorizer authorizer;

  /**
   * The alerts visible to the caller. An alert that affects several clusters lists only the visible
   * ones.
   *
   * @param open most urgent first
   * @param ended the most recently resolved
   * @param coveredBy the key of the alert that is sent instead, by the id of an open alert
   * @param silenced the open alerts of which no channel is notified, by their id
   */
  public record AlertList(
      List<Alert> open,
      List<Alert> ended,
      List<AlertSilence> silences,
      Map<UUID, String> coveredBy,
      Map<UUID, SilencedAlert> silenced) {
    public AlertList {
      open = List.copyOf(open);
      ended = List.copyOf(ended);
      silences = List.copyOf(silences);
    }
  }

  @GET
  @Operation(
      summary = "List open and recently resolved alerts",
      description =
          "Alert kinds are listed in docs/reference/alerts.md. Times come from the instance's"
              + " clock. With as_of, only the alerts that were open at that time are"
              + " returned. Resolved alerts are kept for 90 days. Open alerts are sorted by"
              + " severity, with acknowledged and silenced ones last in each.")
  @APIResponse(responseCode = "200", description = "Open and recently resolved alerts")
  public AlertList list(
      @Parameter(description = "ISO-8601, such as 2026-11-24T12:00:00Z. Default: now")
          @QueryParam("as_of")
          @Nullable String asOf) {
    if (asOf != null) {
      Instant asOfTime = TimestampParser.read("as_of", asOf);
      return new AlertList(
          urgentFirst(filterVisible(alertService.openAt(asOfTime)), Set.of()),
          List.of(),
          List.of(),
          Map.of(),
          Map.of());
    }
    // A shared alert is silenced only if it is for all its clusters, including hidden ones.
    List<Alert> all = alertService.open();
    List<Alert> open = filterVisible(all);
    Map<UUID, SilencedAlert> silenced = new HashMap<>(channelService.silenced(all));
    silenced.keySet().retainAll(Set.copyOf(open.stream().map(Alert::id).toList()));
    return new AlertList(
        urgentFirst(open, silenced.keySet()),
        filterVisible(alertService.resolved(MAX_ENDED_ALERTS)),
        caller.visible().everything() ? channelService.silences() : List.of(),
        alertService.coveringKeys(open),
        silenced);
  }

  /** Within a severity, alerts that no user has dealt with come first, and then the newest. */
  static List<Alert> urgentFirst(List<Alert> alerts, Set<UUID> silenced) {
    return alerts.stream()
        .sorted(
            Comparator.comparing(Alert::severity)
                .thenComparing(it -> it.acknowledged() != null || silenced.contains(it.id()))
                .thenComparing(Alert::openedAt, Comparator.reverseOrder()))
        .toList();
  }

  @POST
  @Path("{id}/acknowledge")
  @Operation(
      summary = "Acknowledge an alert",
      description = "Stops reminders. A notification is still sent when the alert resolves.")
  @APIResponse(responseCode = "200", description = "The acknowledged alert")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Alert acknowledge(@PathParam("id") String id, @Nullable ReasonForm form) {
    UUID alertId = PathIds.uuid("id", "an alert's", id);
    Alert alert =
        filterVisible(alertService.open()).stream()
            .filter(openAlert -> openAlert.id().equals(alertId))
            .findFirst()
            .orElseThrow(() ->
                new NotFoundException(
                    "There is no open alert " + id + ". It may have been resolved."));
    if (!isVisible(caller.operableClusters(), alert)) {
      String action = "acknowledge " + alert.key();
      authorizer.recordDenial(
          caller.actor(), action, alert.cluster(), caller.getName() + " may not " + action);
      throw new ForbiddenException("Your roles do not allow this on " + alert.subject() + ".");
    }
    return alertService.acknowledge(alertId, caller.actor(), ReasonForm.given(form));
  }

  private List<Alert> filterVisible(List<Alert> alerts) {
    return filterVisible(caller.visible(), alerts);
  }

  static List<Alert> filterVisible(VisibleClusters visible, List<Alert> alerts) {
    return alerts.stream()
        .map(alert ->
            alert.withClusters(
                alert.clusters().stream().filter(it -> visible.sees(it.name())).toList()))
        .filter(alert -> isVisible(visible, alert) || !alert.clusters().isEmpty())
        .toList();
  }

  private static boolean isVisible(VisibleClusters visibleClusters, Alert alert) {
    return alert.cluster() == null
        ? visibleClusters.everything()
        : visibleClusters.sees(alert.cluster());
  }
}
