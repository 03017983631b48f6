package org.failoverdashboard.core.plan;

import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Thrown when an operation has not taken effect yet, because the standby is still replaying WAL.
 */
public final class ReplayPendingException extends NodeOperationException {
  private static final long serialVersionUID = 1;

  private final long remainingBytes;

  public ReplayPendingException(Node standby, long remainingBytes) {
    super(false, standby.name() + " is still replaying its WAL");
    this.remainingBytes = remainingBytes;
  }

  long remainingBytes() {
    return remainingBytes;
  }
}
