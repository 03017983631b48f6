package org.failoverdashboard.core.domain;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.domain.CandidateSelector.Choice;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a failover promotes now or waits for replay. Commits resume only when the
 * candidate and its synchronous standbys have replayed their WAL, because a standby connects only
 * then.
 *
 * @param positions the latest readings of the detached standbys
 * @param paces has an entry for each of them
 * @param unavailable standbys that can neither be promoted nor follow; their positions still count
 */
public record ReplayRules(
    PreFailoverTopology topology,
    List<StandbyPosition> positions,
    Map<NodeId, Pace> paces,
    Set<NodeId> unavailable) {
  /** A standby without progress for this long gives way to one that is ready. */
  public static final Duration STALL_TIMEOUT = Duration.ofSeconds(4);

  /** After this long without progress on any standby, the choice is final. */
  private static final Duration FINAL_STALL_TIMEOUT = Duration.ofSeconds(20);

  /** A smaller gain does not justify promoting a less preferred standby. */
  private static final Duration MIN_GAIN = Duration.ofSeconds(1);

  /**
   * The replay progress of a standby.
   *
   * @param unchangedFor the time since its backlog last changed
   * @param remainingTime null while unknown
   */
  public record Pace(Duration unchangedFor, @Nullable Duration remainingTime) {
    public boolean isStalled() {
      return unchangedFor.compareTo(STALL_TIMEOUT) >= 0;
    }

    boolean needsMoreThan(Duration limit) {
      return remainingTime != null && remainingTime.compareTo(limit) > 0;
    }
  }

  /** What the failover does next. */
  public sealed interface Action {
    /** The choice is final. */
    record Proceed(Choice choice) implements Action {}

    /**
     * Wait for these standbys.
     *
     * @param bottleneck the one that determines when commits resume
     */
    record Await(List<Node> standbys, StandbyPosition bottleneck) implements Action {}

    /** Let a ready standby stream WAL that only a stalled one, or one that needs approval, has. */
    record Transfer(StandbyPosition source, Node receiver) implements Action {}
  }

  /**
   * Returns the next action.
   *
   * @param failedSources the standbys from which a transfer has failed
   */
  public Action decide(Set<NodeId> failedSources) {
    return catchUp(failedSources).orElseGet(() -> decideAmongCandidates(failedSources));
  }

  /** A standby can receive WAL only once it has replayed its own. */
  private Optional<Action> catchUp(Set<NodeId> failedSources) {
    Set<NodeId> unusable = new HashSet<>(unavailable);
    unusable.addAll(failedSources);
    List<PromotionCandidate> candidates =
        CandidateSelector.of(topology, positions).stream()
            .filter(it -> it.eligible() && !unavailable.contains(it.node().id()))
            .toList();
    return candidates.stream()
        .findFirst()
        .flatMap(best -> CatchUpRules.source(topology, positions, best, unusable))
        .flatMap(source ->
            candidates.stream()
                .map(it -> positionOf(it.node()))
                .filter(it -> isReady(it) || (it.canRepointPromptly() && !pace(it).isStalled()))
                .findFirst()
                .map(it ->
                    isReady(it)
                        ? new Action.Transfer(source, it.node())
                        : new Action.Await(List.of(it.node()), it)));
  }

  private Action decideAmongCandidates(Set<NodeId> failedSources) {
    Choice choice = CandidateSelector.choose(topology, positions, unavailable);
    if (!(choice instanceof Choice.Promote promote)) {
      return new Action.Proceed(choice);
    }
    StandbyPosition best = positionOf(promote.node());
    // Only the promotion request ends an apply delay.
    if (ReplayProgress.isDelay(best.heldUpBy())) {
      return new Action.Proceed(choice);
    }
    if (isReady(best)) {
      return awaitedFollowers(best).isEmpty() ? new Action.Proceed(choice) : await(best);
    }
    return replace(best, failedSources)
        .orElseGet(() ->
            mayImprove(best) || !awaitedFollowers(best).isEmpty()
                ? await(best)
                : new Action.Proceed(choice));
  }

  private Optional<Action> replace(StandbyPosition best, Set<NodeId> failedSources) {
    Set<NodeId> skipped = new HashSet<>(unavailable);
    positions.stream().filter(it -> !isReady(it)).forEach(it -> skipped.add(it.node().id()));
    List<PromotionCandidate> candidates = CandidateSelector.of(topology, positions);
    PromotionCandidate other =
        candidates.stream()
            .filter(it -> it.eligible() && !skipped.contains(it.node().id()))
            .findFirst()
            .orElse(null);
    if (other == null) {
      return Optional.empty();
    }
    Choice choice = CandidateSelector.choose(topology, positions, skipped);
    boolean sameWal = other.position().compareTo(best.position()) >= 0;
    boolean stalled = pace(best).isStalled();
    if (stalled && !sameWal && !failedSources.contains(best.node().id())) {
      return Optional.of(new Action.Transfer(best, other.node()));
    }
    if (!(choice instanceof Choice.Promote promote)) {
      return Optional.empty();
    }
    boolean faster =
        sameWal
            && pace(best).needsMoreThan(MIN_GAIN)
            && awaitedFollowers(positionOf(other.node())).isEmpty()
            && candidates.stream()
                .anyMatch(it -> it.node().equals(best.node()) && it.harmRank() >= other.harmRank());
    return faster || (stalled && (sameWal || !promote.loss().isAtRisk()))
        ? Optional.of(new Action.Proceed(choice))
        : Optional.empty();
  }

  /** Whether further waiting may yield a standby that is ready. */
  private boolean mayImprove(StandbyPosition best) {
    Duration limit = best.hasBacklog() ? FINAL_STALL_TIMEOUT : STALL_TIMEOUT;
    return pace(best).unchangedFor().compareTo(limit) < 0
        || (best.hasBacklog() && followers(best).anyMatch(this::isReplaying));
  }

  /** Returns the replaying standbys without which the candidate could not commit, fastest first. */
  private List<StandbyPosition> awaitedFollowers(StandbyPosition candidate) {
    Policy policy = topology.cluster().policy();
    List<StandbyPosition> ready = followers(candidate).filter(it -> !it.hasBacklog()).toList();
    List<StandbyPosition> awaited =
        new ArrayList<>(
            followers(candidate)
                .filter(this::isReplaying)
                .filter(it ->
                    !policy.continuesWithoutStandby()
                        || !pace(it).needsMoreThan(policy.writeStallLimit()))
                .sorted(byRemainingTime())
                .toList());
    if (awaited.isEmpty() || !hasQuorum(candidate, ready, awaited)) {
      return List.of();
    }
    for (StandbyPosition slowest : List.copyOf(awaited.reversed())) {
      if (hasQuorum(
          candidate, ready, awaited.stream().filter(it -> !it.equals(slowest)).toList())) {
        awaited.remove(slowest);
      }
    }
    return awaited;
  }

  private boolean hasQuorum(
      StandbyPosition candidate, List<StandbyPosition> ready, List<StandbyPosition> awaited) {
    return DataLossEstimator.hasCommitQuorum(
        topology,
        candidate.node(),
        Stream.concat(ready.stream(), awaited.stream()).map(StandbyPosition::node).toList());
  }

  private Action await(StandbyPosition candidate) {
    List<StandbyPosition> awaited = new ArrayList<>(awaitedFollowers(candidate));
    if (!isReady(candidate)) {
      awaited.add(candidate);
    }
    return new Action.Await(
        awaited.stream().map(StandbyPosition::node).toList(),
        Collections.max(awaited, byRemainingTime()));
  }

  private Comparator<StandbyPosition> byRemainingTime() {
    return Comparator.comparingLong((StandbyPosition it) ->
            Optional.ofNullable(pace(it).remainingTime())
                .map(Duration::toNanos)
                .orElse(Long.MAX_VALUE))
        .thenComparingLong(it -> it.replay().remainingBytes());
  }

  private Stream<StandbyPosition> followers(StandbyPosition candidate) {
    return positions.stream()
        .filter(it ->
            !it.equals(candidate)
                && !unavailable.contains(it.node().id())
                && it.canRepointPromptly());
  }

  /** Whether the standby has a backlog that shrinks. */
  public boolean isReplaying(StandbyPosition standby) {
    return standby.hasBacklog() && !pace(standby).isStalled();
  }

  /** Whether the standby could leave recovery at once. */
  public static boolean isReady(StandbyPosition standby) {
    return !standby.hasBacklog() && !standby.staysInRecovery();
  }

  private Pace pace(StandbyPosition standby) {
    return Objects.requireNonNull(paces.get(standby.node().id()));
  }

  private StandbyPosition positionOf(Node node) {
    return positions.stream()
        .filter(it -> it.node().id().equals(node.id()))
        .findFirst()
        .orElseThrow();
  }
}
