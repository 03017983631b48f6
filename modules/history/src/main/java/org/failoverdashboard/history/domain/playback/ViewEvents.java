package org.failoverdashboard.history.domain.playback;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.playback.PastCluster;
import org.failoverdashboard.history.api.playback.PastNode;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;

/**
 * Converts cluster views to and from events. Each event contains the full view, so no earlier event
 * is needed to read it.
 */
public final class ViewEvents {
  /** The event type. */
  public static final String TYPE = "cluster.view_changed";

  private ViewEvents() {}

  /** Whether two views differ in words and numbers only, which is not worth an event. */
  static boolean sameState(ClusterView first, ClusterView other) {
    return first.term() == other.term()
        && first.paused() == other.paused()
        && first.tags().equals(other.tags())
        && first.diagnosis().kind() == other.diagnosis().kind()
        && first.name().equals(other.name())
        && Objects.equals(first.primary(), other.primary())
        && sameNodes(first.nodes(), other.nodes());
  }

  private static boolean sameNodes(List<NodeView> nodes, List<NodeView> otherNodes) {
    return nodes.size() == otherNodes.size()
        && IntStream.range(0, nodes.size())
            .allMatch(i -> sameState(nodes.get(i), otherNodes.get(i)));
  }

  private static boolean sameState(NodeView first, NodeView other) {
    return first.state() == other.state()
        && first.id().equals(other.id())
        && first.name().equals(other.name())
        && first.region().equals(other.region())
        && first.role().equals(other.role())
        && Objects.equals(first.timeline(), other.timeline())
        && Objects.equals(first.syncState(), other.syncState());
  }

  public static Map<String, Object> payload(ClusterView view) {
    Map<String, Object> payload = new HashMap<>();
    payload.put("id", view.id().toString());
    payload.put("name", view.name());
    payload.put("term", view.term());
    payload.put("diagnosis", view.diagnosis().kind().name());
    payload.put("evidence", view.diagnosis().evidence());
    payload.put("paused", view.paused());
    payload.put("tags", view.tags());
    payload.put("since", view.since().toString());
    payload.put("nodes", view.nodes().stream().map(ViewEvents::toPayload).toList());
    view.nodes().stream()
        .filter(node -> node.id().equals(view.primary()))
        .forEach(node -> payload.put("primary", node.name()));
    return payload;
  }

  private static Map<String, Object> toPayload(NodeView node) {
    Map<String, Object> payload = new HashMap<>();
    payload.put("id", node.id().toString());
    payload.put("name", node.name());
    payload.put("region", node.region());
    payload.put("role", node.role());
    payload.put("state", node.state().name());
    payload.put("detail", node.detail());
    payload.put("since", node.since().toString());
    Integer timeline = node.timeline();
    if (timeline != null) {
      payload.put("timeline", timeline);
    }
    String syncState = node.syncState();
    if (syncState != null) {
      payload.put("sync", syncState);
    }
    return payload;
  }

  /** Reads the view from an event. Missing fields are unknown. */
  public static PastCluster read(DomainEvent event) {
    Map<String, Object> payload = event.payload();
    return new PastCluster(
        readText(payload, "id"),
        readText(payload, "name"),
        event.actor().name(),
        event.at(),
        true,
        payload.get("term") instanceof Number term ? term.longValue() : 0,
        payload.get("primary") instanceof String primary ? primary : null,
        parseEnum(Diagnosis.Kind.values(), payload.get("diagnosis"), Diagnosis.Kind.UNKNOWN),
        readText(payload, "evidence"),
        Boolean.TRUE.equals(payload.get("paused")),
        parseTags(payload.get("tags")),
        parseSince(payload, event.at()),
        payload.get("nodes") instanceof List<?> nodes
            ? nodes.stream()
                .filter(Map.class::isInstance)
                .map(node -> parseNode((Map<?, ?>) node, event.at()))
                .toList()
            : List.of());
  }

  private static PastNode parseNode(Map<?, ?> node, Instant eventTime) {
    return new PastNode(
        readText(node, "id"),
        readText(node, "name"),
        readText(node, "region"),
        readText(node, "role"),
        parseEnum(NodeState.values(), node.get("state"), NodeState.UNKNOWN),
        readText(node, "detail"),
        node.get("timeline") instanceof Number timeline ? timeline.intValue() : null,
        node.get("sync") instanceof String syncState ? syncState : null,
        parseSince(node, eventTime),
        null);
  }

  private static String readText(Map<?, ?> payload, String field) {
    return Objects.toString(payload.get(field), "");
  }

  private static Instant parseSince(Map<?, ?> payload, Instant fallback) {
    return payload.get("since") instanceof String sinceText ? Instant.parse(sinceText) : fallback;
  }

  /** A later version may know more constants than this one. */
  private static <E extends Enum<E>> E parseEnum(E[] constants, @Nullable Object name, E fallback) {
    for (E constant : constants) {
      if (constant.name().equals(name)) {
        return constant;
      }
    }
    return fallback;
  }

  /** Tags as the payloads of events hold them; none where it is no list. */
  static List<String> parseTags(@Nullable Object value) {
    return value instanceof List<?> tags ? tags.stream().map(String::valueOf).toList() : List.of();
  }
}
