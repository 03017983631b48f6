package org.failoverdashboard.monitoring.domain;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.RejoinFailure;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.monitoring.api.observations.TimelineHistory;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.api.observations.WriteStatus;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.monitoring.domain.lag.LagAnalyzer;
import org.failoverdashboard.monitoring.domain.lag.WaitSample;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Holds the observations of one cluster, and publishes its diagnosis and view when they change.
 *
 * <p>Invariant: views are published in the order of their creation, because both happen under one
 * lock. Listeners must not block.
 *
 * <p>Invariant: readers never take the lock. It can be held for a long time on a busy machine,
 * where a virtual thread that blocks while holding it is rescheduled last.
 */
public final class ClusterMonitor {
  /**
   * @param validUntilNanos until then, the passage of time cannot change the diagnosis
   */
  private record Known(
      ClusterObservations seen, ClusterView view, long atNanos, long validUntilNanos) {}

  /** Older observations are re-evaluated, because they may become stale and lag grows. */
  private static final Duration REEVALUATE_AFTER = Duration.ofMillis(1_500);

  private final MonitoringListener monitoringListener;
  private final Consumer<ClusterObservations> keepaliveRequester;
  private final Time time;
  private final ReplicationLagTracker lagTracker = new ReplicationLagTracker();
  private final LagHysteresis lagHysteresis = new LagHysteresis();
  private final LagAnalyzer lag = new LagAnalyzer();
  private final GateTracker gateTracker = new GateTracker();
  private final PrimaryVerifier verifier = new PrimaryVerifier();
  private final DivergenceDetector divergence = new DivergenceDetector();
  private final ReentrantLock updateLock = new ReentrantLock();

  /** Written under the lock only. */
  private volatile Known known;

  private volatile boolean closed;
  private volatile @Nullable Degradation degradation;
  private volatile boolean usingLocalInventory;

  /** Creates an instance that requests no keepalives. */
  public ClusterMonitor(Cluster cluster, MonitoringListener monitoringListener, Time time) {
    this(cluster, monitoringListener, _ -> {}, time);
  }

  /**
   * @param keepaliveRequester requests a keepalive from an unresponsive primary, as {@link
   *     KeepaliveRequester} does; must not block
   */
  public ClusterMonitor(
      Cluster cluster,
      MonitoringListener monitoringListener,
      Consumer<ClusterObservations> keepaliveRequester,
      Time time) {
    this.monitoringListener = monitoringListener;
    this.keepaliveRequester = keepaliveRequester;
    this.time = time;
    ClusterObservations emptyObservations =
        new ClusterObservations(
            cluster, cluster.nodes().stream().map(NodeObservations::none).toList());
    Diagnosis diagnosis = ClusterDiagnoser.diagnose(emptyObservations, time.nanoTime());
    this.known =
        new Known(
            emptyObservations,
            buildView(emptyObservations, diagnosis, null),
            time.nanoTime(),
            time.nanoTime());
  }

  /**
   * Returns the sink for a node's probe results.
   *
   * @param instanceName the instance name to record
   * @param onResponse receives each successful result after it is published
   */
  public NodeMonitor.Sink sink(NodeId node, String instanceName, Consumer<ServerState> onResponse) {
    return (result, atNanos) -> {
      if (closed) {
        return;
      }
      observed(new Observation(node, instanceName, time.now(), atNanos, result));
      if (result instanceof ProbeResult.Answered response
          && known.seen().node(node).flatMap(NodeObservations::current).isPresent()) {
        onResponse.accept(response.state());
      }
    };
  }

  /** Discards the results of probes still in progress, after the cluster is deleted. */
  public void close() {
    closed = true;
  }

