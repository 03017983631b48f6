package org.failoverdashboard.failover.internal.moves;

import static java.util.stream.Collectors.joining;
import static org.failoverdashboard.failover.internal.ledger.ControlSql.asking;

import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Candidate;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.domain.PatroniRules;
import org.failoverdashboard.core.domain.Quorum;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.supervise.Preflight;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.orders.Patroni;
import org.failoverdashboard.failover.api.MoveService;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.internal.moves.MoveStore.Home;
import org.failoverdashboard.failover.internal.moves.MoveStore.Row;
import org.failoverdashboard.failover.internal.moves.MoveStore.Stored;
import org.failoverdashboard.failover.internal.orders.OrderPreview;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.regions.api.text.Reasons;
import org.failoverdashboard.regions.api.time.Ids;
import org.jspecify.annotations.Nullable;

/**
 * Previews, stores, pauses and ends evacuations and failbacks. {@link MoveSchedule} executes them.
 */
public final class RegionMoves implements MoveService {
  /** Previews run concurrently, because an unresponsive Patroni takes seconds. */
  private static final int MOST_FORESEEN_AT_ONCE = 64;

  private final Inventory inventory;
  private final ClusterWatches watches;
  private final Situation situation;
  private final Preflight preflight;
  private final Patroni patroni;
  private final MoveStore store;
  private final EventEmitter emitter;
  private final Ids ids;

  public RegionMoves(
      Inventory inventory,
      ClusterWatches watches,
      Situation situation,
      Preflight preflight,
      Patroni patroni,
      MoveStore store,
      EventEmitter emitter,
      Ids ids) {
    this.inventory = inventory;
    this.watches = watches;
    this.situation = situation;
    this.preflight = preflight;
    this.patroni = patroni;
    this.store = store;
    this.emitter = emitter;
    this.ids = ids;
  }

  // ---- requests

  /**
   * The regions that a request covers.
   *
   * @param together whether it covers a failure domain
   */
  record Meant(String place, List<String> regions, boolean together) {}

  private Meant meant(Request request) {
    String code = request.region();
    Optional<Region> region =
        inventory.regions().stream().filter(it -> it.code().equals(code)).findFirst();
    if (region.isEmpty()) {
      return deleted(request);
    }
    if (!request.failureDomain()) {
      return new Meant(code, List.of(code), false);
    }
    String domain = region.get().failureDomain();
    return new Meant(
        domain,
        inventory.regions().stream()
            .filter(it -> it.failureDomain().equals(domain))
            .map(Region::code)
            .sorted()
            .toList(),
        true);
  }

  /** Resolves a deleted region, whose clusters can still fail back to their original nodes. */
  private Meant deleted(Request request) {
    String code = request.region();
    RegionMove emptied =
        asking(() -> store.read(MoveStore.CLOSING)).stream()
            .map(Stored::move)
            .filter(move -> request.kind() == Kind.RETURN && move.regions().contains(code))
            .findFirst()
            .orElseThrow(() -> new NotInInventoryException("There is no region " + code + "."));
    return request.failureDomain()
        ? new Meant(emptied.place(), emptied.regions(), true)
        : new Meant(code, List.of(code), false);
  }

  @Override
  public List<Foreseen> foresee(Request request) {
    Meant meant = meant(request);
    Set<String> closed = new HashSet<>(asking(store::closed));
    if (request.kind() == Kind.EVACUATE) {
      requireOpen(meant.regions());
      closed.addAll(meant.regions());
    } else {
      meant.regions().forEach(closed::remove);
    }
    return homes(request.kind(), meant).stream()
        .gather(
            Gatherers.mapConcurrent(
                MOST_FORESEEN_AT_ONCE,
                home ->
                    watches
                        .cluster(home.cluster())
                        .map(seen -> foresee(request, home, seen, closed))))
        .flatMap(Optional::stream)
        .toList();
  }

