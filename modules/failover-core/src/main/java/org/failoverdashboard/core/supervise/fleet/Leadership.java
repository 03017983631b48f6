package org.failoverdashboard.core.supervise.fleet;

/** Reports from memory whether this instance is the leader. */
public interface Leadership {
  /** Returns true while no other instance can be the leader. */
  boolean leading();

  /** Returns the fencing token of the current period of leadership; 0 if there is none. */
  long token();
}
