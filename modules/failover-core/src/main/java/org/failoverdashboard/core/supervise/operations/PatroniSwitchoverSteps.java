package org.failoverdashboard.core.supervise.operations;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.domain.ClusterSwitchoverRules;
import org.failoverdashboard.core.domain.PatroniStandbyConfig;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.SupervisedCluster;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover.Step;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Changes the roles of two Patroni clusters through their dynamic configuration ({@code
 * process_healthy_cluster} in {@code patroni/ha.py}).
 */
final class PatroniSwitchoverSteps extends ClusterSwitchoverSteps {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** A receiver that lost its sender tries again after 5 s, by default. */
  private static final Duration REPOINT_TIMEOUT = Duration.ofSeconds(30);

  /** Writes are down meanwhile. The former primary must restart and replay from its checkpoint. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(2);

  PatroniSwitchoverSteps(SupervisorContext context, SupervisedCluster state, Start start) {
    super(context, state, start, POLL_INTERVAL);
  }

  @Override
  void aim() throws FailoverLogException, InterruptedException {
    HostPort primary =
        observations(mainClusterId)
            .node(progress.leader())
            .orElseThrow()
            .node()
            .replicationAddress();
    boolean streaming =
        applyAndAwait(
            REPOINT_TIMEOUT,
            standby,
            PatroniStandbyConfig.following(primary).redirection(),
            () ->
                ClusterSwitchoverRules.follower(observations(standby), primary).isPresent()
                    && isStillLeader());
    advanceOrRollBack(
        streaming, Step.DEMOTED, "did not stream directly from the primary", REPOINT_TIMEOUT);
  }

  @Override
  void demote() throws FailoverLogException, InterruptedException {
    Map<String, @Nullable Object> demotionConfig =
        progress.before().reversed(nodesLeaderFirst()).demotion();
    boolean walReceived =
        applyAndAwait(CATCH_UP_TIMEOUT, mainClusterId, demotionConfig, this::hasReceivedAllWal);
    advanceOrRollBack(
        walReceived, Step.PROMOTED, "did not receive all acknowledged commits", CATCH_UP_TIMEOUT);
  }

  @Override
  Map<String, @Nullable Object> promotion() {
    return progress.before().promotion();
  }

  @Override
  Map<String, @Nullable Object> restoration() {
    return PatroniStandbyConfig.mainCluster();
  }

  @Override
  String cleanUpAfterPromotion() throws FailoverLogException, InterruptedException {
    Cluster formerMain = observations(mainClusterId).cluster();
    String slotName = progress.before().slot();
    boolean slotReleased =
        slotName == null
            || applyAndAwait(
                SETTLE_TIMEOUT,
                mainClusterId,
                Map.of(),
                () -> !supervisorContext.managers().config(formerMain).isEmpty());
    Map<String, @Nullable Object> slotReleasePatch =
        progress.before().release(supervisorContext.managers().config(formerMain)).orElse(null);
    if (slotReleasePatch != null) {
      slotReleased = applyAndAwait(SETTLE_TIMEOUT, mainClusterId, slotReleasePatch, () -> true);
    }

    return slotReleased
        ? ""
        : "; remove %s from the slots of %s, because it retains WAL"
            .formatted(slotName, formerMain.name());
  }

  @Override
  String cleanUpAfterRollback() throws FailoverLogException, InterruptedException {
    return applyAndAwait(SETTLE_TIMEOUT, standby, progress.before().redirection(), () -> true)
        ? ""
        : ", and %s still streams directly from that server; check its standby_cluster setting"
            .formatted(observations(standby).cluster().name());
  }

  @Override
  String roleSetting() {
    return "Patroni's standby_cluster setting";
  }

  /** A node that was promoted meanwhile may have acknowledged more commits. */
  private boolean isStillLeader() throws InterruptedException {
    Cluster cluster = observations(mainClusterId).cluster();
    return supervisorContext
        .managers()
        .status(cluster)
        .leader(cluster)
        .filter(node -> node.id().equals(progress.leader()))
        .isPresent();
  }

  private List<Node> nodesLeaderFirst() throws InterruptedException {
    Cluster cluster = observations(standby).cluster();
    Node leader = supervisorContext.managers().status(cluster).leader(cluster).orElse(null);
    return cluster.nodes().stream()
        .sorted(Comparator.comparing(node -> !node.equals(leader)))
        .toList();
  }

  private boolean hasReceivedAllWal() throws InterruptedException {
    reportOutage();
    return ClusterSwitchoverRules.hasAllWal(
            observations(mainClusterId), progress.leader(), promotionTarget())
        && ClusterSwitchoverRules.wasLastWriter(mainSide(), progress.leader());
  }

  /** Returns only the node that Patroni would promote; none if Patroni is paused or unavailable. */
  private ClusterObservations promotionTarget() throws InterruptedException {
    ClusterObservations observations = observations(standby);
    ManagerStatus status = supervisorContext.managers().status(observations.cluster());
    return new ClusterObservations(
        observations.cluster(),
        status.leader(observations.cluster()).filter(_ -> !status.paused()).stream()
            .flatMap(node -> observations.node(node.id()).stream())
            .toList());
  }
}
