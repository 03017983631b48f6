package org.failoverdashboard.failover.domain;

import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.WalSlotCopy;
import org.failoverdashboard.failover.domain.SlotTask.Drop;

/**
 * Decides how the physical slots of WAL consumers, such as Barman, survive a promotion. Each
 * promotable standby holds a copy, from which the new primary creates the original.
 *
 * <p>The new primary keeps its copy until the consumer has used that slot. A slot that is still
 * unused is therefore known to be ours, and is dropped at the policy's limit.
 *
 * @param nodeSlots the slot names of the cluster's nodes, which {@link SlotRules} maintains
 * @param limitBytes the most WAL that a copy may retain; 0 for no limit
 */
record WalConsumerSlotRules(ServerSlotState primary, Set<String> nodeSlots, long limitBytes) {
  private static final String NOT_NEEDED_REASON = "the copy is no longer needed";

  Stream<SlotTask> tasks(ServerSlotState server) {
    Stream<ReplicationSlot> copies =
        server.slots().stream().filter(it -> WalSlotCopy.isCopy(it.name()) && !it.active());
    if (server.equals(primary)) {
      return copies.flatMap(this::planOnPrimary);
    }
    // Another node outside recovery may just have been promoted.
    return server.inRecovery()
        ? Stream.concat(copies.flatMap(it -> planOnStandby(server, it)), createCopies(server))
        : Stream.empty();
  }

  private Stream<SlotTask> createCopies(ServerSlotState standby) {
    return primary.slots().stream()
        .filter(it -> it.active() && !it.lost() && needsCopy(standby, it.name()))
        .map(it -> WalSlotCopy.nameFor(it.name()))
        .filter(copy -> standby.slot(copy).isEmpty())
        .map(copy -> new SlotTask.CreateCopy(standby.node(), copy));
  }

  private boolean needsCopy(ServerSlotState standby, String original) {
    return standby.node().promotion().mayBecomePrimary()
        && WalSlotCopy.canCopy(original)
        && !nodeSlots.contains(original);
  }

  private Stream<SlotTask> planOnStandby(ServerSlotState standby, ReplicationSlot copy) {
    String name = WalSlotCopy.originalOf(copy.name());
    ReplicationSlot original = primary.slot(name).or(() -> primary.slot(copy.name())).orElse(null);
    Lsn restart = copy.restart();
    if (copy.lost() || restart == null) {
      return Stream.of(new Drop(standby.node(), copy.name(), "it was invalidated"));
    }
    if (original == null || original.lost() || !needsCopy(standby, name)) {
      return Stream.of(new Drop(standby.node(), copy.name(), NOT_NEEDED_REASON));
    }
    Lsn confirmed = Objects.requireNonNullElse(original.restart(), restart);
    Lsn to = confirmed.compareTo(standby.replayed()) < 0 ? confirmed : standby.replayed();
    if (exceedsLimit(copy.retained() - to.bytesAheadOf(restart))) {
      return Stream.of(dropOverLimit(standby, copy));
    }
    return to.compareTo(restart) > 0
        ? Stream.of(new SlotTask.Advance(standby.node(), copy.name(), to))
        : Stream.empty();
  }

  private Stream<SlotTask> planOnPrimary(ReplicationSlot copy) {
    String name = WalSlotCopy.originalOf(copy.name());
    ReplicationSlot original = primary.slot(name).orElse(null);
    if (copy.lost() || nodeSlots.contains(name) || (original != null && isUsed(original, copy))) {
      return Stream.of(new Drop(primary.node(), copy.name(), NOT_NEEDED_REASON));
    }
    if (exceedsLimit(copy.retained())) {
      return Stream.concat(Stream.ofNullable(original), Stream.of(copy))
          .filter(it -> it.restart() != null)
          .map(it -> dropOverLimit(primary, it));
    }
    return original == null
        ? Stream.of(new SlotTask.Activate(primary.node(), name))
        : Stream.empty();
  }

  /** A slot that its consumer has created reserves no WAL until the consumer connects. */
  private static boolean isUsed(ReplicationSlot original, ReplicationSlot copy) {
    return original.active()
        || (original.restart() != null && !original.restart().equals(copy.restart()));
  }

  private boolean exceedsLimit(long retainedBytes) {
    return limitBytes > 0 && retainedBytes > limitBytes;
  }

  private SlotTask dropOverLimit(ServerSlotState server, ReplicationSlot slot) {
    return new Drop(
        server.node(),
        slot.name(),
        "it retains %d bytes of WAL for an absent or slow consumer; the policy allows %d"
            .formatted(slot.retained(), limitBytes),
        true);
  }
}
