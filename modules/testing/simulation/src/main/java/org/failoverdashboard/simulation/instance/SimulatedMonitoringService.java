package org.failoverdashboard.simulation.instance;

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

/** Holds the cluster monitors of one simulated instance. */
final class SimulatedMonitoringService implements MonitoringService, MonitoringListener {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);

  private final SimulatedProcess process;
  private final Connections connections;
  private final Consumer<ClusterObserved> observationListener;
  private final DisabledSafeguard disabledSafeguard;
  private final TimelineReader timelineReader;
  private final Map<ClusterId, ClusterMonitor> monitors = new LinkedHashMap<>();

  /**
   * @param observationListener receives each new observation
   */
  SimulatedMonitoringService(
      SimulatedProcess process,
      Connections connections,
      DisabledSafeguard disabledSafeguard,
      Consumer<ClusterObserved> observationListener) {
    this.process = process;
    this.connections = connections;
    this.observationListener = observationListener;
    this.disabledSafeguard = disabledSafeguard;
    this.timelineReader =
        new TimelineReader(
            this::readHistory, (name, task) -> process.start(name, task::run), process.time());
  }

  private TimelineHistory readHistory(Node node, int timeline)
      throws NodeException, InterruptedException {
    String historyText =
        connections.withSession(
            node,
            QUERY_TIMEOUT,
            session -> session.call(QUERY_TIMEOUT, server -> server.history(timeline)));
    return TimelineHistory.parse(timeline, disabledSafeguard.applyTo(historyText));
  }

  void onClusterChanged(Cluster cluster) {
    monitors
        .computeIfAbsent(cluster.id(), id -> new ClusterMonitor(cluster, this, process.time()))
        .changed(cluster);
  }

  void record(ClusterId cluster, Node node, ProbeResult result, long atNanos) {
    ClusterMonitor monitor = monitors.get(cluster);
    if (monitor == null) {
      return;
    }
    monitor.observed(
        new Observation(node.id(), process.name(), process.time().now(), atNanos, result));
    if (result instanceof ProbeResult.Answered answered) {
      monitor.observations().node(node.id()).ifPresent(timelineReader::invalidateIfLost);
      timelineReader.seenOn(
          node,
          answered.state().timeline(),
          (sourceNode, history) -> monitor.recordHistory(sourceNode.id(), history));
    }
  }

  void reportWriteCheck(ClusterId cluster, Node node, WriteCheck check) {
    findMonitor(cluster).ifPresent(monitor -> monitor.recordWriteCheck(node.id(), check));
  }

  @Override
  public void recordStreaming(ClusterId cluster, NodeId standby, HostPort from) {
    findMonitor(cluster).ifPresent(monitor -> monitor.recordStreaming(standby, from));
  }

  @Override
  public void setFormerPrimaries(ClusterId cluster, Set<NodeId> nodes) {
    findMonitor(cluster).ifPresent(monitor -> monitor.setFormerPrimaries(nodes));
  }

  /** Silence grows by itself. */
  void reevaluate() {
    monitors.values().forEach(ClusterMonitor::reevaluate);
  }

  Optional<ClusterMonitor> findMonitor(ClusterId cluster) {
    return Optional.ofNullable(monitors.get(cluster));
  }

  @Override
  public void observed(ClusterObserved observed) {
    observationListener.accept(applyDisabledSafeguard(observed));
  }

  @Override
  public void changed(ClusterView before, ClusterViewChanged after) {}

  private ClusterObserved applyDisabledSafeguard(ClusterObserved observed) {
    return new ClusterObserved(
        disabledSafeguard.applyTo(observed.observations()),
        disabledSafeguard.applyTo(observed.diagnosis()));
  }

  ClusterObservations observations(ClusterId cluster) {
    return findMonitor(cluster).orElseThrow().observations();
  }

  @Override
  public List<ClusterObserved> all() {
    return monitors.values().stream()
        .map(ClusterMonitor::recent)
        .map(this::applyDisabledSafeguard)
        .toList();
  }

  @Override
  public Optional<ClusterObserved> cluster(ClusterId id) {
    return findMonitor(id).map(ClusterMonitor::current).map(this::applyDisabledSafeguard);
  }

  @Override
  public Diagnosis diagnosisOf(ClusterObservations observations) {
    return disabledSafeguard.applyTo(
        ClusterDiagnoser.diagnose(observations, process.time().nanoTime()));
  }

  @Override
  public void probeNow(ClusterId cluster, Collection<Node> nodes, Duration timeout)
      throws InterruptedException {
    Promise<Boolean> allProbed = new Promise<>(process);
    int[] remainingProbes = {nodes.size()};
    if (nodes.isEmpty()) {
      return;
    }
    for (Node node : nodes) {
      process.start(
          "look-" + node.name(),
          () -> {
            probe(cluster, node, timeout);
            if (--remainingProbes[0] == 0) {
              allProbed.complete(true);
            }
          });
    }
    if (allProbed.await(timeout).isEmpty()) {
      findMonitor(cluster).ifPresent(ClusterMonitor::reevaluate);
    }
  }

  /** Only an answer is recorded: whether a node is down is for its own watch to say. */
  Optional<ServerState> probe(ClusterId cluster, Node node, Duration timeout)
      throws InterruptedException {
    long sentNanos = process.time().nanoTime();
    try {
      ServerState state = connections.withSession(node, timeout, session -> session.probe(timeout));
      record(cluster, node, new ProbeResult.Answered(state), sentNanos);
      return Optional.of(state);
    } catch (NodeException failure) {
      findMonitor(cluster).ifPresent(ClusterMonitor::reevaluate);
      return Optional.empty();
    }
  }

  @Override
  public String instanceName() {
    return process.name();
  }
}
