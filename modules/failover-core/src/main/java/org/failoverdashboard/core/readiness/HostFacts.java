package org.failoverdashboard.core.readiness;

import java.util.List;

/**
 * What is known about the hosts of one cluster.
 *
 * @param managed whether every node has host access
 */
public record HostFacts(boolean managed, List<HostCheck> checks) {
  public static final HostFacts NONE = new HostFacts(false, List.of());

  public HostFacts {
    checks = List.copyOf(checks);
  }
}
