package org.failoverdashboard.history.domain.charts;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Takes a sample of every monitored node. Not thread-safe. */
public final class NodeSampler {
  private record Mark(int timeline, Lsn position, long nanos) {}

  private Map<NodeId, Mark> walMarks = Map.of();

  /**
   * @param commitLatencies how long small writes take a cluster's primary to commit; empty when
   *     unknown
   * @param now by the wall clock
   * @param nanos the same moment by the monotonic clock: rates must not jump with the wall clock
   */
  public List<NodeSample> take(
      List<ClusterView> clusters,
      Function<ClusterId, Optional<Duration>> commitLatencies,
      Instant now,
      long nanos) {
    List<NodeSample> samples = new ArrayList<>();
    Map<NodeId, Mark> nextMarks = new HashMap<>();
    for (ClusterView cluster : clusters) {
      for (NodeView node : cluster.nodes()) {
        if (wasObserved(node)) {
          boolean primary = node.id().equals(cluster.primary());
          Duration commitLatency =
              primary ? commitLatencies.apply(cluster.id()).orElse(null) : null;
          samples.add(sampleNode(node, commitLatency, now, nanos));
        }
        if (node.position() != null && node.timeline() != null) {
          nextMarks.put(node.id(), new Mark(node.timeline(), node.position(), nanos));
        }
      }
    }
    walMarks = nextMarks;
    return samples;
  }

  private NodeSample sampleNode(
      NodeView node, @Nullable Duration commitLatency, Instant now, long nanos) {
    boolean available = isAvailable(node);
    return new NodeSample(
        node.id(),
        now,
        available,
        available ? node.lagBytes() : null,
        available ? toMillis(node.lagTime()) : null,
        available ? toMillis(node.roundTrip()) : null,
        walRate(node, nanos),
        available ? toMillis(commitLatency) : null,
        available ? node.lagStages() : null);
  }

  private static boolean wasObserved(NodeView node) {
    return switch (node.state()) {
      case UNKNOWN -> false;
      case PRIMARY,
          STREAMING,
          LAGGING,
          DISCONNECTED,
          STRAY,
          FENCED,
          STARTING,
          REJECTING,
          UNREACHABLE,
          DOWN,
          STALE,
          MAINTENANCE ->
          true;
    };
  }

  private static boolean isAvailable(NodeView node) {
    return switch (node.state()) {
      case PRIMARY, STREAMING, LAGGING, DISCONNECTED, STRAY, FENCED -> true;
      case MAINTENANCE -> node.roundTrip() != null;
      case STARTING, REJECTING, UNREACHABLE, DOWN, STALE, UNKNOWN -> false;
    };
  }

  /** On another timeline, or behind where it was, there is no rate. */
  private @Nullable Double walRate(NodeView node, long nanos) {
    Mark previousMark = walMarks.get(node.id());
    Lsn position = node.position();
    if (previousMark == null
        || position == null
        || node.timeline() == null
        || previousMark.timeline() != node.timeline()
        || position.compareTo(previousMark.position()) < 0
        || nanos <= previousMark.nanos()) {
      return null;
    }
    return position.bytesAheadOf(previousMark.position()) * 1e9 / (nanos - previousMark.nanos());
  }

  private static @Nullable Double toMillis(@Nullable Duration duration) {
    return duration == null ? null : duration.toNanos() / 1e6;
  }
}
