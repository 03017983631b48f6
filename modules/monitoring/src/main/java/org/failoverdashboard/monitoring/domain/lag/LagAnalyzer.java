package org.failoverdashboard.monitoring.domain.lag;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.views.LagAnalysis;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.LagStages;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Derives the WAL rate and the lag analyses of one cluster from its probes.
 *
 * <p>Invariant: {@link #needsWaits} and {@link #addWait} may be called by any thread, and take no
 * lock that a probe needs. All other calls are made under the cluster monitor's lock.
 */
public final class LagAnalyzer {
  /** Lag above either limit is analyzed, so that a cause is ready before any warning or alert. */
  private static final Duration MIN_LAG = Duration.ofSeconds(5);

  private static final long MIN_LAG_BYTES = 50L << 20;
  private static final long SAMPLE_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  /** Covers the transfer and the probe intervals, by which a delayed standby lags further. */
  private static final Duration DELAY_TOLERANCE = Duration.ofSeconds(5);

  private static final int WAIT_SAMPLE_COUNT = 20;

  /** Wait samples outlive their connection, so that a reconnect does not change the cause. */
  private static final long WAIT_EXPIRY_NANOS = Duration.ofSeconds(15).toNanos();

  private record TimedWait(WaitSample sample, long atNanos) {}

  private static final class Standby {
    final Instant startedAt;
    final int timeline;
    long sampledNanos;
    @Nullable Long replaySpeed;
    @Nullable LagEpisode episode;
    volatile boolean needsWaits;
    volatile List<TimedWait> waits = List.of();

    Standby(ServerState state) {
      startedAt = state.startedAt();
      timeline = state.timeline();
    }
  }

  private final Map<NodeId, Standby> standbys = new ConcurrentHashMap<>();
  private WalRateTracker wal = new WalRateTracker();

  /** Discards all measurements, after the primary has changed. */
  public void clear() {
    standbys.clear();
    wal = new WalRateTracker();
  }

  public void recordPrimary(Lsn position, long atNanos) {
    wal.record(position, atNanos);
  }

  /**
   * Records the latest probe of a node other than the primary.
   *
   * @param lagOf returns the lag of a replay position
   */
  public void recordStandby(
      ClusterObservations cluster,
      NodeId id,
      long atNanos,
      Function<Lsn, Optional<Duration>> lagOf) {
    Standby standby = standbys.get(id);
    if ((standby != null && atNanos - standby.sampledNanos < SAMPLE_INTERVAL_NANOS)
        || !isLagMeasurable(cluster, id)) {
      return;
    }
    NodeObservations node = cluster.node(id).orElseThrow();
    ServerState state = node.current().orElseThrow();
    if (standby == null
        || !standby.startedAt.equals(state.startedAt())
        || standby.timeline != state.timeline()
        || atNanos - standby.sampledNanos > 2 * cluster.staleAfter().toNanos()) {
      standbys.keySet().removeIf(other -> cluster.node(other).isEmpty());
      standby = new Standby(state);
      standbys.put(id, standby);
    }
    standby.sampledNanos = atNanos;
    Lsn end = cluster.primary().flatMap(NodeObservations::current).orElseThrow().position();
    Duration lagTime = lagOf.apply(state.replayed()).orElse(Duration.ZERO);
    long lagThresholdNanos =
        Math.min(MIN_LAG.toNanos(), cluster.cluster().policy().lagWarning().toNanos());
    double lagRatio =
        Math.max(
            (double) lagTime.toNanos() / lagThresholdNanos,
            (double) end.bytesAheadOf(state.replayed()) / MIN_LAG_BYTES);
    if (standby.episode != null || lagRatio > 1) {
      advanceEpisode(standby, takeSample(cluster, node, end, lagTime, atNanos), lagRatio < 0.5);
    }
  }

  private void advanceEpisode(Standby standby, LagSample sample, boolean recovered) {
    LagEpisode episode =
        standby.episode == null
            ? new LagEpisode(sample.replayed(), standby.replaySpeed)
            : standby.episode;
    List<WaitSample> waits =
        standby.waits.stream()
            .filter(it -> sample.atNanos() - it.atNanos() < WAIT_EXPIRY_NANOS)
            .map(TimedWait::sample)
            .toList();
    episode.add(sample, recovered, waits, wal);
    standby.replaySpeed = episode.replaySpeed();
    standby.episode = episode.hasEnded() ? null : episode;
    standby.needsWaits =
        !episode.hasEnded() && episode.analysis() != null && !sample.isIntentional();
  }

  /** Without the primary's current position, every standby would appear to catch up. */
  private static boolean isLagMeasurable(ClusterObservations cluster, NodeId id) {
    return cluster
            .primary()
            .flatMap(NodeObservations::current)
            .filter(it -> !it.inRecovery())
            .isPresent()
        && cluster
            .node(id)
            .filter(it -> !it.node().maintenance())
            .flatMap(NodeObservations::current)
            .map(ServerState::receiver)
            .filter(it -> it.streaming())
            .isPresent();
  }

  private LagSample takeSample(
      ClusterObservations cluster, NodeObservations node, Lsn end, Duration lagTime, long atNanos) {
    ServerState state = node.current().orElseThrow();
    Optional<NodeObservations> upstream =
        cluster.nodes().stream().filter(it -> cluster.sends(it, node)).findFirst();
    // Standbys often share a name, such as the default "walreceiver". Their positions differ.
    ServerState.Sender sender =
        cluster.nodes().stream()
            .filter(it -> !it.node().id().equals(node.node().id()))
            .flatMap(it -> it.current().stream())
            .flatMap(it -> it.senders().stream())
            .filter(it -> it.name().equalsIgnoreCase(node.receiverName()))
            .min(
                Comparator.comparingLong(it ->
                    distanceBytes(it.flushed(), state.position())
                        + distanceBytes(it.replayed(), state.replayed())))
            .orElse(null);
    long missingBytes = end.bytesAheadOf(state.position());
    LagSample.Upstream laggingUpstream =
        upstream
            .filter(
                it -> end.bytesAheadOf(it.current().orElseThrow().position()) > missingBytes / 2)
            .map(it ->
                new LagSample.Upstream(
                    it.node().name(),
                    findAnalysis(it.node().id()).map(LagAnalysis::cause).orElse(LagCause.UNKNOWN)))
            .orElse(null);
    LagStages stages = LagStages.of(end, sender, state.position(), state.replayed());
    return new LagSample(
        atNanos,
        state.replayed(),
        stages,
        replayHold(state, lagTime),
        sender != null,
        laggingUpstream);
  }

  private static long distanceBytes(Lsn first, Lsn other) {
    return first.bytesAheadOf(other) + other.bytesAheadOf(first);
  }

  private static LagSample.Hold replayHold(ServerState state, Duration lagTime) {
    if (state.replayPaused()) {
      return LagSample.Hold.PAUSE;
    }
    String blockingReason = state.recovery() == null ? null : state.recovery().heldUpBy();
    if (ReplayProgress.BLOCKED_BY_SESSIONS.equals(blockingReason)) {
      return LagSample.Hold.CONFLICT;
    }
    Duration applyDelay = ReplayProgress.applyDelay(blockingReason);
    return applyDelay.isPositive() && lagTime.compareTo(applyDelay.plus(DELAY_TOLERANCE)) <= 0
        ? LagSample.Hold.DELAY
        : LagSample.Hold.NONE;
  }

  private Optional<LagAnalysis> findAnalysis(NodeId id) {
    return Optional.ofNullable(standbys.get(id)).map(it -> it.episode).map(LagEpisode::analysis);
  }

  /** Adds the WAL rate to the primary's view, and the analysis to that of a lagging standby. */
  public NodeView addTrends(ClusterObservations cluster, NodeView view) {
    if (view.id().equals(cluster.cluster().primary())) {
      return view.position() == null ? view : view.withTrends(null, wal.rate());
    }
    return findAnalysis(view.id())
        .filter(_ -> view.state() == NodeState.STREAMING || view.state() == NodeState.LAGGING)
        .filter(_ -> isLagMeasurable(cluster, view.id()))
        .map(it -> view.withTrends(it, null))
        .orElse(view);
  }

  /** Whether the standby lags for a reason that its probes do not show. */
  public boolean needsWaits(ClusterObservations cluster, NodeId id) {
    Standby standby = standbys.get(id);
    return standby != null && standby.needsWaits && isLagMeasurable(cluster, id);
  }

  /** Only one thread at a time may add samples for a standby. */
  public void addWait(NodeId id, WaitSample sample, long atNanos) {
    Standby standby = standbys.get(id);
    if (standby != null) {
      standby.waits =
          Stream.concat(standby.waits.stream(), Stream.of(new TimedWait(sample, atNanos)))
              .skip(standby.waits.size() < WAIT_SAMPLE_COUNT ? 0 : 1)
              .toList();
    }
  }
}
