package org.failoverdashboard.regions.domain;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.postgres.ServerIdentity;

/**
 * The state of the servers that an edit affects.
 *
 * @param current the servers that respond to their stored connection settings
 * @param proposed the servers that respond to new or changed settings
 * @param failures why the other new or changed settings do not work
 * @param monitored every node of the inventory that responds to monitoring
 * @param closedReplicationPorts the nodes whose changed replication port refuses connections
 * @param slotNames the last known {@code primary_slot_name} of each node
 * @param ours the affected clusters that this installation is known to manage
 */
public record ServerSurvey(
    Map<NodeName, ServerReport> current,
    Map<NodeName, ServerReport> proposed,
    Map<NodeName, Violation> failures,
    Map<NodeName, ServerIdentity> monitored,
    Set<NodeName> closedReplicationPorts,
    Map<NodeName, String> slotNames,
    Set<String> ours) {

  /** The survey of an edit that does not depend on any server. */
  public static final ServerSurvey EMPTY =
      new ServerSurvey(Map.of(), Map.of(), Map.of(), Map.of(), Set.of(), Map.of(), Set.of());

  public record NodeName(String cluster, String node) {
    @Override
    public String toString() {
      return cluster + "/" + node;
    }
  }

  Optional<ServerReport> before(ClusterChange change, DeclaredNode node) {
    return Optional.ofNullable(current.get(new NodeName(change.name(), node.name())));
  }

  /** Returns the server that the node stands for once the edit is saved. */
  Optional<ServerReport> after(ClusterChange change, DeclaredNode node) {
    return change.nodeBefore(node.name()).filter(node::hasSameConnection).isPresent()
        ? before(change, node)
        : Optional.ofNullable(proposed.get(new NodeName(change.name(), node.name())));
  }

  /** Returns the identity of an existing node's server, even if it refuses new logins. */
  Optional<ServerIdentity> identityBefore(ClusterChange change, DeclaredNode node) {
    return before(change, node)
        .map(ServerReport::identity)
        .or(() -> Optional.ofNullable(monitored.get(new NodeName(change.name(), node.name()))));
  }

  /** Returns the nodes after the edit by their addresses, and by their servers' identities. */
  ServerIndex indexAfter(List<ClusterChange> changes) {
    ServerIndex index = new ServerIndex(new HashMap<>(), new HashMap<>());
    for (ClusterChange change : changes) {
      for (DeclaredNode node : change.nodesAfter()) {
        NodeName name = new NodeName(change.name(), node.name());
        index.byAddress().put(node.address(), name);
        after(change, node).ifPresent(server -> index.byIdentity().put(server.identity(), name));
      }
    }
    return index;
  }

  /** Returns the node that takes over the server of a removed one, as in a rename. */
  Optional<NodeName> successor(ClusterChange change, DeclaredNode removed, ServerIndex after) {
    return Optional.ofNullable(after.byAddress().get(removed.address()))
        .or(() -> identityBefore(change, removed).map(after.byIdentity()::get));
  }

  record ServerIndex(Map<HostPort, NodeName> byAddress, Map<ServerIdentity, NodeName> byIdentity) {}
}
