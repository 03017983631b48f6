package org.failoverdashboard.core.domain;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.CaughtUpStandbys;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The replication paths before and after a switchover.
 *
 * @param followers the standbys that should stream from the target before its promotion,
 *     synchronous ones first
 * @param targetCascades the standbys that already stream from the target
 * @param direct the standbys that stream from the primary
 * @param prompt those of them that would confirm commits without delay, not counting the target's
 *     lag
 */
public record SwitchoverPlan(
    Node target,
    List<Node> followers,
    List<Node> targetCascades,
    List<Node> direct,
    List<Node> prompt,
    Quorum primaryQuorum,
    Quorum targetQuorum) {
  /** The standbys whose confirmation a server's commits need. */
  public record Quorum(int needed, List<Node> members) {
    public static final Quorum NONE = new Quorum(0, List.of());

    public boolean isMetBy(Collection<Node> standbys) {
      return members.stream().filter(standbys::contains).count() >= needed;
    }
  }

  /** Plans from the latest observations. The primary and the target must have responded before. */
  public static SwitchoverPlan of(ClusterObservations cluster, Node chosen) {
    Node target = cluster.node(chosen.id()).orElseThrow().node();
    List<NodeObservations> streaming =
        cluster.others().stream().filter(SwitchoverTargets::isStreaming).toList();
    List<NodeObservations> direct =
        streaming.stream()
            .filter(it -> RepointCandidate.upstreamStandby(cluster, it).isEmpty())
            .toList();
    List<NodeObservations> movable =
        streaming.stream()
            .filter(it -> !it.node().id().equals(target.id()) && canRepoint(it))
            .toList();
    Quorum configured = quorum(cluster.node(target.id()).orElseThrow(), movable);
    // The rules have already refused a shortfall, unless the policy or the operator accepts it.
    Quorum targetQuorum =
        new Quorum(
            Math.min(configured.needed(), configured.members().size()), configured.members());
    boolean needsSlowStandbys =
        !targetQuorum.isMetBy(nodes(movable, SwitchoverPlan::replaysPromptly));
    List<Node> followers =
        nodes(
            movable,
            it ->
                replaysPromptly(it)
                    || (needsSlowStandbys && targetQuorum.members().contains(it.node())));
    List<NodeId> caughtUp = CaughtUpStandbys.of(cluster);
    return new SwitchoverPlan(
        target,
        followers.stream()
            .sorted(Comparator.comparing(it -> !targetQuorum.members().contains(it)))
            .toList(),
        nodes(
            movable,
            it -> RepointCandidate.upstreamStandby(cluster, it).equals(Optional.of(target))),
        nodes(direct, _ -> true),
        nodes(
            direct,
            it ->
                replaysPromptly(it)
                    && (it.node().equals(target) || caughtUp.contains(it.node().id()))),
        quorum(cluster.primary().orElseThrow(), direct),
        targetQuorum);
  }

  /**
   * Returns the standbys that can leave the primary together without delaying its commits.
   * Followers are preferred.
   *
   * @param targetKeepsUp whether the target streams from the primary without lag
   */
  public List<Node> spareStandbys(Collection<Node> standbys, boolean targetKeepsUp) {
    List<Node> remaining = new ArrayList<>(prompt);
    if (!targetKeepsUp) {
      remaining.remove(target);
    }
    List<Node> spare = new ArrayList<>();
    for (Node standby :
        Stream.concat(followers.stream().filter(standbys::contains), standbys.stream())
            .distinct()
            .toList()) {
      boolean confirmsNothing =
          !direct.contains(standby)
              || (!primaryQuorum.members().contains(standby) && primaryQuorum.isMetBy(direct));
      if (confirmsNothing || primaryQuorum.isMetBy(without(remaining, standby))) {
        remaining.remove(standby);
        spare.add(standby);
      }
    }
    return spare;
  }

  /**
   * Returns this plan with the cluster's entries for its nodes, which differ in a closed region,
   * for example.
   */
  public SwitchoverPlan withNodesOf(Cluster cluster) {
    UnaryOperator<List<Node>> entries =
        nodes -> nodes.stream().flatMap(it -> cluster.node(it.id()).stream()).toList();
    return new SwitchoverPlan(
        cluster.node(target.id()).orElse(target),
        entries.apply(followers),
        entries.apply(targetCascades),
        entries.apply(direct),
        entries.apply(prompt),
        new Quorum(primaryQuorum.needed(), entries.apply(primaryQuorum.members())),
        new Quorum(targetQuorum.needed(), entries.apply(targetQuorum.members())));
  }

  /**
   * Returns the target, and the direct standbys that commits wait for before or after the
   * switchover.
   */
  public List<Node> awaitedStandbys() {
    List<Node> spare = spareStandbys(without(direct, target), true);
    List<Node> laterQuorum =
        followers.stream().filter(prompt::contains).limit(targetQuorum.needed()).toList();
    return Stream.concat(
            Stream.of(target),
            direct.stream().filter(it -> !spare.contains(it) || laterQuorum.contains(it)))
        .distinct()
        .toList();
  }

  /** Returns the standbys through which a lagging target could receive its WAL. */
  public List<Node> possibleRelays() {
    return primaryQuorum.isMetBy(without(direct, target))
        ? followers.stream().filter(direct::contains).toList()
        : List.of();
  }

  /** Whether these standbys let the target commit, and do not leave it without any standby. */
  public boolean isServedBy(Collection<Node> standbys) {
    return targetQuorum.isMetBy(standbys) && (followers.isEmpty() || !standbys.isEmpty());
  }

  private static List<Node> without(List<Node> nodes, Node excluded) {
    return nodes.stream().filter(it -> !it.equals(excluded)).toList();
  }

  private static Quorum quorum(NodeObservations server, List<NodeObservations> standbys) {
    SynchronousSetting setting =
        SynchronousSetting.of(
            FencingStandbyNames.withoutFence(
                server.lastKnown().orElseThrow().synchronousStandbyNames()));
    return new Quorum(setting.needed(), nodes(standbys, it -> setting.counts(it.receiverName())));
  }

  private static boolean canRepoint(NodeObservations standby) {
    return !standby.node().maintenance()
        && !standby.current().orElseThrow().replayPaused()
        && !ReplayProgress.isDelay(replayBlocker(standby));
  }

  /** A standby changes its upstream only when it has replayed its WAL. */
  private static boolean replaysPromptly(NodeObservations standby) {
    ServerState state = standby.current().orElseThrow();
    return replayBlocker(standby) == null
        && !state.replayPaused()
        && state.position().bytesAheadOf(state.replayed()) <= SwitchoverTargets.MAX_LAG_BYTES;
  }

  private static @Nullable String replayBlocker(NodeObservations standby) {
    return standby.current().map(ServerState::recovery).map(ReplayProgress::heldUpBy).orElse(null);
  }

  private static List<Node> nodes(
      List<NodeObservations> standbys, Predicate<NodeObservations> filter) {
    return standbys.stream().filter(filter).map(NodeObservations::node).toList();
  }
}
