package org.failoverdashboard.core.slots;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.core.slots.LogicalSlot.Flag;
import org.failoverdashboard.core.slots.LogicalSlotState.Condition;
import org.jspecify.annotations.Nullable;

/**
 * Decides how one server keeps the primary's logical slots, and which ones a switchover would lose.
 *
 * <p>A slot that is not synchronized gets a copy under a reserved name. The name marks it as safe
 * to drop, and hides it from consumers, which would miss changes while a new copy is ahead of them.
 * Only a switchover activates a copy, by duplicating it under the original name.
 *
 * @param originals the slots to keep; empty if the server should hold no copies
 */
public record LogicalSlotRules(List<LogicalSlot> originals, LogicalSlotState server) {

  /** A change to the server. */
  public sealed interface Task {
    /** Such a task also runs during a pause, so that no copy fills the disk. */
    default boolean releasesWal() {
      return this instanceof Advance || this instanceof Drop;
    }
  }

  /** Turns a setting on. */
  public record Enable(String setting) implements Task {}

  /** Creates the copy of a slot. */
  public record Create(LogicalSlot original) implements Task {}

  /** Advances the copy to the position of the original. */
  public record Advance(LogicalSlot original) implements Task {}

  /** Drops a copy, or a slot that was activated from one. */
  public record Drop(String slot, String reason) implements Task {}

  /**
   * Returns the changes in the order in which they must succeed.
   *
   * @param limitBytes the most WAL that a copy may retain; 0 for no limit
   */
  public List<Task> tasks(long limitBytes) {
    List<Task> tasks = new ArrayList<>();
    if (!server.has(Condition.MAY_MANAGE_SLOTS)) {
      return tasks;
    }
    server.slots().stream()
        .filter(this::isLeftoverSlot)
        .forEach(slot -> tasks.add(new Drop(slot.name(), "its switchover was not completed")));
    List<LogicalSlot> neededSlots = slotsNeedingCopies();
    for (LogicalSlot copy : server.slots()) {
      if (LogicalSlot.isCopy(copy.name()) && !copy.is(Flag.ACTIVE)) {
        dropReason(copy, neededSlots, limitBytes)
            .ifPresent(reason -> tasks.add(new Drop(copy.name(), reason)));
      }
    }
    settingToEnable().ifPresent(setting -> tasks.add(new Enable(setting)));
    for (LogicalSlot original : neededSlots) {
      LogicalSlot copy = server.slot(original.copyName()).orElse(null);
      if (copy == null) {
        if (serverProblem() == null) {
          tasks.add(new Create(original));
        }
      } else if (copy.covers(original) && !copy.confirmed().equals(original.confirmed())) {
        tasks.add(new Advance(original));
      }
    }
    return tasks;
  }

  private static Optional<String> dropReason(
      LogicalSlot copy, List<LogicalSlot> neededSlots, long limitBytes) {
    if (neededSlots.stream().noneMatch(original -> original.copyName().equals(copy.name()))) {
      return Optional.of("the copy is no longer needed");
    }
    if (copy.is(Flag.INVALIDATED)) {
      return Optional.of("it was invalidated");
    }
    return limitBytes > 0 && copy.retained() > limitBytes
        ? Optional.of(
            "it retains %d bytes of WAL; the policy allows %d"
                .formatted(copy.retained(), limitBytes))
        : Optional.empty();
  }

  /** Without feedback, VACUUM of the catalogs on the primary invalidates a standby's slots. */
  private Optional<String> settingToEnable() {
    boolean canSync =
        server.has(Condition.MAY_ENABLE_SYNC)
            && originals.stream().anyMatch(slot -> slot.is(Flag.FAILOVER));
    if (unsupportedReason() != null || (!canSync && slotsNeedingCopies().isEmpty())) {
      return Optional.empty();
    }
    if (!server.has(Condition.SENDS_FEEDBACK)) {
      return server.has(Condition.MAY_ENABLE_FEEDBACK)
          ? Optional.of("hot_standby_feedback")
          : Optional.empty();
    }
    return canSync ? Optional.of("sync_replication_slots") : Optional.empty();
  }