  public void observed(Observation observation) {
    updateObservations(observations -> {
      if (!observation.node().equals(observations.cluster().primary())) {
        Observation screened = DuplicateNodeDetector.screen(observations, observation);
        ClusterObservations newObservations = observations.after(screened);
        long atNanos = observation.atNanos();
        lagTracker.recordStandby(newObservations, screened);
        lag.recordStandby(
            newObservations, observation.node(), atNanos, lsn -> lagTracker.lagOf(lsn, atNanos));
        return newObservations;
      }
      long nowNanos = time.nanoTime();
      ClusterObservations newObservations =
          divergence.afterProbe(
              verifier.afterProbe(
                  DuplicateNodeDetector.forgetDuplicates(observations, observation),
                  observation,
                  nowNanos),
              verifier::awaitsReplayOf,
              observation.atNanos(),
              nowNanos);
      if (newObservations.primaryDataReplaced()) {
        lagTracker.clear();
        lag.clear();
        gateTracker.clear();
      }
      newObservations
          .primary()
          .flatMap(NodeObservations::current)
          .filter(state -> !state.inRecovery())
          .ifPresent(state -> {
            lagTracker.record(state.position(), observation.atNanos());
            lag.recordPrimary(state.position(), observation.atNanos());
          });
      gateTracker.record(newObservations, lagTracker, observation.atNanos());
      return newObservations;
    });
  }

  /** Whether a standby's wait events are needed to explain its lag. Takes no lock. */
  public boolean needsWaitSamples(NodeId node) {
    return !closed && lag.needsWaits(observations(), node);
  }

  /** Adds a wait sample for the analysis at the standby's next probe. Takes no lock. */
  public void addWaitSample(NodeId node, WaitSample sample) {
    lag.addWait(node, sample, time.nanoTime());
  }

  /** Records an attempt to open a new connection; null means success. */
  void recordConnectResult(NodeId node, ProbeResult.@Nullable Failed failure) {
    if (!closed
        && known
            .seen()
            .node(node)
            .filter(it -> !Objects.equals(it.writes().connectFailure(), failure))
            .isPresent()) {
      updateObservations(observations -> observations.connectChecked(node, failure));
    }
  }

  /** Records the result of a test write. */
  public void recordWriteCheck(NodeId node, @Nullable WriteCheck check) {
    updateObservations(observations -> observations.withWriteCheck(node, check));
  }

  /** Records that a standby was seen streaming from the given address. */
  public void recordStreaming(NodeId standby, HostPort from) {
    updateObservations(observations -> observations.withStreaming(standby, from, time.nanoTime()));
  }

  /** Sets the recorded former primaries. Called often, but they rarely change. */
  public void setFormerPrimaries(Set<NodeId> nodes) {
    if (!nodes.equals(known.seen().replaced())) {
      updateObservations(observations -> observations.withFormerPrimaries(nodes));
    }
  }

  public void setRejoinFailures(List<RejoinFailure> failures) {
    if (!failures.equals(observations().rejoinFailures())) {
      updateObservations(observations -> observations.withRejoinFailures(failures));
    }
  }

  /** Sets whether the cluster is managed externally. */
  public void setExternallyManaged(boolean externallyManaged) {
    if (externallyManaged != known.seen().managedExternally()) {
      updateObservations(observations -> observations.withExternalManagement(externallyManaged));
    }
  }

  /**
   * Sets whether the cluster comes from the local inventory copy, whose primary needs confirmation.
   */
  public void setLocalCopy(boolean value) {
    if (value != usingLocalInventory) {
      usingLocalInventory = value;
      updateObservations(observations -> observations);
    }
  }

  public void setDegradation(@Nullable Degradation value) {
    if (!Objects.equals(value, degradation)) {
      degradation = value;
      updateObservations(observations -> observations);
    }
  }

  /** Records a node's timeline history. */
  public void recordHistory(NodeId node, TimelineHistory history) {
    updateObservations(observations -> observations.withHistory(node, history));
  }

  /** Applies a change of the inventory or of the published primary. */
  public void changed(Cluster cluster) {
    if (cluster.equals(known.seen().cluster())) {
      return;
    }
    updateObservations(observations -> {
      if (!Objects.equals(cluster.primary(), observations.cluster().primary())) {
        lagTracker.clear();
        lag.clear();
        gateTracker.clear();
        verifier.reset();
      }
      return observations.with(cluster);
    });
  }

