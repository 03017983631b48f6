package org.failoverdashboard.history;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.history.domain.playback.ViewEvents;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Views of a cluster, tagged {@code tier-1}, with a primary {@code orders-eu} and a standby {@code
 * orders-us}.
 */
public final class TestViews {
  public static final NodeId PRIMARY = new NodeId(new UUID(1, 1));
  public static final NodeId STANDBY = new NodeId(new UUID(1, 2));
  public static final Instant START_TIME = Instant.parse("2026-11-24T12:00:00Z");

  private TestViews() {}

  public static ClusterView healthyView() {
    return view("orders", Diagnosis.Kind.HEALTHY, NodeState.PRIMARY, NodeState.STREAMING);
  }

  public static ClusterView deadPrimaryView() {
    return view("orders", Diagnosis.Kind.PRIMARY_DEAD, NodeState.DOWN, NodeState.DISCONNECTED);
  }

  public static ClusterView view(
      String cluster, Diagnosis.Kind kind, NodeState primary, NodeState standby) {
    return new ClusterView(
        new ClusterId(UUID.nameUUIDFromBytes(cluster.getBytes(StandardCharsets.UTF_8))),
        cluster,
        3,
        PRIMARY,
        new Diagnosis(kind, PRIMARY, "it is " + kind),
        false,
        List.of("tier-1"),
        List.of(
            node(PRIMARY, "orders-eu", "primary", primary, null),
            node(STANDBY, "orders-us", "standby", standby, "sync")),
        START_TIME);
  }

  /** Returns the event in which that instance records its view. */
  public static DomainEvent viewEvent(
      UUID id, Instant observedAt, String instanceName, ClusterView view) {
    String stream = DomainEvent.viewStream(view.name());
    Actor actor = Actor.instance(instanceName);
    return new DomainEvent(
        id, stream, ViewEvents.TYPE, observedAt, actor, null, "", ViewEvents.payload(view));
  }

  private static NodeView node(
      NodeId id, String name, String role, NodeState state, @Nullable String syncState) {
    return new NodeView(
        id,
        name,
        name.substring("orders-".length()),
        role,
        state,
        name + " is " + state,
        7,
        new Lsn(1_000),
        new Lsn(900),
        syncState == null ? null : sender(name, syncState),
        100L,
        null,
        null,
        START_TIME,
        START_TIME,
        null);
  }

  private static ServerState.Sender sender(String name, String syncState) {
    Lsn lsn = new Lsn(900);
    return new ServerState.Sender(name, "streaming", syncState, lsn, lsn, lsn, lsn, null);
  }
}
