package org.failoverdashboard.core.domain;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.FailureKind.Meaning;
import org.failoverdashboard.monitoring.api.observations.LastWalMessage;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.ServerState.Receiver;
import org.failoverdashboard.monitoring.api.observations.WalLineage;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * A standby that may have to be repointed to the published primary. It may have missed a failover,
 * been left detached, or lost its upstream in a cascade.
 *
 * @param primary the published primary, which accepts writes
 */
public record RepointCandidate(
    ClusterObservations cluster, NodeObservations standby, NodeObservations primary) {
  private static final Set<Meaning> DEAD_FAILURE_MEANINGS =
      EnumSet.of(Meaning.DEAD_AT_ONCE, Meaning.DEAD_AFTER_SILENCE);

  /** Time for an upstream host to reboot, so that intended cascades are preserved. */
  private static final Duration RESTART_GRACE = Duration.ofMinutes(1);

  /** The shorter wait that applies while commits lack synchronous standbys. */
  private static final Duration BLOCKED_COMMITS_GRACE = Duration.ofSeconds(4);

  /**
   * Returns the standbys that receive no WAL from a writable primary, except those in maintenance.
   */
  public static List<RepointCandidate> disconnected(ClusterObservations observations) {
    return standbys(observations).stream().filter(RepointCandidate::isDisconnected).toList();
  }

  /**
   * Returns the standbys that were seen past a timeline fork, and whose host now refuses
   * connections. Such a standby cannot start once it has the history file of the new timeline.
   */
  public static List<RepointCandidate> stoppedPastFork(ClusterObservations observations) {
    return others(
            observations,
            node ->
                node.lastKnown().isPresent()
                    && node.failure().filter(it -> it.kind() == FailureKind.REFUSED).isPresent())
        .stream()
        .filter(node -> node.hasSameSystemIdentifier() && node.hasDiverged(Set.of()))
        .toList();
  }

  /**
   * Returns the standbys that stream through another standby, by design or after a missed failover.
   */
  public static List<RepointCandidate> cascades(ClusterObservations observations) {
    return standbys(observations).stream()
        .filter(node ->
            node.hasSameSystemIdentifier()
                && node.followsPrimary()
                && node.upstreamStandby().isPresent())
        .toList();
  }

  /** Returns the standbys that stream directly from the published primary. */
  public static List<RepointCandidate> direct(ClusterObservations observations) {
    return standbys(observations).stream()
        .filter(node ->
            node.hasSameSystemIdentifier() && node.followsPrimary() && node.isFedByPrimary())
        .toList();
  }

  private static List<RepointCandidate> standbys(ClusterObservations observations) {
    return others(observations, node -> node.current().isPresent());
  }

  private static List<RepointCandidate> others(
      ClusterObservations observations, Predicate<NodeObservations> filter) {
    NodeObservations primary = observations.primary().orElse(null);
    if (primary == null || observations.cluster().paused() || !primary.acceptsWrites()) {
      return List.of();
    }
    return observations.others().stream()
        .filter(node -> !node.node().maintenance() && filter.test(node))
        .map(node -> new RepointCandidate(observations, node, primary))
        .toList();
  }

  /** A cascading standby changes timeline together with its upstream. */
  private boolean isDisconnected() {
    return hasSameSystemIdentifier()
        && !followsPrimary()
        && (upstreamStandby().isEmpty() || standbyState().hasDiverged());
  }

  private boolean hasSameSystemIdentifier() {
    return standbyState().inRecovery() && standbyState().systemIdentifier().equals(database());
  }

  private boolean followsPrimary() {
    Receiver receiver = standbyState().receiver();
    return receiver != null
        && receiver.streaming()
        && receiver.timeline() >= timeline(primary)
        && !standbyState().hasDiverged();
  }

  private boolean isFedByPrimary() {
    Receiver receiver = standbyState().receiver();
    return upstreamStandby().isEmpty()
        && ((receiver != null && hasAddress(primary.node(), receiver.from()))
            || cluster.sends(primary, standby));
  }

  /** Returns its upstream standby, if any. */
  public Optional<Node> upstreamStandby() {
    return upstreamStandby(cluster, standby);
  }

  static Optional<Node> upstreamStandby(ClusterObservations cluster, NodeObservations standby) {
    HostPort senderAddress =
        standby
            .current()
            .map(ServerState::receiver)
            .filter(Receiver::streaming)
            .map(Receiver::from)
            .orElse(null);
    return cluster.others().stream()
        .filter(relay -> !relay.node().equals(standby.node()) && isStreamingStandby(relay))
        .filter(relay -> hasAddress(relay.node(), senderAddress) || cluster.sends(relay, standby))
        .map(NodeObservations::node)
        .findFirst();
  }

  private static boolean isStreamingStandby(NodeObservations node) {
    return node.current()
        .filter(ServerState::inRecovery)
        .map(ServerState::receiver)
        .filter(Receiver::streaming)
        .isPresent();
  }

  private static boolean hasAddress(Node node, @Nullable HostPort address) {
    return node.address().equals(address) || node.replicationAddress().equals(address);
  }

  public Node node() {
    return standby.node();
  }

  public int primaryTimeline() {
    return timeline(primary);
  }

  public boolean isOnPrimaryTimeline() {
    return replayedTimeline() == primaryTimeline();
  }

  /** Says why the timeline does not prove that this standby can follow. */
  public String describeForeignWal() {
    return "it may have WAL that the former primary wrote on timeline %d, which %s has continued"
        .formatted(primaryTimeline(), primary.node().name());
  }

  /** The system identifier that all copies of the primary's database share. */
  public String database() {
    return stateOf(primary).systemIdentifier();
  }

  /**
   * Whether it needs repointing: it is on an old timeline, or its upstream is down or a former
   * primary. Repointing does not fix password or network problems.
   *
   * @param upstream its non-empty {@code primary_conninfo}
   */
  public boolean hasWrongUpstream(ConnectionString upstream, long nowNanos) {
    boolean onEarlierTimeline = standbyState().timeline() < timeline(primary);
    if (isCascade(upstream)) {
      return onEarlierTimeline && hasReplayedLocalWal();
    }
    return onEarlierTimeline
        || matchingUpstreamNodes(upstream)
            .anyMatch(node ->
                isUpstreamLost(node, nowNanos)
                    || node.lastKnown().filter(lastState -> !lastState.inRecovery()).isPresent());
  }

  /** Whether its configured upstream is another streaming standby. */
  public boolean isCascade(ConnectionString upstream) {
    return matchingUpstreamNodes(upstream).anyMatch(RepointCandidate::isStreamingStandby);
  }

  /** A standby connects only after it has replayed its local WAL. */
  private boolean hasReplayedLocalWal() {
    ReplayProgress replayProgress = standbyState().recovery();
    return replayProgress == null || replayProgress.complete();
  }

  /** Also identifies a failed upstream whose address is spelled differently in the inventory. */
  private Stream<NodeObservations> matchingUpstreamNodes(ConnectionString upstream) {
    List<HostPort> upstreamAddresses = upstream.addresses();
    boolean upstreamUnchanged =
        Optional.ofNullable(standby.lastHeard())
            .map(LastWalMessage::from)
            .filter(upstreamAddresses::contains)
            .isPresent();
    return cluster.others().stream()
        .filter(node -> !node.node().equals(node()))
        .filter(node ->
            upstreamAddresses.stream().anyMatch(address -> hasAddress(node.node(), address))
                || (upstreamUnchanged && cluster.sentLast(node, standby)));
  }

  private boolean isUpstreamLost(NodeObservations upstreamNode, long nowNanos) {
    boolean commitsBlocked = stateOf(primary).commitsLackStandbys();
    Duration gracePeriod = commitsBlocked ? BLOCKED_COMMITS_GRACE : RESTART_GRACE;
    return (commitsBlocked || !upstreamNode.node().maintenance())
        && upstreamNode
            .failure()
            .filter(failed -> DEAD_FAILURE_MEANINGS.contains(failed.kind().meaning()))
            .isPresent()
        && nowNanos - upstreamNode.unusableSince().orElse(nowNanos) >= gracePeriod.toNanos();
  }

  /**
   * Returns why repointing is unsafe, if it is.
   *
   * <p>PostgreSQL rejects a timeline that forked before the standby's position (xlogrecovery.c,
   * {@code rescanLatestTimeLine}; walsender.c, {@code StartReplication}), but cannot distinguish
   * two timelines with the same ID.
   *
   * @param ambiguousTimelines timeline IDs that two promotions have used
   */
  public Optional<String> obstacle(Set<Integer> ambiguousTimelines) {
    int standbyTimeline = standbyState().timeline();
    String primaryName = primary.node().name();
    WalLineage.Fork fork = cluster.fork(standby).orElse(null);
    if (fork != null) {
      return Optional.of(
          "its history diverges from that of %s on timeline %d at %s"
              .formatted(primaryName, fork.timeline(), fork.at()));
    }
    if (standbyTimeline > timeline(primary)) {
      return Optional.of(
          "it is on timeline %d, which %s never was on".formatted(standbyTimeline, primaryName));
    }
    if (standbyState().hasDiverged() && isOnPrimaryTimeline()) {
      return Optional.of("it has replayed WAL that %s lacks".formatted(primaryName));
    }
    if (ambiguousTimelines.contains(standbyTimeline)) {
      return Optional.of("two servers were promoted to its timeline %d".formatted(standbyTimeline));
    }
    boolean lineageUnknown = standby.lineage().isEmpty() || primary.lineage().isEmpty();
    return lineageUnknown && standbyTimeline > 1 && standbyTimeline == timeline(primary)
        ? Optional.of(
            "cannot verify that its timeline %d matches that of %s: pg_wal/%08X.history must exist"
                    .formatted(standbyTimeline, primaryName, standbyTimeline)
                + " on both nodes, and reading it requires the REPLICATION attribute")
        : Optional.empty();
  }

  /**
   * Whether it continued on the former primary's timeline past the fork. Divergence caused by
   * another promotion is left to an operator.
   */
  public boolean hasDiverged(Set<Integer> ambiguousTimelines) {
    int standbyTimeline = replayedTimeline();
    return standbyTimeline < timeline(primary)
        && !ambiguousTimelines.contains(standbyState().timeline())
        && !ambiguousTimelines.contains(standbyTimeline)
        && cluster.fork(standby).filter(fork -> fork.timeline() == standbyTimeline).isPresent();
  }

  /**
   * Whether its data can be replaced without destroying the only copy of an acknowledged commit.
   *
   * @param losslessTimelines the timelines that ended without data loss
   */
  public boolean isSafeToRebuild(Set<Integer> losslessTimelines) {
    return losslessTimelines.containsAll(abandonedTimelines())
        || cluster.others().stream()
            .flatMap(node -> node.current().stream())
            .anyMatch(this::isHeldByOldPrimary);
  }

  /** Returns the timelines on which it may have WAL that the primary lacks. */
  public List<Integer> abandonedTimelines() {
    // The control file of a diverged standby may be several timelines behind its replay.
    int lastTimeline = Math.max(replayedTimeline(), standbyState().timeline() - 1);
    return IntStream.rangeClosed(replayedTimeline(), lastTimeline).boxed().toList();
  }

  /** Another standby does not count, because it may be rebuilt at the same time. */
  private boolean isHeldByOldPrimary(ServerState other) {
    return !other.inRecovery()
        && other.systemIdentifier().equals(standbyState().systemIdentifier())
        && other.timeline() == replayedTimeline()
        && other.position().compareTo(standbyState().position()) >= 0;
  }

  private int replayedTimeline() {
    return standbyState().hasDiverged()
        ? standbyState().provenTimeline()
        : standbyState().timeline();
  }

  private ServerState standbyState() {
    return standby.lastKnown().orElseThrow();
  }

  private static ServerState stateOf(NodeObservations node) {
    return node.current().orElseThrow();
  }

  private static int timeline(NodeObservations node) {
    return stateOf(node).timeline();
  }
}
