package org.failoverdashboard.monitoring.domain;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;

/**
 * Creates history events from a change of a cluster view: node state changes, and writes that stall
 * or resume.
 */
public final class StateChangeEvents {
  private final Actor actor;
  private final IdGenerator idGenerator;
  private final Time time;

  public StateChangeEvents(String instanceName, IdGenerator idGenerator, Time time) {
    this.actor = Actor.instance(instanceName);
    this.idGenerator = idGenerator;
    this.time = time;
  }

  List<DomainEvent> eventsBetween(ClusterView before, ClusterView after) {
    List<DomainEvent> events = new ArrayList<>();
    writeStallEvent(before.diagnosis().kind(), after).ifPresent(events::add);
    for (NodeView node : after.nodes()) {
      for (NodeView previousNode : before.nodes()) {
        if (previousNode.id().equals(node.id()) && previousNode.state() != node.state()) {
          events.add(nodeEvent(after, previousNode.state(), node));
        }
      }
    }
    return events;
  }

  private DomainEvent nodeEvent(ClusterView cluster, NodeState from, NodeView node) {
    return createEvent(
        cluster,
        "node.state_changed",
        node.name() + ": " + node.detail(),
        Map.of("node", node.name(), "from", from.name(), "to", node.state().name()));
  }

  private Optional<DomainEvent> writeStallEvent(Kind from, ClusterView after) {
    Kind newKind = after.diagnosis().kind();
    if (from == newKind) {
      return Optional.empty();
    }
    String evidence = after.diagnosis().evidence();
    if (isStalled(newKind)) {
      String eventType =
          newKind == Kind.COMMITS_STALLED ? "cluster.commits_stalled" : "cluster.writes_stalled";
      return Optional.of(createEvent(after, eventType, evidence, Map.of()));
    }
    if (isStalled(from) && newKind.acceptsWrites()) {
      String reason = "writes have resumed; " + evidence;
      return Optional.of(createEvent(after, "cluster.writes_resumed", reason, Map.of()));
    }
    return Optional.empty();
  }

  private static boolean isStalled(Kind kind) {
    return kind == Kind.COMMITS_STALLED || kind == Kind.WRITES_STALLED;
  }

  private DomainEvent createEvent(
      ClusterView cluster, String type, String reason, Map<String, Object> payload) {
    String streamName = DomainEvent.clusterStream(cluster.name());
    return new DomainEvent(
        idGenerator.next(), streamName, type, time.now(), actor, null, reason, payload);
  }
}
