package org.failoverdashboard.monitoring.internal;

import static java.util.stream.Collectors.toSet;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.tasks.PeriodicTaskRunner;
import org.failoverdashboard.common.threads.LoopProgress;
import org.failoverdashboard.common.time.RoundRobinBatcher;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.InstanceLoad;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.RejoinFailure;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.monitoring.domain.ClusterDiagnoser;
import org.failoverdashboard.monitoring.domain.ClusterMonitor;
import org.failoverdashboard.monitoring.domain.ClusterMonitor.MonitoringListener;
import org.failoverdashboard.monitoring.domain.ConnectionProbe;
import org.failoverdashboard.monitoring.domain.ExitEvidence;
import org.failoverdashboard.monitoring.domain.KeepaliveRequester;
import org.failoverdashboard.monitoring.domain.NodeMonitor;
import org.failoverdashboard.monitoring.domain.ProbePacer;
import org.failoverdashboard.monitoring.domain.TimelineReader;
import org.failoverdashboard.monitoring.domain.WriteProbe;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/** Runs a monitor for each node in the inventory and provides their latest results. */
final class MonitorRegistry implements LiveClusterViews, MonitoringService {
  private static final Logger LOG = System.getLogger(MonitorRegistry.class.getName());

  private record NodeThread(
      Node node,
      NodeMonitor monitor,
      Thread thread,
      AtomicLong probes,
      ConnectionThread connections) {}

  private record ConnectionThread(ExitEvidence evidence, Thread thread) {}

  private record WriteThread(Policy policy, JdbcWriteProbeConnection writer, Thread thread) {}

  private final Inventory inventory;
  private final NodeConnector connector;
  private final ControlConnections control;
  private final NodeProbe probe;
  private final MonitoringListener monitoringListener;
  private final ThreadFactory threads;
  private final String instanceName;
  private final Time time;
  private final Map<ClusterId, ClusterMonitor> monitors = new ConcurrentHashMap<>();
  private final Map<ClusterId, NodeId> emergencyPrimaries = new ConcurrentHashMap<>();
  private final TimelineReader timelineReader;
  private final WaitEventSampler waitEvents;
  private final KeepaliveRequester keepaliveRequester;
  private final ProbePacer pacer;
  private final ConnectLimiter limiter = new ConnectLimiter();
  private final Map<NodeId, NodeThread> nodeThreads = new ConcurrentHashMap<>();
  private final Map<ClusterId, WriteThread> writeThreads = new ConcurrentHashMap<>();

  /** The last reported start time of each server. */
  private final Map<NodeId, Instant> serverStartTimes = new ConcurrentHashMap<>();

  MonitorRegistry(
      Inventory inventory,
      NodeConnector connector,
      ControlConnections control,
      MonitoringListener monitoringListener,
      ThreadFactory threads,
      String instanceName,
      Time time) {
    this.inventory = inventory;
    this.connector = connector;
    this.control = control;
    this.probe = new NodeProbe(time);
    this.monitoringListener = monitoringListener;
    this.threads = threads;
    this.instanceName = instanceName;
    this.time = time;
    this.pacer = new ProbePacer(time.nanoTime());
    this.keepaliveRequester =
        new KeepaliveRequester(
            new JdbcReceiverTimeouts(control, this::probeNode, this::startThread), time);
    this.waitEvents = new WaitEventSampler(connector, limiter, this::startThread, time);
    this.timelineReader =
        new TimelineReader(new TimelineHistoryFiles(control), this::startThread, time);
  }

