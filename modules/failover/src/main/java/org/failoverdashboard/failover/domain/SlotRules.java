package org.failoverdashboard.failover.domain;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.failover.domain.SlotTask.Advance;
import org.failoverdashboard.failover.domain.SlotTask.Create;
import org.failoverdashboard.failover.domain.SlotTask.Drop;
import org.failoverdashboard.failover.domain.SlotTask.Renew;
import org.failoverdashboard.failover.domain.SlotTask.Warn;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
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
  private static final String FROZEN = "it keeps VACUUM on the primary from removing rows";

  private final Cluster cluster;
  private final List<ServerSlotState> servers;
  private final Map<NodeId, String> known;

  private SlotRules(Cluster cluster, List<ServerSlotState> servers, Map<NodeId, String> known) {
    this.cluster = cluster;
    this.servers = servers;
    this.known = known;
  }

  /**
   * Returns the tasks; none unless the primary responded and is out of recovery.
   *
   * @param servers the servers that just responded
   * @param known the slot name of each node, including unavailable ones
   */
  public static List<SlotTask> tasks(
      Cluster cluster, List<ServerSlotState> servers, Map<NodeId, String> known) {
    boolean led =
        servers.stream()
            .anyMatch(it -> it.node().id().equals(cluster.primary()) && !it.inRecovery());
    return led ? new SlotRules(cluster, servers, known).all() : List.of();
  }

  private List<SlotTask> all() {
    List<SlotTask> tasks = new ArrayList<>();
    for (ServerSlotState holder : servers) {
      if (!holder.node().maintenance()) {
        List<SlotTask> kept =
            servers.stream()
                .filter(reader -> needs(holder, reader))
                .flatMap(reader -> kept(holder, reader).stream())
                .toList();
        tasks.addAll(kept);
        holder.slots().stream()
            .filter(slot -> !slot.active() && kept.stream().noneMatch(of(slot)))
            .flatMap(slot -> leftOver(holder, slot).stream())
            .forEach(tasks::add);
      }
    }
    return tasks;
  }

  /** What a slot keeps is known again only after it was moved on. */
  private static Predicate<SlotTask> of(ReplicationSlot slot) {
    return task -> task.slot().equals(slot.name());
  }

  /** Whether the one may have to feed the other, now or after a promotion. */
  private boolean needs(ServerSlotState holder, ServerSlotState reader) {
    return reader.needsSlot()
        && !reader.node().equals(holder.node())
        && isOwner(reader.node(), reader.ownSlot())
        && mayBePrimary(holder);
  }

  private boolean mayBePrimary(ServerSlotState holder) {
    return holder.inRecovery()
        ? holder.node().promotion() == Promotion.ALLOWED
        : holder.node().id().equals(cluster.primary());
  }

  private Optional<SlotTask> kept(ServerSlotState holder, ServerSlotState reader) {
    ReplicationSlot slot = holder.slot(reader.ownSlot()).orElse(null);
    if (slot == null) {
      return Optional.of(new Create(holder.node(), reader.ownSlot(), reader.node()));
    }
    if (slot.lost()) {
      return Optional.of(new Renew(holder.node(), slot.name(), "it was invalidated"));
    }
    if (!slot.active() && slot.restart() == null) {
      return Optional.of(new Renew(holder.node(), slot.name(), "it reserved no WAL"));
    }
    if (slot.holdsRows() && wasLeft(holder, slot)) {
      return Optional.of(new Renew(holder.node(), slot.name(), FROZEN));
    }
    return isIdle(holder, slot) ? advanced(holder, slot, reader.flushed()) : Optional.empty();
  }

  private static Optional<SlotTask> advanced(
      ServerSlotState holder, ReplicationSlot slot, Lsn held) {
    Lsn to = held.compareTo(holder.replayed()) < 0 ? held : holder.replayed();
    boolean behind = slot.restart() != null && slot.restart().compareTo(to) < 0;
    return behind ? Optional.of(new Advance(holder.node(), slot.name(), to)) : Optional.empty();
  }

  /**
   * Returns the owner's flush position from its active slot on another server (walsender.c, {@code
   * PhysicalConfirmReceivedLocation}). Empty if there is none: the owner may return to this slot.
   */
  private Optional<Lsn> confirmedElsewhere(ServerSlotState holder, ReplicationSlot slot) {
    return servers.stream()
        .filter(other -> !other.node().equals(holder.node()))
        .flatMap(other -> other.slot(slot.name()).stream())
        .filter(ReplicationSlot::active)
        .flatMap(used -> Stream.ofNullable(used.restart()))
        .max(Comparator.naturalOrder());
  }

  /** Returns whether only Failover Dashboard advances this slot. */
  private boolean isIdle(ServerSlotState holder, ReplicationSlot slot) {
    return !slot.active() && (holder.inRecovery() || streamsElsewhere(holder, slot));
  }

  /** Its owner needs nothing of what it keeps: it streams from another server, or leads. */
  private boolean wasLeft(ServerSlotState holder, ReplicationSlot slot) {
    Node owner = owner(slot.name());
    boolean leads = owner != null && owner.id().equals(cluster.primary());
    return !slot.active() && (leads || streamsElsewhere(holder, slot));
  }

  private boolean streamsElsewhere(ServerSlotState holder, ReplicationSlot slot) {
    return confirmedElsewhere(holder, slot).isPresent();
  }

  private Optional<SlotTask> leftOver(ServerSlotState holder, ReplicationSlot slot) {
    Node owner = owner(slot.name());
    if (isAwaitedOfItself(holder, slot, owner)) {
      return advanced(holder, slot, holder.flushed());
    }
    String needless = owner == null ? null : needless(holder, slot, owner);
    if (needless != null) {
      return Optional.of(new Drop(holder.node(), slot.name(), needless));
    }
    boolean frozen = slot.holdsRows() && isIdle(holder, slot);
    if (frozen && owner != null && wasLeft(holder, slot)) {
      return Optional.of(new Renew(holder.node(), slot.name(), FROZEN));
    }
    Optional<SlotTask> advance =
        owner == null
            ? Optional.empty()
            : confirmedElsewhere(holder, slot).flatMap(held -> advanced(holder, slot, held));
    if (advance.isPresent()) {
      return advance;
    }
    long limit = cluster.policy().slotLimitBytes();
    if (limit == 0 || slot.retained() <= limit / 2) {
      return frozen
          ? Optional.of(new Warn(holder.node(), slot.name(), "it is inactive, and " + FROZEN))
          : Optional.empty();
    }
    String keeps =
        "it is inactive and retains %d bytes of WAL; the policy allows %d"
            .formatted(slot.retained(), limit);
    return Optional.of(
        owner != null && slot.retained() > limit
            ? new Drop(holder.node(), slot.name(), keeps + impact(holder, slot, owner), true)
            : new Warn(holder.node(), slot.name(), keeps));
  }

  /**
   * A {@code synchronized_standby_slots} value shared by all nodes names the primary's own slot
   * too. Logical subscribers wait for it (slot.c, {@code StandbySlotsHaveCaughtup}), so it must
   * advance.
   */
  private static boolean isAwaitedOfItself(
      ServerSlotState holder, ReplicationSlot slot, @Nullable Node owner) {
    return holder.node().equals(owner) && holder.awaited().contains(slot.name()) && !slot.lost();
  }

  private @Nullable String needless(ServerSlotState holder, ReplicationSlot slot, Node owner) {
    if (owner.equals(holder.node())) {
      return owner.name() + " does not stream from itself";
    }
    if (slot.lost()) {
      return "it was invalidated" + impact(holder, slot, owner);
    }
    return mayBePrimary(holder) || !streamsElsewhere(holder, slot)
        ? null
        : holder.node().name() + " will not be the primary";
  }

  private String impact(ServerSlotState holder, ReplicationSlot slot, Node owner) {
    return streamsElsewhere(holder, slot) ? "" : ": " + owner.name() + " needs a new base backup";
  }

  /** Returns the only node that uses the slot; null if there is none or several. */
  private @Nullable Node owner(String slot) {
    List<Node> owners = owners(slot).toList();
    return owners.size() == 1 ? owners.getFirst() : null;
  }

  private boolean isOwner(Node node, String slot) {
    return node.equals(owner(slot));
  }

  private Stream<Node> owners(String slot) {
    return cluster.nodes().stream().filter(node -> slot.equals(known.get(node.id())));
  }
}
