package org.failoverdashboard.failover.domain;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.WalSlotCopy;
import org.failoverdashboard.failover.domain.SlotTask.Advance;
import org.failoverdashboard.failover.domain.SlotTask.Create;
import org.failoverdashboard.failover.domain.SlotTask.Drop;
import org.failoverdashboard.failover.domain.SlotTask.Renew;
import org.failoverdashboard.failover.domain.SlotTask.Warn;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Decides which replication slots to create, advance or drop, so that standbys find their slots
 * after a promotion.
 *
 * <p>Every promotable server holds a slot for each other node that uses one. An unused copy is
 * advanced as its owner progresses. An unneeded slot is dropped. So is the slot of an unavailable
 * owner once it exceeds the policy's limit; that owner then needs a new base backup.
 *
 * <p>A slot is recreated if it is invalidated, reserves no WAL, or has a stale {@code xmin} from an
 * owner that now streams elsewhere. Such an {@code xmin} reaches the primary (procarray.c, {@code
 * GetReplicationHorizons}) and blocks VACUUM. An unavailable owner's slot is not recreated, because
 * the owner needs its WAL.
 *
 * <p>Invariants: a slot is dropped only if its owner is known, and never while it is active and
 * retains WAL. No slot is advanced past its owner's flush position.
 */
public final class SlotRules {
  private static final String BLOCKS_VACUUM_REASON =
      "it keeps VACUUM on the primary from removing rows";

  private final Cluster cluster;
  private final List<ServerSlotState> servers;
  private final Map<NodeId, String> slotNamesByNode;

  private SlotRules(
      Cluster cluster, List<ServerSlotState> servers, Map<NodeId, String> slotNamesByNode) {
    this.cluster = cluster;
    this.servers = servers;
    this.slotNamesByNode = slotNamesByNode;
  }

  /**
   * Returns the tasks; none unless the primary responded and is out of recovery.
   *
   * @param servers the servers that just responded
   * @param slotNamesByNode the slot name of each node, including unavailable ones
   */
  public static List<SlotTask> tasks(
      Cluster cluster, List<ServerSlotState> servers, Map<NodeId, String> slotNamesByNode) {
    return servers.stream()
        .filter(it -> it.node().id().equals(cluster.primary()) && !it.inRecovery())
        .flatMap(
            primary -> new SlotRules(cluster, servers, slotNamesByNode).planTasks(primary).stream())
        .filter(task -> !cluster.paused() || runsDuringPause(cluster, task))
        .toList();
  }

  /** A pause leaves only the tasks that keep the copies from filling a disk. */
  private static boolean runsDuringPause(Cluster cluster, SlotTask task) {
    return switch (task) {
      case Advance _, Warn _ -> true;
      case Drop drop -> drop.overLimit() && !drop.on().id().equals(cluster.primary());
      case Create _, Renew _, SlotTask.CreateCopy _, SlotTask.Activate _ -> false;
    };
  }

  private List<SlotTask> planTasks(ServerSlotState primary) {
    WalConsumerSlotRules consumerRules =
        new WalConsumerSlotRules(
            primary,
            cluster.nodes().stream()
                .map(node -> slotNamesByNode.getOrDefault(node.id(), ""))
                .collect(Collectors.toSet()),
            cluster.policy().slotLimitBytes());
    List<SlotTask> tasks = new ArrayList<>();
    for (ServerSlotState server : servers) {
      if (!server.node().maintenance()) {
        List<SlotTask> upkeepTasks =
            servers.stream()
                .filter(consumer -> needsSlotFor(server, consumer))
                .flatMap(consumer -> maintainSlot(server, consumer).stream())
                .toList();
        tasks.addAll(upkeepTasks);
        server.slots().stream()
            .filter(slot -> !slot.active() && upkeepTasks.stream().noneMatch(targetsSlot(slot)))
            .filter(slot -> !WalSlotCopy.isCopy(slot.name()))
            .flatMap(slot -> planLeftoverSlot(server, slot).stream())
            .forEach(tasks::add);
        consumerRules.tasks(server).forEach(tasks::add);
      }
    }
    return tasks;
  }

  /** What a slot keeps is known again only after it was moved on. */
  private static Predicate<SlotTask> targetsSlot(ReplicationSlot slot) {
    return task -> task.slot().equals(slot.name());
  }

  /** Whether the one may have to feed the other, now or after a promotion. */
  private boolean needsSlotFor(ServerSlotState server, ServerSlotState consumer) {
    return consumer.needsSlot()
        && !consumer.node().equals(server.node())
        && isOwner(consumer.node(), consumer.ownSlot())
        && mayBePrimary(server);
  }

  private boolean mayBePrimary(ServerSlotState server) {
    return server.inRecovery()
        ? server.node().promotion().mayBecomePrimary()
        : server.node().id().equals(cluster.primary());
  }

  private Optional<SlotTask> maintainSlot(ServerSlotState server, ServerSlotState consumer) {
    ReplicationSlot slot = server.slot(consumer.ownSlot()).orElse(null);
    if (slot == null) {
      return Optional.of(new Create(server.node(), consumer.ownSlot(), consumer.node()));
    }
    if (slot.lost()) {
      return Optional.of(new Renew(server.node(), slot.name(), "it was invalidated"));
    }
    if (!slot.active() && slot.restart() == null) {
      return Optional.of(new Renew(server.node(), slot.name(), "it reserved no WAL"));
    }
    if (slot.holdsRows() && isAbandoned(server, slot)) {
      return Optional.of(new Renew(server.node(), slot.name(), BLOCKS_VACUUM_REASON));
    }
    return isIdle(server, slot) ? planAdvance(server, slot, consumer.flushed()) : Optional.empty();
  }

