package org.failoverdashboard.failover.internal.moves;

import static java.util.stream.Collectors.joining;
import static org.failoverdashboard.failover.internal.repository.ControlSql.unchecked;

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
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.PatroniRules;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.domain.SynchronousQuorumCheck;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.orders.ManagerClient;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Home;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Row;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Stored;
import org.failoverdashboard.failover.internal.orders.OperationPreview;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;

/**
 * Previews, stores, pauses and ends evacuations and failbacks. {@link RegionMoveExecutor} executes
 * them.
 */
public final class DefaultRegionMoveService implements RegionMoveService {
  /** Previews run concurrently, because an unresponsive Patroni takes seconds. */
  private static final int MOST_FORESEEN_AT_ONCE = 64;

  private final Inventory inventory;
  private final MonitoringService monitors;
  private final SnapshotFactory snapshotFactory;
  private final PreflightChecks preflightChecks;
  private final ManagerClient managerClient;
  private final RegionMoveStore store;
  private final EventEmitter emitter;
  private final IdGenerator idGenerator;

  public DefaultRegionMoveService(
      Inventory inventory,
      MonitoringService monitors,
      SnapshotFactory snapshotFactory,
      PreflightChecks preflightChecks,
      ManagerClient managerClient,
      RegionMoveStore store,
      EventEmitter emitter,
      IdGenerator idGenerator) {
    this.inventory = inventory;
    this.monitors = monitors;
    this.snapshotFactory = snapshotFactory;
    this.preflightChecks = preflightChecks;
    this.managerClient = managerClient;
    this.store = store;
    this.emitter = emitter;
    this.idGenerator = idGenerator;
  }

  // ---- requests

  /**
   * The regions that a request covers.
   *
   * @param together whether it covers a failure domain
   */
  record MoveScope(String place, List<String> regions, boolean together) {}

  private MoveScope resolveScope(Request request) {
    String code = request.region();
    Optional<Region> region =
        inventory.regions().stream().filter(it -> it.code().equals(code)).findFirst();
    if (region.isEmpty()) {
      return deleted(request);
    }
    if (!request.failureDomain()) {
      return new MoveScope(code, List.of(code), false);
    }
    String domain = region.get().failureDomain();
    return new MoveScope(
        domain,
        inventory.regions().stream()
            .filter(it -> it.failureDomain().equals(domain))
            .map(Region::code)
            .sorted()
            .toList(),
        true);
  }

  /** Resolves a deleted region, whose clusters can still fail back to their original nodes. */
  private MoveScope deleted(Request request) {
    String code = request.region();
    RegionMove emptied =
        unchecked(() -> store.read(RegionMoveStore.CLOSING)).stream()
            .map(Stored::move)
            .filter(move -> request.kind() == Kind.RETURN && move.regions().contains(code))
            .findFirst()
            .orElseThrow(() -> new NotInInventoryException("There is no region " + code + "."));
    return request.failureDomain()
        ? new MoveScope(emptied.place(), emptied.regions(), true)
        : new MoveScope(code, List.of(code), false);
  }

  @Override
  public List<ClusterMovePreview> preview(Request request) {
    MoveScope moveScope = resolveScope(request);
    Set<String> closed = new HashSet<>(unchecked(store::closed));
    if (request.kind() == Kind.EVACUATE) {
      requireOpen(moveScope.regions());
      closed.addAll(moveScope.regions());
    } else {
      moveScope.regions().forEach(closed::remove);
    }
    return homes(request.kind(), moveScope).stream()
        .gather(
            Gatherers.mapConcurrent(
                MOST_FORESEEN_AT_ONCE,
                home ->
                    monitors
                        .cluster(home.cluster())
                        .map(seen -> foresee(request, home, seen, closed))))
        .flatMap(Optional::stream)
        .toList();
  }

