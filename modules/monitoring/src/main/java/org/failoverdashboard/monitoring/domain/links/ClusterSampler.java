package org.failoverdashboard.monitoring.domain.links;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Collects the samples of one cluster's probes and replication streams. Thread-safe. */
final class ClusterSampler {
  /** A refused or reset connection shows that the network works. */
  static final Set<FailureKind> NETWORK_FAILURES =
      EnumSet.of(FailureKind.TIMED_OUT, FailureKind.UNROUTABLE);

  /**
   * A probed node, or both ends of a stream.
   *
   * @param key contains the addresses, because a node that has moved has another normal
   */
  record PathSamples(String key, List<FaultLocation> nodes, LatencyWindow.Snapshot samples) {}

  private record Direction(NodeId primary, NodeId standby) {}

  /** A stream keeps its window, and so its normal, when a switchover reverses it. */
  private final Map<Set<NodeId>, LatencyWindow> windows = new HashMap<>();

  private final Map<NodeId, StreamSampler> streams = new HashMap<>();
  private final Map<NodeId, Long> sampledNanos = new HashMap<>();
  private final Map<Direction, ThroughputSampler> throughputs = new HashMap<>();
  private Cluster cluster;

  ClusterSampler(Cluster cluster) {
    this.cluster = cluster;
  }

  synchronized void observe(ClusterObservations observations) {
    update(observations.cluster());
    for (NodeObservations node : observations.nodes()) {
      Observation latest = node.latest();
      if (latest == null
          || node.node().maintenance()
          || Objects.equals(sampledNanos.put(latest.node(), latest.atNanos()), latest.atNanos())) {
        continue;
      }
      LatencyWindow window = window(Set.of(latest.node()));
      if (latest.result() instanceof ProbeResult.Answered(ServerState state)) {
        window.add(
            LatencyWindow.millis(state.roundTrip()),
            InstancePauses.Span.startingAt(latest.atNanos(), state.roundTrip()));
        if (latest.node().equals(cluster.primary())) {
          observeStreams(observations, latest, state);
        }
      } else if (node.failure().filter(it -> NETWORK_FAILURES.contains(it.kind())).isPresent()) {
        window.addFailure(
            InstancePauses.Span.startingAt(
                latest.atNanos(), cluster.policy().silenceLimit().dividedBy(2)));
      }
    }
  }

  private void update(Cluster current) {
    if (current.equals(cluster)) {
      return;
    }
    throughputs
        .keySet()
        .removeIf(it -> {
          Set<NodeId> ends = Set.of(it.primary(), it.standby());
          return nodes(current, ends).count() == 2
              && !locations(cluster, ends).equals(locations(current, ends));
        });
    windows.keySet().removeIf(nodes -> !key(cluster, nodes).equals(key(current, nodes)));
    sampledNanos.keySet().removeIf(node -> current.node(node).isEmpty());
    streams.clear();
    cluster = current;
  }

  private void observeStreams(
      ClusterObservations observations, Observation probe, ServerState primary) {
    for (NodeObservations standby : observations.others()) {
      List<ServerState.Sender> senders = observations.sendersTo(standby);
      // Standbys that share an application name cannot be distinguished.
      if (senders.size() <= 1 && !standby.node().maintenance()) {
        boolean streaming = !senders.isEmpty() && senders.getFirst().state().equals("streaming");
        streams
            .computeIfAbsent(
                standby.node().id(), id -> new StreamSampler(window(Set.of(probe.node(), id))))
            .observe(streaming ? senders.getFirst() : null, primary.position(), probe.atNanos());
        if (streaming) {
          throughputs
              .computeIfAbsent(
                  new Direction(probe.node(), standby.node().id()),
                  it ->
                      new ThroughputSampler(
                          FaultLocation.node(cluster, cluster.node(it.primary()).orElseThrow()),
                          FaultLocation.node(cluster, standby.node())))
              .observe(senders.getFirst(), primary.position(), probe.atNanos());
        }
      }
    }
  }

  private LatencyWindow window(Set<NodeId> nodes) {
    return windows.computeIfAbsent(nodes, _ -> new LatencyWindow());
  }

  /** Takes the baselines of its paths out of {@code stored}. */
  synchronized List<PathSamples> closeInterval(
      Map<String, Baseline> stored, InstancePauses pauses, boolean starved) {
    List<PathSamples> paths = new ArrayList<>();
    windows.forEach((nodes, window) -> {
      String key = key(cluster, nodes);
      Optional.ofNullable(stored.remove(key)).ifPresent(window::restore);
      paths.add(
          new PathSamples(key, locations(cluster, nodes), window.closeInterval(pauses, starved)));
    });
    return paths;
  }

  synchronized List<StreamThroughput> closeThroughputInterval(Map<NodeId, LagCause> lagCauses) {
    throughputs.values().removeIf(ThroughputSampler::hasExpired);
    List<StreamThroughput> results = new ArrayList<>();
    throughputs.forEach((direction, sampler) ->
        results.add(
            sampler.closeInterval(lagCauses.getOrDefault(direction.standby(), LagCause.UNKNOWN))));
    return results;
  }

  private static List<FaultLocation> locations(Cluster cluster, Set<NodeId> ids) {
    return nodes(cluster, ids).map(it -> FaultLocation.node(cluster, it)).toList();
  }

  private static String key(Cluster cluster, Set<NodeId> ids) {
    return nodes(cluster, ids)
        .map(it -> it.region() + " " + it.address())
        .sorted()
        .collect(Collectors.joining(" "));
  }

  private static Stream<Node> nodes(Cluster cluster, Set<NodeId> ids) {
    return cluster.nodes().stream().filter(node -> ids.contains(node.id()));
  }
}
