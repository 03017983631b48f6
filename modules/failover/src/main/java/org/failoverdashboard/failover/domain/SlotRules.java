package org.failoverdashboard.failover.domain;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.failover.domain.SlotTask.Advance;
import org.failoverdashboard.failover.domain.SlotTask.Create;
import org.failoverdashboard.failover.domain.SlotTask.Drop;
import org.failoverdashboard.failover.domain.SlotTask.Renew;
import org.failoverdashboard.failover.domain.SlotTask.Warn;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * What is to be done about the replication slots of a cluster, so that they follow a promotion: a
 * slot exists on its server alone, and a standby that streams by one finds none on a new primary.
 *
 * <p>Every server that may be the primary therefore holds a slot for each other one that streams by
 * one, or will once it is a standby again: where its owner does not stream from, on a standby or on
 * the primary of a cascade, it is moved on as its owner goes on. A slot that nobody needs is
 * dropped, and one whose owner is away is dropped when it keeps more than the policy's limit: the
 * owner then needs a new copy, the others keep their disks.
 *
 * <p>An invalidated slot is made anew, also while its standby streams by it, which then begins
 * anew; and so is one that has kept no WAL yet, as people make them. So is one with an {@code xmin}
 * that was left by who streams from another server now: nobody moves that on there, a standby
 * passes it to its primary (procarray.c, {@code GetReplicationHorizons}), and VACUUM removes
 * nothing any more. An owner who is away needs the WAL that his slot keeps, and a new one would
 * not: he is waited for, up to the limit.
 *
 * <p>Invariants: a slot that keeps WAL is dropped only while nobody streams by it, and any only
 * where it is known whose it is. No slot is moved past what its owner has on its disk.
 */
public final class SlotRules {
  private static final String FROZEN = "it keeps VACUUM on the primary from removing rows";

  private final Cluster cluster;
  private final List<SlotServer> servers;
  private final Map<NodeId, String> known;

  private SlotRules(Cluster cluster, List<SlotServer> servers, Map<NodeId, String> known) {
    this.cluster = cluster;
    this.servers = servers;
    this.known = known;
  }

  /**
   * @param servers that answered just now
   * @param known by which slot each node streams or did, dead ones too
   * @return nothing while the primary is not among the servers, or does not take writes
   */
  public static List<SlotTask> tasks(
      Cluster cluster, List<SlotServer> servers, Map<NodeId, String> known) {
    boolean led =
        servers.stream()
            .anyMatch(it -> it.node().id().equals(cluster.primary()) && !it.inRecovery());
    return led ? new SlotRules(cluster, servers, known).all() : List.of();
  }

