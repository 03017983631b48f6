package org.failoverdashboard.core.supervise.operations;

import java.time.Duration;
import java.util.Map;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ReplicaTopology;
import org.failoverdashboard.core.api.ReplicaTopology.DemotionToken;
import org.failoverdashboard.core.domain.CloudNativePgRules;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.SupervisedCluster;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover.Step;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.jspecify.annotations.Nullable;

/**
 * Hands the demotion token of one CloudNativePG cluster to another. Each patch is derived from a
 * fresh read, so a resumed switchover skips what has been applied.
 */
final class CloudNativePgSwitchoverSteps extends ClusterSwitchoverSteps {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /**
   * The operator stops all instances and archives the last WAL segment before it issues the token.
   */
  private static final Duration DEMOTION_TIMEOUT = Duration.ofMinutes(5);

  CloudNativePgSwitchoverSteps(SupervisorContext context, SupervisedCluster state, Start start) {
    super(context, state, start, POLL_INTERVAL);
  }

  /** The replica cluster keeps its upstream. */
  @Override
  void aim() {
    progress = progress.atStep(Step.DEMOTED);
  }

  @Override
  void demote() throws FailoverLogException, InterruptedException {
    advanceOrRollBack(
        applyAndAwait(
            DEMOTION_TIMEOUT, mainClusterId, this::demotionPatch, this::isReadyForPromotion),
        Step.PROMOTED,
        "was not ready for promotion with a demotion token and all WAL",
        DEMOTION_TIMEOUT);
  }

  private @Nullable Map<String, @Nullable Object> demotionPatch() throws InterruptedException {
    ManagerStatus successorStatus = managerStatus(standby);
    ManagerStatus current = managerStatus(mainClusterId);
    ReplicaTopology from = current.topology();
    ReplicaTopology to = successorStatus.topology();
    if (from == null || to == null) {
      return null;
    }
    if (!from.isPrimary()) {
      return Map.of();
    }
    return isChangeable(current) && isChangeable(successorStatus) ? from.demotion(to.self()) : null;
  }

  private boolean isReadyForPromotion() throws InterruptedException {
    reportOutage();
    ManagerStatus successorStatus = managerStatus(standby);
    DemotionToken token = demotionTokenFor(successorStatus.topology());
    ClusterObservations observations = observations(standby);
    return token != null
        && isChangeable(successorStatus)
        && writableNode(mainClusterId) == null
        && successorStatus
            .leader(observations.cluster())
            .flatMap(node -> observations.node(node.id()))
            .flatMap(NodeObservations::current)
            .filter(server -> CloudNativePgRules.hasReplayed(server, token))
            .isPresent();
  }

  private static boolean isChangeable(ManagerStatus status) {
    ReplicaTopology topology = status.topology();
    return status.denial() == null && topology != null && topology.blocker() == null;
  }

  /** Returns null if the demotion has not finished, was reverted, or names another successor. */
  private @Nullable DemotionToken demotionTokenFor(@Nullable ReplicaTopology successor)
      throws InterruptedException {
    ReplicaTopology from = managerStatus(mainClusterId).topology();
    return from != null && successor != null && from.primary().equals(successor.self())
        ? from.token()
        : null;
  }

  @Override
  @Nullable Map<String, @Nullable Object> promotion() throws InterruptedException {
    ReplicaTopology to = managerStatus(standby).topology();
    if (to == null) {
      return null;
    }
    if (to.isPrimary()) {
      return Map.of();
    }
    DemotionToken token = demotionTokenFor(to);
    return token == null ? null : to.promotion(token);
  }

  /**
   * Waits for a running demotion, because the operator removes its fence only from a replica
   * cluster ({@code pkg/reconciler/replicaclusterswitch}).
   */
  @Override
  @Nullable Map<String, @Nullable Object> restoration() throws InterruptedException {
    ReplicaTopology to = managerStatus(standby).topology();
    ReplicaTopology from = managerStatus(mainClusterId).topology();
    if (from == null || from.demoting() || (to != null && to.isPrimary())) {
      return null;
    }
    if (from.isPrimary()) {
      return Map.of();
    }
    // A user may have chosen a third cluster meanwhile.
    return to == null || from.primary().equals(to.self()) ? from.promotion(null) : null;
  }

  @Override
  String roleSetting() {
    return "spec.replica of both CloudNativePG resources";
  }
}
