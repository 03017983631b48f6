package org.failoverdashboard.failover.internal.archive;

import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.archive.ArchiveConfirmation;
import org.failoverdashboard.core.archive.ArchiveGap;
import org.failoverdashboard.core.archive.ArchiveGapRules;
import org.failoverdashboard.core.archive.ArchivePosition;
import org.failoverdashboard.core.archive.ArchiverState;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.failover.internal.FailoverErrorLog;
import org.failoverdashboard.failover.internal.readiness.ReadinessMonitor;
import org.failoverdashboard.failover.internal.servers.RejoinCommand;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Samples the archiver of each primary on the leader instance, and applies {@link ArchiveGapRules}.
 * It reacts to a new timeline, whatever promoted the server. It uses its own threads and
 * connections, and pauses during a failover. {@link ArchiveRepairer} acts on the result.
 */
@SingletonBean
public final class ArchiveMonitor {
  private static final System.Logger LOG = System.getLogger(ArchiveMonitor.class.getName());
  private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

  private record Attempt(int timeline, long nanos) {}

  private final ArchiveGapStore store;
  private final ArchiveRepairer repairer;
  private final NodeConnections connections;
  private final MonitoringService monitoring;
  private final ReadinessMonitor readiness;
  private final SnapshotFactory snapshots;
  private final Leadership leadership;
  private final FailoverErrorLog errors;
  private final ThreadFactory threads;
  private final Time time;
  private final Map<ClusterId, Attempt> lastAttempts = new ConcurrentHashMap<>();
  private final Map<ClusterId, ArchiveConfirmation> confirmations = new ConcurrentHashMap<>();
  private final Set<ClusterId> activeSamples = ConcurrentHashMap.newKeySet();

  /** Leaves the control database's other connections to failovers. */
  private final Semaphore storeSemaphore = new Semaphore(1, true);

  @Inject
  public ArchiveMonitor(
      ArchiveGapStore store,
      ArchiveRepairer repairer,
      NodeConnections connections,
      MonitoringService monitoring,
      ReadinessMonitor readiness,
      SnapshotFactory snapshots,
      Leadership leadership,
      RejoinCommand rejoin,
      FailoverErrorLog errors,
      ThreadFactory threads,
      Time time) {
    this.store = store;
    this.repairer = repairer;
    this.connections = connections;
    this.monitoring = monitoring;
    this.readiness = readiness;
    this.snapshots = snapshots;
    this.leadership = leadership;
    this.errors = errors;
    this.threads = threads;
    this.time = time;
    rejoin.onOutput(this::readRejoinOutput);
  }

  /** Keeps a confirmation for the next sample, because the gap may not be stored yet. */
  public void readRejoinOutput(ClusterId cluster, String output) {
    ArchiveConfirmation.find(output)
        .ifPresent(confirmation -> {
          confirmations.put(cluster, confirmation);
          lastAttempts.remove(cluster);
        });
  }

  /** Starts the samples that are due, without waiting for them. */
  public void reconcile() throws SQLException {
    if (!leadership.leading()) {
      return;
    }
    lastAttempts
        .values()
        .removeIf(attempt -> time.nanoTime() - attempt.nanos() >= SAMPLE_INTERVAL.toNanos());
    Map<ClusterId, ArchivePosition> positions = store.positions();
    for (ClusterObserved observed : monitoring.all()) {
      ClusterId id = observed.observations().cluster().id();
      ArchivePosition previous = positions.get(id);
      if (previous != null && observed.diagnosis().kind() == Diagnosis.Kind.FOLLOWING) {
        // Another cluster writes and archives the next timelines.
        store.deletePosition(id);
      } else if (previous != null
          || !store.gaps(id).isEmpty()
          || (!observed.observations().others().isEmpty() && readiness.archives(id))) {
        observed
            .observations()
            .primary()
            .ifPresent(primary -> startIfDue(observed, primary, previous));
      }
    }
  }

