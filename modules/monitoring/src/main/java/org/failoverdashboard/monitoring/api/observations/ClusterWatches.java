package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.network.HostPort;
import org.jspecify.annotations.Nullable;

/** What failover asks of monitoring. */
public interface ClusterWatches {
  /** The newest observations and diagnosis of every watched cluster. */
  List<ClusterObserved> all();

  /** The newest observations and diagnosis; empty when the cluster is not watched. */
  Optional<ClusterObserved> cluster(ClusterId id);

  /**
   * As {@link Diagnosis#commitTime} tells it.
   *
   * @param nowNanos by the monotonic clock
   */
  default Optional<Duration> commitTime(ClusterId id, long nowNanos) {
    return cluster(id).flatMap(seen -> Diagnosis.commitTime(seen.observations(), nowNanos));
  }

  /** What observations mean now; also of such as are changed, to ask what would be. */
  Diagnosis diagnosisOf(ClusterObservations seen);

  /**
   * Looks at these nodes now, all at once, over their control connections, and records what was
   * seen. Returns when every one answered or the timeout has passed.
   */
  void look(ClusterId cluster, Collection<Node> nodes, Duration timeout)
      throws InterruptedException;

  /**
   * Somebody who acted on a standby has just seen it stream from there: it has heard that sender,
   * whatever the next look at it says.
   */
  void streams(ClusterId cluster, NodeId standby, HostPort from);

  /**
   * Somebody who acted on a node has tried a small write there.
   *
   * @param check null once nobody here can tell any more what would come of it
   */
  default void checked(ClusterId cluster, NodeId node, @Nullable WriteCheck check) {}

  /**
   * Whether somebody else acts on the servers of a cluster: then nothing is changed there, not even
   * to have a standby ask its primary for a sign of life.
   */
  default void leaveAlone(ClusterId cluster, boolean alone) {}

  /** By the records those nodes were a primary before, and are no standby since; and no others. */
  default void replaced(ClusterId cluster, Set<NodeId> nodes) {}

  /** This observer's name. */
  String observer();
}
