package org.failoverdashboard.core.supervise.fleet;

/** Reports from memory whether this instance is the leader. */
public interface Leadership {
  /** Returns true while no other instance can be the leader. */
  boolean leading();

  /** Returns the fencing token of the current period of leadership; 0 if there is none. */
  long token();

  /**
   * Returns whether the control database has just accepted a request for the lease. Failovers share
   * its connections, so they work even while other tasks wait in vain for theirs.
   */
  default boolean reachesDatabase() {
    return false;
  }
}
