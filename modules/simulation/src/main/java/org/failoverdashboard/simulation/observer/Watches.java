package org.failoverdashboard.simulation.observer;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.TimelineHistory;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.domain.ClusterWatch;
import org.failoverdashboard.monitoring.domain.ClusterWatch.Announcer;
import org.failoverdashboard.monitoring.domain.Diagnoser;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.TimelineReader;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.network.HostPort;
import org.failoverdashboard.simulation.kernel.Process;
import org.failoverdashboard.simulation.kernel.Promise;
import org.failoverdashboard.simulation.postgres.Server;

/** Holds the cluster monitors of one simulated instance. */
final class Watches implements ClusterWatches, Announcer {
  private static final Duration ANSWER = Duration.ofSeconds(1);

  private final Process process;
  private final Connections connections;
  private final Consumer<ClusterObserved> listener;
  private final Sabotage sabotage;
  private final TimelineReader histories;
  private final Map<ClusterId, ClusterWatch> watches = new LinkedHashMap<>();

  /**
   * @param listener is told of everything new
   */
  Watches(
      Process process,
      Connections connections,
      Sabotage sabotage,
      Consumer<ClusterObserved> listener) {
    this.process = process;
    this.connections = connections;
    this.listener = listener;
    this.sabotage = sabotage;
    this.histories =
        new TimelineReader(
            this::history, (name, work) -> process.start(name, work::run), process.time());
  }

  private TimelineHistory history(Node node, int timeline)
      throws NodeException, InterruptedException {
    String written =
        connections.with(node, ANSWER, session -> session.call(ANSWER, Server::history));
    return TimelineHistory.parse(timeline, sabotage.of(written));
  }

  void changed(Cluster cluster) {
    watches
        .computeIfAbsent(cluster.id(), id -> new ClusterWatch(cluster, this, process.time()))
        .changed(cluster);
  }

  void record(ClusterId cluster, Node node, ProbeResult result, long atNanos) {
    ClusterWatch watch = watches.get(cluster);
    if (watch == null) {
      return;
    }
    watch.observed(
        new Observation(node.id(), process.name(), process.time().now(), atNanos, result));
    if (result instanceof ProbeResult.Answered answered) {
      histories.seenOn(
          node, answered.state().timeline(), (read, history) -> watch.told(read.id(), history));
    }
  }

  void checked(ClusterId cluster, Node node, WriteCheck check) {
    watch(cluster).ifPresent(watch -> watch.checked(node.id(), check));
  }

  @Override
  public void streams(ClusterId cluster, NodeId standby, HostPort from) {
    watch(cluster).ifPresent(watch -> watch.streams(standby, from));
  }

  @Override
  public void replaced(ClusterId cluster, Set<NodeId> nodes) {
    watch(cluster).ifPresent(watch -> watch.replaced(nodes));
  }

  /** Silence grows by itself. */
  void reconsider() {
    watches.values().forEach(ClusterWatch::reconsider);
  }

  Optional<ClusterWatch> watch(ClusterId cluster) {
    return Optional.ofNullable(watches.get(cluster));
  }

  @Override
  public void observed(ClusterObserved observed) {
    listener.accept(sabotaged(observed));
  }

  @Override
  public void changed(ClusterView before, ClusterViewChanged after) {}

  private ClusterObserved sabotaged(ClusterObserved observed) {
    return new ClusterObserved(observed.observations(), sabotage.of(observed.diagnosis()));
  }

  ClusterObservations observations(ClusterId cluster) {
    return watch(cluster).orElseThrow().observations();
  }

  @Override
  public List<ClusterObserved> all() {
    return watches.values().stream().map(ClusterWatch::current).map(this::sabotaged).toList();
  }

  @Override
  public Optional<ClusterObserved> cluster(ClusterId id) {
    return watch(id).map(ClusterWatch::current).map(this::sabotaged);
  }

  @Override
  public Diagnosis diagnosisOf(ClusterObservations observations) {
    return sabotage.of(Diagnoser.diagnose(observations, process.time().nanoTime()));
  }

  @Override
  public void look(ClusterId cluster, Collection<Node> nodes, Duration timeout)
      throws InterruptedException {
    Promise<Boolean> all = new Promise<>(process);
    int[] missing = {nodes.size()};
    if (nodes.isEmpty()) {
      return;
    }
    for (Node node : nodes) {
      process.start(
          "look-" + node.name(),
          () -> {
            lookAt(cluster, node, timeout);
            if (--missing[0] == 0) {
              all.complete(true);
            }
          });
    }
    if (all.await(timeout).isEmpty()) {
      reconsider();
    }
  }

  /** Only an answer is recorded: whether a node is down is for its own watch to say. */
  Optional<ServerState> lookAt(ClusterId cluster, Node node, Duration timeout)
      throws InterruptedException {
    long sent = process.time().nanoTime();
    try {
      ServerState state = connections.with(node, timeout, session -> session.look(timeout));
      record(cluster, node, new ProbeResult.Answered(state), sent);
      return Optional.of(state);
    } catch (NodeException noAnswer) {
      reconsider();
      return Optional.empty();
    }
  }

  @Override
  public String observer() {
    return process.name();
  }
}