  private ClusterMovePreview foresee(
      Request request, Home home, ClusterObserved seen, Set<String> closed) {
    Cluster cluster = seen.observations().cluster();
    // Once the region is open again, the rules may replace a lost primary by who stands there.
    boolean lost = request.kind() == Kind.RETURN && seen.diagnosis().kind().primaryLost();
    Decision decision;
    if (lost) {
      decision =
          ReadinessRules.predict(supposed(seen, closed), preflightChecks.cached(home.cluster()));
    } else if (managerClient.manages(cluster.id())
        && !usesDrill(request.kind(), request.drill(), cluster)) {
      decision =
          PatroniRules.decide(
              supposed(seen, closed),
              DecisionOutcome.SWITCH_OVER,
              request.kind() == Kind.RETURN ? home.node() : null,
              OperationPreview.managerStatus(managerClient, cluster));
    } else {
      decision = switchOver(request.kind(), request.drill(), home, seen, closed);
    }
    Optional<Node> target =
        switch (decision.outcome()) {
          case FAIL_OVER -> decision.bestCandidate().map(PromotionCandidate::node);
          case SWITCH_OVER -> Optional.ofNullable(decision.subject()).flatMap(cluster::node);
          case NOTHING, WATCH, ASK_WITNESSES, REFUSE, ADOPT, RELEASE, FENCE -> Optional.empty();
        };
    List<Node> left =
        seen.observations().nodes().stream()
            .filter(node -> node.current().isPresent() && !closed.contains(node.node().region()))
            .map(NodeObservations::node)
            .filter(node -> !Optional.of(node).equals(target))
            .toList();
    return new ClusterMovePreview(
        cluster.name(),
        Optional.ofNullable(cluster.primary()).flatMap(cluster::node).map(Node::name).orElse(""),
        target.map(Node::name).orElse(null),
        target.map(Node::region).orElse(null),
        target.isPresent() ? null : decision.reason(),
        left.size(),
        target
            .flatMap(next ->
                SynchronousQuorumCheck.whyPromotedWaits(
                    snapshotFactory.snapshot(seen), next.id(), left))
            .orElse(null),
        lost,
        target.isPresent() ? decision.loss() : null);
  }

  private DecisionSnapshot supposed(ClusterObserved seen, Set<String> closed) {
    return snapshotFactory.snapshot(seen).ifLeading().withClosedRegions(closed);
  }

  /** Applies the switchover rules without contacting Patroni, which may still refuse. */
  Decision switchOver(
      Kind kind, boolean drill, Home home, ClusterObserved seen, Set<String> closed) {
    DecisionSnapshot supposed = supposed(seen, closed);
    NodeId target = kind == Kind.RETURN ? home.node() : null;
    Readiness readiness = preflightChecks.cached(home.cluster());
    if (!usesDrill(kind, drill, seen.observations().cluster())) {
      return SwitchoverRules.decide(supposed, target, readiness);
    }
    return managerClient.manages(home.cluster())
        ? PatroniRules.drill(supposed, managerClient.manager(home.cluster()))
        : SwitchoverRules.drill(supposed, target, readiness);
  }

  /**
   * Returns whether to use a drill operation. A cluster that forbids drills fails back by a plain
   * switchover.
   */
  boolean usesDrill(Kind kind, boolean drill, Cluster cluster) {
    return drill
        && (kind == Kind.EVACUATE
            || cluster.policy().drillsAllowed() && !managerClient.manages(cluster.id()));
  }

  private void requireOpen(List<String> regions) {
    unchecked(() -> {
      store.requireOpen(regions);
      return regions;
    });
  }

  /** The clusters that are to be moved, the most important first. */
  private List<Home> homes(Kind kind, MoveScope moveScope) {
    return switch (kind) {
      case EVACUATE -> inside(moveScope);
      case RETURN -> evacuatedClusters(moveScope);
      case LOSS -> throw new IllegalArgumentException("A region failure cannot be requested.");
    };
  }

  /**
   * Lists the primaries in the regions. Refuses during a failback, whose clusters would be missed.
   */
  private List<Home> inside(MoveScope moveScope) {
    boolean coming =
        unchecked(() -> store.read(RegionMoveStore.OPEN)).stream()
            .filter(it -> it.move().kind() == Kind.RETURN)
            .flatMap(it -> it.rows().stream())
            .filter(row -> row.member().state() == State.MOVING && !row.atHome())
            .map(Row::home)
            .flatMap(home ->
                inventory.cluster(home.cluster()).flatMap(it -> it.node(home.node())).stream())
            .anyMatch(home -> moveScope.regions().contains(home.region()));
    if (coming) {
      throw new InventoryConflictException(
          "",
          "Clusters are failing back to %s. Pause that move and wait for its running switchovers."
              .formatted(moveScope.place()));
    }
    return inventory.clusters().stream()
        .sorted(Cluster.BY_IMPORTANCE)
        .flatMap(cluster ->
            Stream.ofNullable(cluster.primary())
                .flatMap(primary -> cluster.node(primary).stream())
                .filter(primary -> moveScope.regions().contains(primary.region()))
                .map(primary -> new Home(cluster.id(), primary.id())))
        .toList();
  }

