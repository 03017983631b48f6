package org.failoverdashboard.failover.internal.servers;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.core.domain.WaitForNobody;
import org.failoverdashboard.core.plan.ServerException;
import org.failoverdashboard.core.plan.Servers.Retired;
import org.failoverdashboard.core.plan.Together;
import org.failoverdashboard.core.supervise.Preflight;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Sees to it that old primaries stay fenced until they rejoin: whoever writes there is ended and
 * told of, what their fences do not hold is taken away, and a write that insists is tried.
 *
 * <p>Only servers are touched that stand fenced by the program's own settings, beside a published
 * primary that was promoted in their place. As long as a standby does not follow that one yet, they
 * feed nobody; one that is published again does, also where an observer vanished that had taken its
 * places.
 */
public final class FenceKeeper {
  /** How long nothing is said again, or tried again in vain. */
  private static final Duration CALM = Duration.ofMinutes(1);

  /** An old primary that stands fenced beside the one that took its place. */
  private record Replaced(Cluster cluster, Instant startedAt, Node by) {}

  private record Writers(String who, long seenNanos) {}

  /**
   * A write of our own that was tried on a server.
   *
   * @param startedAt the start of the server, in whose life it is not tried again once it held
   */
  private record Try(Instant startedAt, boolean held) {}

  private final CatalogFence fence;
  private final FencedWriters fencedWriters;
  private final Senders senders;
  private final ClusterWatches watches;
  private final Leadership leadership;
  private final Together together;
  private final Preflight preflight;
  private final EventEmitter emitter;
  private final Time time;
  private final Map<NodeId, Writers> writers = new ConcurrentHashMap<>();

  private final Map<NodeId, Try> tried = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> triedAgainNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, FencedWriters.Look> looks = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> acknowledgedNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, WriteCheck.Fenced> shown = new ConcurrentHashMap<>();

  private final Map<NodeId, Long> toldNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> lossToldNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> suspicionToldNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> retiredNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> freedNanos = new ConcurrentHashMap<>();

  public FenceKeeper(
      NodeSql sql,
      Senders senders,
      ClusterWatches watches,
      Leadership leadership,
      Together together,
      Preflight preflight,
      EventEmitter emitter,
      Time time) {
    this.fence = new CatalogFence(sql);
    this.fencedWriters = new FencedWriters(sql);
    this.senders = senders;
    this.watches = watches;
    this.leadership = leadership;
    this.together = together;
    this.preflight = preflight;
    this.emitter = emitter;
    this.time = time;
  }

