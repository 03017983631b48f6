package org.failoverdashboard.core.supervise.orders;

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
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover.Step;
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
  private static final Duration AIMING = Duration.ofSeconds(30);

  /** Writes are down meanwhile. The former primary must restart and replay from its checkpoint. */
  private static final Duration CATCHING_UP = Duration.ofMinutes(2);

  PatroniSwitchoverSteps(SupervisorContext context, SupervisedCluster state, Start start) {
    super(context, state, start, POLL_INTERVAL);
  }

  @Override
  void aim() throws FailoverLogException, InterruptedException {
    HostPort primary = seen(main).node(at.leader()).orElseThrow().node().replicationAddress();
    boolean streams =
        until(
            AIMING,
            standby,
            PatroniStandbyConfig.following(primary).redirection(),
            () ->
                ClusterSwitchoverRules.follower(seen(standby), primary).isPresent()
                    && stillLeads());
    next(streams, Step.DEMOTED, "did not stream directly from the primary", AIMING);
  }

  @Override
  void demote() throws FailoverLogException, InterruptedException {
    Map<String, @Nullable Object> demotion = at.before().reversed(leaderFirst()).demotion();
    boolean received = until(CATCHING_UP, main, demotion, this::received);
    next(received, Step.PROMOTED, "did not receive all acknowledged commits", CATCHING_UP);
  }

  @Override
  Map<String, @Nullable Object> promotion() {
    return at.before().promotion();
  }

  @Override
  Map<String, @Nullable Object> restoration() {
    return PatroniStandbyConfig.mainCluster();
  }

  @Override
  String cleanUpAfterPromotion() throws FailoverLogException, InterruptedException {
    Cluster old = seen(main).cluster();
    String slot = at.before().slot();
    boolean released =
        slot == null
            || until(
                SETTLING,
                main,
                Map.of(),
                () -> !supervisorContext.managers().config(old).isEmpty());
    Map<String, @Nullable Object> release =
        at.before().release(supervisorContext.managers().config(old)).orElse(null);
    if (release != null) {
      released = until(SETTLING, main, release, () -> true);
    }

    return released
        ? ""
        : "; remove %s from the slots of %s, because it retains WAL".formatted(slot, old.name());
  }

  @Override
  String cleanUpAfterRollback() throws FailoverLogException, InterruptedException {
    return until(SETTLING, standby, at.before().redirection(), () -> true)
        ? ""
        : ", and %s still streams directly from that server; check its standby_cluster setting"
            .formatted(seen(standby).cluster().name());
  }

  @Override
  String roleSetting() {
    return "Patroni's standby_cluster setting";
  }

  /** A node that was promoted meanwhile may have acknowledged more commits. */
  private boolean stillLeads() throws InterruptedException {
    Cluster cluster = seen(main).cluster();
    return supervisorContext
        .managers()
        .status(cluster)
        .leader(cluster)
        .filter(node -> node.id().equals(at.leader()))
        .isPresent();
  }

  private List<Node> leaderFirst() throws InterruptedException {
    Cluster cluster = seen(standby).cluster();
    Node leader = supervisorContext.managers().status(cluster).leader(cluster).orElse(null);
    return cluster.nodes().stream()
        .sorted(Comparator.comparing(node -> !node.equals(leader)))
        .toList();
  }

  private boolean received() throws InterruptedException {
    reportOutage();
    return ClusterSwitchoverRules.hasAllWal(seen(main), at.leader(), promotionTarget())
        && ClusterSwitchoverRules.wasLastWriter(mainSide(), at.leader());
  }

  /** Returns only the node that Patroni would promote; none if Patroni is paused or unavailable. */
  private ClusterObservations promotionTarget() throws InterruptedException {
    ClusterObservations seen = seen(standby);
    ManagerStatus says = supervisorContext.managers().status(seen.cluster());
    return new ClusterObservations(
        seen.cluster(),
        says.leader(seen.cluster()).filter(_ -> !says.paused()).stream()
            .flatMap(node -> seen.node(node.id()).stream())
            .toList());
  }
}
