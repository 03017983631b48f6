package org.failoverdashboard.core.supervise.operations;

import java.util.UUID;
import org.failoverdashboard.core.domain.PatroniStandbyConfig;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of a switchover from a main cluster to its standby cluster.
 *
 * @param to the standby cluster
 * @param begun null before the first step
 * @param late whether it started too long ago to be continued
 */
public record ClusterSwitchover(ClusterId to, @Nullable Begun begun, boolean late) {
  public ClusterSwitchover(ClusterId to, @Nullable Begun begun) {
    this(to, begun, false);
  }

  /** The changes sent to Patroni. Each is recorded first. */
  public enum Step {
    /** The standby cluster streams directly from the primary, not through a load balancer. */
    AIMED,
    /** The main cluster becomes a standby cluster. */
    DEMOTED,
    /** The standby cluster becomes the main one. */
    PROMOTED,
    /** The main cluster is the main one again. */
    BACK
  }

  /**
   * The progress of a started switchover.
   *
   * @param leader the main cluster's leader, whose WAL the standby cluster must receive
   * @param before the standby cluster's previous upstream
   */
  public record Begun(Step step, UUID incident, NodeId leader, PatroniStandbyConfig before) {
    Begun atStep(Step next) {
      return new Begun(next, incident, leader, before);
    }
  }
}
