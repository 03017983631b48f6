package org.failoverdashboard.failover.internal.operations;

import java.util.UUID;

/**
 * The workflow that submits an operation. No client can set it.
 *
 * @param attempt identifies the operation among those of this parent and cluster. Submitting it
 *     again returns the same operation, so any leader instance can continue. A retry takes a new
 *     number.
 */
public record OperationParent(Type type, UUID id, long attempt) {
  /** These names are stored. */
  public enum Type {
    MOVE,
    JOB,
    SCHEDULE,
    DRILL
  }
}
