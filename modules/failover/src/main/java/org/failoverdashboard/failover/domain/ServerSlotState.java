package org.failoverdashboard.failover.domain;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * The replication slots and related settings of one server.
 *
 * @param ownSlot {@code primary_slot_name}; may be empty
 * @param upstream {@code primary_conninfo}; empty if unset or unreadable
 * @param awaited {@code synchronized_standby_slots}, from version 17
 * @param flushed the WAL flush position
 * @param replayed the replay position, which no slot can pass; on a primary, the flush position
 */
public record ServerSlotState(
    Node node,
    boolean inRecovery,
    String ownSlot,
    String upstream,
    Set<String> awaited,
    Lsn flushed,
    Lsn replayed,
    List<ReplicationSlot> slots) {
  public ServerSlotState {
    awaited = Set.copyOf(awaited);
    slots = List.copyOf(slots);
  }

  Optional<ReplicationSlot> slot(String name) {
    return slots.stream().filter(slot -> slot.name().equals(name)).findFirst();
  }

  /** It streams by a slot, or will when it is a standby again. */
  boolean needsSlot() {
    return !ownSlot.isEmpty();
  }
}
