package org.failoverdashboard.monitoring.domain.links;

import java.time.Duration;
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
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Collects the samples of one cluster's probes, replication streams and test writes. Thread-safe.
 */
final class ClusterSampler {
  /** A refused or reset connection shows that the network works. */
  private static final Set<FailureKind> NETWORK_FAILURES =
      EnumSet.of(FailureKind.TIMED_OUT, FailureKind.UNROUTABLE);

  /**
   * A probed node, or both ends of a stream.
   *
   * @param key contains the addresses, because a node that has moved has another normal
   */
  record PathSamples(String key, List<FaultLocation> nodes, LatencyWindow.Snapshot samples) {}

  /** A stream keeps its window, and so its normal, when a switchover reverses it. */
  private final Map<Set<NodeId>, LatencyWindow> windows = new HashMap<>();

  private final Map<NodeId, StreamSampler> streams = new HashMap<>();
  private final Map<NodeId, Long> sampledNanos = new HashMap<>();
  private LatencyWindow commits = new LatencyWindow();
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
        window.add(LatencyWindow.millis(state.roundTrip()));
        if (latest.node().equals(cluster.primary())) {
          observeStreams(observations, latest, state);
        }
      } else if (node.failure().filter(it -> NETWORK_FAILURES.contains(it.kind())).isPresent()) {
        window.addFailure();
      }
    }
  }

  private void update(Cluster current) {
    if (current.equals(cluster)) {
      return;
    }
    if (!Objects.equals(current.primary(), cluster.primary())) {
      commits = new LatencyWindow();
    }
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
      }
    }
  }

  private LatencyWindow window(Set<NodeId> nodes) {
    return windows.computeIfAbsent(nodes, _ -> new LatencyWindow());
  }

  /** Takes the baselines of its paths out of {@code stored}. */
  synchronized List<PathSamples> closeInterval(Map<String, Baseline> stored) {
    List<PathSamples> paths = new ArrayList<>();
    windows.forEach((nodes, window) -> {
      String key = key(cluster, nodes);
      Optional.ofNullable(stored.remove(key)).ifPresent(window::restore);
      paths.add(
          new PathSamples(
              key,
              nodes(cluster, nodes).map(it -> FaultLocation.node(cluster, it)).toList(),
              window.closeInterval()));
    });
    return paths;
  }

  synchronized Optional<CommitLatency> sampleCommits(
      ClusterObservations observations, long nowNanos) {
    Optional<Duration> latest = Diagnosis.commitTime(observations, nowNanos);
    latest.map(LatencyWindow::millis).ifPresent(commits::add);
    LatencyWindow.Snapshot samples = commits.closeInterval();
    return Optional.ofNullable(samples.baseline())
        .filter(_ -> !samples.latencies().isEmpty())
        .map(
            normal -> new CommitLatency(LatencyWindow.percentile(samples.latencies(), 75), normal));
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
