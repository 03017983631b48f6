package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.failoverdashboard.common.time.RoundRobinBatcher;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.monitoring.domain.ClusterMonitor.MonitoringListener;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;

/**
 * A monitored cluster of three real servers that records every diagnosis. Like the supervisor, it
 * probes the standbys immediately when the primary is suspected.
 */
final class MonitoredLab implements AutoCloseable {
  private record Said(Diagnosis diagnosis, long atNanos) {}

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  final Time time = new SystemTime();
  final LabCluster lab;
  final LabInventory inventory;
  volatile MonitorRegistry monitorRegistry;
  private final List<Said> said = new CopyOnWriteArrayList<>();
  private final Semaphore probePermit = new Semaphore(1);
  private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();

  MonitoredLab(Path directory, boolean synchronous) {
    this(directory, synchronous, Duration.ZERO, Policy.FASTEST.writeStallLimit());
  }

  /**
   * @param writeProbeInterval how often a small write is tried on the primary; zero for never
   */
  MonitoredLab(
      Path directory, boolean synchronous, Duration writeProbeInterval, Duration stallLimit) {
    this(
        synchronous
            ? LabSpec.synchronous("orders", directory, "eu", "us", "ap")
            : LabSpec.asynchronous("orders", directory, "eu", "us", "ap"),
        writeProbeInterval,
        stallLimit);
  }

  /** Creates a lab without test writes. */
  MonitoredLab(LabSpec spec) {
    this(spec, Duration.ZERO, Policy.FASTEST.writeStallLimit());
  }

  private MonitoredLab(LabSpec spec, Duration writeProbeInterval, Duration stallLimit) {
    lab = LabCluster.start(spec, time);
    inventory = new LabInventory(lab, policy(writeProbeInterval, stallLimit));
    startInstance();
    var _ =
        timers.scheduleAtFixedRate(
            () -> monitorRegistry.reevaluate(), 250, 250, TimeUnit.MILLISECONDS);
  }

  /** Continues with an instance that has observed nothing yet. */
  void replaceInstance() {
    monitorRegistry.stopAll();
    startInstance();
  }

  private void startInstance() {
    NodeConnector connector = new NodeConnector(inventory);
    monitorRegistry =
        new MonitorRegistry(
            inventory,
            connector,
            new ControlConnections(connector),
            new Remembering(),
            Thread.ofVirtual().factory(),
            "test",
            time);
    monitorRegistry.reconcile();
    inventory.clusters().forEach(it -> monitorRegistry.setExternallyManaged(it.id(), false));
    monitorRegistry.warmConnections(new RoundRobinBatcher(1));
  }

  private static Policy policy(Duration writeProbeInterval, Duration stallLimit) {
    return Policy.FASTEST
        .with(PolicyField.WRITE_PROBE_INTERVAL_MS, writeProbeInterval)
        .with(PolicyField.WRITE_STALL_LIMIT_MS, stallLimit);
  }

  LabNode primary() {
    return lab.nodes().getFirst();
  }

  LabNode standby() {
    return lab.nodes().get(1);
  }

  ClusterView view() {
    return monitorRegistry.cluster("orders").orElseThrow();
  }

  NodeView view(LabNode node) {
    return view().nodes().stream()
        .filter(nodeView -> nodeView.name().equals(node.name()))
        .findFirst()
        .orElseThrow();
  }

  /** Clears the recorded diagnoses and returns the current time. */
  long resetAndMarkTime() {
    said.clear();
    return time.nanoTime();
  }

  /** Waits for a diagnosis and returns its delay from the given time. */
  Duration awaitDiagnosis(Kind kind, long sinceNanos) {
    await(view -> view.diagnosis().kind() == kind);
    return said.stream()
        .filter(entry -> entry.diagnosis().kind() == kind && entry.atNanos() - sinceNanos >= 0)
        .map(entry -> Duration.ofNanos(entry.atNanos() - sinceNanos))
        .findFirst()
        .orElse(Duration.ZERO);
  }

  void await(Predicate<ClusterView> condition) {
    long limit = time.nanoTime() + TIMEOUT.toNanos();
    while (!condition.test(view())) {
      assertThat(time.nanoTime()).as("in time; now %s", view()).isLessThan(limit);
      pause(POLL_INTERVAL);
    }
  }

  /** Keeps monitoring for the given time, to check that something does not happen. */
  void pause(Duration duration) {
    try {
      time.sleep(duration);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  List<Kind> diagnoses() {
    return said.stream().map(entry -> entry.diagnosis().kind()).distinct().toList();
  }

  void execute(LabNode node, String... commands) {
    SqlClient.on(node).execute(commands);
  }

  /** Closes all monitoring connections and starts again, as after a restart of the instance. */
  void restartMonitoring() {
    monitorRegistry.stopAll();
    monitorRegistry.reconcile();
  }

  /** Removes all faults and waits for a healthy diagnosis. */
  void heal() {
    lab.nodes().stream()
        .map(LabNode::server)
        .filter(server -> !server.isRunning())
        .forEach(PostgresServer::start);
    primary().server().resume();
    for (LabNode node : lab.nodes()) {
      node.clientProxy().heal();
      node.replicationProxy().heal();
      node.replicationProxy().latency(Duration.ZERO);
    }
    inventory.setCredentials(lab.dashboardRole());
    await(view -> view.diagnosis().kind() == Kind.HEALTHY);
  }

  @Override
  public void close() {
    timers.shutdownNow();
    monitorRegistry.stopAll();
    lab.close();
  }

  private final class Remembering implements MonitoringListener {
    @Override
    public void observed(ClusterObserved observed) {
      said.add(new Said(observed.diagnosis(), time.nanoTime()));
      if (observed.diagnosis().kind() == Kind.PRIMARY_SUSPECTED && probePermit.tryAcquire()) {
        Thread.ofVirtual().start(() -> probeStandbys(observed));
      }
    }

    private void probeStandbys(ClusterObserved observed) {
      List<Node> standbys =
          observed.observations().others().stream().map(NodeObservations::node).toList();
      try {
        monitorRegistry.probeNow(inventory.cluster().id(), standbys, Duration.ofMillis(250));
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      } finally {
        probePermit.release();
      }
    }

    @Override
    public void changed(ClusterView before, ClusterViewChanged after) {}
  }
}
