package org.failoverdashboard.monitoring.api.gate;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * The work of a lease gate, as the primary's {@code synchronous_standby_names} defines it. The gate
 * therefore needs neither the control database nor the leader lease.
 *
 * @param standbys all other nodes of the cluster
 */
public record GateAssignment(
    Node primary, String systemIdentifier, int timeline, GatedList list, List<Node> standbys) {

  /** Returns empty unless the published primary was last seen with a gate in its list. */
  public static Optional<GateAssignment> of(ClusterObservations observations) {
    return observations
        .primary()
        .flatMap(primary ->
            primary
                .lastKnown()
                .filter(state -> !state.inRecovery())
                .flatMap(state ->
                    GatedList.parse(state.synchronousStandbyNames())
                        .map(list ->
                            new GateAssignment(
                                primary.node(),
                                state.systemIdentifier(),
                                state.timeline(),
                                list,
                                observations.others().stream().map(it -> it.node()).toList()))));
  }

  /**
   * Returns the standbys that can grant a lease. There are none if the inventory lacks a listed
   * standby, because its address would pass for the primary's after its promotion.
   */
  public List<Node> distantStandbys() {
    List<Node> known = standbys.stream().filter(it -> list.distant().contains(it.name())).toList();
    return known.size() == list.distant().size() ? known : List.of();
  }

  /**
   * Returns why a distant standby in this state grants no lease; empty if it grants one. As in a
   * failover, an upstream address that no other node has counts as the primary's.
   */
  public Optional<String> whyNoLease(ServerState standby) {
    ServerState.Receiver receiver = standby.receiver();
    if (!standby.inRecovery() || receiver == null || !receiver.streaming()) {
      return Optional.of("does not stream WAL");
    }
    HostPort upstream = receiver.from();
    boolean fromPrimary =
        upstream != null
            && standby.systemIdentifier().equals(systemIdentifier)
            && receiver.timeline() == timeline
            && standbys.stream().noneMatch(it -> it.replicationAddress().equals(upstream));
    return fromPrimary ? Optional.empty() : Optional.of("does not stream from " + primary.name());
  }
}