  /** Starts, restarts and stops monitors to match the inventory. Idempotent. */
  synchronized void reconcile() {
    // Checked twice, because the copy may be loaded or replaced in between.
    boolean usingLocalInventory = inventory.isLocalCopy();
    List<Cluster> clusters = inventory.clusters();
    usingLocalInventory |= inventory.isLocalCopy();
    Set<ClusterId> clusterIds = clusters.stream().map(Cluster::id).collect(toSet());
    monitors.forEach((id, clusterMonitor) -> {
      if (!clusterIds.contains(id)) {
        clusterMonitor.close();
        monitors.remove(id);
      }
    });
    Set<NodeId> nodeIds = new HashSet<>();
    for (Cluster cluster : clusters) {
      ClusterMonitor clusterMonitor =
          monitors.computeIfAbsent(
              cluster.id(),
              id -> {
                // A keepalive request changes a setting, so it waits until the ownership is known.
                keepaliveRequester.setExternallyManaged(id, true);
                return new ClusterMonitor(
                    cluster, monitoringListener, keepaliveRequester::observed, time);
              });
      NodeId promoted = emergencyPrimaries.get(cluster.id());
      clusterMonitor.changed(
          promoted == null ? cluster : cluster.withTerm(cluster.term(), promoted));
      clusterMonitor.setLocalCopy(usingLocalInventory && promoted == null);
      for (Node node : cluster.nodes()) {
        nodeIds.add(node.id());
        ensureMonitored(clusterMonitor, cluster, node);
      }
      ensureWriteProbe(clusterMonitor, cluster);
    }
    for (ClusterId clusterId : List.copyOf(writeThreads.keySet())) {
      if (!monitors.containsKey(clusterId)) {
        stopWriteProbe(clusterId);
      }
    }
    for (NodeId nodeId : List.copyOf(nodeThreads.keySet())) {
      if (!nodeIds.contains(nodeId)) {
        stopNodeMonitor(nodeId);
        control.forget(nodeId);
        serverStartTimes.remove(nodeId);
      }
    }
  }

  /**
   * Re-evaluates every cluster without a new observation, because timeouts expire between probes.
   */
  void reevaluate() {
    monitors.values().forEach(ClusterMonitor::reevaluate);
  }

  /** Exercises the next batch of control connections, so that a failover needs no login. */
  void warmConnections(RoundRobinBatcher roundRobinBatcher) {
    for (Node node : roundRobinBatcher.next(failoverNodes(), Node::id)) {
      startThread("warm-" + node.name(), () -> warmConnections(node));
    }
  }