  /** What evacuations moved out of these regions, and nothing else. */
  private List<Home> evacuatedClusters(MoveScope moveScope) {
    List<Stored> closing =
        unchecked(() -> store.read(RegionMoveStore.CLOSING)).stream()
            .filter(it -> it.move().regions().stream().anyMatch(moveScope.regions()::contains))
            .toList();
    return evacuatedClusters(moveScope, closing, unchecked(() -> store.read(RegionMoveStore.ALL)));
  }

  /**
   * Lists the clusters to fail back, except those that have since returned to their own region.
   *
   * @param closing the evacuations of these regions, oldest first
   * @param all the recent moves
   */
  static List<Home> evacuatedClusters(MoveScope moveScope, List<Stored> closing, List<Stored> all) {
    if (closing.isEmpty()) {
      throw new InventoryConflictException("", moveScope.place() + whyOpen(moveScope, all));
    }
    String others =
        closing.stream()
            .flatMap(emptied -> emptied.move().regions().stream())
            .filter(region -> !moveScope.regions().contains(region))
            .distinct()
            .collect(joining(", "));
    if (!moveScope.together() && !others.isEmpty()) {
      throw new InventoryConflictException(
          "",
          "%s was evacuated together with %s. Set failure_domain to fail back the whole failure domain."
              .formatted(moveScope.place(), others));
    }
    if (closing.stream().flatMap(it -> it.rows().stream()).anyMatch(Row::moves)) {
      throw new InventoryConflictException(
          "",
          "Clusters are leaving "
              + moveScope.place()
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

  private static String whyOpen(MoveScope moveScope, List<Stored> all) {
    return all.stream()
        .filter(it -> it.move().kind() == Kind.RETURN)
        .filter(it -> !Collections.disjoint(it.move().regions(), moveScope.regions()))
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
    String reason = ReasonValidator.required(request.reason());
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
            : unchecked(() -> Optional.ofNullable(store.recorded(by, idempotencyKey, digest)))
                .orElse(null);
    if (before != null) {
      return before;
    }
    MoveScope moveScope = resolveScope(request);
    List<Home> homes = homes(request.kind(), moveScope);
    UUID id = idGenerator.next();
    DomainEvent told =
        emitter.fleetEvent(
            request.kind() == Kind.EVACUATE ? "fleet.region_closed" : "fleet.region_opened",
            by,
            reason,
            Map.of(
                "move", id.toString(),
                "place", moveScope.place(),
                "regions", moveScope.regions(),
                "clusters", homes.size()));
    UUID recorded =
        unchecked(() ->
            store.record(
                new RegionMoveStore.Entry(
                    id,
                    request.kind(),
                    request.drill(),
                    moveScope.place(),
                    moveScope.regions(),
                    reason,
                    by,
                    responsible,
                    idempotencyKey,
                    digest,
                    homes),
                told));
    if (recorded.equals(id)) {
      emitter.publish(told);
    }
    return recorded;
  }

  // ---- reading and pausing

  @Override
  public Optional<RegionMove> move(UUID id) {
    return unchecked(() -> store.read(RegionMoveStore.ONE, id)).stream()
        .map(Stored::move)
        .findFirst();
  }

  @Override
  public List<RegionMove> moves() {
    return unchecked(() -> store.read(RegionMoveStore.ALL)).stream().map(Stored::move).toList();
  }

  @Override
  public Set<String> closed() {
    return snapshotFactory.closed();
  }

  @Override
  public void setPaused(UUID id, boolean held, Actor by) {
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
    if (move.count(State.MOVING) > 0 || !unchecked(() -> store.end(move, List.of(told)))) {
      throw new InventoryConflictException(
          "",
          "A cluster of move " + id + " is switching over. End the move when that has finished.");
    }
    emitter.publish(told);
  }

  @Override
  public void retry(UUID id, Actor by) {
    Stored move = stored(id);
    if (move.move().kind() == Kind.EVACUATE && !move.move().closed()) {
      throw new InventoryConflictException(
          "", move.move().place() + " is open again. Start a new evacuation.");
    }
    boolean tried = false;
    for (Row row : move.rows()) {
      tried |= row.member().state() == State.LEFT && unchecked(() -> store.retry(move, row));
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
    boolean changed = unchecked(() -> store.change(told, sql, parameters));
    if (changed) {
      emitter.publish(told);
    }
    return changed;
  }

  private DomainEvent changed(UUID id, Actor by, String what) {
    return emitter.fleetEvent("fleet.region_move_changed", by, what, Map.of("move", id.toString()));
  }

  private Stored stored(UUID id) {
    return unchecked(() -> store.read(RegionMoveStore.ONE, id)).stream()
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
