package org.failoverdashboard.web.live;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.views.LagStages;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.web.live.status.ClusterStatus;
import org.failoverdashboard.web.live.status.ClusterStatus.NodeStatus;
import org.failoverdashboard.web.live.status.DashboardState;
import org.failoverdashboard.web.live.status.DashboardState.Degraded;
import org.failoverdashboard.web.live.status.InstanceStatus;
import org.failoverdashboard.web.live.status.InstanceStatus.Sees;
import org.failoverdashboard.web.live.status.LagStatus;
import org.failoverdashboard.web.live.status.LeaseGateStatus;
import org.jspecify.annotations.Nullable;

/**
 * The WebSocket message types. {@code seq} numbers the changes within an {@code epoch}; {@code at}
 * is the server's wall-clock time of the change.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
  @JsonSubTypes.Type(value = PushMessage.Snapshot.class, name = "snapshot"),
  @JsonSubTypes.Type(value = PushMessage.Part.class, name = "part"),
  @JsonSubTypes.Type(value = PushMessage.Resumed.class, name = "resumed"),
  @JsonSubTypes.Type(value = PushMessage.OfCluster.class, name = "cluster"),
  @JsonSubTypes.Type(value = PushMessage.OfNumbers.class, name = "numbers"),
  @JsonSubTypes.Type(value = PushMessage.OfIncident.class, name = "incident"),
  @JsonSubTypes.Type(value = PushMessage.OfEvent.class, name = "event"),
  @JsonSubTypes.Type(value = PushMessage.OfDegraded.class, name = "degraded"),
  @JsonSubTypes.Type(value = PushMessage.OfInstances.class, name = "observers"),
  @JsonSubTypes.Type(value = PushMessage.OfSight.class, name = "sees"),
  @JsonSubTypes.Type(value = PushMessage.Pulse.class, name = "pulse"),
})
sealed interface PushMessage {
  /**
   * Everything; replaces whatever the client knew, once the parts that follow have come.
   *
   * @param parts how many {@link Part}s follow; nothing else comes between them
   */
  record Snapshot(
      String epoch, long seq, Instant at, int parts, @JsonUnwrapped DashboardState picture)
      implements PushMessage {}

  /** More clusters, regions and sights of the snapshot before it, whose number it has. */
  record Part(long seq, Instant at, @JsonUnwrapped Slice slice) implements PushMessage {}

  /**
   * One slice of a snapshot. Nothing in it stands in another.
   *
   * @param instances each with what it sees of some clusters
   */
  record Slice(
      List<ClusterStatus> clusters,
      List<Region> regions,
      @JsonProperty("observers") List<InstanceStatus> instances) {}

  /** The client knows everything up to this number; what it missed follows. */
  record Resumed(String epoch, long seq, Instant at) implements PushMessage {}

  record OfCluster(long seq, Instant at, ClusterStatus cluster) implements PushMessage {}

  record OfIncident(long seq, Instant at, Incident incident) implements PushMessage {}

  record OfEvent(long seq, Instant at, DomainEvent event) implements PushMessage {}

  record OfDegraded(long seq, Instant at, List<Degraded> degraded) implements PushMessage {}

  /** Who watches or leads has changed: all of them, without what they see. */
  record OfInstances(
      long seq, Instant at, @JsonProperty("observers") List<InstanceSummary> instances)
      implements PushMessage {}

  /** An instance's view of one cluster has changed. */
  record OfSight(long seq, Instant at, @JsonProperty("observer") String instance, Sees sees)
      implements PushMessage {}

  /**
   * Nothing but numbers of these nodes changed. It has no number of its own: the next one, or a
   * message about the cluster, says all of it again.
   *
   * @param gates the lease gates of those nodes' clusters, by cluster ID
   */
  record OfNumbers(
      long seq,
      Instant at,
      List<NodeNumbers> nodes,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, LeaseGateStatus> gates)
      implements PushMessage {}

  /** Nothing changed, and the connection is alive. */
  record Pulse(long seq, Instant at) implements PushMessage {}

  /** What changes of a {@link NodeStatus} with every probe; what is not known is left out. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record NodeNumbers(
      String id,
      @Nullable String position,
      @Nullable String replayed,
      @Nullable String sent,
      @Nullable String written,
      @Nullable String flushed,
      @Nullable Long lagBytes,
      @Nullable Double lagMs,
      @Nullable Double roundTripMs,
      @Nullable Instant lastAnswerAt,
      @Nullable LagStages lagStages,
      @Nullable LagStatus lagAnalysis,
      @Nullable Long walBytesPerSecond) {

    static NodeNumbers from(NodeStatus node) {
      return new NodeNumbers(
          node.id(),
          node.position(),
          node.replayed(),
          node.sent(),
          node.written(),
          node.flushed(),
          node.lagBytes(),
          node.lagMs(),
          node.roundTripMs(),
          node.lastAnswerAt(),
          node.lagStages(),
          node.lagAnalysis(),
          node.walBytesPerSecond());
    }
  }

  /** An {@link InstanceStatus} without what it sees. */
  record InstanceSummary(
      String name,
      boolean here,
      boolean leads,
      boolean lost,
      @Nullable Instant startedAt,
      long ageMs) {

    static InstanceSummary from(InstanceStatus instance) {
      return new InstanceSummary(
          instance.name(),
          instance.here(),
          instance.leads(),
          instance.lost(),
          instance.startedAt(),
          instance.ageMs());
    }

    /** What is worth a message: all but its age. */
    InstanceSummary withoutAge() {
      return new InstanceSummary(name, here, leads, lost, startedAt, 0);
    }
  }
}