  /** Skips single-node clusters, which cannot fail over. */
  private List<Node> failoverNodes() {
    return monitors.values().stream()
        .map(clusterMonitor -> clusterMonitor.observations().cluster().nodes())
        .filter(nodes -> nodes.size() > 1)
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Reconnects to a restarted standby immediately, because a failover may need it. The first use
   * detects the broken control connection, and the second opens a new one.
   */
  private void warmIfRestarted(Node node, ServerState state) {
    Instant before = serverStartTimes.put(node.id(), state.startedAt());
    if (before != null && !before.equals(state.startedAt()) && state.inRecovery()) {
      startThread(
          "warm-" + node.name(),
          () -> {
            for (int attempt = 0; attempt < 2 && nodeThreads.containsKey(node.id()); attempt++) {
              warmConnections(node);
            }
          });
    }
  }

  /** Skips the node until the next round if no connection permit is free. */
  private void warmConnections(Node node) {
    if (limiter.tryAcquire()) {
      try {
        control.warmUp(node, Duration.ofSeconds(1), new Exercise(probe));
      } finally {
        limiter.release();
      }
    }
  }

  /** Returns a live view. */
  Collection<ClusterMonitor> clusterMonitors() {
    return monitors.values();
  }

  InstanceLoad load() {
    return pacer;
  }

  void adjustPace() {
    boolean wasOverloaded = pacer.isOverloaded();
    pacer.adjust(time.nanoTime());
    if (pacer.isOverloaded() && !wasOverloaded) {
      LOG.log(Level.WARNING, InstanceLoad.OVERLOAD_NOTICE);
    } else if (wasOverloaded && !pacer.isOverloaded()) {
      LOG.log(Level.INFO, "This instance is no longer overloaded");
    }
  }

  List<LoopProgress> progress() {
    return nodeThreads.values().stream()
        .map(node -> new LoopProgress(node.thread(), node.probes().get()))
        .toList();
  }

  synchronized void stopAll() {
    List.copyOf(writeThreads.keySet()).forEach(this::stopWriteProbe);
    for (NodeId node : List.copyOf(nodeThreads.keySet())) {
      stopNodeMonitor(node);
      control.forget(node);
    }
  }

  private void ensureMonitored(ClusterMonitor clusterMonitor, Cluster cluster, Node node) {
    NodeThread existingThread = nodeThreads.get(node.id());
    if (existingThread != null
        && existingThread.node().equals(node)
        && existingThread.monitor().hasTimingOf(cluster.policy())) {
      return;
    }
    JdbcProbeSessions sessions = new JdbcProbeSessions(node, connector, limiter, probe);
    ConnectionThread connections;
    if (existingThread != null && existingThread.node().address().equals(node.address())) {
      // The idle session stays open, or a crash during this change would leave no evidence.
      existingThread.thread().interrupt();
      connections = existingThread.connections();
    } else {
      stopNodeMonitor(node.id());
      connections = probeConnections(clusterMonitor, node, sessions);
    }
    AtomicLong probeCount = new AtomicLong();
    NodeMonitor.Sink sink = createSink(clusterMonitor, node);
    NodeMonitor.Sink countingSink =
        (result, atNanos) -> {
          sink.observed(result, atNanos);
          probeCount.incrementAndGet();
        };
    NodeMonitor monitor =
        new NodeMonitor(
            sessions,
            cluster.policy(),
            pacer.paceOf(clusterMonitor::view),
            connections.evidence(),
            countingSink,
            time);
    String threadSuffix = cluster.name() + "-" + node.name();
    Thread probeThread =
        startLoop(
            "watch-" + threadSuffix,
            () -> {
              sessions.awaitPermit();
              monitor.run();
            });
    nodeThreads.put(node.id(), new NodeThread(node, monitor, probeThread, probeCount, connections));
  }

  private ConnectionThread probeConnections(
      ClusterMonitor clusterMonitor, Node node, JdbcProbeSessions sessions) {
    ExitEvidence evidence = new ExitEvidence();
    Runnable onShutdown =
        () ->
            Optional.ofNullable(nodeThreads.get(node.id()))
                .ifPresent(it -> it.monitor().reconnect());
    var connections =
        new ConnectionProbe(
            node.id(), sessions::openInBackground, clusterMonitor, evidence, onShutdown, time);
    return new ConnectionThread(evidence, startLoop("connect-" + node.name(), connections::run));
  }

  private void ensureWriteProbe(ClusterMonitor clusterMonitor, Cluster cluster) {
    Policy policy = cluster.policy();
    WriteThread existingThread = writeThreads.get(cluster.id());
    if (existingThread != null && existingThread.policy().equals(policy)) {
      return;
    }
    stopWriteProbe(cluster.id());
    if (policy.writeProbeInterval().isZero()) {
      return;
    }
    JdbcWriteProbeConnection writeConnection =
        new JdbcWriteProbeConnection(policy, connector, limiter, control, this::startThread, time);
    WriteProbe writes =
        new WriteProbe(
            clusterMonitor::observations,
            policy,
            writeConnection,
            (node, check) -> clusterMonitor.recordWriteCheck(node.id(), check),
            time);
    Thread thread = startLoop("write-" + cluster.name(), writes::run);
    writeThreads.put(cluster.id(), new WriteThread(policy, writeConnection, thread));
  }

  private void stopWriteProbe(ClusterId cluster) {
    WriteThread writes = writeThreads.remove(cluster);
    if (writes != null) {
      writes.thread().interrupt();
    }
  }

  private void stopNodeMonitor(NodeId node) {
    NodeThread monitor = nodeThreads.remove(node);
    if (monitor != null) {
      monitor.thread().interrupt();
      monitor.connections().thread().interrupt();
      waitEvents.stop(node);
    }
  }

  private NodeMonitor.Sink createSink(ClusterMonitor clusterMonitor, Node node) {
    NodeMonitor.Sink sink =
        clusterMonitor.sink(
            node.id(), instanceName, state -> handleResponse(clusterMonitor, node, state));
    return (result, atNanos) -> {
      sink.observed(result, atNanos);
      if (result instanceof ProbeResult.Failed failed && failed.kind().mayBeShutdown()) {
        closeSessions(clusterMonitor.observations().cluster(), node);
      }
    };
  }

  /** A smart shutdown waits for every session, including ours. */
  private void closeSessions(Cluster cluster, Node node) {
    control.closeIfIdle(node.id());
    WriteThread writes = writeThreads.get(cluster.id());
    if (writes != null && node.id().equals(cluster.primary())) {
      writes.writer().drop();
    }
  }

  private void handleResponse(ClusterMonitor clusterMonitor, Node node, ServerState state) {
    waitEvents.startIfNeeded(clusterMonitor, node);
    if (state.timeline() > 0) {
      if (!state.startedAt().equals(serverStartTimes.getOrDefault(node.id(), state.startedAt()))) {
        timelineReader.invalidate(node.id());
      }
      clusterMonitor.observations().node(node.id()).ifPresent(timelineReader::invalidateIfLost);
      timelineReader.seenOn(
          node,
          state.timeline(),
          (sourceNode, history) -> clusterMonitor.recordHistory(sourceNode.id(), history));
      if (clusterMonitor.observations().cluster().nodes().size() > 1) {
        warmIfRestarted(node, state);
      } else {
        serverStartTimes.put(node.id(), state.startedAt());
      }
    }
  }

  @Override
  public Diagnosis diagnosisOf(ClusterObservations observations) {
    return ClusterDiagnoser.diagnose(observations, time.nanoTime());
  }

  @Override
  public void probeNow(ClusterId cluster, Collection<Node> nodes, Duration timeout)
      throws InterruptedException {
    CountDownLatch pendingProbes = new CountDownLatch(nodes.size());
    for (Node node : nodes) {
      startThread(
          "look-" + node.name(),
          () -> {
            try {
              probeNode(cluster, node, timeout);
            } finally {
              pendingProbes.countDown();
            }
          });
    }
    boolean allResponded = pendingProbes.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    if (!allResponded) {
      findMonitor(cluster).ifPresent(ClusterMonitor::reevaluate);
    }
  }

  @Override
  public void recordStreaming(ClusterId cluster, NodeId standby, HostPort from) {
    findMonitor(cluster).ifPresent(monitor -> monitor.recordStreaming(standby, from));
  }

  @Override
  public void recordWriteCheck(ClusterId cluster, NodeId node, @Nullable WriteCheck check) {
    findMonitor(cluster).ifPresent(monitor -> monitor.recordWriteCheck(node, check));
  }

  @Override
  public void setFormerPrimaries(ClusterId cluster, Set<NodeId> nodes) {
    findMonitor(cluster).ifPresent(monitor -> monitor.setFormerPrimaries(nodes));
  }

  @Override
  public void setEmergencyPrimary(ClusterId cluster, @Nullable NodeId primary) {
    NodeId previous =
        primary == null
            ? emergencyPrimaries.remove(cluster)
            : emergencyPrimaries.put(cluster, primary);
    if (!Objects.equals(previous, primary)) {
      reconcile();
    }
  }

  @Override
  public void setRejoinFailures(ClusterId cluster, List<RejoinFailure> failures) {
    findMonitor(cluster).ifPresent(monitor -> monitor.setRejoinFailures(failures));
  }

  @Override
  public void setExternallyManaged(ClusterId cluster, boolean external) {
    keepaliveRequester.setExternallyManaged(cluster, external);
    findMonitor(cluster).ifPresent(monitor -> monitor.setExternallyManaged(external));
  }

  @Override
  public void setDegradations(Map<String, Degradation> degradations) {
    monitors.values().forEach(it -> it.setDegradation(degradations.get(it.view().name())));
  }

  @Override
  public boolean isNetworkDegraded(ClusterId cluster) {
    return findMonitor(cluster).map(it -> it.view().degradation()).isPresent();
  }

  private Optional<ClusterMonitor> findMonitor(ClusterId cluster) {
    return Optional.ofNullable(monitors.get(cluster));
  }

  /** Records only successful probes. Only the node's own monitor reports failures. */
  private Optional<ServerState> probeNode(ClusterId cluster, Node node, Duration timeout) {
    long startNanos = time.nanoTime();
    try {
      ServerState state = control.with(node, timeout, probe::read);
      ClusterMonitor clusterMonitor = monitors.get(cluster);
      if (clusterMonitor != null) {
        createSink(clusterMonitor, node).observed(new ProbeResult.Answered(state), startNanos);
      }
      return Optional.of(state);
    } catch (SQLException probeFailure) {
      findMonitor(cluster).ifPresent(ClusterMonitor::reevaluate);
      return Optional.empty();
    }
  }

  /** The loop ends only when it is interrupted or fails. After a failure it is restarted. */
  private Thread startLoop(String name, PeriodicTask.Action loop) {
    PeriodicTask task = new PeriodicTask(name, Duration.ofMillis(500), loop).atStartup();
    return new PeriodicTaskRunner(task, time).startLoop(threads);
  }

  private Thread startThread(String name, Runnable task) {
    Thread thread = threads.newThread(task);
    thread.setName(name);
    thread.start();
    return thread;
  }

  @Override
  public List<ClusterObserved> all() {
    return monitors.values().stream().map(ClusterMonitor::recent).toList();
  }

  @Override
  public Optional<ClusterObserved> cluster(ClusterId id) {
    return findMonitor(id).map(ClusterMonitor::current);
  }

  @Override
  public String instanceName() {
    return instanceName;
  }

  @Override
  public List<ClusterView> clusters() {
    return inventory.clusters().stream()
        .map(cluster -> monitors.get(cluster.id()))
        .filter(clusterMonitor -> clusterMonitor != null)
        .map(ClusterMonitor::view)
        .toList();
  }

  @Override
  public Optional<ClusterView> cluster(String name) {
    return inventory.cluster(name).map(Cluster::id).map(monitors::get).map(ClusterMonitor::view);
  }

  /**
   * Warms up a control connection. On first use, a new backend reads the catalogs, plans the probe
   * and loads PL/pgSQL, which adds 50 to 80 ms to a failover on a slow machine.
   */
  private record Exercise(NodeProbe probe) implements NodeConnections.Work<ServerState> {
    private static final String WARM_UP_SQL =
        """
        do $$ begin
          perform pg_stat_clear_snapshot();
          perform pid from pg_stat_get_activity(null) where wait_event ~ '^x' or wait_event like '%x';
          perform pid from pg_stat_wal_receiver;
          perform name from pg_settings where name = 'primary_conninfo' and source = 'command line';
          perform 1 where {overridden};
        end $$
        """
            .replace("{overridden}", ServerSettingsSql.READ_ONLY_OVERRIDDEN_SQL);

    @Override
    public ServerState on(Connection connection) throws SQLException {
      try {
        Sql.execute(connection, WARM_UP_SQL);
      } catch (SQLException plpgsqlMissing) {
        // PL/pgSQL was dropped. The failover steps also work without it.
      }
      // The first probe on a connection uses a different statement than later ones.
      if (!probe.hasProbed(connection)) {
        probe.read(connection);
      }
      return probe.read(connection);
    }
  }
}
