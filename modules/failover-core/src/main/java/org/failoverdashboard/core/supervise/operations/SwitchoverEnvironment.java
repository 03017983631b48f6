package org.failoverdashboard.core.supervise.operations;

import java.util.Optional;
import java.util.function.Consumer;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.SwitchoverOptions;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Promotion;

/**
 * Connects a switchover to the cluster's monitoring, hosts and poolers.
 *
 * @param onPauseFailure receives the reason if the poolers cannot be paused
 */
record SwitchoverEnvironment(
    SupervisorContext context, Cluster cluster, Node target, Consumer<String> onPauseFailure)
    implements SwitchoverOptions.Environment {
  @Override
  public Optional<String> interruption() {
    ClusterObserved observed = context.monitors().cluster(cluster.id()).orElse(null);
    if (observed == null) {
      return Optional.of("the cluster was deleted");
    }
    Cluster current = observed.observations().cluster();
    if (current.paused()) {
      return Optional.of("the cluster was paused");
    }
    if (cluster.nodes().stream().anyMatch(node -> hasChanged(node, current))) {
      return Optional.of("the nodes of the cluster were changed; try again");
    }
    return hasFailed(observed)
        ? Optional.of("the primary is not healthy: " + observed.diagnosis().evidence())
        : Optional.empty();
  }

  private static boolean hasChanged(Node node, Cluster current) {
    return current
        .node(node.id())
        .filter(it ->
            it.maintenance() == node.maintenance()
                && (it.promotion() == Promotion.NEVER) == (node.promotion() == Promotion.NEVER))
        .isEmpty();
  }

  /**
   * A primary that only misses probes may be in a degraded region, which the switchover should
   * leave.
   */
  private boolean hasFailed(ClusterObserved observed) {
    Diagnosis.Kind kind = observed.diagnosis().kind();
    return kind == Diagnosis.Kind.PRIMARY_DEAD
        || kind == Diagnosis.Kind.TWO_PRIMARIES
        || observed.observations().primary().stream()
            .flatMapToLong(it -> it.unusableSince().stream())
            .anyMatch(
                since -> context.nanoTime() - since >= OperationRunner.MISSED_PROBE_GRACE.toNanos())
        || observed
            .observations()
            .primary()
            .flatMap(NodeObservations::failure)
            .filter(it -> it.kind().meaning() == FailureKind.Meaning.DEAD_AT_ONCE)
            .isPresent();
  }

  @Override
  public Optional<String> loginError(Node standby, Node source) throws InterruptedException {
    RejoinAction hosts = context.rejoin().orElse(null);
    return hosts == null ? Optional.empty() : hosts.streamingLoginError(standby, source);
  }

  @Override
  public void pauseClients() throws NodeOperationException, InterruptedException {
    try {
      // Draining can take seconds.
      if (context.poolers().pause(cluster, target.id()) && interruption().isPresent()) {
        throw new NodeOperationException(
            false, "the cluster changed while its poolers were draining; try again");
      }
    } catch (NodeOperationException failure) {
      resumeClients();
      onPauseFailure.accept(failure.reason());
      throw failure;
    }
  }

  @Override
  public void resumeClients() {
    context.poolers().resume(cluster.id());
  }
}
