package org.failoverdashboard.monitoring.domain;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.monitoring.api.routing.RoutingDecision;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Decides from probes alone whether a writable node is the current primary. An instance that
 * started from its local inventory copy needs this, because it may have missed any number of
 * failovers.
 */
final class PrimaryConfirmation {
  private static final String UNCONFIRMED_DETAIL =
      "accepts writes, but neither the control database nor the other nodes confirm that it is the current primary";

  private PrimaryConfirmation() {}

  /**
   * Returns the view, with the state of an unconfirmed primary as unknown. No client is routed to
   * such a node.
   */
  static NodeView apply(
      ClusterObservations observations, NodeView view, @Nullable NodeView before, long nowNanos) {
    if (!RoutingDecision.serves(view)
        || observations
            .node(view.id())
            .filter(node -> isConfirmed(observations, node, nowNanos))
            .isPresent()) {
      return view;
    }
    Instant since =
        before != null && before.state() == NodeState.UNKNOWN ? before.since() : view.since();
    return view.copyWith(
        NodeState.UNKNOWN, UNCONFIRMED_DETAIL, view.lagTime(), since, view.simulated(), null, null);
  }

  private static boolean isConfirmed(
      ClusterObservations observations, NodeObservations writer, long nowNanos) {
    ServerState state = writer.current().orElse(null);
    if (state == null
        || !writer.acceptsWrites()
        || observations.nodes().stream().anyMatch(node -> node.latest() == null)) {
      return false;
    }
    List<NodeObservations> otherNodes =
        observations.nodes().stream().filter(node -> !node.node().equals(writer.node())).toList();
    if (otherNodes.stream()
        .flatMap(node -> node.lastKnown().stream())
        .anyMatch(other -> isCompetingPrimary(other, state))) {
      return false;
    }
    List<NodeObservations> respondingNodes =
        otherNodes.stream()
            .filter(node ->
                node.current().isPresent() && !node.stale(observations.staleAfter(), nowNanos))
            .toList();
    boolean allReadOnly =
        respondingNodes.size() == otherNodes.size()
            && respondingNodes.stream().noneMatch(NodeObservations::acceptsWrites);
    return allReadOnly || hasQuorum(observations, writer, state, respondingNodes);
  }

  private static boolean isCompetingPrimary(ServerState other, ServerState writer) {
    return other.timeline() > writer.timeline()
        || (other.timeline() == writer.timeline() && !other.inRecovery() && !other.readOnly());
  }

  /**
   * A failover that may lose no data first detaches so many standbys that the primary cannot
   * commit. The standbys must respond themselves, because an isolated primary lists its WAL senders
   * until they time out. With a lease gate, every automatic failover detaches all distant standbys.
   */
  private static boolean hasQuorum(
      ClusterObservations observations,
      NodeObservations writer,
      ServerState state,
      List<NodeObservations> respondingNodes) {
    Policy policy = observations.cluster().policy();
    SynchronousSetting setting = SynchronousSetting.ofRequired(state.synchronousStandbyNames());
    long streamingCount =
        respondingNodes.stream()
            .filter(node ->
                node.current()
                    .map(ServerState::receiver)
                    .filter(ServerState.Receiver::streaming)
                    .isPresent())
            .filter(node -> observations.sends(writer, node) && setting.counts(node.receiverName()))
            .count();
    return policy.estimatedLossLimit() == 0
        && policy.onSilenceWithoutQuorum() == FailureResponse.ALERT
        && setting.needed() > 0
        && streamingCount >= setting.needed();
  }
}
