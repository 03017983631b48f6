package org.failoverdashboard.history.domain.incidents;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.api.incidents.IncidentReport.FollowUp;
import org.failoverdashboard.history.api.incidents.IncidentReport.Note;
import org.failoverdashboard.history.api.incidents.IncidentReport.RuleDecision;
import org.failoverdashboard.history.api.incidents.IncidentReport.StepTaken;
import org.failoverdashboard.history.api.incidents.IncidentReport.UserAction;
import org.jspecify.annotations.Nullable;

/**
 * Derives the sections of an incident report from events.
 *
 * @param own the incident's events, oldest first
 * @param timeline those events and concurrent events of the cluster, oldest first
 */
public record ReportProjection(List<DomainEvent> own, List<RecordedEvent> timeline) {
  private static final String STEP_INTENDED = "failover.step_intended";
  private static final String STEP_FAILED = "failover.step_failed";
  private static final String RULE = "rule";
  private static final Set<String> USER_ACTOR_KINDS = Set.of("person", "key");

  /**
   * @param incidentEvents of the incident, oldest first
   * @param concurrentEvents what else happened to the cluster, oldest first
   */
  public static ReportProjection of(
      List<RecordedEvent> incidentEvents, List<RecordedEvent> concurrentEvents) {
    return new ReportProjection(
        incidentEvents.stream().map(RecordedEvent::event).toList(),
        Stream.concat(incidentEvents.stream(), concurrentEvents.stream())
            .sorted(Comparator.comparing(recorded -> recorded.event().at()))
            .toList());
  }

  public List<RuleDecision> decisions() {
    return own.stream()
        .filter(ReportProjection::isRuleDecision)
        .map(ReportProjection::toRuleDecision)
        .toList();
  }

  public List<StepTaken> steps() {
    return own.stream()
        .filter(event -> event.type().equals(STEP_INTENDED) || event.type().equals(STEP_FAILED))
        .map(ReportProjection::toStep)
        .toList();
  }

  /** Returns the actions of users and API keys. */
  public List<UserAction> deeds() {
    return timeline.stream()
        .map(RecordedEvent::event)
        .filter(event -> USER_ACTOR_KINDS.contains(event.actor().kind()))
        .map(event -> new UserAction(event.at(), event.actor(), event.type(), event.reason()))
        .toList();
  }

  public List<Note> notes() {
    return NoteEvents.notes(own);
  }

  public List<FollowUp> followUps() {
    return NoteEvents.followUps(own);
  }

  private static boolean isRuleDecision(DomainEvent event) {
    return event.actor().kind().equals(RULE) || event.payload().containsKey(RULE);
  }

  private static RuleDecision toRuleDecision(DomainEvent event) {
    Map<String, Object> payload = event.payload();
    return new RuleDecision(
        event.id(),
        event.at(),
        event.type(),
        payload.get(RULE) instanceof String rule ? rule : event.actor().name(),
        event.reason(),
        toMapList(payload.get("votes")),
        toMapList(payload.get("vetoes")),
        toStringList(payload.get("lifted")),
        toMapList(payload.get("candidates")),
        payload.get("loss") instanceof String lossDescription ? lossDescription : null,
        payload.get("loss_bytes") instanceof Number lossBytes ? lossBytes.longValue() : null);
  }

  private static StepTaken toStep(DomainEvent event) {
    Map<String, Object> payload = event.payload();
    return new StepTaken(
        event.at(),
        payload.get("elapsed_ms") instanceof Number elapsedMs ? elapsedMs.doubleValue() : null,
        Objects.toString(payload.get("step"), ""),
        toStringList(payload.get("nodes")),
        event.actor(),
        event.type().equals(STEP_FAILED) ? event.reason() : null);
  }

  private static List<String> toStringList(@Nullable Object value) {
    return value instanceof List<?> list ? list.stream().map(String::valueOf).toList() : List.of();
  }

  @SuppressWarnings("unchecked") // JSON objects have names for keys.
  private static List<Map<String, Object>> toMapList(@Nullable Object value) {
    return value instanceof List<?> list
        ? list.stream()
            .filter(Map.class::isInstance)
            .map(element -> (Map<String, Object>) element)
            .toList()
        : List.of();
  }
}
