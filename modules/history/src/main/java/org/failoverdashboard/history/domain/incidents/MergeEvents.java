package org.failoverdashboard.history.domain.incidents;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.incidents.Incident;

/**
 * Reads the events that turn an instance's incident into evidence. The SQL function {@code
 * incident_is_merged} has the same rule.
 */
public final class MergeEvents {
  public static final String TYPE = "cluster.incident_merged";
  public static final String INTO_FIELD = "into";
  public static final String LEADER_STEPS_FIELD = "leader_steps";

  private static final Set<String> LEADER_STEP_TYPES =
      Set.of(
          IncidentPhase.RELAPSE_TYPE,
          "incident.confirmed",
          "incident.blocked",
          "incident.promoted");

  private MergeEvents() {}

  /**
   * Returns the merge, unless a leader instance has continued the incident since. The steps are
   * counted, because each instance receives the events in its own order.
   */
  static Optional<Incident.Merge> merge(List<DomainEvent> events) {
    return events.reversed().stream()
        .filter(event -> event.type().equals(TYPE))
        .filter(event ->
            event.payload().get(LEADER_STEPS_FIELD) instanceof Number steps
                && steps.longValue() >= leaderSteps(events))
        .findFirst()
        .map(event ->
            new Incident.Merge(
                event.payload().get(INTO_FIELD) instanceof String id ? UUID.fromString(id) : null,
                event.at(),
                event.reason()));
  }

  private static long leaderSteps(List<DomainEvent> events) {
    return events.stream()
        .filter(event -> LEADER_STEP_TYPES.contains(event.type()) && !isIsolated(event))
        .count();
  }

  static boolean isIsolated(DomainEvent event) {
    return Boolean.TRUE.equals(event.payload().get(IncidentPhase.ISOLATED_FIELD));
  }
}
