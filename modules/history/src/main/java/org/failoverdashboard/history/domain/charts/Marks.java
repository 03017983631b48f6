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
import org.failoverdashboard.history.api.charts.Mark;
import org.failoverdashboard.history.api.charts.Mark.Kind;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.text.Amounts;
import org.jspecify.annotations.Nullable;

/** Derives chart annotations from a cluster's events, with one per incident or restart. */
public final class Marks {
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

  private Marks() {}

  /**
   * @param events of one cluster, the oldest first
   */
  public static List<Mark> of(List<DomainEvent> events) {
    List<Mark> marks = new ArrayList<>(restarts(events));
    events.stream()
        .filter(event -> event.incident() != null && !event.type().equals(STATE))
        .collect(groupingBy(DomainEvent::incident, LinkedHashMap::new, toList()))
        .forEach((incident, own) -> marks.add(incident(incident, own)));
    events.stream().flatMap(event -> handsOff(event).stream()).forEach(marks::add);
    marks.sort(Comparator.comparing(Mark::at));
    return marks;
  }

  private static Mark incident(UUID id, List<DomainEvent> own) {
    DomainEvent begun = own.getFirst();
    DomainEvent promoted = last(own, PROMOTED);
    boolean planned =
        own.stream().anyMatch(event -> "SWITCHOVER".equals(event.payload().get("kind")));
    String before = String.valueOf(begun.payload().getOrDefault("primary", "the primary"));
    if (promoted != null) {
      String text = "%s took over from %s".formatted(promoted.payload().get("node"), before);
      return new Mark(promoted.at(), planned ? Kind.SWITCHOVER : Kind.FAILOVER, text, id);
    }
    return planned
        ? new Mark(begun.at(), Kind.SWITCHOVER, "a switchover was requested", id)
        : new Mark(begun.at(), Kind.TROUBLE, before + " had an incident without a failover", id);
  }

  private static @Nullable DomainEvent last(List<DomainEvent> events, String type) {
    return events.reversed().stream()
        .filter(event -> event.type().equals(type))
        .findFirst()
        .orElse(null);
  }

  private static List<Mark> handsOff(DomainEvent event) {
    String by = " by " + event.actor().name() + ": " + event.reason();
    Object node = event.payload().getOrDefault("name", "a node");
    return switch (event.type()) {
      case PAUSED -> List.of(new Mark(event.at(), Kind.PAUSE, "paused" + by, null));
      case RESUMED -> List.of(new Mark(event.at(), Kind.PAUSE, "resumed" + by, null));
      case MAINTAINED ->
          List.of(new Mark(event.at(), Kind.MAINTENANCE, node + " in maintenance" + by, null));
      case RELEASED ->
          List.of(new Mark(event.at(), Kind.MAINTENANCE, node + " out of maintenance" + by, null));
      default -> List.of();
    };
  }

  /** From the moment in which a node stopped serving to the one in which it did again. */
  private static List<Mark> restarts(List<DomainEvent> events) {
    Map<Object, DomainEvent> gone = new HashMap<>();
    List<Mark> marks = new ArrayList<>();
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
            new Mark(
                stopped.at(),
                Kind.RESTART,
                node + " was unavailable for " + Amounts.time(away),
                null));
      }
    }
    gone.forEach((node, stopped) ->
        marks.add(new Mark(stopped.at(), Kind.RESTART, node + " became unavailable", null)));
    return marks;
  }
}