  /**
   * Re-evaluates observations whose meaning depends on their age. Skipped if another thread is
   * already updating them.
   */
  public void reevaluate() {
    long now = time.nanoTime();
    boolean settled =
        now - known.validUntilNanos() < 0
            || known.view().diagnosis().kind() == Diagnosis.Kind.PRIMARY_DEAD;
    boolean upToDate = settled && now - known.atNanos() < REEVALUATE_AFTER.toNanos();
    if (!upToDate && needsReevaluation(known.seen(), now) && updateLock.tryLock()) {
      try {
        publishIfNeeded(known.seen(), known.view());
      } finally {
        updateLock.unlock();
      }
    }
  }

  /**
   * Whether the passage of time alone can change the diagnosis. This spares healthy clusters a
   * re-evaluation between probes.
   *
   * @return false only if every node responded recently and no write problem is known
   */
  static boolean needsReevaluation(ClusterObservations observations, long nowNanos) {
    return observations.nodes().stream()
        .anyMatch(node ->
            node.current().isEmpty()
                || node.stale(REEVALUATE_AFTER, nowNanos)
                || hasWriteProblem(node.writes()));
  }

  private static boolean hasWriteProblem(WriteStatus writeStatus) {
    WriteCheck check = writeStatus.check();
    return writeStatus.waitingSinceNanos() != null
        || check != null
            && !(check.result() instanceof WriteCheck.Accepted
                || check.result() instanceof WriteCheck.Fenced);
  }

  /** While the primary responds, listeners need an event only if the view changes. */
  private void publishIfNeeded(ClusterObservations observations, ClusterView before) {
    boolean primaryResponds = observations.primary().flatMap(NodeObservations::current).isPresent();
    Diagnosis diagnosis = ClusterDiagnoser.diagnose(observations, time.nanoTime());
    if (primaryResponds && buildView(observations, diagnosis, before).equals(before)) {
      known = new Known(observations, before, time.nanoTime(), known.validUntilNanos());
      return;
    }
    publishObservations(observations);
  }

  public ClusterObservations observations() {
    return known.seen();
  }

  /** Reuses a diagnosis that is still valid, because many periodic tasks read every cluster. */
  public ClusterObserved current() {
    Known snapshot = known;
    long now = time.nanoTime();
    return new ClusterObserved(
        snapshot.seen(),
        now - snapshot.validUntilNanos() < 0
            ? snapshot.view().diagnosis()
            : ClusterDiagnoser.diagnose(snapshot.seen(), now));
  }

  /**
   * Like {@link #current}, but also reuses a recent diagnosis of a lost primary, which may lack the
   * confirmation. For readers of the whole fleet, whose cost would otherwise peak in a region
   * failure.
   */
  public ClusterObserved recent() {
    Known snapshot = known;
    return snapshot.view().diagnosis().kind().primaryLost()
            && time.nanoTime() - snapshot.atNanos() < REEVALUATE_AFTER.toNanos()
        ? new ClusterObserved(snapshot.seen(), snapshot.view().diagnosis())
        : current();
  }

  /**
   * Without waiting commits, a writable cluster keeps its diagnosis until its primary's probe is
   * stale.
   */
  private static long validUntil(
      ClusterObservations observations, Diagnosis diagnosis, long nowNanos) {
    boolean settled =
        diagnosis.kind().acceptsWrites()
            || (diagnosis.kind() == Diagnosis.Kind.NO_PRIMARY
                && observations.primary().flatMap(NodeObservations::current).isPresent()
                && SuccessorDetector.otherWritableNodes(observations).isEmpty());
    if (!settled || observations.successor() != null) {
      return nowNanos;
    }
    return observations
        .primary()
        .filter(primary -> !hasWriteProblem(primary.writes()))
        .map(NodeObservations::latest)
        .map(probe -> probe.atNanos() + observations.staleAfter().toNanos())
        .orElse(nowNanos);
  }

  public ClusterView view() {
    return known.view();
  }

  private void updateObservations(UnaryOperator<ClusterObservations> change) {
    updateLock.lock();
    try {
      publishObservations(change.apply(known.seen()));
    } finally {
      updateLock.unlock();
    }
  }