  private static Optional<SlotTask> planAdvance(
      ServerSlotState server, ReplicationSlot slot, Lsn confirmedLsn) {
    Lsn to = confirmedLsn.compareTo(server.replayed()) < 0 ? confirmedLsn : server.replayed();
    boolean slotBehind = slot.restart() != null && slot.restart().compareTo(to) < 0;
    return slotBehind ? Optional.of(new Advance(server.node(), slot.name(), to)) : Optional.empty();
  }

  /**
   * Returns the owner's flush position from its active slot on another server (walsender.c, {@code
   * PhysicalConfirmReceivedLocation}). Empty if there is none: the owner may return to this slot.
   */
  private Optional<Lsn> lsnConfirmedElsewhere(ServerSlotState server, ReplicationSlot slot) {
    return servers.stream()
        .filter(other -> !other.node().equals(server.node()))
        .flatMap(other -> other.slot(slot.name()).stream())
        .filter(ReplicationSlot::active)
        .flatMap(activeSlot -> Stream.ofNullable(activeSlot.restart()))
        .max(Comparator.naturalOrder());
  }

  /** Returns whether only Failover Dashboard advances this slot. */
  private boolean isIdle(ServerSlotState server, ReplicationSlot slot) {
    return !slot.active() && (server.inRecovery() || streamsElsewhere(server, slot));
  }

  /** Its owner needs nothing of what it keeps: it streams from another server, or leads. */
  private boolean isAbandoned(ServerSlotState server, ReplicationSlot slot) {
    Node owner = findSlotOwner(slot.name());
    boolean ownerIsPrimary = owner != null && owner.id().equals(cluster.primary());
    return !slot.active() && (ownerIsPrimary || streamsElsewhere(server, slot));
  }

  private boolean streamsElsewhere(ServerSlotState server, ReplicationSlot slot) {
    return lsnConfirmedElsewhere(server, slot).isPresent();
  }

  private Optional<SlotTask> planLeftoverSlot(ServerSlotState server, ReplicationSlot slot) {
    Node owner = findSlotOwner(slot.name());
    if (awaitsOwnSlot(server, slot, owner)) {
      return planAdvance(server, slot, server.flushed());
    }
    String dropReason = owner == null ? null : findDropReason(server, slot, owner);
    if (dropReason != null) {
      return Optional.of(new Drop(server.node(), slot.name(), dropReason));
    }
    boolean blocksVacuum = slot.holdsRows() && isIdle(server, slot);
    if (blocksVacuum && owner != null && isAbandoned(server, slot)) {
      return Optional.of(new Renew(server.node(), slot.name(), BLOCKS_VACUUM_REASON));
    }
    Optional<SlotTask> advanceTask =
        owner == null
            ? Optional.empty()
            : lsnConfirmedElsewhere(server, slot)
                .flatMap(confirmedLsn -> planAdvance(server, slot, confirmedLsn));
    if (advanceTask.isPresent()) {
      return advanceTask;
    }
    long limitBytes = cluster.policy().slotLimitBytes();
    if (limitBytes == 0 || slot.retained() <= limitBytes / 2) {
      return blocksVacuum
          ? Optional.of(
              new Warn(server.node(), slot.name(), "it is inactive, and " + BLOCKS_VACUUM_REASON))
          : Optional.empty();
    }
    String retentionReason =
        "it is inactive and retains %d bytes of WAL; the policy allows %d"
            .formatted(slot.retained(), limitBytes);
    return Optional.of(
        owner != null && slot.retained() > limitBytes
            ? new Drop(
                server.node(), slot.name(), retentionReason + impact(server, slot, owner), true)
            : new Warn(server.node(), slot.name(), retentionReason));
  }

  /**
   * A {@code synchronized_standby_slots} value shared by all nodes names the primary's own slot
   * too. Logical subscribers wait for it (slot.c, {@code StandbySlotsHaveCaughtup}), so it must
   * advance.
   */
  private static boolean awaitsOwnSlot(
      ServerSlotState server, ReplicationSlot slot, @Nullable Node owner) {
    return server.node().equals(owner) && server.awaited().contains(slot.name()) && !slot.lost();
  }

  private @Nullable String findDropReason(
      ServerSlotState server, ReplicationSlot slot, Node owner) {
    if (owner.equals(server.node())) {
      return owner.name() + " does not stream from itself";
    }
    if (slot.lost()) {
      return "it was invalidated" + impact(server, slot, owner);
    }
    return mayBePrimary(server) || !streamsElsewhere(server, slot)
        ? null
        : server.node().name() + " will not be the primary";
  }

  private String impact(ServerSlotState server, ReplicationSlot slot, Node owner) {
    return streamsElsewhere(server, slot) ? "" : ": " + owner.name() + " needs a new base backup";
  }

  /** Returns the only node that uses the slot; null if there is none or several. */
  private @Nullable Node findSlotOwner(String slot) {
    List<Node> owners = slotOwners(slot).toList();
    return owners.size() == 1 ? owners.getFirst() : null;
  }

  private boolean isOwner(Node node, String slot) {
    return node.equals(findSlotOwner(slot));
  }

  private Stream<Node> slotOwners(String slot) {
    return cluster.nodes().stream().filter(node -> slot.equals(slotNamesByNode.get(node.id())));
  }
}
