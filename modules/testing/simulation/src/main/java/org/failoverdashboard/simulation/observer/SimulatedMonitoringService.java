package org.failoverdashboard.simulation.observer;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.TimelineHistory;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.domain.ClusterDiagnoser;
import org.failoverdashboard.monitoring.domain.ClusterMonitor;
import org.failoverdashboard.monitoring.domain.ClusterMonitor.MonitoringListener;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.TimelineReader;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.simulation.kernel.Promise;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;
import org.failoverdashboard.simulation.postgres.SimulatedServer;

/** Holds the cluster monitors of one simulated instance. */
final class SimulatedMonitoringService implements MonitoringService, MonitoringListener {
  private static final Duration ANSWER = Duration.ofSeconds(1);

  private final SimulatedProcess process;
  private final Connections connections;
  private final Consumer<ClusterObserved> listener;
  private final DisabledSafeguard disabledSafeguard;
  private final TimelineReader histories;
  private final Map<ClusterId, ClusterMonitor> monitors = new LinkedHashMap<>();

  /**
   * @param listener is told of everything new
   */
  SimulatedMonitoringService(
      SimulatedProcess process,
      Connections connections,
      DisabledSafeguard disabledSafeguard,
      Consumer<ClusterObserved> listener) {
    this.process = process;
    this.connections = connections;
    this.listener = listener;
    this.disabledSafeguard = disabledSafeguard;
    this.histories =
        new TimelineReader(
            this::history, (name, work) -> process.start(name, work::run), process.time());
  }

  private TimelineHistory history(Node node, int timeline)
      throws NodeException, InterruptedException {
    String written =
        connections.with(node, ANSWER, session -> session.call(ANSWER, SimulatedServer::history));
    return TimelineHistory.parse(timeline, disabledSafeguard.of(written));
  }

  void changed(Cluster cluster) {
    monitors
        .computeIfAbsent(cluster.id(), id -> new ClusterMonitor(cluster, this, process.time()))
        .changed(cluster);
  }

  void record(ClusterId cluster, Node node, ProbeResult result, long atNanos) {
    ClusterMonitor watch = monitors.get(cluster);
    if (watch == null) {
      return;
    }
    watch.observed(
        new Observation(node.id(), process.name(), process.time().now(), atNanos, result));
    if (result instanceof ProbeResult.Answered answered) {
      watch.observations().node(node.id()).ifPresent(histories::invalidateIfLost);
      histories.seenOn(
          node,
          answered.state().timeline(),
          (read, history) -> watch.recordHistory(read.id(), history));
    }
  }

  void checked(ClusterId cluster, Node node, WriteCheck check) {
    watch(cluster).ifPresent(watch -> watch.recordWriteCheck(node.id(), check));
  }

  @Override
  public void recordStreaming(ClusterId cluster, NodeId standby, HostPort from) {
    watch(cluster).ifPresent(watch -> watch.recordStreaming(standby, from));
  }

  @Override
  public void setFormerPrimaries(ClusterId cluster, Set<NodeId> nodes) {
    watch(cluster).ifPresent(watch -> watch.setFormerPrimaries(nodes));
  }

  /** Silence grows by itself. */
  void reconsider() {
    monitors.values().forEach(ClusterMonitor::reevaluate);
  }

  Optional<ClusterMonitor> watch(ClusterId cluster) {
    return Optional.ofNullable(monitors.get(cluster));
  }

  @Override
  public void observed(ClusterObserved observed) {
    listener.accept(sabotaged(observed));
  }

  @Override
  public void changed(ClusterView before, ClusterViewChanged after) {}

  private ClusterObserved sabotaged(ClusterObserved observed) {
    return new ClusterObserved(observed.observations(), disabledSafeguard.of(observed.diagnosis()));
  }

  ClusterObservations observations(ClusterId cluster) {
    return watch(cluster).orElseThrow().observations();
  }

  @Override
  public List<ClusterObserved> all() {
    return monitors.values().stream().map(ClusterMonitor::current).map(this::sabotaged).toList();
  }

  @Override
  public Optional<ClusterObserved> cluster(ClusterId id) {
    return watch(id).map(ClusterMonitor::current).map(this::sabotaged);
  }

  @Override
  public Diagnosis diagnosisOf(ClusterObservations observations) {
    return disabledSafeguard.of(ClusterDiagnoser.diagnose(observations, process.time().nanoTime()));
  }

  @Override
  public void probeNow(ClusterId cluster, Collection<Node> nodes, Duration timeout)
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
      ServerState state = connections.with(node, timeout, session -> session.probe(timeout));
      record(cluster, node, new ProbeResult.Answered(state), sent);
      return Optional.of(state);
    } catch (NodeException noAnswer) {
      reconsider();
      return Optional.empty();
    }
  }

  @Override
  public String instanceName() {
    return process.name();
  }
}
