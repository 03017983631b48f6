package org.failoverdashboard.bench.regions;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.bench.servers.DirectNodes;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.domain.ClusterMonitor;
import org.failoverdashboard.monitoring.domain.ExitEvidence;
import org.failoverdashboard.monitoring.domain.KeepaliveRequester;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.NodeMonitor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production monitors on {@link DirectNodes}, and serves their clusters as the inventory.
 */
final class DirectMonitoring implements MonitoringService, KeepaliveRequester.Standbys {
  private static final String RECEIVER_TIMEOUT = "wal_receiver_timeout";

  private final Map<ClusterId, ClusterMonitor> monitors = new ConcurrentHashMap<>();
  private final KeepaliveRequester keepalives;
  private final DirectNodes nodes;
  private final String name;
  private final Time time;

  DirectMonitoring(String name, DirectNodes nodes, Time time) {
    this.name = name;
    this.nodes = nodes;
    this.time = time;
    keepalives = new KeepaliveRequester(this, time);
  }

  void monitor(Cluster cluster, ClusterMonitor.MonitoringListener listener) {
    ClusterMonitor monitor = new ClusterMonitor(cluster, listener, keepalives::observed, time);
    monitors.put(cluster.id(), monitor);
    for (Node node : cluster.nodes()) {
      start(
          "probe",
          new NodeMonitor(
                  () -> nodes.open(node),
                  cluster.policy(),
                  new ExitEvidence(),
                  monitor.sink(node.id(), name, _ -> {}),
                  time)
              ::run);
    }
  }

  ClusterMonitor monitorOf(ClusterId cluster) {
    return Objects.requireNonNull(monitors.get(cluster));
  }

  Inventory inventory() {
    return new FixedInventory() {
      @Override
      public List<Cluster> clusters() {
        return monitors.values().stream().map(it -> it.observations().cluster()).toList();
      }

      @Override
      public Optional<Cluster> cluster(ClusterId id) {
        return Optional.of(monitorOf(id).observations().cluster());
      }

      @Override
      public void published(ClusterId id, long term, NodeId primary) {
        cluster(id)
            .filter(it -> it.term() <= term)
            .ifPresent(it -> monitorOf(id).changed(it.withTerm(term, primary)));
      }
    };
  }

  @Override
  public List<ClusterObserved> all() {
    return monitors.values().stream().map(ClusterMonitor::recent).toList();
  }

  @Override
  public Optional<ClusterObserved> cluster(ClusterId id) {
    return Optional.ofNullable(monitors.get(id)).map(ClusterMonitor::current);
  }

  @Override
  public Diagnosis diagnosisOf(ClusterObservations observations) {
    return Diagnosis.of(observations, time.nanoTime());
  }

  @Override
  public void probeNow(ClusterId cluster, Collection<Node> targets, Duration timeout)
      throws InterruptedException {
    CountDownLatch pending = new CountDownLatch(targets.size());
    for (Node node : targets) {
      start("probe", () -> probe(cluster, node).ifPresent(_ -> pending.countDown()));
    }
    var _ = pending.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void recordStreaming(ClusterId cluster, NodeId standby, HostPort from) {
    monitorOf(cluster).recordStreaming(standby, from);
  }

  @Override
  public String instanceName() {
    return name;
  }

  @Override
  public @Nullable String timeout(Node standby) throws NodeException, InterruptedException {
    return nodes.setting(standby, RECEIVER_TIMEOUT).orElse(null);
  }

  @Override
  public void timeout(Node standby, @Nullable String setting)
      throws NodeException, InterruptedException {
    nodes.set(standby, RECEIVER_TIMEOUT, setting);
  }

  @Override
  public void reload(Node standby) throws NodeException, InterruptedException {
    nodes.reload(standby);
  }

  @Override
  public Optional<ServerState> probe(ClusterId cluster, Node node) throws InterruptedException {
    long start = time.nanoTime();
    try {
      ServerState state = nodes.probe(node);
      monitorOf(cluster)
          .sink(node.id(), name, _ -> {})
          .observed(new ProbeResult.Answered(state), start);
      return Optional.of(state);
    } catch (NodeException _) {
      return Optional.empty();
    }
  }

  @Override
  public void start(String thread, KeepaliveRequester.Task task) {
    Thread.ofVirtual()
        .name(thread)
        .start(() -> {
          try {
            task.run();
          } catch (NodeException | InterruptedException failure) {
            throw new IllegalStateException(failure);
          }
        });
  }
}
