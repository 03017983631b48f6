package org.failoverdashboard.failover.domain;

import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.postgres.SlotSizeLimit;
import org.failoverdashboard.common.postgres.WalSlotCopy;
import org.failoverdashboard.core.slots.LogicalSlot;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Decides on a server's {@code max_slot_wal_keep_size}, which limits the slot copies while no
 * instance advances them. The setting invalidates any slot that exceeds it, so it is set only on a
 * standby without slots of a user.
 *
 * @param slots the physical and logical slots, except temporary and synchronized ones
 */
public record SlotLimitState(boolean inRecovery, Set<String> slots, SlotSizeLimit limit) {
  /** PostgreSQL stores the setting as a 32-bit number of megabytes. */
  private static final long MEGABYTE = 1 << 20;

  /**
   * Returns the value to write, where 0 removes the managed one; empty if nothing has to change.
   *
   * @param nodeSlots the slot names of the cluster's nodes
   */
  public Optional<Long> change(Cluster cluster, Node node, Set<String> nodeSlots) {
    boolean holdsOnlyCopies =
        inRecovery
            && !slots.isEmpty()
            && slots.stream()
                .allMatch(it ->
                    nodeSlots.contains(it) || LogicalSlot.isCopy(it) || WalSlotCopy.isCopy(it));
    long megabytes =
        Math.min(Math.ceilDiv(cluster.policy().slotLimitBytes(), MEGABYTE), Integer.MAX_VALUE);
    long desired = holdsOnlyCopies && !limit.setByUser() ? megabytes * MEGABYTE : 0;
    // A promoted node is about to get the user's slots, so even a pause does not keep its limit.
    boolean suspended = node.maintenance() || (cluster.paused() && inRecovery);
    return suspended || desired == limit.managedBytes() ? Optional.empty() : Optional.of(desired);
  }
}
