package org.failoverdashboard.monitoring.api.views;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.monitoring.api.gate.GateStatus;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The current state of a cluster, as served to pages, WebSocket clients and load balancers.
 *
 * @param primary the published primary of this term; null if there is none
 * @param tags the labels to filter by, distinct and sorted
 * @param since when the kind of diagnosis last changed
 * @param successor the node that has replaced the published primary but is not yet recorded, or the
 *     only writable node of a paused cluster without a published primary; otherwise null
 * @param claimant a node that accepts writes alongside the published primary when it is unclear
 *     which is valid ({@link SuccessorDetector#possibleSuccessor}); otherwise null
 * @param degradation the network fault that affects the cluster; null if there is none
 * @param gate null unless the primary's commits use the lease gate
 */
public record ClusterView(
    ClusterId id,
    String name,
    long term,
    @Nullable NodeId primary,
    Diagnosis diagnosis,
    boolean paused,
    List<String> tags,
    List<NodeView> nodes,
    Instant since,
    @Nullable NodeId successor,
    @Nullable NodeId claimant,
    @Nullable Degradation degradation,
    @Nullable GateStatus gate) {
  public ClusterView {
    tags = List.copyOf(tags);
    nodes = List.copyOf(nodes);
  }

  /** Creates a view with no successor and no claimant. */
  public ClusterView(
      ClusterId id,
      String name,
      long term,
      @Nullable NodeId primary,
      Diagnosis diagnosis,
      boolean paused,
      List<String> tags,
      List<NodeView> nodes,
      Instant since) {
    this(id, name, term, primary, diagnosis, paused, tags, nodes, since, null, null, null, null);
  }

  public ClusterView with(List<NodeView> newNodes) {
    return new ClusterView(
        id,
        name,
        term,
        primary,
        diagnosis,
        paused,
        tags,
        newNodes,
        since,
        successor,
        claimant,
        degradation,
        gate);
  }

  public ClusterView with(Degradation newDegradation) {
    return new ClusterView(
        id,
        name,
        term,
        primary,
        diagnosis,
        paused,
        tags,
        nodes,
        since,
        successor,
        claimant,
        newDegradation,
        gate);
  }

  /**
   * Returns whether the primary runs but was rejected for missing data. No other running primary is
   * diagnosed as dead, or rejects probes while there is no primary. In a paused cluster, the latter
   * is a planned upgrade or restore.
   */
  public boolean primaryLacksData() {
    return (diagnosis.kind() == Diagnosis.Kind.PRIMARY_DEAD
            || (diagnosis.kind() == Diagnosis.Kind.NO_PRIMARY && !paused))
        && nodes.stream()
            .anyMatch(node -> node.id().equals(primary) && node.state() == NodeState.REJECTING);
  }
}
