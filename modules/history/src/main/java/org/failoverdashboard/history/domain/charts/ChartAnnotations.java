package org.failoverdashboard.history.domain.charts;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.history.api.charts.ChartAnnotation;
import org.failoverdashboard.history.api.charts.ChartAnnotation.Kind;
import org.failoverdashboard.history.domain.incidents.MergeEvents;
import org.jspecify.annotations.Nullable;

/** Derives chart annotations from a cluster's events, with one for each operation. */
public final class ChartAnnotations {
  private static final String SUSPECTED_TYPE = "incident.suspected";
  private static final String REQUESTED_TYPE = "incident.ordered";
  private static final String PROMOTED_TYPE = "incident.promoted";
  private static final String STATE_CHANGED_TYPE = "node.state_changed";
  private static final String PAUSED_TYPE = "cluster.paused";
  private static final String RESUMED_TYPE = "cluster.resumed";
  private static final String MAINTENANCE_BEGAN_TYPE = "node.maintenance_began";

  private static final String MAINTENANCE_ENDED_TYPE = "node.maintenance_ended";
  private static final String JOB_REQUESTED_TYPE = "cluster.job_requested";
  private static final String JOB_ACTOR = "maintenance-job";
  private static final Set<String> INCIDENT_TYPES =
      Set.of(SUSPECTED_TYPE, REQUESTED_TYPE, PROMOTED_TYPE, MergeEvents.TYPE);

  /** A primary that stops this close to its incident is covered by the incident's annotation. */
  private static final Duration SAME_OPERATION = Duration.ofMinutes(2);

  public static final Set<String> EVENT_TYPES =
      Set.of(
          SUSPECTED_TYPE,
          MergeEvents.TYPE,
          REQUESTED_TYPE,
          PROMOTED_TYPE,
          STATE_CHANGED_TYPE,
          PAUSED_TYPE,
          RESUMED_TYPE,
          MAINTENANCE_BEGAN_TYPE,
          MAINTENANCE_ENDED_TYPE,
          JOB_REQUESTED_TYPE);

  /** States of a server that is stopped or does not accept connections. */
  private static final Set<String> UNAVAILABLE_STATES = Set.of("DOWN", "STARTING", "REJECTING");

  /** What is seen of a node is one of these when it serves again. */
  private static final Set<String> SERVING_STATES =
      Set.of("PRIMARY", "STREAMING", "LAGGING", "DISCONNECTED", "FENCED", "STRAY");

  private ChartAnnotations() {}

  /**
   * @param events of one cluster, the oldest first
   */
  public static List<ChartAnnotation> of(List<DomainEvent> events) {
    List<ChartAnnotation> annotations = new ArrayList<>(annotateRestarts(events));
    events.stream()
        .filter(event -> event.incident() != null && INCIDENT_TYPES.contains(event.type()))
        .collect(groupingBy(DomainEvent::incident, LinkedHashMap::new, toList()))
        .forEach((incident, incidentEvents) -> {
          if (!incidentEvents.getLast().type().equals(MergeEvents.TYPE)) {
            annotations.add(annotateIncident(incident, incidentEvents));
          }
        });
    events.stream().flatMap(event -> annotateSuspensions(event).stream()).forEach(annotations::add);
    annotations.sort(Comparator.comparing(ChartAnnotation::at));
    return annotations;
  }

  private static ChartAnnotation annotateIncident(UUID id, List<DomainEvent> incidentEvents) {
    DomainEvent firstEvent = incidentEvents.getFirst();
    DomainEvent promotionEvent = lastEvent(incidentEvents, PROMOTED_TYPE);
    boolean isSwitchover =
        incidentEvents.stream()
            .anyMatch(event ->
                event.type().equals(REQUESTED_TYPE)
                    && Set.of("SWITCHOVER", "DRILL")
                        .contains(String.valueOf(event.payload().get("kind"))));
    String before = String.valueOf(firstEvent.payload().getOrDefault("primary", "the primary"));
    if (promotionEvent != null) {
      String label = "%s took over from %s".formatted(promotionEvent.payload().get("node"), before);
      return new ChartAnnotation(
          promotionEvent.at(), isSwitchover ? Kind.SWITCHOVER : Kind.FAILOVER, label, id);
    }
    return isSwitchover
        ? new ChartAnnotation(firstEvent.at(), Kind.SWITCHOVER, "a switchover was requested", id)
        : new ChartAnnotation(
            firstEvent.at(), Kind.TROUBLE, before + " had an incident without a failover", id);
  }