  /** An activated slot stays at its copy's position, because it is dropped before that advances. */
  private boolean isLeftoverSlot(LogicalSlot slot) {
    return server.has(Condition.IN_RECOVERY)
        && !slot.is(Flag.SYNCED)
        && !slot.is(Flag.ACTIVE)
        && server
            .slot(slot.copyName())
            .filter(copy -> copy.confirmed().equals(slot.confirmed()))
            .isPresent();
  }

  /** {@code pg_copy_logical_replication_slot} cannot preserve two-phase decoding. */
  private List<LogicalSlot> slotsNeedingCopies() {
    return originals.stream()
        .filter(original -> !original.is(Flag.TWO_PHASE))
        .filter(original -> server.slot(original.name()).map(this::isLeftoverSlot).orElse(true))
        .toList();
  }

  /** Describes each slot that a switchover to this server would lose, with the cause. */
  public List<String> losses() {
    return originals.stream()
        .flatMap(slot ->
            Stream.ofNullable(findProblem(slot)).map(reason -> slot.name() + " (" + reason + ")"))
        .toList();
  }

  /** Returns the slots whose copies can be activated. */
  public List<LogicalSlot> activatable() {
    return originals.stream()
        .filter(slot -> findProblem(slot) == null && server.slot(slot.name()).isEmpty())
        .toList();
  }

  /** Returns the slots that consumers can use as soon as this server is promoted. */
  public List<LogicalSlot> preserved() {
    return originals.stream()
        .filter(slot -> findProblem(slot) == null && server.slot(slot.name()).isPresent())
        .toList();
  }

  private @Nullable String findProblem(LogicalSlot original) {
    if (original.is(Flag.PROTECTED_CONSUMER)) {
      return "its consumer is a superuser and cannot be disconnected";
    }
    LogicalSlot existingSlot = server.slot(original.name()).orElse(null);
    if (existingSlot != null && existingSlot.is(Flag.SYNCED)) {
      return existingSlot.covers(original) ? null : "PostgreSQL has not synchronized it yet";
    }
    if (existingSlot != null) {
      return existingSlot.covers(original) && !existingSlot.is(Flag.ACTIVE)
          ? null
          : "the standby has a different slot of that name";
    }
    String problem = serverProblem();
    if (problem != null) {
      return problem;
    }
    if (original.is(Flag.TWO_PHASE)) {
      return "a two-phase slot must be a synchronized failover slot";
    }
    LogicalSlot copy = server.slot(original.copyName()).filter(LogicalSlot::isUsable).orElse(null);
    if (copy == null) {
      return "it has not been copied yet";
    }
    return copy.covers(original) ? null : "its consumer has not reached the start of the copy yet";
  }

  private @Nullable String serverProblem() {
    String unsupportedReason = unsupportedReason();
    if (unsupportedReason != null) {
      return unsupportedReason;
    }
    if (!server.has(Condition.SENDS_FEEDBACK)) {
      return "hot_standby_feedback is off";
    }
    long neededSlotCount =
        slotsNeedingCopies().stream()
            .flatMap(slot -> Stream.of(slot.name(), slot.copyName()))
            .filter(name -> server.slot(name).isEmpty())
            .count();
    return neededSlotCount > server.freeSlots()
        ? "max_replication_slots is too low by " + (neededSlotCount - server.freeSlots())
        : null;
  }

  private @Nullable String unsupportedReason() {
    if (!server.has(Condition.WAL_LEVEL_LOGICAL)) {
      return "wal_level is not logical on the standby";
    }
    if (!server.has(Condition.DECODES_ON_STANDBY)) {
      return "copying it requires PostgreSQL 16 or later";
    }
    if (server.has(Condition.DELAYED)) {
      return "the standby replays with a delay";
    }
    return server.has(Condition.MAY_MANAGE_SLOTS)
        ? null
        : "the Failover Dashboard role lacks the REPLICATION attribute";
  }
}
