package org.failoverdashboard.monitoring.domain;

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
  private static final String UNCONFIRMED =
      "accepts writes, but neither the control database nor the other nodes confirm that it is the current primary";

  private PrimaryConfirmation() {}

  /**
   * Returns the view, with the state of an unconfirmed primary as unknown. No client is routed to
   * such a node.
   */
  static NodeView apply(
      ClusterObservations seen, NodeView view, @Nullable NodeView before, long nowNanos) {
    if (!RoutingDecision.serves(view)
        || seen.node(view.id()).filter(node -> isConfirmed(seen, node, nowNanos)).isPresent()) {
      return view;
    }
    return new NodeView(
        view.id(),
        view.name(),
        view.region(),
        view.role(),
        NodeState.UNKNOWN,
        UNCONFIRMED,
        view.timeline(),
        view.position(),
        view.replayed(),
        view.sender(),
        view.lagBytes(),
        view.lagTime(),
        view.roundTrip(),
        view.lastAnswerAt(),
        before != null && before.state() == NodeState.UNKNOWN ? before.since() : view.since(),
        view.simulated());
  }

  private static boolean isConfirmed(
      ClusterObservations seen, NodeObservations writer, long nowNanos) {
    ServerState state = writer.current().orElse(null);
    if (state == null
        || !writer.acceptsWrites()
        || seen.nodes().stream().anyMatch(node -> node.latest() == null)) {
      return false;
    }
    List<NodeObservations> others =
        seen.nodes().stream().filter(node -> !node.node().equals(writer.node())).toList();
    if (others.stream()
        .flatMap(node -> node.lastKnown().stream())
        .anyMatch(other -> competes(other, state))) {
      return false;
    }
    List<NodeObservations> responding =
        others.stream()
            .filter(node -> node.current().isPresent() && !node.stale(seen.staleAfter(), nowNanos))
            .toList();
    boolean allReadOnly =
        responding.size() == others.size()
            && responding.stream().noneMatch(NodeObservations::acceptsWrites);
    return allReadOnly || hasQuorum(seen, writer, state, responding);
  }

  private static boolean competes(ServerState other, ServerState writer) {
    return other.timeline() > writer.timeline()
        || (other.timeline() == writer.timeline() && !other.inRecovery() && !other.readOnly());
  }

  /**
   * A failover that may lose no data first detaches so many standbys that the primary cannot
   * commit. The standbys must respond themselves, because an isolated primary lists its WAL senders
   * until they time out.
   */
  private static boolean hasQuorum(
      ClusterObservations seen,
      NodeObservations writer,
      ServerState state,
      List<NodeObservations> responding) {
    Policy policy = seen.cluster().policy();
    SynchronousSetting setting = SynchronousSetting.of(state.synchronousStandbyNames());
    long streaming =
        responding.stream()
            .filter(node ->
                node.current()
                    .map(ServerState::receiver)
                    .filter(ServerState.Receiver::streaming)
                    .isPresent())
            .filter(node -> seen.sends(writer, node) && setting.counts(node.receiverName()))
            .count();
    return policy.maxLossBytes() == 0
        && policy.onSilenceWithoutQuorum() == FailureResponse.ALERT
        && setting.needed() > 0
        && streaming >= setting.needed();
  }
}