  /** Done every second or so. */
  public void tend() {
    if (!leadership.leading()) {
      looks.clear();
      senders.leaveAllBut(Set.of());
      forgetShown();
      return;
    }
    try {
      Set<NodeId> feedNobody = new HashSet<>();
      Map<Node, Replaced> fenced = new HashMap<>();
      for (ClusterObserved seen : watches.all()) {
        feedNobody.addAll(feedNobody(seen.observations()));
        fenced.putAll(fenced(seen.observations()));
      }
      senders.leaveAllBut(feedNobody);
      together
          .begin(fenced.keySet(), node -> tend(node, Objects.requireNonNull(fenced.get(node))))
          .await();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isHandsOff(Cluster cluster) {
    return cluster.paused() || preflight.lately(cluster.id()).watchedOnly();
  }

  /** Those whose places stay taken; whatever is so while the primary does not answer stays so. */
  private List<NodeId> feedNobody(ClusterObservations seen) {
    ServerState primary = writing(seen);
    return seen.others().stream()
        .filter(other -> !isHandsOff(seen.cluster()) && !other.node().maintenance())
        .filter(other -> primary == null || isOld(other, primary))
        .filter(other -> primary == null || isSomebodyAway(seen, primary))
        .map(other -> other.node().id())
        .toList();
  }

  private static boolean isOld(NodeObservations node, ServerState primary) {
    return node.current().filter(state -> left(state, primary)).isPresent();
  }

  private static boolean isSomebodyAway(ClusterObservations seen, ServerState primary) {
    return seen.others().stream()
        .filter(other -> !isOld(other, primary))
        .anyMatch(other -> other.current().filter(state -> follows(state, primary)).isEmpty());
  }

  private static boolean follows(ServerState standby, ServerState primary) {
    ServerState.Receiver receiver = standby.receiver();
    return receiver != null && receiver.streaming() && receiver.timeline() >= primary.timeline();
  }

  private static @Nullable ServerState writing(ClusterObservations seen) {
    return seen.primary()
        .flatMap(NodeObservations::current)
        .filter(FenceKeeper::writes)
        .orElse(null);
  }

  /** Returns those to look at, and sees to it that they feed nobody who is away. */
  private Map<Node, Replaced> fenced(ClusterObservations seen) {
    ServerState primary = writing(seen);
    if (primary == null || isHandsOff(seen.cluster())) {
      return Map.of();
    }
    Node published = seen.primary().orElseThrow().node();
    if (isSomebodyAway(seen, primary) && due(freedNanos, published)) {
      senders.free(published);
    }
    Map<Node, Replaced> fenced = new HashMap<>();
    for (NodeObservations other : seen.others()) {
      other
          .current()
          .filter(state -> !other.node().maintenance() && replaced(state, primary))
          .ifPresent(state ->
              fenced.put(other.node(), new Replaced(seen.cluster(), state.startedAt(), published)));
    }
    if (isSomebodyAway(seen, primary)) {
      fenced.keySet().forEach(senders::take);
    }
    return fenced;
  }

  private static boolean writes(ServerState state) {
    return !state.inRecovery() && !state.readOnly();
  }

  private static boolean replaced(ServerState old, ServerState primary) {
    return old.readOnly() && left(old, primary);
  }

  /**
   * Whether its history was left behind when that primary was promoted. Two that are promoted one
   * after the other from the same timeline both call theirs the next: of those it is the one that
   * the program has fenced.
   */
  private static boolean left(ServerState old, ServerState primary) {
    return !old.inRecovery()
        && (old.timeline() < primary.timeline()
            || old.timeline() == primary.timeline() && WaitForNobody.fences(old))
        && old.systemIdentifier().equals(primary.systemIdentifier());
  }

  private Node tend(Node node, Replaced old) throws ServerException {
    Cluster cluster = old.cluster();
    Instant startedAt = old.startedAt();
    Try before = tried.get(node.id());
    if (before != null && !startedAt.equals(before.startedAt())) {
      before = null;
    }
    boolean tries = before == null || isTriedAgain(before, node);
    FencedWriters.Look last = before == null ? null : looks.get(node.id());
    if (tries) {
      // If no answer comes back, our own commit would count as somebody's at the next look.
      looks.remove(node.id());
    }
    FencedWriters.Stirring found = fencedWriters.stirring(node, tries, last);
    if (found.look() == null) {
      looks.remove(node.id());
      return node;
    }
    looks.put(node.id(), found.look());
    if (found.tried() != CommitProbe.Tried.UNKNOWN) {
      tried.put(node.id(), new Try(startedAt, found.tried() == CommitProbe.Tried.HELD));
    }
    if (found.writers() != null) {
      writers.put(node.id(), new Writers(found.writers(), time.nanoTime()));
    }
    if (found.acknowledged()) {
      acknowledgedNanos.put(node.id(), time.nanoTime());
    }
    show(cluster, node, found.tried() != CommitProbe.Tried.UNKNOWN);
    tellOfWriters(cluster, node, found, old.by());
    if (found.unheld() && due(retiredNanos, node)) {
      complete(cluster, node);
    }
    return node;
  }

  /**
   * A commit may have passed because the checkpointer was busy: it is the one to have commits wait
   * where they waited for nobody before (PostgreSQL's syncrep.c, {@code
   * SyncRepUpdateSyncStandbysDefined}), and takes up no setting during a hurried checkpoint.
   */
  private boolean isTriedAgain(Try last, Node node) {
    return !last.held() && due(triedAgainNanos, node);
  }

  /**
   * @param anew also where nothing is different: it may have been a primary in between
   */
  private void show(Cluster cluster, Node node, boolean anew) {
    Try last = tried.get(node.id());
    if (last != null) {
      Long acknowledged = acknowledgedNanos.get(node.id());
      boolean held = last.held() && (acknowledged == null || !isLately(acknowledged));
      WriteCheck.Fenced check = new WriteCheck.Fenced(held, lately(node));
      if (!check.equals(shown.put(node.id(), check)) || anew) {
        watches.checked(cluster.id(), node.id(), new WriteCheck(time.nanoTime(), check));
      }
    }
  }

  /** Whoever leads now looks after them: what was found here would stand there for good. */
  private void forgetShown() {
    if (shown.isEmpty()) {
      return;
    }
    for (ClusterObserved seen : watches.all()) {
      Cluster cluster = seen.observations().cluster();
      cluster.nodes().stream()
          .filter(node -> shown.containsKey(node.id()))
          .forEach(node -> watches.checked(cluster.id(), node.id(), null));
    }
    shown.clear();
  }

  private void tellOfWriters(
      Cluster cluster, Node node, FencedWriters.Stirring found, Node primary) {
    String who = found.writers() == null ? "who has left again" : found.writers();
    if (found.acknowledged() && due(lossToldNanos, node)) {
      tell(
          cluster,
          node,
          "node.fenced_writers_ended",
          "%s is fenced, and somebody was acknowledged there beside %s: he turns off both default_transaction_read_only and synchronous_commit himself, writes to an unlogged table or sends a NOTIFY. He is one of these: %s. What he writes there is lost: lead him to %s, or stop %s on its host"
              .formatted(node.name(), primary.name(), who, primary.name(), node.name()));
    } else if (found.suspected() && due(suspicionToldNanos, node)) {
      tell(
          cluster,
          node,
          "node.fenced_writers_ended",
          "%s is fenced, and perhaps somebody was acknowledged there beside %s: something was committed, which before PostgreSQL 16 may also be autovacuum's. What a client writes there is lost: if one still uses %s, lead it to %s"
              .formatted(node.name(), primary.name(), node.name(), primary.name()));
    } else if (found.writers() != null && due(toldNanos, node)) {
      tell(
          cluster,
          node,
          "node.fenced_writers_ended",
          "%s is fenced, and somebody writes there beside %s, which takes the writes: %s; lead them to %s"
              .formatted(node.name(), primary.name(), who, primary.name()));
    }
  }

  /** What was changed there was committed, and a write may be held now that was not. */
  private void complete(Cluster cluster, Node node) throws ServerException {
    Retired retired = fence.complete(node, 0);
    looks.remove(node.id());
    if (!retired.closed().isEmpty()) {
      tried.remove(node.id());
    }
    tell(
        cluster,
        node,
        "node.fence_completed",
        node.name() + " is fenced, and is now also for those it did not hold: " + retired.words());
  }

  private String lately(Node node) {
    Writers last = writers.get(node.id());
    return last != null && isLately(last.seenNanos()) ? last.who() : "";
  }

  private boolean isLately(long nanos) {
    return time.nanoTime() - nanos < CALM.toNanos();
  }

  private boolean due(Map<NodeId, Long> last, Node node) {
    Long before = last.get(node.id());
    if (before != null && time.nanoTime() - before < CALM.toNanos()) {
      return false;
    }
    last.put(node.id(), time.nanoTime());
    return true;
  }

  private void tell(Cluster cluster, Node node, String type, String reason) {
    emitter.write(
        cluster.name(),
        type,
        Actor.observer(watches.observer()),
        null,
        reason,
        Map.of("node", node.name()));
  }
}
