package org.failoverdashboard.core.plan;

import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.core.api.Electorate;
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
public record Claim(
    UUID id, UUID incident, long term, Electorate electorate, long token, @Nullable NodeId target) {

  /** Creates a claim for a failover, which has no fixed target. */
  public Claim(UUID id, UUID incident, long term, Electorate electorate, long token) {
    this(id, incident, term, electorate, token, null);
  }

  /** Returns a copy in which these nodes are in maintenance. */
  public Claim sparing(Set<NodeId> nodes) {
    return new Claim(id, incident, term, electorate.sparing(nodes), token, target);
  }

  /** Returns a copy in which exactly these regions are closed. */
  public Claim closing(Set<String> regions) {
    return new Claim(id, incident, term, electorate.closing(regions), token, target);
  }

  /**
   * Returns a copy that states whether the former primary may be running. It may have died since a
   * switchover started.
   */
  public Claim knowing(boolean lives) {
    return new Claim(id, incident, term, electorate.knowing(lives), token, target);
  }
}
