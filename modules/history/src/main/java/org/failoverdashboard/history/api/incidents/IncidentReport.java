package org.failoverdashboard.history.api.incidents;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.history.api.charts.Chart;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.jspecify.annotations.Nullable;

/**
 * The full report of one incident. Event lists are in chronological order.
 *
 * @param downtime how long writes were unavailable, in all periods of the incident
 * @param from shortly before the incident
 * @param to shortly after the incident, or now while it is open
 * @param timeline the events of the incident and concurrent events of its cluster
 * @param complete false if the timeline was truncated
 * @param deeds actions by users and API keys
 * @param lag the lag of each node; empty if the cluster was deleted
 */
public record IncidentReport(
    Incident incident,
    Duration downtime,
    Instant from,
    Instant to,
    List<RecordedEvent> timeline,
    boolean complete,
    List<RuleDecision> decisions,
    List<StepTaken> steps,
    List<UserAction> deeds,
    List<Note> notes,
    List<FollowUp> followUps,
    List<NodeLag> lag) {

  /**
   * A recorded rule decision.
   *
   * @param votes each with {@code observer} and {@code diagnosis}
   * @param vetoes each with {@code guard}, {@code reason} and {@code override}
   * @param overridden guards that an operator overrode
   * @param candidates each with {@code node}, {@code position} and {@code eligible}
   * @param loss the possible data loss; null if no promotion was planned
   */
  public record RuleDecision(
      UUID event,
      Instant at,
      String type,
      String rule,
      String reason,
      List<Map<String, Object>> votes,
      List<Map<String, Object>> vetoes,
      @JsonProperty("lifted") List<String> overridden,
      List<Map<String, Object>> candidates,
      @Nullable String loss,
      @Nullable Long lossBytes) {}

  /**
   * A step that was about to be taken, or that did not work on a node.
   *
   * @param elapsedMs since the incident began; null where it was not recorded
   * @param failure why it did not work; null for the intent
   */
  public record StepTaken(
      Instant at,
      @Nullable Double elapsedMs,
      String step,
      List<String> nodes,
      Actor by,
      @Nullable String failure) {}

  /** An action by a user or an API key. */
  public record UserAction(Instant at, Actor by, String type, String reason) {}

  /** A user's note on the incident. */
  public record Note(UUID id, Instant at, Actor by, String text) {}

  /**
   * A follow-up task.
   *
   * @param done null while it is open
   */
  public record FollowUp(
      UUID id,
      Instant at,
      Actor by,
      String what,
      @Nullable String owner,
      @Nullable LocalDate due,
      @Nullable Done done) {}

  /** How a follow-up ended. */
  public record Done(Instant at, Actor by, String how) {}

  /** The metrics of one node during the incident. */
  public record NodeLag(String node, String region, Chart chart) {}

  public IncidentReport {
    timeline = List.copyOf(timeline);
    decisions = List.copyOf(decisions);
    steps = List.copyOf(steps);
    deeds = List.copyOf(deeds);
    notes = List.copyOf(notes);
    followUps = List.copyOf(followUps);
    lag = List.copyOf(lag);
  }
}
