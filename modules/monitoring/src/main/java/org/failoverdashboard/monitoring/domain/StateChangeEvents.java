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
  private final Actor observer;
  private final IdGenerator idGenerator;
  private final Time time;

  public StateChangeEvents(String observer, IdGenerator idGenerator, Time time) {
    this.observer = Actor.observer(observer);
    this.idGenerator = idGenerator;
    this.time = time;
  }

  List<DomainEvent> between(ClusterView before, ClusterView after) {
    List<DomainEvent> events = new ArrayList<>();
    ofWrites(before.diagnosis().kind(), after).ifPresent(events::add);
    for (NodeView node : after.nodes()) {
      for (NodeView old : before.nodes()) {
        if (old.id().equals(node.id()) && old.state() != node.state()) {
          events.add(ofNode(after, old.state(), node));
        }
      }
    }
    return events;
  }

  private DomainEvent ofNode(ClusterView cluster, NodeState from, NodeView node) {
    return event(
        cluster,
        "node.state_changed",
        node.name() + ": " + node.detail(),
        Map.of("node", node.name(), "from", from.name(), "to", node.state().name()));
  }

  private Optional<DomainEvent> ofWrites(Kind from, ClusterView after) {
    Kind to = after.diagnosis().kind();
    if (from == to) {
      return Optional.empty();
    }
    String evidence = after.diagnosis().evidence();
    if (stalled(to)) {
      String type =
          to == Kind.COMMITS_STALLED ? "cluster.commits_stalled" : "cluster.writes_stalled";
      return Optional.of(event(after, type, evidence, Map.of()));
    }
    if (stalled(from) && to.acceptsWrites()) {
      String reason = "writes have resumed; " + evidence;
      return Optional.of(event(after, "cluster.writes_resumed", reason, Map.of()));
    }
    return Optional.empty();
  }

  private static boolean stalled(Kind kind) {
    return kind == Kind.COMMITS_STALLED || kind == Kind.WRITES_STALLED;
  }

  private DomainEvent event(
      ClusterView cluster, String type, String reason, Map<String, Object> payload) {
    String stream = DomainEvent.clusterStream(cluster.name());
    return new DomainEvent(
        idGenerator.next(), stream, type, time.now(), observer, null, reason, payload);
  }
}
