package org.failoverdashboard.monitoring.api.views;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Succession;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * A cluster as this observer knows it now: what pages, the push and load balancers are answered
 * from.
 *
 * @param primary the published primary of this term; null when none is known
 * @param tags short words to filter by, each once, sorted
 * @param since when the diagnosis became what it is
 * @param successor the node that takes writes in the published primary's place, by what the servers
 *     say, while that is not recorded; of a paused cluster without a published primary the only one
 *     that takes writes; null when there is none
 * @param claimant a node that takes writes beside the published primary, where the servers do not
 *     tell which of both counts ({@link Succession#claimant}); null when there is none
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
    @Nullable NodeId claimant) {
  public ClusterView {
    tags = List.copyOf(tags);
    nodes = List.copyOf(nodes);
  }

  /** Of a cluster whose published primary nobody has replaced. */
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
    this(id, name, term, primary, diagnosis, paused, tags, nodes, since, null, null);
  }

  public ClusterView with(List<NodeView> others) {
    return new ClusterView(
        id, name, term, primary, diagnosis, paused, tags, others, since, successor, claimant);
  }
}
