package org.failoverdashboard.failover.api;

import java.util.List;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/** Provides the last observed state of the poolers and DNS names. Performs no I/O. */
public interface ClientPaths {
  List<PoolerStatus> poolers(ClusterId cluster);

  List<DnsStatus> names(ClusterId cluster);

  /**
   * The state of a pooler's declared databases.
   *
   * @param activeClients null while the pooler is unavailable or has not been contacted
   * @param waitingClients null in the same cases
   * @param routedTo the node that it leads to; null if unknown
   */
  record PoolerStatus(
      String address,
      List<String> databases,
      boolean paused,
      @Nullable Integer activeClients,
      @Nullable Integer waitingClients,
      @Nullable String routedTo,
      List<ClientProblem> problems) {}

  /**
   * The state of a DNS name.
   *
   * @param role {@code primary} or {@code replicas}
   * @param addresses as last read from the name server
   */
  record DnsStatus(
      String name, String role, List<String> addresses, List<ClientProblem> problems) {}
}
