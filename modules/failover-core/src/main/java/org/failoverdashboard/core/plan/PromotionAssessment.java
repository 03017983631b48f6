package org.failoverdashboard.core.plan;

import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * What was known when a standby was chosen. It is stored with the intent to promote.
 *
 * @param requiredPosition the WAL that the standby must still hold when it is promoted
 * @param loss null if unknown
 */
public record PromotionAssessment(Lsn requiredPosition, @Nullable DataLoss loss) {
  /** Stands for the intent of an earlier version, which stored no assessment. */
  public static final PromotionAssessment UNKNOWN = new PromotionAssessment(Lsn.ZERO, null);

  /** Returns a copy for a former primary that may have acknowledged commits since. */
  public PromotionAssessment withUnknownLoss() {
    return new PromotionAssessment(requiredPosition, null);
  }

  /**
   * Drops the loss estimate if the servers show that the cluster continued during an interruption.
   */
  public PromotionAssessment checkedAgainst(
      PreFailoverTopology topology,
      NodeId candidate,
      Set<NodeId> detached,
      ClusterObservations observations) {
    // Such a primary can send WAL to other standbys, but cannot commit without a detached one.
    boolean primaryBlocked =
        observations
            .node(topology.oldPrimary())
            .flatMap(NodeObservations::current)
            .filter(state ->
                state.readOnly()
                    || (!state.synchronousStandbyNames().isBlank()
                        && state
                            .synchronousStandbyNames()
                            .equals(topology.waited().standbyNames())))
            .isPresent();
    boolean outdated =
        observations.nodes().stream()
            .filter(node -> !node.node().id().equals(candidate))
            .filter(node -> !primaryBlocked || detached.contains(node.node().id()))
            .anyMatch(node ->
                node.lastKnown()
                    .filter(state -> state.timeline() == topology.timeline())
                    .filter(state ->
                        state.inRecovery()
                            ? node.highestPosition().compareTo(requiredPosition) > 0
                            : !state.readOnly()
                                && state.synchronousStandbyNames().isBlank()
                                && node.current().isPresent())
                    .isPresent());
    return outdated && loss != null && !(loss instanceof DataLoss.AtRisk)
        ? withUnknownLoss()
        : this;
  }

  /** Returns the loss, given where the node's WAL ended after its promotion. */
  @Nullable DataLoss lossAt(Lsn promotedPosition) {
    long missingBytes = requiredPosition.bytesAheadOf(promotedPosition);
    return missingBytes > 0
        ? new DataLoss.AtRisk(
            missingBytes, "the new primary did not replay all WAL that it had received")
        : loss;
  }
}
