package org.failoverdashboard.core.supervise;

import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Provides the readiness checks that run before any server is changed. */
public interface Preflight {
  /** Always reports ready. */
  Preflight NONE =
      new Preflight() {
        @Override
        public Readiness lately(ClusterId cluster) {
          return Readiness.CLEAR;
        }

        @Override
        public Readiness now(ClusterObserved seen) {
          return Readiness.CLEAR;
        }
      };

  /** Returns the cached result. */
  Readiness lately(ClusterId cluster);

  /**
   * Returns a recent result, and queries the servers if there is none. Call this before changing a
   * server, because another manager may control it.
   */
  default Readiness before(ClusterObserved seen) throws InterruptedException {
    return lately(seen.observations().cluster().id());
  }

  /**
   * Writes this installation's ownership marker before a requested operation.
   *
   * @return the result afterwards; another installation may have been faster
   */
  default Readiness hold(ClusterObserved seen) throws InterruptedException {
    return now(seen);
  }

  /** Returns from the cache whether only this installation's marker is present. */
  default boolean heldHere(ClusterId cluster) {
    return true;
  }

  /** Invalidates the cached result. */
  default void forget(ClusterId cluster) {}

  /** Queries the servers, unless that was done a moment ago. */
  Readiness now(ClusterObserved seen) throws InterruptedException;
}