  private void publishObservations(ClusterObservations newObservations) {
    long now = time.nanoTime();
    Diagnosis diagnosis = ClusterDiagnoser.diagnose(newObservations, now);
    ClusterObservations observations =
        SuccessorDetector.withSuccessor(newObservations, diagnosis.kind(), now);
    ClusterView before = known.view();
    ClusterView view = buildView(observations, diagnosis, before);
    known = new Known(observations, view, now, validUntil(observations, diagnosis, now));
    // Timestamp after publishing, so that a reader of the previous view has an earlier time.
    var changed = new ClusterViewChanged(view, time.now(), time.nanoTime());
    monitoringListener.observed(new ClusterObserved(observations, diagnosis));
    keepaliveRequester.accept(observations);
    if (!view.equals(before)) {
      monitoringListener.changed(before, changed);
    }
  }

  private ClusterView buildView(
      ClusterObservations observations, Diagnosis diagnosis, @Nullable ClusterView before) {
    Cluster cluster = observations.cluster();
    Map<NodeId, NodeView> previous =
        before == null
            ? Map.of()
            : before.nodes().stream().collect(Collectors.toMap(NodeView::id, Function.identity()));
    long nowNanos = time.nanoTime();
    var now = time.now();
    List<NodeView> nodes =
        observations.nodes().stream()
            .map(node ->
                NodeViewFactory.view(
                    observations, node, lagTracker, previous.get(node.node().id()), nowNanos, now))
            .map(view ->
                lagHysteresis.apply(
                    view, previous.get(view.id()), cluster.policy().lagWarning(), nowNanos))
            .map(view ->
                usingLocalInventory
                    ? PrimaryConfirmation.apply(
                        observations, view, previous.get(view.id()), nowNanos)
                    : view)
            .map(view -> lag.addTrends(observations, view))
            .toList();
    return new ClusterView(
        cluster.id(),
        cluster.name(),
        cluster.term(),
        cluster.primary(),
        diagnosis,
        cluster.paused(),
        cluster.tags(),
        nodes,
        before != null && before.diagnosis().kind() == diagnosis.kind() ? before.since() : now,
        routingOverride(observations),
        SuccessorDetector.possibleSuccessor(observations)
            .map(node -> node.node().id())
            .orElse(null),
        degradation,
        gateTracker.status());
  }

  /**
   * Returns the node that clients are routed to instead of the published primary. A cluster that
   * was added paused has no published primary, so clients go to its only writable node.
   */
  private static @Nullable NodeId routingOverride(ClusterObservations observations) {
    List<NodeObservations> writableNodes = SuccessorDetector.otherWritableNodes(observations);
    boolean pausedWithoutPrimary =
        observations.cluster().primary() == null && observations.cluster().paused();
    return pausedWithoutPrimary && observations.complete() && writableNodes.size() == 1
        ? writableNodes.getFirst().node().id()
        : observations.successor();
  }

  /** Receives monitoring results. Implementations must not block. */
  public interface MonitoringListener {
    /** Called after every observation. */
    void observed(ClusterObserved observed);

    /** Called when the view changes. */
    void changed(ClusterView before, ClusterViewChanged after);
  }

  /**
   * Publishes monitoring results as events on the calling thread; CDI events in the container.
   *
   * <p>Invariant: a listener's exception is logged and never stops monitoring.
   */
  public record Events(
      Consumer<ClusterObserved> onObserved,
      Consumer<ClusterViewChanged> onChanged,
      Consumer<DomainEvent> onHappened,
      StateChangeEvents transitions)
      implements MonitoringListener {
    private static final Logger LOG = System.getLogger(ClusterMonitor.class.getName());

    @Override
    public void observed(ClusterObserved event) {
      notifyListeners(onObserved, event);
    }

    @Override
    public void changed(ClusterView before, ClusterViewChanged after) {
      notifyListeners(onChanged, after);
      for (DomainEvent event : transitions.eventsBetween(before, after.view())) {
        notifyListeners(onHappened, event);
      }
    }

    private static <T> void notifyListeners(Consumer<T> listeners, T event) {
      try {
        listeners.accept(event);
      } catch (RuntimeException failure) {
        LOG.log(Level.ERROR, "A listener failed on " + event.getClass().getSimpleName(), failure);
      }
    }
  }
}
