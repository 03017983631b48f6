package org.failoverdashboard.failover.api;

import org.failoverdashboard.common.events.Actor;

/** Checks that a user still has permission when their scheduled switchover is due. */
@FunctionalInterface
public interface SwitchoverPermission {
  /**
   * @param cluster its name
   */
  boolean maySwitchOver(Actor actor, String cluster);
}
