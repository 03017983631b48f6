package org.failoverdashboard.core.supervise.orders;

import java.util.UUID;
import org.failoverdashboard.core.domain.StandbyConfig;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * A switchover from a main cluster to its standby cluster, as far as it is recorded.
 *
 * @param to the standby cluster
 * @param begun null before its first step
 * @param late it was begun so long ago that nobody expects it any more
 */
public record ClusterSwitchover(ClusterId to, @Nullable Begun begun, boolean late) {
  public ClusterSwitchover(ClusterId to, @Nullable Begun begun) {
    this(to, begun, false);
  }

  /** What Patroni is told, each recorded before. */
  public enum Step {
    /** The standby cluster follows the primary itself, and no address that leads to writers. */
    AIMED,
    /** The main cluster becomes a standby cluster. */
    DEMOTED,
    /** The standby cluster becomes the main one. */
    PROMOTED,
    /** The main cluster is the main one again. */
    BACK
  }

  /**
   * @param incident that tells of it
   * @param leader of the main cluster, whose end the standby cluster has to receive
   * @param before whom the standby cluster followed
   */
  public record Begun(Step step, UUID incident, NodeId leader, StandbyConfig before) {
    Begun at(Step next) {
      return new Begun(next, incident, leader, before);
    }
  }
}
