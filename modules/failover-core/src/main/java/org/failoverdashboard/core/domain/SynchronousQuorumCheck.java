package org.failoverdashboard.core.domain;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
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
   * @param supposed the cluster without the nodes that are assumed lost
   */
  public static Optional<String> whyWritesWait(DecisionSnapshot supposed, Decision decision) {
    return switch (supposed.diagnosis().kind()) {
      case COMMITS_STALLED -> Optional.of(supposed.diagnosis().evidence());
      case PRIMARY_DEAD ->
          decision
              .bestCandidate()
              .flatMap(next ->
                  whyPromotedWaits(
                      supposed, next.node().id(), answeringStandbys(supposed.observations())))
              .map(lacking -> "commits " + lacking);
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

  private static List<Node> answeringStandbys(ClusterObservations seen) {
    return seen.others().stream()
        .filter(standby -> standby.current().filter(ServerState::inRecovery).isPresent())
        .map(NodeObservations::node)
        .toList();
  }

  /**
   * Explains why commits would block if this standby were promoted.
   *
   * @param others the remaining standbys; those in maintenance or with delayed or paused replay do
   *     not count
   */
  public static Optional<String> whyPromotedWaits(
      DecisionSnapshot snapshot, NodeId promoted, Collection<Node> others) {
    return lacking(
        snapshot,
        promoted,
        others.stream().filter(node -> !node.maintenance() && turnsSoon(snapshot, node)).toList());
  }

  private static boolean turnsSoon(DecisionSnapshot snapshot, Node standby) {
    return snapshot
        .observations()
        .node(standby.id())
        .flatMap(seen -> seen.current().map(state -> DecisionFacts.reading(snapshot, seen, state)))
        .filter(standbyPosition -> !standbyPosition.canRepointPromptly())
        .isEmpty();
  }

  /**
   * Explains why commits block on the published primary. Only direct standbys count (PostgreSQL
   * manual, 26.2.7 "Cascading Replication").
   */
  public static Optional<String> whyPrimaryWaits(DecisionSnapshot snapshot, NodeId primary) {
    ClusterObservations seen = snapshot.observations();
    return lacking(
        snapshot,
        primary,
        seen.others().stream()
            .filter(standby ->
                SwitchoverTargets.streams(standby)
                    && !seen.nameOf(standby, bearers(seen, standby))
                        .cascades(standby)
                        .orElse(false))
            .map(NodeObservations::node)
            .toList());
  }

  private static Set<NodeObservations> bearers(ClusterObservations seen, NodeObservations standby) {
    return seen.others().stream()
        .filter(other -> other.receiverName().equalsIgnoreCase(standby.receiverName()))
        .collect(Collectors.toSet());
  }

  private static Optional<String> lacking(
      DecisionSnapshot snapshot, NodeId leader, Collection<Node> followers) {
    ServerState state =
        snapshot.observations().node(leader).flatMap(NodeObservations::current).orElse(null);
    if (state == null) {
      return Optional.empty();
    }
    if (snapshot.observations().cluster().policy().continuesWithoutStandby()
        && ManagedStandbyNames.isManaged(
            FencingStandbyNames.withoutFence(state.synchronousStandbyNames()))) {
      return Optional.empty();
    }
    SynchronousCommitConfig waited = DecisionFacts.commitConfig(snapshot, state);
    SynchronousStandbys synchronous =
        SynchronousStandbys.of(
            new PreFailoverTopology(
                snapshot.observations().cluster(),
                leader,
                state.position(),
                state.timeline(),
                new SynchronousCommitConfig(
                    FencingStandbyNames.withoutFence(waited.standbyNames()),
                    waited.level(),
                    waited.receivers(),
                    waited.names(),
                    waited.exempt()),
                false,
                null));
    long there = synchronous.among(leader, followers);
    return there >= synchronous.needed()
        ? Optional.empty()
        : Optional.of(
            "would wait for %d synchronous standbys and have %d"
                .formatted(synchronous.needed(), there));
  }
}
