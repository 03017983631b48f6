package org.failoverdashboard.core.supervise;

import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Tries what would have to be done, without doing it. */
public interface Preflight {
  /** Nothing is ever in the way. */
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

  /** What was found last; answered from memory. */
  Readiness lately(ClusterId cluster);

  /**
   * What was found a short while ago: looks at the servers that answer where nobody did, as after a
   * start. Asked before anything is changed there, since somebody else may act on them.
   */
  default Readiness before(ClusterObserved seen) throws InterruptedException {
    return lately(seen.observations().cluster().id());
  }

  /**
   * Leaves on the servers that this installation acts there, before something ordered is done:
   * where it does nothing by itself, no other one would know.
   *
   * @return what is found then: somebody else may have been faster
   */
  default Readiness hold(ClusterObserved seen) throws InterruptedException {
    return now(seen);
  }

  /** Whether that stands there, and no other installation's; answered from memory. */
  default boolean heldHere(ClusterId cluster) {
    return true;
  }

  /** What was found is out of date, and is not gone by any more. */
  default void forget(ClusterId cluster) {}

  /** What is found now: the servers are asked, unless they were a moment ago. */
  Readiness now(ClusterObserved seen) throws InterruptedException;
}
