package org.failoverdashboard.failover.api;

import java.util.List;
import org.failoverdashboard.common.network.HostPort;

/** Lists the addresses at which the instances answer HAProxy's agent checks. */
public interface AgentAddresses {
  /** Omits instances that were shut down, or whose agent is disabled. */
  List<HostPort> all();
}
