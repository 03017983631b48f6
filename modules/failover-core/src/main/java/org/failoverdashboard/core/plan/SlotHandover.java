package org.failoverdashboard.core.plan;

import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/** Moves the logical replication slots to the target of one switchover. */
public interface SlotHandover extends AutoCloseable {
  /** For a cluster without logical decoding. */
  SlotHandover NONE = () -> false;

  /** Starts handovers. */
  @FunctionalInterface
  interface Factory {
    Factory NONE = (_, _, _) -> SlotHandover.NONE;

    /**
     * Makes the slots usable on the target, before clients are affected.
     *
     * @throws NodeOperationException if a slot would be lost and that is not allowed
     */
    SlotHandover prepare(Cluster cluster, Node target, boolean lossAllowed)
        throws NodeOperationException, InterruptedException;
  }

  /**
   * Verifies the slots again and disconnects their consumers from the quiesced primary. It still
   * writes WAL, and a consumer that follows it past the promotion point would skip the new
   * primary's first commits.
   *
   * @return whether the primary's WAL position must be read again
   */
  boolean stopConsumers() throws NodeOperationException;

  /**
   * Removes the slots from a target that was not promoted. Their consumers can be ahead of it, and
   * would skip commits if a failover promoted it.
   */
  default void cancel() {}

  /** Called once the target is the primary. */
  default void complete() {}

  @Override
  default void close() {}
}
