package org.failoverdashboard.failover.domain;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.Lsn;

/**
 * What a server that answers says of slots.
 *
 * @param ownSlot {@code primary_slot_name}: by which slot it streams, or would; empty for none
 * @param upstream what a standby streams from, its {@code primary_conninfo}; empty where it has
 *     none, or the program may not read it
 * @param flushed the end of the WAL that it has on its disk
 * @param awaited {@code synchronized_standby_slots}, from version 17 on: logical subscribers of a
 *     primary get nothing that the standbys of these slots have not confirmed
 * @param replayed on a standby {@code pg_last_wal_replay_lsn()}: no slot of it can be further; on a
 *     primary the same as flushed
 */
public record SlotServer(
    Node node,
    boolean inRecovery,
    String ownSlot,
    String upstream,
    Set<String> awaited,
    Lsn flushed,
    Lsn replayed,
    List<Slot> slots) {
  public SlotServer {
    awaited = Set.copyOf(awaited);
    slots = List.copyOf(slots);
  }

  Optional<Slot> slot(String name) {
    return slots.stream().filter(slot -> slot.name().equals(name)).findFirst();
  }

  /** It streams by a slot, or will when it is a standby again. */
  boolean needsSlot() {
    return !ownSlot.isEmpty();
  }
}
