package org.failoverdashboard.core.supervise.rejoin;

import java.util.UUID;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * A former primary that has not yet rejoined as a standby.
 *
 * @param failover the failover that replaced it; null if it was fenced without one
 * @param incident that failover's incident, or null
 * @param term the cluster's current term, in which no failover is running
 * @param primary the current primary
 * @param passedOver whether the node was promoted but failed before it was published
 * @param awaited whether the primary's commits are waiting for a synchronous standby
 * @param lossless whether the failover is proved to have lost no acknowledged commit
 * @param switchedOver whether a switchover replaced it, so that its WAL has hardly diverged
 */
public record RejoinCandidate(
    @Nullable UUID failover,
    @Nullable UUID incident,
    ClusterId cluster,
    long term,
    NodeId primary,
    NodeId node,
    boolean passedOver,
    boolean awaited,
    boolean lossless,
    boolean switchedOver) {}