  private void startIfDue(
      ClusterObserved observed, NodeObservations primary, @Nullable ArchivePosition previous) {
    Cluster cluster = observed.observations().cluster();
    ServerState state = primary.current().orElse(null);
    Attempt lastAttempt = lastAttempts.get(cluster.id());
    if (state == null
        || state.inRecovery()
        || (lastAttempt != null && lastAttempt.timeline() == state.timeline())
        || snapshots.snapshot(observed).circumstances().failoverRunning()
        || !activeSamples.add(cluster.id())) {
      return;
    }
    lastAttempts.put(cluster.id(), new Attempt(state.timeline(), time.nanoTime()));
    Thread thread =
        threads.newThread(() -> {
          try {
            sampleArchiver(observed.observations(), primary, previous);
          } catch (SQLException | RuntimeException failure) {
            errors.failed("check the WAL archive", cluster.name(), failure);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } finally {
            activeSamples.remove(cluster.id());
          }
        });
    thread.setName("archive-" + cluster.name());
    thread.start();
  }

  private void sampleArchiver(
      ClusterObservations observations,
      NodeObservations primary,
      @Nullable ArchivePosition previous)
      throws SQLException, InterruptedException {
    ClusterId id = observations.cluster().id();
    // Former primaries come first, because a rejoin is about to stop them.
    List<ArchiverState> formerPrimaries = readFormerPrimaries(observations, previous);
    ArchiverState state = readArchiverState(primary.node());
    ArchiveConfirmation confirmation = confirmations.get(id);
    ArchiveGapRules rules =
        new ArchiveGapRules(state, primary.history(), formerPrimaries, confirmation);
    ArchiveGapRules.Result result;
    storeSemaphore.acquire();
    try {
      result = store.update(observations.cluster(), rules);
      if (confirmation != null) {
        confirmations.remove(id, confirmation);
      }
    } finally {
      storeSemaphore.release();
    }
    if (mayRepair(id, primary.node())) {
      Cluster cluster = observations.cluster();
      rules
          .unarchivedFirstSegment(previous)
          .ifPresent(segment -> repairer.completeSegment(cluster, primary.node(), segment));
      repairer.startBackfill(
          cluster, primary.node(), rules.toBackfill(result), () -> lastAttempts.remove(id));
    }
  }

  /** A server that has been replaced in the meantime must not archive more. */
  private boolean mayRepair(ClusterId id, Node primary) {
    return leadership.leading()
        && readiness.cached(id).isOurs()
        && !primary.maintenance()
        && monitoring
            .cluster(id)
            .filter(observed ->
                (observed.diagnosis().kind().acceptsWrites()
                        || observed.diagnosis().kind() == Diagnosis.Kind.COMMITS_STALLED)
                    && !observed.observations().cluster().paused()
                    && primary.id().equals(observed.observations().cluster().primary())
                    && !snapshots.snapshot(observed).circumstances().failoverRunning())
            .isPresent();
  }

  private List<ArchiverState> readFormerPrimaries(
      ClusterObservations observations, @Nullable ArchivePosition previous) {
    Set<String> formerPrimaryNames =
        Stream.concat(
                Stream.ofNullable(previous),
                store.gaps(observations.cluster().id()).stream().map(ArchiveGap::start))
            .map(ArchivePosition::node)
            .collect(Collectors.toSet());
    List<ArchiverState> states = new ArrayList<>();
    for (NodeObservations otherNode : observations.others()) {
      if (formerPrimaryNames.contains(otherNode.node().name()) && otherNode.current().isPresent()) {
        try {
          states.add(readArchiverState(otherNode.node()));
        } catch (SQLException failure) {
          LOG.log(
              System.Logger.Level.DEBUG,
              "Cannot read the archiver of " + otherNode.node().name(),
              failure);
        }
      }
    }
    return states;
  }

  private ArchiverState readArchiverState(Node node) throws SQLException {
    return connections.withNewConnection(
        node, QUERY_TIMEOUT, connection -> ArchiverQueries.read(connection, node.name()));
  }
}
