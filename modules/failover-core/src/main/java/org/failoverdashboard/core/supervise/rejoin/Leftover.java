package org.failoverdashboard.core.supervise.rejoin;

import java.util.UUID;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * A node that was a primary and does not stream as a standby yet.
 *
 * @param failover that left it behind; null of one that was fenced without any, as after a
 *     promotion by hand, an order to adopt another, or a start without {@code standby.signal}
 * @param incident of that failover; null without one
 * @param term of the cluster as it is read, in which no failover runs
 * @param primary of the cluster as it is read
 * @param node the old primary, or one that was promoted after it and died before it was published
 * @param passedOver whether it is the latter
 * @param awaited the new primary's commits wait for a synchronous standby, which it may become
 */
public record Leftover(
    @Nullable UUID failover,
    @Nullable UUID incident,
    ClusterId cluster,
    long term,
    NodeId primary,
    NodeId node,
    boolean passedOver,
    boolean awaited) {}
