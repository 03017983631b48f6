package org.failoverdashboard.core.slots;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The logical slots of one server, and what it needs to hold those of another.
 *
 * @param freeSlots the unused part of {@code max_replication_slots}
 */
public record LogicalSlotState(Set<Condition> conditions, int freeSlots, List<LogicalSlot> slots) {
  /** The state of a server whose effective {@code wal_level} is not {@code logical}. */
  public static final LogicalSlotState NONE = new LogicalSlotState(Set.of(), 0, List.of());

  /** A property of the server, or a privilege of the Failover Dashboard role on it. */
  public enum Condition {
    IN_RECOVERY,
    WAL_LEVEL_LOGICAL,
    DECODES_ON_STANDBY,
    DELAYED,
    SENDS_FEEDBACK,
    /** Slot synchronization is on, or {@code synchronized_standby_slots} is managed. */
    SYNCHRONIZES_SLOTS,
    MAY_MANAGE_SLOTS,
    MAY_ENABLE_FEEDBACK,
    /** Slot synchronization is off, and its prerequisites other than feedback are met. */
    MAY_ENABLE_SYNC
  }

  public LogicalSlotState {
    conditions = Set.copyOf(conditions);
    slots = List.copyOf(slots);
  }

  public boolean has(Condition condition) {
    return conditions.contains(condition);
  }

  public Optional<LogicalSlot> slot(String name) {
    return slots.stream().filter(slot -> slot.name().equals(name)).findFirst();
  }

  /** Returns the slots from which a consumer can resume. */
  public List<LogicalSlot> originals() {
    return slots.stream()
        .filter(slot -> slot.isUsable() && !LogicalSlot.isCopy(slot.name()))
        .toList();
  }
}
