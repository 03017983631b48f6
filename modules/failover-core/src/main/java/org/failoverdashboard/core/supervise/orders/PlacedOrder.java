package org.failoverdashboard.core.supervise.orders;

import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.core.api.Order;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * What a person ordered to be done to a cluster.
 *
 * @param id of the order; also of the failover or switchover that carries it out, so that this
 *     happens once whoever leads
 * @param target the standby to promote, null when the best one is meant; or the node to adopt
 * @param lifts what of that which forbids it is lifted, each by its id
 * @param approved whether another person agreed that data may be lost
 * @param across of a switchover to another cluster; null within this one
 */
public record PlacedOrder(
    UUID id,
    ClusterId cluster,
    Kind kind,
    @Nullable NodeId target,
    Set<String> lifts,
    Actor by,
    String reason,
    boolean approved,
    @Nullable ClusterSwitchover across) {

  public enum Kind {
    SWITCHOVER,
    FAILOVER,
    /** A switchover to see whether it works; there, and later back. */
    DRILL,
    /** The node that is named takes writes, and is the primary whatever the records say. */
    ADOPT,
    /** The primary confirms commits that no standby holds. */
    COMMIT_ALONE
  }

  /** Without anybody's approval. */
  public PlacedOrder(
      UUID id,
      ClusterId cluster,
      Kind kind,
      @Nullable NodeId target,
      Set<String> lifts,
      Actor by,
      String reason) {
    this(id, cluster, kind, target, lifts, by, reason, false, null);
  }

  public PlacedOrder {
    lifts = Set.copyOf(lifts);
  }

  /** This order once that step is recorded. */
  PlacedOrder at(ClusterSwitchover.Begun begun) {
    return new PlacedOrder(
        id,
        cluster,
        kind,
        target,
        lifts,
        by,
        reason,
        approved,
        new ClusterSwitchover(Objects.requireNonNull(across).to(), begun));
  }

  /** As the rules take it. */
  public Order order() {
    return new Order(by, reason, target, lifts);
  }
}
