package org.failoverdashboard.core.plan;

import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.core.api.Drawback;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The exclusive authorization to execute one failover, backed by a committed {@code (cluster,
 * term)} row.
 *
 * <p>Invariant: the token is the one that the instance held when it decided to start or resume. An
 * instance that lost and regained the lease holds a different token.
 *
 * @param incident the incident that the failover belongs to
 * @param term the cluster's new term
 * @param token the fencing token of the lease
 * @param target the switchover target; null for a failover
 */
public record FailoverClaim(
    UUID id,
    UUID incident,
    long term,
    PreFailoverTopology topology,
    long token,
    @Nullable NodeId target) {

  /** Creates a claim for a failover, which has no fixed target. */
  public FailoverClaim(
      UUID id, UUID incident, long term, PreFailoverTopology topology, long token) {
    this(id, incident, term, topology, token, null);
  }

  /** Returns a copy in which these nodes are in maintenance. */
  public FailoverClaim withMaintenance(Set<NodeId> nodes) {
    return new FailoverClaim(id, incident, term, topology.withMaintenance(nodes), token, target);
  }

  /** Returns a copy in which exactly these regions are closed. */
  public FailoverClaim withClosedRegions(Set<String> regions) {
    return new FailoverClaim(
        id, incident, term, topology.withClosedRegions(regions), token, target);
  }

  /**
   * Returns a copy that states whether the former primary may be running. It may have died since a
   * switchover started.
   */
  public FailoverClaim withPrimaryMayLive(boolean mayBeAlive) {
    return new FailoverClaim(id, incident, term, topology.withMayLive(mayBeAlive), token, target);
  }

  public FailoverClaim withDrawbacks(List<Drawback> drawbacks) {
    return new FailoverClaim(id, incident, term, topology.withDrawbacks(drawbacks), token, target);
  }
}
