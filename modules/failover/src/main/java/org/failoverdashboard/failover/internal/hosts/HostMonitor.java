package org.failoverdashboard.failover.internal.hosts;

import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.readiness.HostCheck;
import org.failoverdashboard.core.readiness.HostCheck.Status;
import org.failoverdashboard.core.readiness.HostCheck.Subject;
import org.failoverdashboard.core.readiness.HostFacts;
import org.failoverdashboard.failover.api.HostAccess;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.failover.internal.servers.VirtualThreadExecutor;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Checks the hosts in the background and on request. Every instance does so, because any may lead.
 *
 * <p>Invariant: a result counts only while the servers that it was obtained on keep running in the
 * same roles.
 */
@SingletonBean
public final class HostMonitor {
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(2);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(40);
  private static final Duration MAX_AGE = Duration.ofMinutes(15);
  private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);
  private static final int CONCURRENCY = 4;

  /**
   * The conditions under which a result holds.
   *
   * @param started the start time of each server that runs in its proper role
   */
  private record Topology(
      List<Node> nodes,
      @Nullable NodeId primary,
      Map<Node, HostAccess> access,
      Map<Node, Instant> started,
      Duration maxBackupAge) {}

  private record Outcome(Topology topology, long startNanos, List<HostCheck> checks) {}

  private final HostScript script;
  private final ThreadFactory threads;
  private final Time time;
  private final Map<ClusterId, Outcome> outcomesByCluster = new ConcurrentHashMap<>();
  private final Map<ClusterId, Lock> checkLocks = new ConcurrentHashMap<>();
  private final Set<ClusterId> runningClusters = ConcurrentHashMap.newKeySet();

  @Inject
  public HostMonitor(HostScript script, ThreadFactory threads, Time time) {
    this.script = script;
    this.threads = threads;
    this.time = time;
  }

  /** Returns the latest results without waiting. */
  public HostFacts facts(ClusterObservations cluster) {
    Topology topology = topology(cluster);
    List<HostCheck> checks = backupChecks(cluster, topology);
    if (cluster.nodes().size() < 2) {
      return new HostFacts(false, checks);
    }
    Optional<Outcome> outcome = currentOutcome(cluster).filter(it -> !isOlderThan(it, MAX_AGE));
    for (Node node : topology.nodes()) {
      if (!topology.access().containsKey(node)) {
        checks.add(HostCheck.notRun(node.name(), "no host access is set up"));
      } else if (outcome.isEmpty()) {
        checks.add(HostCheck.notRun(node.name(), "the check is pending"));
      } else {
        // A host that is down has its own finding and alert.
        outcome.get().checks().stream()
            .filter(check -> check.node().equals(node.name()) && check.subject() != Subject.BACKUP)
            .filter(check -> topology.started().containsKey(node) || !check.failed(Subject.ACCESS))
            .forEach(checks::add);
      }
    }
    return new HostFacts(topology.access().size() == topology.nodes().size(), checks);
  }

  /** The age of a backup does not depend on the roles of the servers, so it outlasts a restart. */
  private List<HostCheck> backupChecks(ClusterObservations cluster, Topology topology) {
    List<HostCheck> checks = new ArrayList<>();
    Outcome outcome = outcomesByCluster.get(cluster.cluster().id());
    if (!topology.maxBackupAge().isZero() && topology.access().isEmpty()) {
      topology
          .nodes()
          .forEach(node ->
              checks.add(
                  new HostCheck(
                      node.name(),
                      Subject.BACKUP,
                      "",
                      Status.UNVERIFIED,
                      "no host access is set up")));
    } else if (outcome != null
        && outcome.topology().maxBackupAge().equals(topology.maxBackupAge())) {
      outcome.checks().stream().filter(it -> it.subject() == Subject.BACKUP).forEach(checks::add);
    }
    return checks;
  }

  /** Starts the most overdue checks without waiting. */
  public void startDue(List<ClusterObservations> clusters) {
    Set<ClusterId> ids = clusters.stream().map(it -> it.cluster().id()).collect(Collectors.toSet());
    outcomesByCluster.keySet().retainAll(ids);
    checkLocks.keySet().retainAll(ids);
    Map<ClusterId, Outcome> lastOutcomes = Map.copyOf(outcomesByCluster);
    clusters.stream()
        .filter(this::isCheckDue)
        .sorted(
            Comparator.comparingLong(it ->
                Optional.ofNullable(lastOutcomes.get(it.cluster().id()))
                    .map(Outcome::startNanos)
                    .orElse(Long.MIN_VALUE)))
        .limit(Math.max(0, CONCURRENCY - runningClusters.size()))
        .forEach(this::startCheck);
  }

  /** Checks the hosts now. Callers that wait for the same earlier check share the next one. */
  public List<HostCheck> check(ClusterObservations cluster) throws InterruptedException {
    Topology topology = topology(cluster);
    if (topology.access().isEmpty()) {
      return List.of();
    }
    long requestedNanos = time.nanoTime();
    Lock lock = checkLocks.computeIfAbsent(cluster.cluster().id(), _ -> new ReentrantLock());
    lock.lockInterruptibly();
    try {
      Optional<Outcome> sharedOutcome =
          currentOutcome(cluster).filter(it -> it.startNanos() - requestedNanos > 0);
      if (sharedOutcome.isPresent()) {
        return sharedOutcome.get().checks();
      }
      long startNanos = time.nanoTime();
      List<HostCheck> checks =
          new VirtualThreadExecutor(threads)
                  .begin(
                      topology.access().keySet(),
                      node -> checkHost(node, topology, cluster.cluster()))
                  .await()
                  .values()
                  .stream()
                  .flatMap(List::stream)
                  .toList();
      outcomesByCluster.put(cluster.cluster().id(), new Outcome(topology, startNanos, checks));
      return checks;
    } finally {
      lock.unlock();
    }
  }

  private List<HostCheck> checkHost(Node node, Topology topology, Cluster cluster)
      throws InterruptedException {
    HostCheckReport report =
        new HostCheckReport(
            node,
            topology.nodes().stream().filter(peer -> !peer.equals(node)).toList(),
            topology.started().keySet());
    HostCheckOutput output = new HostCheckOutput(time);
    CommandRunner.Result result =
        script.run(
            node, report.scriptArguments(cluster), CHECK_TIMEOUT, output::expectsMore, output::add);
    List<HostCheck> checks =
        new ArrayList<>(report.parseChecks(output.withStallAsTimeout(result), output.text()));
    if (!topology.maxBackupAge().isZero()) {
      checks.add(report.parseBackupCheck(output.text()));
    }
    return checks;
  }

  /** No check starts during an outage, when it could take a WAL sender that a standby needs. */
  private boolean isCheckDue(ClusterObservations cluster) {
    return cluster.cluster().nodes().stream().anyMatch(node -> script.access(node).isPresent())
        && !runningClusters.contains(cluster.cluster().id())
        && cluster.primary().filter(NodeObservations::acceptsWrites).isPresent()
        && currentOutcome(cluster)
            .map(it ->
                isOlderThan(
                    it,
                    it.checks().stream()
                            .allMatch(check ->
                                check.status() == Status.PASSED
                                    || check.subject() == Subject.BACKUP)
                        ? CHECK_INTERVAL
                        : RETRY_INTERVAL))
            .orElse(true);
  }

  private void startCheck(ClusterObservations cluster) {
    runningClusters.add(cluster.cluster().id());
    Thread thread =
        threads.newThread(() -> {
          try {
            check(cluster);
          } catch (InterruptedException shutdown) {
            Thread.currentThread().interrupt();
          } finally {
            runningClusters.remove(cluster.cluster().id());
          }
        });
    thread.setName("host-check-" + cluster.cluster().name());
    thread.start();
  }

  private Optional<Outcome> currentOutcome(ClusterObservations cluster) {
    return Optional.ofNullable(outcomesByCluster.get(cluster.cluster().id()))
        .filter(it -> it.topology().equals(topology(cluster)));
  }

  private boolean isOlderThan(Outcome outcome, Duration age) {
    return time.nanoTime() - outcome.startNanos() >= age.toNanos();
  }

  private Topology topology(ClusterObservations cluster) {
    NodeId primary = cluster.cluster().primary();
    Map<Node, HostAccess> access = new LinkedHashMap<>();
    Map<Node, Instant> startTimes = new HashMap<>();
    for (NodeObservations nodeObservations : cluster.nodes()) {
      Node node = nodeObservations.node();
      script.access(node).ifPresent(it -> access.put(node, it));
      nodeObservations
          .current()
          .filter(state -> node.id().equals(primary) || (state.inRecovery() && state.hasUpstream()))
          .ifPresent(state -> startTimes.put(node, state.startedAt()));
    }
    return new Topology(
        cluster.nodes().stream().map(NodeObservations::node).toList(),
        primary,
        access,
        startTimes,
        cluster.cluster().policy().maxBackupAge());
  }
}
