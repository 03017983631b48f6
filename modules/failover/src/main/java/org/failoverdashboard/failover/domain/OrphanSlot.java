package org.failoverdashboard.failover.domain;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * The name of the slots of a node that was deleted or has changed its {@code primary_slot_name}.
 *
 * <p>Inactive slots of that name are dropped. A server that keeps streaming outside the cluster
 * keeps the slot that it uses.
 *
 * @param rounds the maintenance rounds since the name became an orphan
 * @param idleOn the nodes on which the slot was inactive in the previous round
 */
public record OrphanSlot(String name, int rounds, Set<NodeId> idleOn) {

  /** The slot of a lost host stays active until {@code wal_sender_timeout}; this is ten minutes. */
  private static final int HANDOVER_ROUNDS = 20;

  public static OrphanSlot named(String name) {
    return new OrphanSlot(name, 0, Set.of());
  }

  /** Drops a slot that is inactive for the second round, so that a restart does not lose it. */
  public List<SlotTask> tasks(Collection<ServerSlotState> servers) {
    return idleNodes(servers)
        .filter(node -> idleOn.contains(node.id()) && !node.maintenance())
        .<SlotTask>map(
            node -> new SlotTask.Drop(node, name, "its node was deleted or uses another slot"))
        .toList();
  }

  public OrphanSlot next(Collection<ServerSlotState> servers) {
    return new OrphanSlot(
        name, rounds + 1, idleNodes(servers).map(Node::id).collect(Collectors.toSet()));
  }

  /** Whether the name can be forgotten. A node that has not responded may still hold a slot. */
  public boolean isSettled(Cluster cluster, Collection<ServerSlotState> servers) {
    return servers.size() == cluster.nodes().size()
        && servers.stream()
            .flatMap(server -> server.slot(name).stream())
            .allMatch(slot -> slot.active() && rounds >= HANDOVER_ROUNDS);
  }

  private Stream<Node> idleNodes(Collection<ServerSlotState> servers) {
    return servers.stream()
        .filter(server -> server.slot(name).filter(slot -> !slot.active()).isPresent())
        .map(ServerSlotState::node);
  }
}