  private Foreseen foresee(Request request, Home home, ClusterObserved seen, Set<String> closed) {
    Cluster cluster = seen.observations().cluster();
    // Once the region is open again, the rules may replace a lost primary by who stands there.
    boolean lost = request.kind() == Kind.RETURN && seen.diagnosis().kind().lost();
    Decision decision;
    if (lost) {
      decision = ReadinessRules.promise(supposed(seen, closed), preflight.lately(home.cluster()));
    } else if (patroni.decides(cluster.id())
        && !practises(request.kind(), request.drill(), cluster)) {
      decision =
          PatroniRules.decide(
              supposed(seen, closed),
              Outcome.SWITCH_OVER,
              request.kind() == Kind.RETURN ? home.node() : null,
              OrderPreview.look(patroni, cluster));
    } else {
      decision = switchOver(request.kind(), request.drill(), home, seen, closed);
    }
    Optional<Node> target =
        switch (decision.outcome()) {
          case FAIL_OVER -> decision.first().map(Candidate::node);
          case SWITCH_OVER -> Optional.ofNullable(decision.subject()).flatMap(cluster::node);
          case NOTHING, WATCH, ASK_WITNESSES, REFUSE, ADOPT, RELEASE, FENCE -> Optional.empty();
        };
    List<Node> left =
        seen.observations().nodes().stream()
            .filter(node -> node.current().isPresent() && !closed.contains(node.node().region()))
            .map(NodeObservations::node)
            .filter(node -> !Optional.of(node).equals(target))
            .toList();
    return new Foreseen(
        cluster.name(),
        Optional.ofNullable(cluster.primary()).flatMap(cluster::node).map(Node::name).orElse(""),
        target.map(Node::name).orElse(null),
        target.map(Node::region).orElse(null),
        target.isPresent() ? null : decision.reason(),
        left.size(),
        target
            .flatMap(next -> Quorum.whyPromotedWaits(situation.snapshot(seen), next.id(), left))
            .orElse(null),
        lost,
        target.isPresent() ? decision.loss() : null);
  }

  private Snapshot supposed(ClusterObserved seen, Set<String> closed) {
    return situation.snapshot(seen).ifLeading().closing(closed);
  }

  /** Applies the switchover rules without contacting Patroni, which may still refuse. */
  Decision switchOver(
      Kind kind, boolean drill, Home home, ClusterObserved seen, Set<String> closed) {
    Snapshot supposed = supposed(seen, closed);
    NodeId target = kind == Kind.RETURN ? home.node() : null;
    Readiness readiness = preflight.lately(home.cluster());
    if (!practises(kind, drill, seen.observations().cluster())) {
      return SwitchoverRules.decide(supposed, target, readiness);
    }
    return patroni.decides(home.cluster())
        ? PatroniRules.drill(supposed)
        : SwitchoverRules.drill(supposed, target, readiness);
  }

  /**
   * Returns whether to use a drill operation. A cluster that forbids drills fails back by a plain
   * switchover.
   */
  boolean practises(Kind kind, boolean drill, Cluster cluster) {
    return drill
        && (kind == Kind.EVACUATE
            || cluster.policy().drillsAllowed() && !patroni.decides(cluster.id()));
  }

  private void requireOpen(List<String> regions) {
    asking(() -> {
      store.requireOpen(regions);
      return regions;
    });
  }

  /** The clusters that are to be moved, the most important first. */
  private List<Home> homes(Kind kind, Meant meant) {
    return switch (kind) {
      case EVACUATE -> inside(meant);
      case RETURN -> away(meant);
      case LOSS -> throw new IllegalArgumentException("A region failure cannot be requested.");
    };
  }

  /**
   * Lists the primaries in the regions. Refuses during a failback, whose clusters would be missed.
   */
  private List<Home> inside(Meant meant) {
    boolean coming =
        asking(() -> store.read(MoveStore.OPEN)).stream()
            .filter(it -> it.move().kind() == Kind.RETURN)
            .flatMap(it -> it.rows().stream())
            .filter(row -> row.member().state() == State.MOVING && !row.atHome())
            .map(Row::home)
            .flatMap(home ->
                inventory.cluster(home.cluster()).flatMap(it -> it.node(home.node())).stream())
            .anyMatch(home -> meant.regions().contains(home.region()));
    if (coming) {
      throw new InventoryConflictException(
          "",
          "Clusters are failing back to %s. Pause that move and wait for its running switchovers."
              .formatted(meant.place()));
    }
    return inventory.clusters().stream()
        .sorted(Cluster.BY_IMPORTANCE)
        .flatMap(cluster ->
            Stream.ofNullable(cluster.primary())
                .flatMap(primary -> cluster.node(primary).stream())
                .filter(primary -> meant.regions().contains(primary.region()))
                .map(primary -> new Home(cluster.id(), primary.id())))
        .toList();
  }