  private static @Nullable DomainEvent lastEvent(List<DomainEvent> events, String type) {
    return events.reversed().stream()
        .filter(event -> event.type().equals(type))
        .findFirst()
        .orElse(null);
  }

  private static List<ChartAnnotation> annotateSuspensions(DomainEvent event) {
    String attribution = " by " + event.actor().name() + ": " + event.reason();
    Object node = event.payload().getOrDefault("name", "a node");
    return switch (event.type()) {
      case PAUSED_TYPE ->
          List.of(new ChartAnnotation(event.at(), Kind.PAUSE, "paused" + attribution, null));
      case RESUMED_TYPE ->
          List.of(new ChartAnnotation(event.at(), Kind.PAUSE, "resumed" + attribution, null));
      case JOB_REQUESTED_TYPE ->
          List.of(
              new ChartAnnotation(
                  event.at(), Kind.MAINTENANCE, "restart or rebuild" + attribution, null));
      case MAINTENANCE_BEGAN_TYPE ->
          event.actor().name().equals(JOB_ACTOR)
              ? List.of()
              : List.of(
                  new ChartAnnotation(
                      event.at(), Kind.MAINTENANCE, node + " in maintenance" + attribution, null));
      default -> List.of();
    };
  }

  /** From the moment in which a node stopped serving to the one in which it did again. */
  private static List<ChartAnnotation> annotateRestarts(List<DomainEvent> events) {
    Map<Object, DomainEvent> stopEvents = new HashMap<>();
    List<ChartAnnotation> annotations = new ArrayList<>();
    for (DomainEvent event : events) {
      if (!event.type().equals(STATE_CHANGED_TYPE)) {
        continue;
      }
      Object node = event.payload().getOrDefault("node", "a node");
      String newState = String.valueOf(event.payload().get("to"));
      if (UNAVAILABLE_STATES.contains(newState)) {
        stopEvents.putIfAbsent(node, event);
      } else if (SERVING_STATES.contains(newState) && stopEvents.containsKey(node)) {
        DomainEvent stopEvent = stopEvents.remove(node);
        Duration downtime = Duration.between(stopEvent.at(), event.at());
        annotateStop(stopEvent, node + " was unavailable for " + UnitFormat.time(downtime), events)
            .ifPresent(annotations::add);
      }
    }
    stopEvents.forEach((node, stopEvent) ->
        annotateStop(stopEvent, node + " became unavailable", events).ifPresent(annotations::add));
    return annotations;
  }

  private static Optional<ChartAnnotation> annotateStop(
      DomainEvent stop, String text, List<DomainEvent> events) {
    Object node = stop.payload().getOrDefault("node", "");
    boolean inIncident =
        events.stream()
            .filter(it -> it.type().equals(SUSPECTED_TYPE) || it.type().equals(REQUESTED_TYPE))
            .filter(it -> node.equals(it.payload().get("primary")))
            .anyMatch(
                it -> Duration.between(it.at(), stop.at()).abs().compareTo(SAME_OPERATION) <= 0);
    boolean inMaintenance =
        events.reversed().stream()
            .filter(it -> it.type().startsWith("node.maintenance_") && !it.at().isAfter(stop.at()))
            .filter(it -> String.valueOf(it.payload().get("name")).endsWith("/" + node))
            .findFirst()
            .filter(it -> it.type().equals(MAINTENANCE_BEGAN_TYPE))
            .isPresent();
    return inIncident || inMaintenance
        ? Optional.empty()
        : Optional.of(new ChartAnnotation(stop.at(), Kind.RESTART, text, null));
  }
}
