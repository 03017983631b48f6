package org.failoverdashboard.monitoring.api.observations;

import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * The last failure of the rejoin command for a node that has not rejoined yet.
 *
 * @param cause the last line of the command's output, without a final period
 * @param retryRequested whether a user has asked for an attempt that has not ended yet
 */
public record RejoinFailure(NodeId node, String cause, boolean retryRequested) {}
