package org.failoverdashboard.monitoring.internal;

import static java.util.stream.Collectors.toSet;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.tasks.PeriodicTaskRunner;
import org.failoverdashboard.common.threads.LoopProgress;
import org.failoverdashboard.common.time.RoundRobinBatcher;
import org.failoverdashboard.common.time.Time;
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
  private final String observer;
  private final Time time;
  private final Map<ClusterId, ClusterMonitor> monitors = new ConcurrentHashMap<>();
  private final TimelineReader histories;
  private final WaitEventSampler waitEvents;
  private final KeepaliveRequester keepaliveRequester;
  private final ConnectLimiter limiter = new ConnectLimiter();
  private final Map<NodeId, NodeThread> running = new ConcurrentHashMap<>();
  private final Map<ClusterId, WriteThread> writing = new ConcurrentHashMap<>();

  /** The last reported start time of each server. */
  private final Map<NodeId, Instant> started = new ConcurrentHashMap<>();

  MonitorRegistry(
      Inventory inventory,
      NodeConnector connector,
      ControlConnections control,
      MonitoringListener monitoringListener,
      ThreadFactory threads,
      String observer,
      Time time) {
    this.inventory = inventory;
    this.connector = connector;
    this.control = control;
    this.probe = new NodeProbe(time);
    this.monitoringListener = monitoringListener;
    this.threads = threads;
    this.observer = observer;
    this.time = time;
    this.keepaliveRequester =
        new KeepaliveRequester(
            new JdbcReceiverTimeouts(control, this::probeNode, this::startThread), time);
    this.waitEvents = new WaitEventSampler(connector, limiter, this::startThread, time);
    this.histories = new TimelineReader(new TimelineHistoryFiles(control), this::startThread, time);
  }

  /** Starts, restarts and stops monitors to match the inventory. Idempotent. */
  synchronized void reconcile() {
    // Checked twice, because the copy may be loaded or replaced in between.
    boolean localCopy = inventory.isLocalCopy();
    List<Cluster> clusters = inventory.clusters();
    localCopy |= inventory.isLocalCopy();
    Set<ClusterId> declared = clusters.stream().map(Cluster::id).collect(toSet());
    monitors.forEach((id, watch) -> {
      if (!declared.contains(id)) {
        watch.close();
        monitors.remove(id);
      }
    });
    Set<NodeId> wanted = new HashSet<>();
    for (Cluster cluster : clusters) {
      ClusterMonitor watch =
          monitors.computeIfAbsent(
              cluster.id(),
              _ ->
                  new ClusterMonitor(
                      cluster, monitoringListener, keepaliveRequester::observed, time));
      watch.changed(cluster);
      watch.setLocalCopy(localCopy);
      for (Node node : cluster.nodes()) {
        wanted.add(node.id());
        monitor(watch, cluster, node);
      }
      tryWrites(watch, cluster);
    }
    for (ClusterId gone : List.copyOf(writing.keySet())) {
      if (!monitors.containsKey(gone)) {
        stopWrites(gone);
      }
    }
    for (NodeId gone : List.copyOf(running.keySet())) {
      if (!wanted.contains(gone)) {
        stop(gone);
        control.forget(gone);
        started.remove(gone);
      }
    }
  }

  /**
   * Re-evaluates every cluster without a new observation, because timeouts expire between probes.
   */
  void reevaluate() {
    monitors.values().forEach(ClusterMonitor::reevaluate);
  }

  /** Exercises all control connections, so that a failover does not wait for a login. */
  void warm() {
    warm(replaceable());
  }

  /** Exercises the control connections of the next batch of nodes. */
  void warm(RoundRobinBatcher roundRobinBatcher) {
    warm(roundRobinBatcher.next(replaceable(), Node::id));
  }

  /** Skips single-node clusters, which cannot fail over. */
  private List<Node> replaceable() {
    return monitors.values().stream()
        .map(watch -> watch.observations().cluster().nodes())
        .filter(nodes -> nodes.size() > 1)
        .flatMap(List::stream)
        .toList();
  }

  private void warm(Collection<Node> nodes) {
    for (Node node : nodes) {
      startThread("warm-" + node.name(), () -> warm(node));
    }
  }

  /**
   * Reconnects to a restarted standby immediately, because a failover may need it. The first use
   * detects the broken control connection, and the second opens a new one.
   */
  private void warmIfRestarted(Node node, ServerState state) {
    Instant before = started.put(node.id(), state.startedAt());
    if (before != null && !before.equals(state.startedAt()) && state.inRecovery()) {
      startThread(
          "warm-" + node.name(),
          () -> {
            for (int use = 0; use < 2 && running.containsKey(node.id()); use++) {
              warm(node);
            }
          });
    }
  }

  /** Skips the node until the next round if no connection permit is free. */
  private void warm(Node node) {
    if (limiter.tryAcquire()) {
      try {
        control.warm(node, Duration.ofSeconds(1), new Exercise(probe));
      } finally {
        limiter.release();
      }
    }
  }

  List<LoopProgress> progress() {
    return running.values().stream()
        .map(node -> new LoopProgress(node.thread(), node.probes().get()))
        .toList();
  }

  synchronized void stopAll() {
    List.copyOf(writing.keySet()).forEach(this::stopWrites);
    for (NodeId node : List.copyOf(running.keySet())) {
      stop(node);
      control.forget(node);
    }
  }

  private void monitor(ClusterMonitor watch, Cluster cluster, Node node) {
    NodeThread current = running.get(node.id());
    if (current != null
        && current.node().equals(node)
        && current.monitor().hasTimingOf(cluster.policy())) {
      return;
    }
    JdbcProbeSessions server = new JdbcProbeSessions(node, connector, limiter, probe);
    ConnectionThread connections;
    if (current != null && current.node().address().equals(node.address())) {
      // The idle session stays open, or a crash during this change would leave no evidence.
      current.thread().interrupt();
      connections = current.connections();
    } else {
      stop(node.id());
      connections = probeConnections(watch, node, server);
    }
    AtomicLong probes = new AtomicLong();
    NodeMonitor.Sink sink = sink(watch, node);
    NodeMonitor.Sink countingSink =
        (result, atNanos) -> {
          sink.observed(result, atNanos);
          probes.incrementAndGet();
        };
    NodeMonitor monitor =
        new NodeMonitor(server, cluster.policy(), connections.evidence(), countingSink, time);
    String name = cluster.name() + "-" + node.name();
    Thread probing =
        startLoop(
            "watch-" + name,
            () -> {
              server.awaitPermit();
              monitor.run();
            });
    running.put(node.id(), new NodeThread(node, monitor, probing, probes, connections));
  }

  private ConnectionThread probeConnections(
      ClusterMonitor watch, Node node, JdbcProbeSessions server) {
    ExitEvidence evidence = new ExitEvidence();
    Runnable onShutdown =
        () -> Optional.ofNullable(running.get(node.id())).ifPresent(it -> it.monitor().reconnect());
    var connections =
        new ConnectionProbe(node.id(), server::openInBackground, watch, evidence, onShutdown, time);
    return new ConnectionThread(evidence, startLoop("connect-" + node.name(), connections::run));
  }

  private void tryWrites(ClusterMonitor watch, Cluster cluster) {
    Policy policy = cluster.policy();
    WriteThread current = writing.get(cluster.id());
    if (current != null && current.policy().equals(policy)) {
      return;
    }
    stopWrites(cluster.id());
    if (policy.writeProbeInterval().isZero()) {
      return;
    }
    JdbcWriteProbeConnection writer =
        new JdbcWriteProbeConnection(policy, connector, limiter, control, this::startThread, time);
    WriteProbe writes =
        new WriteProbe(
            watch::observations,
            policy,
            writer,
            (node, check) -> watch.recordWriteCheck(node.id(), check),
            time);
    Thread thread = startLoop("write-" + cluster.name(), writes::run);
    writing.put(cluster.id(), new WriteThread(policy, writer, thread));
  }

  private void stopWrites(ClusterId cluster) {
    WriteThread writes = writing.remove(cluster);
    if (writes != null) {
      writes.thread().interrupt();
    }
  }

  private void stop(NodeId node) {
    NodeThread monitor = running.remove(node);
    if (monitor != null) {
      monitor.thread().interrupt();
      monitor.connections().thread().interrupt();
      waitEvents.stop(node);
    }
  }

  private NodeMonitor.Sink sink(ClusterMonitor watch, Node node) {
    NodeMonitor.Sink sink = watch.sink(node.id(), observer, state -> answered(watch, node, state));
    return (result, atNanos) -> {
      sink.observed(result, atNanos);
      if (result instanceof ProbeResult.Failed failed && failed.kind().mayBeShutdown()) {
        closeSessions(watch.observations().cluster(), node);
      }
    };
  }

  /** A smart shutdown waits for every session, including ours. */
  private void closeSessions(Cluster cluster, Node node) {
    control.closeIfIdle(node.id());
    WriteThread writes = writing.get(cluster.id());
    if (writes != null && node.id().equals(cluster.primary())) {
      writes.writer().drop();
    }
  }

  private void answered(ClusterMonitor watch, Node node, ServerState state) {
    waitEvents.startIfNeeded(watch, node);
    if (state.timeline() > 0) {
      if (!state.startedAt().equals(started.getOrDefault(node.id(), state.startedAt()))) {
        histories.invalidate(node.id());
      }
      watch.observations().node(node.id()).ifPresent(histories::invalidateIfLost);
      histories.seenOn(
          node, state.timeline(), (read, history) -> watch.recordHistory(read.id(), history));
      if (watch.observations().cluster().nodes().size() > 1) {
        warmIfRestarted(node, state);
      } else {
        started.put(node.id(), state.startedAt());
      }
    }
  }

  @Override
  public Diagnosis diagnosisOf(ClusterObservations seen) {
    return ClusterDiagnoser.diagnose(seen, time.nanoTime());
  }

  @Override
  public void probeNow(ClusterId cluster, Collection<Node> nodes, Duration timeout)
      throws InterruptedException {
    CountDownLatch answered = new CountDownLatch(nodes.size());
    for (Node node : nodes) {
      startThread(
          "look-" + node.name(),
          () -> {
            try {
              probeNode(cluster, node, timeout);
            } finally {
              answered.countDown();
            }
          });
    }
    boolean all = answered.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    if (!all) {
      reevaluate();
    }
  }

  @Override
  public void recordStreaming(ClusterId cluster, NodeId standby, HostPort from) {
    ClusterMonitor watch = monitors.get(cluster);
    if (watch != null) {
      watch.recordStreaming(standby, from);
    }
  }

  @Override
  public void recordWriteCheck(ClusterId cluster, NodeId node, @Nullable WriteCheck check) {
    ClusterMonitor watch = monitors.get(cluster);
    if (watch != null) {
      watch.recordWriteCheck(node, check);
    }
  }

  @Override
  public void setFormerPrimaries(ClusterId cluster, Set<NodeId> nodes) {
    ClusterMonitor watch = monitors.get(cluster);
    if (watch != null) {
      watch.setFormerPrimaries(nodes);
    }
  }

  @Override
  public void setRejoinFailures(ClusterId cluster, List<RejoinFailure> failures) {
    ClusterMonitor monitor = monitors.get(cluster);
    if (monitor != null) {
      monitor.setRejoinFailures(failures);
    }
  }

  @Override
  public void setExternallyManaged(ClusterId cluster, boolean alone) {
    keepaliveRequester.setExternallyManaged(cluster, alone);
    ClusterMonitor watch = monitors.get(cluster);
    if (watch != null) {
      watch.setExternallyManaged(alone);
    }
  }

  /** Records only successful probes. Only the node's own monitor reports failures. */
  private Optional<ServerState> probeNode(ClusterId cluster, Node node, Duration timeout) {
    long sent = time.nanoTime();
    try {
      ServerState state = control.with(node, timeout, probe::read);
      ClusterMonitor watch = monitors.get(cluster);
      if (watch != null) {
        sink(watch, node).observed(new ProbeResult.Answered(state), sent);
      }
      return Optional.of(state);
    } catch (SQLException noAnswer) {
      reevaluate();
      return Optional.empty();
    }
  }

  /** The loop ends only when it is interrupted or fails. After a failure it is restarted. */
  private Thread startLoop(String name, PeriodicTask.Action loop) {
    PeriodicTask task = new PeriodicTask(name, Duration.ofMillis(500), loop).atStartup();
    return new PeriodicTaskRunner(task, time).startLoop(threads);
  }

  private Thread startThread(String name, Runnable work) {
    Thread thread = threads.newThread(work);
    thread.setName(name);
    thread.start();
    return thread;
  }

  @Override
  public List<ClusterObserved> all() {
    return monitors.values().stream().map(ClusterMonitor::current).toList();
  }

  @Override
  public Optional<ClusterObserved> cluster(ClusterId id) {
    return Optional.ofNullable(monitors.get(id)).map(ClusterMonitor::current);
  }

  @Override
  public String instanceName() {
    return observer;
  }

  @Override
  public List<ClusterView> clusters() {
    return inventory.clusters().stream()
        .map(cluster -> monitors.get(cluster.id()))
        .filter(watch -> watch != null)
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
    private static final String WAIT_FOR_NOTHING =
        """
        do $$ begin
          perform pg_stat_clear_snapshot();
          perform pid from pg_stat_get_activity(null) where wait_event ~ '^x' or wait_event like '%x';
          perform pid from pg_stat_wal_receiver;
          perform name from pg_settings where name = 'primary_conninfo' and source = 'command line';
          perform 1 where {overridden};
        end $$
        """
            .replace("{overridden}", ServerSettingsSql.OVERRIDDEN);

    @Override
    public ServerState on(Connection connection) throws SQLException {
      try (Statement statement = connection.createStatement()) {
        statement.execute(WAIT_FOR_NOTHING);
      } catch (SQLException withoutPlpgsql) {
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
