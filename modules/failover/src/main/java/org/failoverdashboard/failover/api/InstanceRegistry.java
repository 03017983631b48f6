package org.failoverdashboard.failover.api;

import java.util.List;

/** Lists the Failover Dashboard instances that share the control database. */
public interface InstanceRegistry {
  /**
   * Returns the cached instances by name. One without a heartbeat stays listed for some minutes.
   * While the control database is unavailable, none is the leader.
   */
  List<RunningInstance> all();
}
