package org.failoverdashboard.core.supervise;

import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Holds back the clients of a cluster's connection poolers during a switchover. */
public interface Poolers {
  /** For clusters without poolers. */
  Poolers NONE =
      new Poolers() {
        @Override
        public boolean pause(Cluster cluster, @Nullable NodeId target) {
          return false;
        }

        @Override
        public void resume(ClusterId cluster) {}
      };

  /**
   * Pauses all poolers and waits for their transactions to end. The caller must call {@link
   * #resume} afterwards, whatever the result.
   *
   * @param target the next primary, if known
   * @return false if the cluster has no poolers
   */
  boolean pause(Cluster cluster, @Nullable NodeId target)
      throws NodeOperationException, InterruptedException;

  /**
   * Starts to resume the poolers, unless the publication of a new primary already has. Does not
   * block.
   */
  void resume(ClusterId cluster);
}
