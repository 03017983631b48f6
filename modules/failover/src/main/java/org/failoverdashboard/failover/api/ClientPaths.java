package org.failoverdashboard.failover.api;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/** Provides the last observed state of the routes to the primary. Performs no I/O. */
public interface ClientPaths {
  List<PoolerStatus> poolers(ClusterId cluster);

  List<DnsStatus> names(ClusterId cluster);

  /** Is empty unless the cluster declares the address that applications use. */
  Optional<AddressStatus> address(ClusterId cluster);

  /** Is empty unless a route command is configured for the cluster. */
  Optional<CommandStatus> command(ClusterId cluster);

  /**
   * The state of the route command.
   *
   * @param routedTo the primary, if the command has succeeded for it
   */
  record CommandStatus(@Nullable String routedTo, List<ClientProblem> problems) {}

  /**
   * The state of the address that applications use.
   *
   * @param routedTo the primary, if the route to it is confirmed
   * @param lastInterruption null until the route is first confirmed
   */
  record AddressStatus(
      String address,
      @Nullable String routedTo,
      @Nullable Interruption lastInterruption,
      List<ClientProblem> problems) {}

  /**
   * A period without a confirmed route.
   *
   * @param after the last successful or inconclusive test before it, or the start of the tests
   * @param until the first successful test after it
   */
  record Interruption(Instant after, Instant until) {}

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
