package org.failoverdashboard.core.api;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster when its primary was last observed, against which candidates are
 * evaluated. It is stored when a failover starts, so that a resumed failover uses the same facts.
 *
 * @param oldPrimary the primary to replace
 * @param database its system identifier; empty if unknown
 * @param position its last observed WAL position; if it was never observed, the highest of any
 *     standby
 * @param timeline its timeline; if it was never observed, the latest of any standby
 * @param waited its synchronous commit settings
 * @param mayLive true unless the primary is proven to have stopped; clients may still be writing to
 *     it
 * @param request the manual failover request; null for an automatic failover
 * @param drawbacks most harmful first; not stored, but taken from the latest readiness checks
 */
public record PreFailoverTopology(
    Cluster cluster,
    NodeId oldPrimary,
    String database,
    Lsn position,
    int timeline,
    SynchronousCommitConfig waited,
    boolean mayLive,
    @Nullable ManualFailoverRequest request,
    List<Drawback> drawbacks) {
  /** Creates a topology without drawbacks. */
  public PreFailoverTopology(
      Cluster cluster,
      NodeId oldPrimary,
      String database,
      Lsn position,
      int timeline,
      SynchronousCommitConfig waited,
      boolean mayLive,
      @Nullable ManualFailoverRequest request) {
    this(cluster, oldPrimary, database, position, timeline, waited, mayLive, request, List.of());
  }

  /** Creates a topology whose system identifier is unknown. */
  public PreFailoverTopology(
      Cluster cluster,
      NodeId oldPrimary,
      Lsn position,
      int timeline,
      SynchronousCommitConfig commitConfig,
      boolean primaryMayBeAlive,
      @Nullable ManualFailoverRequest request) {
    this(cluster, oldPrimary, "", position, timeline, commitConfig, primaryMayBeAlive, request);
  }

  /** Whether a server with that system identifier may hold a copy of the primary's database. */
  public boolean matchesSystemIdentifier(String systemIdentifier) {
    return database.isEmpty() || database.equals(systemIdentifier);
  }

  /** Returns every node except the former primary. */
  public List<Node> standbys() {
    return cluster.nodes().stream().filter(node -> !node.id().equals(oldPrimary)).toList();
  }

  /** The cluster's published primary can already be the candidate, so the former one counts. */
  public boolean needsApproval(Node standby) {
    return cluster.needsApproval(standby, oldPrimary);
  }

  /** Returns a copy with the given nodes in maintenance, so that no step changes them. */
  public PreFailoverTopology withMaintenance(Set<NodeId> nodes) {
    return withCluster(cluster.withNodesInMaintenance(nodes));
  }

  /** Returns a copy in which exactly the given regions are closed. */
  public PreFailoverTopology withClosedRegions(Set<String> regions) {
    return withCluster(cluster.withClosedRegions(regions));
  }

  public PreFailoverTopology withCluster(Cluster current) {
    return new PreFailoverTopology(
        current, oldPrimary, database, position, timeline, waited, mayLive, request, drawbacks);
  }

  /** Returns a copy with a new value of {@link #mayLive}. */
  public PreFailoverTopology withMayLive(boolean mayBeAlive) {
    return new PreFailoverTopology(
        cluster, oldPrimary, database, position, timeline, waited, mayBeAlive, request, drawbacks);
  }

  /** Returns the former primary, unless it is unknown or in maintenance. */
  public Optional<Node> fenceablePrimary() {
    return cluster.node(oldPrimary).filter(node -> !node.maintenance());
  }

  /** Returns the former primary's name, or an empty string if it is unknown. */
  public String oldPrimaryName() {
    return cluster.node(oldPrimary).map(Node::name).orElse("");
  }

  /** Whether a manual request overrides the given guard or rule. */
  public boolean isOverridden(String id) {
    return ManualFailoverRequest.isOverridden(request, id);
  }

  public PreFailoverTopology withDrawbacks(List<Drawback> current) {
    return new PreFailoverTopology(
        cluster, oldPrimary, database, position, timeline, waited, mayLive, request, current);
  }
}
