package org.failoverdashboard.failover.api;

import org.failoverdashboard.regions.api.events.Actor;

/** Who may act now; asked again when the time has come for what somebody set long before. */
@FunctionalInterface
public interface Authority {
  /**
   * @param cluster its name
   */
  boolean maySwitchOver(Actor who, String cluster);
}
