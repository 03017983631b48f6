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
  private record Known(ClusterObservations seen, ClusterView view, long validUntilNanos) {}

  /** Older observations are re-evaluated, because they may become stale and lag grows. */
  private static final Duration FRESH = Duration.ofMillis(1_500);

  private final MonitoringListener monitoringListener;
  private final Consumer<ClusterObservations> keepaliveRequester;
  private final Time time;
  private final ReplicationLagTracker positions = new ReplicationLagTracker();
  private final LagAnalyzer lag = new LagAnalyzer();
  private final PrimaryVerifier verifier = new PrimaryVerifier();
  private final ReentrantLock changing = new ReentrantLock();

  /** Written under the lock only. */
  private volatile Known known;

  private volatile boolean closed;
  private volatile boolean localCopy;

  /** Creates an instance that requests no keepalives. */
  public ClusterMonitor(Cluster cluster, MonitoringListener monitoringListener, Time time) {
    this(cluster, monitoringListener, _ -> {}, time);
  }

  /**
   * @param signOfLife requests a keepalive from an unresponsive primary, as {@link
   *     KeepaliveRequester} does; must not block
   */
  public ClusterMonitor(
      Cluster cluster,
      MonitoringListener monitoringListener,
      Consumer<ClusterObservations> signOfLife,
      Time time) {
    this.monitoringListener = monitoringListener;
    this.keepaliveRequester = signOfLife;
    this.time = time;
    ClusterObservations nothing =
        new ClusterObservations(
            cluster, cluster.nodes().stream().map(NodeObservations::none).toList());
    Diagnosis diagnosis = ClusterDiagnoser.diagnose(nothing, time.nanoTime());
    this.known = new Known(nothing, view(nothing, diagnosis, null), time.nanoTime());
  }

  /**
   * Returns the sink for a node's probe results.
   *
   * @param observer the instance name to record
   * @param answered receives each successful result after it is published
   */
  public NodeMonitor.Sink sink(NodeId node, String observer, Consumer<ServerState> answered) {
    return (result, atNanos) -> {
      if (closed) {
        return;
      }
      observed(new Observation(node, observer, time.now(), atNanos, result));
      if (result instanceof ProbeResult.Answered answer
          && known.seen().node(node).flatMap(NodeObservations::current).isPresent()) {
        answered.accept(answer.state());
      }
    };
  }

  /** Discards the results of probes still in progress, after the cluster is deleted. */
  public void close() {
    closed = true;
  }

  public void observed(Observation observation) {
    change(seen -> {
      if (!observation.node().equals(seen.cluster().primary())) {
        ClusterObservations after = seen.after(observation);
        long atNanos = observation.atNanos();
        lag.recordStandby(after, observation.node(), atNanos, lsn -> positions.lagOf(lsn, atNanos));
        return after;
      }
      ClusterObservations after = verifier.after(seen, observation);
      if (after.primaryDataReplaced()) {
        positions.clear();
        lag.clear();
      }
      after
          .primary()
          .flatMap(NodeObservations::current)
          .filter(state -> !state.inRecovery())
          .ifPresent(state -> {
            positions.record(state.position(), observation.atNanos());
            lag.recordPrimary(state.position(), observation.atNanos());
          });
      return after;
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
  void connectChecked(NodeId node, ProbeResult.@Nullable Failed failure) {
    if (!closed
        && known
            .seen()
            .node(node)
            .filter(it -> !Objects.equals(it.writes().connectFailure(), failure))
            .isPresent()) {
      change(seen -> seen.connectChecked(node, failure));
    }
  }

  /** Records the result of a test write. */
  public void recordWriteCheck(NodeId node, @Nullable WriteCheck check) {
    change(seen -> seen.withWriteCheck(node, check));
  }

  /** Records that a standby was seen streaming from the given address. */
  public void recordStreaming(NodeId standby, HostPort from) {
    change(seen -> seen.withStreaming(standby, from, time.nanoTime()));
  }

  /** Sets the recorded former primaries. Called often, but they rarely change. */
  public void setFormerPrimaries(Set<NodeId> nodes) {
    if (!nodes.equals(known.seen().replaced())) {
      change(seen -> seen.withFormerPrimaries(nodes));
    }
  }

  public void setRejoinFailures(List<RejoinFailure> failures) {
    if (!failures.equals(observations().rejoinFailures())) {
      change(observations -> observations.withRejoinFailures(failures));
    }
  }

  /** Sets whether the cluster is managed externally. */
  public void setExternallyManaged(boolean alone) {
    if (alone != known.seen().ledElsewhere()) {
      change(seen -> seen.withExternalManagement(alone));
    }
  }

  /**
   * Sets whether the cluster comes from the local inventory copy, whose primary needs confirmation.
   */
  public void setLocalCopy(boolean value) {
    if (value != localCopy) {
      localCopy = value;
      change(seen -> seen);
    }
  }

  /** Records a node's timeline history. */
  public void recordHistory(NodeId node, TimelineHistory history) {
    change(seen -> seen.withHistory(node, history));
  }

  /** Applies a change of the inventory or of the published primary. */
  public void changed(Cluster cluster) {
    if (cluster.equals(known.seen().cluster())) {
      return;
    }
    change(seen -> {
      if (!Objects.equals(cluster.primary(), seen.cluster().primary())) {
        positions.clear();
        lag.clear();
        verifier.reset();
      }
      return seen.with(cluster);
    });
  }

  /**
   * Re-evaluates observations whose meaning depends on their age. Skipped if another thread is
   * already updating them.
   */
  public void reevaluate() {
    if (needsReevaluation(known.seen(), time.nanoTime()) && changing.tryLock()) {
      try {
        publishIfNeeded(known.seen(), known.view());
      } finally {
        changing.unlock();
      }
    }
  }

  /**
   * Whether the passage of time alone can change the diagnosis. This spares healthy clusters a
   * re-evaluation between probes.
   *
   * @return false only if every node responded recently and no write problem is known
   */
  static boolean needsReevaluation(ClusterObservations seen, long nowNanos) {
    return seen.nodes().stream()
        .anyMatch(node ->
            node.current().isEmpty() || node.stale(FRESH, nowNanos) || troubled(node.writes()));
  }

  private static boolean troubled(WriteStatus writeStatus) {
    WriteCheck check = writeStatus.check();
    return writeStatus.waitingSinceNanos() != null
        || check != null
            && !(check.result() instanceof WriteCheck.Accepted
                || check.result() instanceof WriteCheck.Fenced);
  }

  /** While the primary responds, listeners need an event only if the view changes. */
  private void publishIfNeeded(ClusterObservations seen, ClusterView before) {
    boolean answers = seen.primary().flatMap(NodeObservations::current).isPresent();
    Diagnosis diagnosis = ClusterDiagnoser.diagnose(seen, time.nanoTime());
    if (answers && view(seen, diagnosis, before).equals(before)) {
      return;
    }
    announce(seen);
  }

  public ClusterObservations observations() {
    return known.seen();
  }

  /** Reuses a diagnosis that is still valid, because many periodic tasks read every cluster. */
  public ClusterObserved current() {
    Known latest = known;
    long now = time.nanoTime();
    return new ClusterObserved(
        latest.seen(),
        now - latest.validUntilNanos() < 0
            ? latest.view().diagnosis()
            : ClusterDiagnoser.diagnose(latest.seen(), now));
  }

  /**
   * Without waiting commits, a healthy cluster stays healthy until its primary's probe is stale.
   */
  private static long validUntil(ClusterObservations seen, Diagnosis diagnosis, long nowNanos) {
    if (diagnosis.kind() != Diagnosis.Kind.HEALTHY || seen.successor() != null) {
      return nowNanos;
    }
    return seen.primary()
        .filter(primary -> !troubled(primary.writes()))
        .map(NodeObservations::latest)
        .map(probe -> probe.atNanos() + seen.staleAfter().toNanos())
        .orElse(nowNanos);
  }

  public ClusterView view() {
    return known.view();
  }

  private void change(UnaryOperator<ClusterObservations> change) {
    changing.lock();
    try {
      announce(change.apply(known.seen()));
    } finally {
      changing.unlock();
    }
  }

  private void announce(ClusterObservations observed) {
    long now = time.nanoTime();
    Diagnosis diagnosis = ClusterDiagnoser.diagnose(observed, now);
    ClusterObservations seen = SuccessorDetector.withSuccessor(observed, diagnosis.kind(), now);
    ClusterView before = known.view();
    ClusterView view = view(seen, diagnosis, before);
    known = new Known(seen, view, validUntil(seen, diagnosis, now));
    // Timestamp after publishing, so that a reader of the previous view has an earlier time.
    var changed = new ClusterViewChanged(view, time.now(), time.nanoTime());
    monitoringListener.observed(new ClusterObserved(seen, diagnosis));
    keepaliveRequester.accept(seen);
    if (!view.equals(before)) {
      monitoringListener.changed(before, changed);
    }
  }

  private ClusterView view(
      ClusterObservations seen, Diagnosis diagnosis, @Nullable ClusterView before) {
    Cluster cluster = seen.cluster();
    Map<NodeId, NodeView> previous =
        before == null
            ? Map.of()
            : before.nodes().stream().collect(Collectors.toMap(NodeView::id, Function.identity()));
    long nowNanos = time.nanoTime();
    var now = time.now();
    List<NodeView> nodes =
        seen.nodes().stream()
            .map(node ->
                NodeViewFactory.view(
                    seen, node, positions, previous.get(node.node().id()), nowNanos, now))
            .map(view ->
                localCopy
                    ? PrimaryConfirmation.apply(seen, view, previous.get(view.id()), nowNanos)
                    : view)
            .map(view -> lag.addTrends(seen, view))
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
        routingOverride(seen),
        SuccessorDetector.possibleSuccessor(seen).map(node -> node.node().id()).orElse(null));
  }

  /**
   * Returns the node that clients are routed to instead of the published primary. A cluster that
   * was added paused has no published primary, so clients go to its only writable node.
   */
  private static @Nullable NodeId routingOverride(ClusterObservations seen) {
    List<NodeObservations> writers = SuccessorDetector.otherWritableNodes(seen);
    boolean unpublished = seen.cluster().primary() == null && seen.cluster().paused();
    return unpublished && seen.complete() && writers.size() == 1
        ? writers.getFirst().node().id()
        : seen.successor();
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
    public void observed(ClusterObserved seen) {
      fire(onObserved, seen);
    }

    @Override
    public void changed(ClusterView before, ClusterViewChanged after) {
      fire(onChanged, after);
      for (DomainEvent event : transitions.between(before, after.view())) {
        fire(onHappened, event);
      }
    }

    private static <T> void fire(Consumer<T> listeners, T event) {
      try {
        listeners.accept(event);
      } catch (RuntimeException failure) {
        LOG.log(Level.ERROR, "A listener failed on " + event.getClass().getSimpleName(), failure);
      }
    }
  }
}
