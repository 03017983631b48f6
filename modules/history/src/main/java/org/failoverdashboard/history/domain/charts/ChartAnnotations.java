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
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.history.api.charts.ChartAnnotation;
import org.failoverdashboard.history.api.charts.ChartAnnotation.Kind;
import org.jspecify.annotations.Nullable;

/** Derives chart annotations from a cluster's events, with one per incident or restart. */
public final class ChartAnnotations {
  private static final String SUSPECTED = "incident.suspected";
  private static final String ORDERED = "incident.ordered";
  private static final String PROMOTED = "incident.promoted";
  private static final String STATE = "node.state_changed";
  private static final String PAUSED = "cluster.paused";
  private static final String RESUMED = "cluster.resumed";
  private static final String MAINTAINED = "node.maintenance_began";
  private static final String RELEASED = "node.maintenance_ended";

  public static final Set<String> TYPES =
      Set.of(SUSPECTED, ORDERED, PROMOTED, STATE, PAUSED, RESUMED, MAINTAINED, RELEASED);

  /** States of a server that is stopped or does not accept connections. */
  private static final Set<String> GONE = Set.of("DOWN", "STARTING", "REJECTING");

  /** What is seen of a node is one of these when it serves again. */
  private static final Set<String> SERVING =
      Set.of("PRIMARY", "STREAMING", "LAGGING", "DISCONNECTED", "FENCED", "STRAY");

  private ChartAnnotations() {}

  /**
   * @param events of one cluster, the oldest first
   */
  public static List<ChartAnnotation> of(List<DomainEvent> events) {
    List<ChartAnnotation> marks = new ArrayList<>(restarts(events));
    events.stream()
        .filter(event -> event.incident() != null && !event.type().equals(STATE))
        .collect(groupingBy(DomainEvent::incident, LinkedHashMap::new, toList()))
        .forEach((incident, own) -> marks.add(incident(incident, own)));
    events.stream().flatMap(event -> suspensions(event).stream()).forEach(marks::add);
    marks.sort(Comparator.comparing(ChartAnnotation::at));
    return marks;
  }

  private static ChartAnnotation incident(UUID id, List<DomainEvent> own) {
    DomainEvent begun = own.getFirst();
    DomainEvent promoted = last(own, PROMOTED);
    boolean planned =
        own.stream().anyMatch(event -> "SWITCHOVER".equals(event.payload().get("kind")));
    String before = String.valueOf(begun.payload().getOrDefault("primary", "the primary"));
    if (promoted != null) {
      String text = "%s took over from %s".formatted(promoted.payload().get("node"), before);
      return new ChartAnnotation(
          promoted.at(), planned ? Kind.SWITCHOVER : Kind.FAILOVER, text, id);
    }
    return planned
        ? new ChartAnnotation(begun.at(), Kind.SWITCHOVER, "a switchover was requested", id)
        : new ChartAnnotation(
            begun.at(), Kind.TROUBLE, before + " had an incident without a failover", id);
  }

  private static @Nullable DomainEvent last(List<DomainEvent> events, String type) {
    return events.reversed().stream()
        .filter(event -> event.type().equals(type))
        .findFirst()
        .orElse(null);
  }

  private static List<ChartAnnotation> suspensions(DomainEvent event) {
    String by = " by " + event.actor().name() + ": " + event.reason();
    Object node = event.payload().getOrDefault("name", "a node");
    return switch (event.type()) {
      case PAUSED -> List.of(new ChartAnnotation(event.at(), Kind.PAUSE, "paused" + by, null));
      case RESUMED -> List.of(new ChartAnnotation(event.at(), Kind.PAUSE, "resumed" + by, null));
      case MAINTAINED ->
          List.of(
              new ChartAnnotation(
                  event.at(), Kind.MAINTENANCE, node + " in maintenance" + by, null));
      case RELEASED ->
          List.of(
              new ChartAnnotation(
                  event.at(), Kind.MAINTENANCE, node + " out of maintenance" + by, null));
      default -> List.of();
    };
  }

  /** From the moment in which a node stopped serving to the one in which it did again. */
  private static List<ChartAnnotation> restarts(List<DomainEvent> events) {
    Map<Object, DomainEvent> gone = new HashMap<>();
    List<ChartAnnotation> marks = new ArrayList<>();
    for (DomainEvent event : events) {
      if (!event.type().equals(STATE)) {
        continue;
      }
      Object node = event.payload().getOrDefault("node", "a node");
      String state = String.valueOf(event.payload().get("to"));
      if (GONE.contains(state)) {
        gone.putIfAbsent(node, event);
      } else if (SERVING.contains(state) && gone.containsKey(node)) {
        DomainEvent stopped = gone.remove(node);
        Duration away = Duration.between(stopped.at(), event.at());
        marks.add(
            new ChartAnnotation(
                stopped.at(),
                Kind.RESTART,
                node + " was unavailable for " + UnitFormat.time(away),
                null));
      }
    }
    gone.forEach((node, stopped) ->
        marks.add(
            new ChartAnnotation(stopped.at(), Kind.RESTART, node + " became unavailable", null)));
    return marks;
  }
}