  /** What evacuations moved out of these regions, and nothing else. */
  private List<Home> away(Meant meant) {
    List<Stored> closing =
        asking(() -> store.read(MoveStore.CLOSING)).stream()
            .filter(it -> it.move().regions().stream().anyMatch(meant.regions()::contains))
            .toList();
    return away(meant, closing, asking(() -> store.read(MoveStore.ALL)));
  }

  /**
   * Lists the clusters to fail back, except those that have since returned to their own region.
   *
   * @param closing the evacuations of these regions, oldest first
   * @param all the recent moves
   */
  static List<Home> away(Meant meant, List<Stored> closing, List<Stored> all) {
    if (closing.isEmpty()) {
      throw new InventoryConflictException("", meant.place() + whyOpen(meant, all));
    }
    String others =
        closing.stream()
            .flatMap(emptied -> emptied.move().regions().stream())
            .filter(region -> !meant.regions().contains(region))
            .distinct()
            .collect(joining(", "));
    if (!meant.together() && !others.isEmpty()) {
      throw new InventoryConflictException(
          "",
          "%s was evacuated together with %s. Set failure_domain to fail back the whole failure domain."
              .formatted(meant.place(), others));
    }
    if (closing.stream().flatMap(it -> it.rows().stream()).anyMatch(Row::moves)) {
      throw new InventoryConflictException(
          "",
          "Clusters are leaving "
              + meant.place()
              + ". Pause that move and wait for its running switchovers.");
    }
    // After consecutive evacuations, the first one has the cluster's original region.
    Set<ClusterId> known = new HashSet<>();
    return closing.stream()
        .flatMap(emptied ->
            emptied.rows().stream()
                .filter(row ->
                    all.stream().noneMatch(back -> tookHome(back, emptied, row.home(), all))))
        .filter(row -> known.add(row.home().cluster()))
        // One that hangs on its way, or is failed over, may leave yet.
        .filter(row -> !row.atHome() || row.busy() || row.member().state() == State.MOVING)
        .map(Row::home)
        .toList();
  }

  private static String whyOpen(Meant meant, List<Stored> all) {
    return all.stream()
        .filter(it -> it.move().kind() == Kind.RETURN)
        .filter(it -> !Collections.disjoint(it.move().regions(), meant.regions()))
        .findFirst()
        .filter(last ->
            last.move().endedAt() == null
                || last.rows().stream()
                    .anyMatch(row -> row.member().state() == State.LEFT && !row.atHome()))
        .map(Stored::move)
        .map(last ->
            last.endedAt() == null
                ? " is being failed back by move %s. Wait for it to finish.".formatted(last.id())
                : " was failed back by move %s, but some clusters did not move. Retry that move."
                    .formatted(last.id()))
        .orElse(" is not evacuated, so there is nothing to fail back.");
  }

  /** Returns whether a failback has since undone the move that brought the cluster here. */
  private static boolean tookHome(Stored back, Stored emptied, Home home, List<Stored> all) {
    return back.move().kind() == Kind.RETURN
        && back.rows().stream()
            .filter(row -> row.home().cluster().equals(home.cluster()))
            .anyMatch(row -> takesHome(back.move(), row.member(), emptied.move().orderedAt()))
        && all.stream()
            .map(Stored::move)
            .filter(move -> move.kind() == Kind.EVACUATE)
            .filter(move -> !Collections.disjoint(move.regions(), back.move().regions()))
            .map(RegionMove::orderedAt)
            .filter(back.move().orderedAt()::isAfter)
            .max(Comparator.naturalOrder())
            .filter(emptied.move().orderedAt()::isAfter)
            .isPresent();
  }

  /** A failback may predate the evacuation, because it waits for its targets to recover. */
  private static boolean takesHome(RegionMove back, Member member, Instant since) {
    return switch (member.state()) {
      case WAITING, MOVING -> true;
      case MOVED -> isAfter(back.endedAt(), since) && isAfter(member.endedAt(), since);
      case LEFT, CAME_BACK -> false;
    };
  }

  /**
   * @param end null if the move is running, or another operation moved the cluster
   */
  private static boolean isAfter(@Nullable Instant end, Instant since) {
    return end == null || end.isAfter(since);
  }

