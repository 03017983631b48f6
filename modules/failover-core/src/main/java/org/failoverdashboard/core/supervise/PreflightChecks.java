package org.failoverdashboard.core.supervise;

import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Provides the readiness checks that run before any server is changed. */
public interface PreflightChecks {
  /** Always reports ready. */
  PreflightChecks NONE =
      new PreflightChecks() {
        @Override
        public Readiness cached(ClusterId cluster) {
          return Readiness.NO_FINDINGS;
        }

        @Override
        public Readiness checkNow(ClusterObserved observed) {
          return Readiness.NO_FINDINGS;
        }
      };

  /** Returns the cached result; {@link Readiness#UNCHECKED} if there is none. */
  Readiness cached(ClusterId cluster);

  /**
   * Returns a recent result, and queries the servers if there is none. Call this before changing a
   * server, because another manager may control it.
   */
  default Readiness recent(ClusterObserved observed) throws InterruptedException {
    return cached(observed.observations().cluster().id());
  }

  /**
   * Writes this installation's ownership marker before a requested operation.
   *
   * @return the result afterwards; another installation may have been faster
   */
  default Readiness claimOwnership(ClusterObserved observed) throws InterruptedException {
    return checkNow(observed);
  }

  /** Returns from the cache whether only this installation's marker is present. */
  default boolean isOwnedHere(ClusterId cluster) {
    return true;
  }

  /**
   * Discards the cached result and those of running checks, after evidence that the owner has
   * changed. The ownership is unknown until the next check.
   */
  default void invalidate(ClusterId cluster) {}

  /** Queries the servers, unless that was done a moment ago. */
  Readiness checkNow(ClusterObserved observed) throws InterruptedException;

  /** Like {@link #checkNow}, after a new scan for unlogged tables. */
  default Readiness forSwitchover(ClusterObserved observed) throws InterruptedException {
    return checkNow(observed);
  }

  /**
   * Returns the result for the preview of a manual failover. The periodic checks stop while the
   * primary is down, so blocked standbys are inspected again: they may have been started or
   * repaired since.
   */
  default Readiness forManualFailover(ClusterObserved observed) throws InterruptedException {
    return cached(observed.observations().cluster().id());
  }
}
