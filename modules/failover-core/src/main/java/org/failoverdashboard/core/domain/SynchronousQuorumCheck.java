package org.failoverdashboard.core.domain;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.SynchronousCommitConfig;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Checks whether a current or future primary has enough synchronous standbys. Each method returns a
 * clause that describes the shortfall, or nothing.
 */
public final class SynchronousQuorumCheck {
  private SynchronousQuorumCheck() {}

  /**
   * Explains why commits would block after the decision is executed.
   *
   * @param snapshot the cluster without the nodes that are assumed lost
   */
  public static Optional<String> whyWritesWait(DecisionSnapshot snapshot, Decision decision) {
    return switch (snapshot.diagnosis().kind()) {
      case COMMITS_STALLED -> Optional.of(snapshot.diagnosis().evidence());
      case PRIMARY_DEAD ->
          decision
              .bestCandidate()
              .flatMap(next ->
                  whyPromotedWaits(
                      snapshot, next.node().id(), respondingStandbys(snapshot.observations())))
              .map(shortfall -> "commits " + shortfall);
      case HEALTHY,
          DEGRADED,
          WRITES_STALLED,
          PRIMARY_SUSPECTED,
          PRIMARY_UNREACHABLE,
          PRIMARY_REJECTING,
          NO_PRIMARY,
          FOLLOWING,
          TWO_PRIMARIES,
          UNKNOWN ->
          Optional.empty();
    };
  }

  private static List<Node> respondingStandbys(ClusterObservations observations) {
    return observations.others().stream()
        .filter(standby -> standby.current().filter(ServerState::inRecovery).isPresent())
        .map(NodeObservations::node)
        .toList();
  }

  /**
   * Explains why commits would block if this standby were promoted.
   *
   * @param otherStandbys the remaining standbys; those in maintenance or with delayed or paused
   *     replay do not count
   */
  public static Optional<String> whyPromotedWaits(
      DecisionSnapshot snapshot, NodeId promotedId, Collection<Node> otherStandbys) {
    return describeQuorumShortfall(
        snapshot,
        promotedId,
        otherStandbys.stream()
            .filter(node -> !node.maintenance() && canRepointPromptly(snapshot, node))
            .toList());
  }

  private static boolean canRepointPromptly(DecisionSnapshot snapshot, Node standby) {
    return snapshot
        .observations()
        .node(standby.id())
        .flatMap(node ->
            node.current().map(state -> DecisionFacts.standbyPosition(snapshot, node, state)))
        .filter(standbyPosition -> !standbyPosition.canRepointPromptly())
        .isEmpty();
  }

  /**
   * Explains why commits block on the published primary. Only direct standbys count (PostgreSQL
   * manual, 26.2.7 "Cascading Replication").
   */
  public static Optional<String> whyPrimaryWaits(DecisionSnapshot snapshot, NodeId primary) {
    ClusterObservations observations = snapshot.observations();
    return describeQuorumShortfall(
        snapshot,
        primary,
        observations.others().stream()
            .filter(standby ->
                SwitchoverTargets.isStreaming(standby)
                    && !observations
                        .nameOf(standby, standbysWithSameName(observations, standby))
                        .cascades(standby)
                        .orElse(false))
            .map(NodeObservations::node)
            .toList());
  }

  private static Set<NodeObservations> standbysWithSameName(
      ClusterObservations observations, NodeObservations standby) {
    return observations.others().stream()
        .filter(other -> other.receiverName().equalsIgnoreCase(standby.receiverName()))
        .collect(Collectors.toSet());
  }

  private static Optional<String> describeQuorumShortfall(
      DecisionSnapshot snapshot, NodeId leader, Collection<Node> followers) {
    ServerState state =
        snapshot.observations().node(leader).flatMap(NodeObservations::current).orElse(null);
    if (state == null) {
      return Optional.empty();
    }
    // An instance must record the change before it removes the primary's last synchronous standby.
    boolean canChangeList =
        !leader.equals(snapshot.cluster().primary())
            || (snapshot.circumstances().controlDatabaseUp() && !snapshot.votes().isEmpty());
    if (canChangeList
        && snapshot.cluster().policy().continuesWithoutStandby()
        && ManagedStandbyNames.isManaged(
            FencingStandbyNames.withoutFence(state.synchronousStandbyNames()))) {
      return Optional.empty();
    }
    SynchronousCommitConfig commitConfig = DecisionFacts.commitConfig(snapshot, state);
    SynchronousStandbys synchronous =
        SynchronousStandbys.of(
            new PreFailoverTopology(
                snapshot.cluster(),
                leader,
                state.position(),
                state.timeline(),
                new SynchronousCommitConfig(
                    FencingStandbyNames.withoutFence(commitConfig.standbyNames()),
                    commitConfig.level(),
                    commitConfig.receivers(),
                    commitConfig.names(),
                    commitConfig.exempt()),
                false,
                null));
    GatedList gated = synchronous.waited().gatedList().orElse(null);
    if (gated != null && synchronous.needed() > 0) {
      if (followers.stream()
          .noneMatch(it -> !it.id().equals(leader) && synchronous.isDistant(gated, it))) {
        return Optional.of(
            "would wait for %s, without which the lease gate confirms nothing"
                .formatted(String.join(" or ", gated.distant())));
      }
      // The gate stands in for the local standby, or an instance removes that from the list.
      boolean hasGate =
          !snapshot.votes().isEmpty()
              && state.senders().stream().anyMatch(it -> it.name().equals(gated.gateName()));
      if (hasGate || canChangeList) {
        return Optional.empty();
      }
    }
    long availableCount = synchronous.countSynchronous(leader, followers);
    return availableCount >= synchronous.needed()
        ? Optional.empty()
        : Optional.of(
            "would wait for %d synchronous standbys and have %d"
                .formatted(synchronous.needed(), availableCount));
  }

  /**
   * Returns the standbys whose commits would block after their promotion, although all others
   * follow.
   */
  public static Stream<Node> standbysThatWouldWait(DecisionSnapshot snapshot) {
    List<Node> standbys = respondingStandbys(snapshot.observations());
    return standbys.stream()
        .filter(it -> whyPromotedWaits(snapshot, it.id(), standbys).isPresent());
  }
}