  @Override
  public UUID begin(
      Request request, Actor by, Set<String> responsible, @Nullable String idempotencyKey) {
    String reason = Reasons.required(request.reason());
    String digest =
        "%s%s %s %s %s"
            .formatted(
                request.drill() ? "DRILL " : "",
                request.kind(),
                request.region(),
                request.failureDomain(),
                reason);
    UUID before =
        idempotencyKey == null
            ? null
            : asking(() -> Optional.ofNullable(store.recorded(by, idempotencyKey, digest)))
                .orElse(null);
    if (before != null) {
      return before;
    }
    Meant meant = meant(request);
    List<Home> homes = homes(request.kind(), meant);
    UUID id = ids.next();
    DomainEvent told =
        emitter.ofFleet(
            request.kind() == Kind.EVACUATE ? "fleet.region_closed" : "fleet.region_opened",
            by,
            reason,
            Map.of(
                "move", id.toString(),
                "place", meant.place(),
                "regions", meant.regions(),
                "clusters", homes.size()));
    UUID recorded =
        asking(() ->
            store.record(
                new MoveStore.Entry(
                    id,
                    request.kind(),
                    request.drill(),
                    meant.place(),
                    meant.regions(),
                    reason,
                    by,
                    responsible,
                    idempotencyKey,
                    digest,
                    homes),
                told));
    if (recorded.equals(id)) {
      emitter.tell(told);
    }
    return recorded;
  }

  // ---- reading and pausing

  @Override
  public Optional<RegionMove> move(UUID id) {
    return asking(() -> store.read(MoveStore.ONE, id)).stream().map(Stored::move).findFirst();
  }

  @Override
  public List<RegionMove> moves() {
    return asking(() -> store.read(MoveStore.ALL)).stream().map(Stored::move).toList();
  }

  @Override
  public Set<String> closed() {
    return situation.closed();
  }

  @Override
  public void hold(UUID id, boolean held, Actor by) {
    boolean changed =
        change(
            id,
            by,
            held ? "paused: no further switchovers will start" : "resumed",
            "update region_move set held = ? where id = ? and ended_at is null",
            held,
            id);
    if (!changed) {
      throw move(id).isEmpty() ? unknown(id) : hasEnded(id);
    }
  }

  @Override
  public void end(UUID id, Actor by) {
    Stored move = stored(id);
    if (move.move().endedAt() != null) {
      throw hasEnded(id);
    }
    if (!move.move().held()) {
      throw new InventoryConflictException("", "Move " + id + " is running. Pause it first.");
    }
    DomainEvent told = changed(id, by, "ended: the remaining clusters were not moved");
    if (move.count(State.MOVING) > 0 || !asking(() -> store.end(move, List.of(told)))) {
      throw new InventoryConflictException(
          "",
          "A cluster of move " + id + " is switching over. End the move when that has finished.");
    }
    emitter.tell(told);
  }

  @Override
  public void tryAgain(UUID id, Actor by) {
    Stored move = stored(id);
    if (move.move().kind() == Kind.EVACUATE && !move.move().closed()) {
      throw new InventoryConflictException(
          "", move.move().place() + " is open again. Start a new evacuation.");
    }
    boolean tried = false;
    for (Row row : move.rows()) {
      tried |= row.member().state() == State.LEFT && asking(() -> store.again(move, row));
    }
    if (!tried && move.move().kind() == Kind.RETURN) {
      requireOpen(move.move().regions());
    }
    change(
        id,
        by,
        "retrying the clusters that did not move or have returned",
        "update region_move set ended_at = null, held = false where id = ?",
        id);
  }

  private boolean change(UUID id, Actor by, String what, String sql, Object... parameters) {
    DomainEvent told = changed(id, by, what);
    boolean changed = asking(() -> store.change(told, sql, parameters));
    if (changed) {
      emitter.tell(told);
    }
    return changed;
  }

  private DomainEvent changed(UUID id, Actor by, String what) {
    return emitter.ofFleet("fleet.region_move_changed", by, what, Map.of("move", id.toString()));
  }

  private Stored stored(UUID id) {
    return asking(() -> store.read(MoveStore.ONE, id)).stream()
        .findFirst()
        .orElseThrow(() -> unknown(id));
  }

  private static NotInInventoryException unknown(UUID id) {
    return new NotInInventoryException("There is no move " + id + ".");
  }

  private static InventoryConflictException hasEnded(UUID id) {
    return new InventoryConflictException("", "Move " + id + " has ended.");
  }
}