  private List<SlotTask> all() {
    List<SlotTask> tasks = new ArrayList<>();
    for (SlotServer holder : servers) {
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
  private static Predicate<SlotTask> of(Slot slot) {
    return task -> task.slot().equals(slot.name());
  }

  /** Whether the one may have to feed the other, now or after a promotion. */
  private boolean needs(SlotServer holder, SlotServer reader) {
    return reader.needsSlot()
        && !reader.node().equals(holder.node())
        && isOwner(reader.node(), reader.ownSlot())
        && mayLead(holder);
  }

  private boolean mayLead(SlotServer holder) {
    return holder.inRecovery()
        ? holder.node().promotion() == Promotion.ALLOWED
        : holder.node().id().equals(cluster.primary());
  }

  private Optional<SlotTask> kept(SlotServer holder, SlotServer reader) {
    Slot slot = holder.slot(reader.ownSlot()).orElse(null);
    if (slot == null) {
      return Optional.of(new Create(holder.node(), reader.ownSlot(), reader.node()));
    }
    if (slot.lost()) {
      return Optional.of(new Renew(holder.node(), slot.name(), "it was invalidated"));
    }
    if (!slot.active() && slot.restart() == null) {
      return Optional.of(new Renew(holder.node(), slot.name(), "it kept no WAL"));
    }
    if (slot.holdsRows() && wasLeft(holder, slot)) {
      return Optional.of(new Renew(holder.node(), slot.name(), FROZEN));
    }
    return rests(holder, slot) ? advanced(holder, slot, reader.flushed()) : Optional.empty();
  }

  private static Optional<SlotTask> advanced(SlotServer holder, Slot slot, Lsn held) {
    Lsn to = held.compareTo(holder.replayed()) < 0 ? held : holder.replayed();
    boolean behind = slot.restart() != null && slot.restart().compareTo(to) < 0;
    return behind ? Optional.of(new Advance(holder.node(), slot.name(), to)) : Optional.empty();
  }

  /**
   * What the owner of a slot has on its disk, by the slot of that name on the server from which it
   * streams now (walsender.c, {@code PhysicalConfirmReceivedLocation}); empty while it streams by
   * none: it may come back to this one, and needs what it keeps.
   */
  private Optional<Lsn> confirmedElsewhere(SlotServer holder, Slot slot) {
    return servers.stream()
        .filter(other -> !other.node().equals(holder.node()))
        .flatMap(other -> other.slot(slot.name()).stream())
        .filter(Slot::active)
        .flatMap(used -> Stream.ofNullable(used.restart()))
        .max(Comparator.naturalOrder());
  }

  /** Nobody moves it on there but this program. */
  private boolean rests(SlotServer holder, Slot slot) {
    return !slot.active() && (holder.inRecovery() || streamsElsewhere(holder, slot));
  }

  /** Its owner needs nothing of what it keeps: it streams from another server, or leads. */
  private boolean wasLeft(SlotServer holder, Slot slot) {
    Node owner = owner(slot.name());
    boolean leads = owner != null && owner.id().equals(cluster.primary());
    return !slot.active() && (leads || streamsElsewhere(holder, slot));
  }

  private boolean streamsElsewhere(SlotServer holder, Slot slot) {
    return confirmedElsewhere(holder, slot).isPresent();
  }

  private Optional<SlotTask> leftOver(SlotServer holder, Slot slot) {
    Node owner = owner(slot.name());
    if (isAwaitedOfItself(holder, slot, owner)) {
      return advanced(holder, slot, holder.flushed());
    }
    String needless = owner == null ? null : needless(holder, slot, owner);
    if (needless != null) {
      return Optional.of(new Drop(holder.node(), slot.name(), needless));
    }
    boolean frozen = slot.holdsRows() && rests(holder, slot);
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
          ? Optional.of(new Warn(holder.node(), slot.name(), "nobody streams by it, and " + FROZEN))
          : Optional.empty();
    }
    String keeps =
        "nobody streams by it and it keeps %d bytes of WAL, of %d that the policy allows"
            .formatted(slot.retained(), limit);
    return Optional.of(
        owner != null && slot.retained() > limit
            ? new Drop(holder.node(), slot.name(), keeps + whoSuffers(holder, slot, owner))
            : new Warn(holder.node(), slot.name(), keeps));
  }

  /**
   * A setting that is the same on all nodes names the primary's own slot too. Its logical
   * subscribers wait for that one as for any other (slot.c, {@code StandbySlotsHaveCaughtup}), and
   * whatever the primary has, it has.
   */
  private static boolean isAwaitedOfItself(SlotServer holder, Slot slot, @Nullable Node owner) {
    return holder.node().equals(owner) && holder.awaited().contains(slot.name()) && !slot.lost();
  }

  private @Nullable String needless(SlotServer holder, Slot slot, Node owner) {
    if (owner.equals(holder.node())) {
      return owner.name() + " does not stream from itself";
    }
    if (slot.lost()) {
      return "it was invalidated" + whoSuffers(holder, slot, owner);
    }
    return mayLead(holder) || !streamsElsewhere(holder, slot)
        ? null
        : holder.node().name() + " will not be the primary";
  }

  private String whoSuffers(SlotServer holder, Slot slot, Node owner) {
    return streamsElsewhere(holder, slot) ? "" : ": " + owner.name() + " needs a new copy";
  }

  /** Null where nobody streams by it, as far as is known, or several nodes do. */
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
