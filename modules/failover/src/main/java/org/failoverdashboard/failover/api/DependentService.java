package org.failoverdashboard.failover.api;

import java.util.Optional;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.ClusterDependents;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/**
 * Provides the remembered load balancers, applications and replication consumers of each cluster.
 */
public interface DependentService {

  /** Performs no I/O. */
  ClusterDependents of(ClusterId cluster);

  /**
   * Forgets a dependent until it connects again.
   *
   * @return empty if the cluster has no dependent with that id
   */
  Optional<Dependent> dismiss(Cluster cluster, String id, Actor actor, @Nullable String reason);
}
