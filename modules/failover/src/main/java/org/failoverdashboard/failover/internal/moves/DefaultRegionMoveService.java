package org.failoverdashboard.failover.internal.moves;

import static java.util.stream.Collectors.joining;

import jakarta.inject.Inject;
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
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.domain.SynchronousQuorumCheck;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Home;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Row;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Stored;
import org.failoverdashboard.failover.internal.operations.OperationPreview;
import org.failoverdashboard.failover.internal.operations.OperationValidator;
import org.failoverdashboard.failover.internal.operations.Submission;
import org.failoverdashboard.failover.internal.repository.IdempotentRequest;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;

/**
 * Previews, stores, pauses and ends evacuations and failbacks. {@link RegionMoveExecutor} executes
 * them.
 */
@SingletonBean
public record DefaultRegionMoveService(
    Inventory inventory,
    MonitoringService monitoring,
    SnapshotFactory snapshotFactory,
    OperationPreview preview,
    ManagerClient managerClient,
    RegionMoveStore store,
    EventEmitter emitter)
    implements RegionMoveService {
  /** Previews run concurrently, because an unresponsive Patroni takes seconds. */
  private static final int MAX_CONCURRENT_PREVIEWS = 64;

  @Inject
  public DefaultRegionMoveService {}

  // ---- requests

  /**
   * The regions that a request covers.
   *
   * @param together whether it covers a failure domain
   */
  record MoveScope(String place, List<String> regions, boolean together) {}

  private MoveScope resolveScope(Request request) {
    String regionCode = request.region();
    Optional<Region> region =
        inventory.regions().stream().filter(it -> it.code().equals(regionCode)).findFirst();
    if (region.isEmpty()) {
      return resolveDeletedRegion(request);
    }
    if (!request.failureDomain()) {
      return new MoveScope(regionCode, List.of(regionCode), false);
    }
    String failureDomain = region.get().failureDomain();
    return new MoveScope(
        failureDomain,
        inventory.regions().stream()
            .filter(it -> it.failureDomain().equals(failureDomain))
            .map(Region::code)
            .sorted()
            .toList(),
        true);
  }

  /** Resolves a deleted region, whose clusters can still fail back to their original nodes. */
  private MoveScope resolveDeletedRegion(Request request) {
    String code = request.region();
    RegionMove evacuation =
        store.read(RegionMoveStore.ACTIVE_EVACUATIONS_CLAUSE).stream()
            .map(Stored::move)
            .filter(move -> request.kind() == Kind.RETURN && move.regions().contains(code))
            .findFirst()
            .orElseThrow(() -> new NotInInventoryException("There is no region " + code + "."));
    return request.failureDomain()
        ? new MoveScope(evacuation.place(), evacuation.regions(), true)
        : new MoveScope(code, List.of(code), false);
  }

  @Override
  public List<ClusterMovePreview> preview(Request request) {
    OperationValidator.requireSwitchoverOverrides(request.overrides());
    MoveScope moveScope = resolveScope(request);
    Set<String> closedRegions = new HashSet<>(store.closedRegions());
    if (request.kind() == Kind.EVACUATE) {
      store.requireOpen(moveScope.regions());
      closedRegions.addAll(moveScope.regions());
    } else {
      moveScope.regions().forEach(closedRegions::remove);
    }
    return clustersToMove(request.kind(), moveScope).stream()
        .gather(
            Gatherers.mapConcurrent(
                MAX_CONCURRENT_PREVIEWS,
                home ->
                    monitoring
                        .cluster(home.cluster())
                        .map(observed -> previewMove(request, home, observed, closedRegions))))
        .flatMap(Optional::stream)
        .toList();
  }

  private ClusterMovePreview previewMove(
      Request request, Home home, ClusterObserved observed, Set<String> closedRegions) {
    Cluster cluster = observed.observations().cluster();
    // Once the region is open again, the rules may replace a lost primary by who stands there.
    boolean primaryLost =
        request.kind() == Kind.RETURN && observed.diagnosis().kind().primaryLost();
    Decision decision =
        primaryLost
            ? preview.forecastFailover(observed, closedRegions)
            : preview.forecast(
                observed,
                operationKind(request.kind(), request.drill(), cluster),
                home.target(request.kind()),
                closedRegions,
                request.overrides());
    Optional<Node> target =
        switch (decision.outcome()) {
          case FAIL_OVER -> decision.bestCandidate().map(PromotionCandidate::node);
          case SWITCH_OVER -> Optional.ofNullable(decision.subject()).flatMap(cluster::node);
          case NOTHING, WATCH, ASK_WITNESSES, REFUSE, ADOPT, RELEASE, FENCE -> Optional.empty();
        };
    List<Node> remainingNodes =
        observed.observations().nodes().stream()
            .filter(
                node -> node.current().isPresent() && !closedRegions.contains(node.node().region()))
            .map(NodeObservations::node)
            .filter(node -> !Optional.of(node).equals(target))
            .toList();
    return new ClusterMovePreview(
        cluster.name(),
        Optional.ofNullable(cluster.primary()).flatMap(cluster::node).map(Node::name).orElse(""),
        target.map(Node::name).orElse(null),
        target.map(Node::region).orElse(null),
        target.isPresent() ? null : decision.reason(),
        remainingNodes.size(),
        target
            .flatMap(next ->
                SynchronousQuorumCheck.whyPromotedWaits(
                    snapshotFactory.snapshot(observed), next.id(), remainingNodes))
            .orElse(null),
        primaryLost,
        target.isPresent() ? decision.loss() : null,
        target.isPresent() ? decision.expectedOutageMs() : null);
  }

  /** A cluster that forbids drills fails back by a plain switchover. */
  Operation.Kind operationKind(Kind kind, boolean drill, Cluster cluster) {
    boolean drillsAllowed =
        cluster.policy().drillsAllowed() && !managerClient.manages(cluster.id());
    return drill && (kind == Kind.EVACUATE || drillsAllowed)
        ? Operation.Kind.DRILL
        : Operation.Kind.SWITCHOVER;
  }

  /** The clusters that are to be moved, the most important first. */
  private List<Home> clustersToMove(Kind kind, MoveScope moveScope) {
    return switch (kind) {
      case EVACUATE -> primariesInScope(moveScope);
      case RETURN -> evacuatedClusters(moveScope);
      case LOSS -> throw new IllegalArgumentException("A region failure cannot be requested.");
    };
  }

  /**
   * Lists the primaries in the regions. Refuses during a failback, whose clusters would be missed.
   */
  private List<Home> primariesInScope(MoveScope moveScope) {
    boolean failbackRunning =
        store.read(RegionMoveStore.RUNNING_CLAUSE).stream()
            .filter(it -> it.move().kind() == Kind.RETURN)
            .flatMap(it -> it.rows().stream())
            .filter(row -> row.member().state() == State.MOVING && !row.atHome())
            .map(Row::home)
            .flatMap(home ->
                inventory.cluster(home.cluster()).flatMap(it -> it.node(home.node())).stream())
            .anyMatch(homeNode -> moveScope.regions().contains(homeNode.region()));
    if (failbackRunning) {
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
    List<Stored> evacuations =
        store.read(RegionMoveStore.ACTIVE_EVACUATIONS_CLAUSE).stream()
            .filter(it -> it.move().regions().stream().anyMatch(moveScope.regions()::contains))
            .toList();
    return evacuatedClusters(moveScope, evacuations, store.read(RegionMoveStore.ALL_CLAUSE));
  }

  /**
   * Lists the clusters to fail back, except those that have since returned to their own region.
   *
   * @param evacuations the evacuations of these regions, oldest first
   * @param allMoves the recent moves
   */
  static List<Home> evacuatedClusters(
      MoveScope moveScope, List<Stored> evacuations, List<Stored> allMoves) {
    if (evacuations.isEmpty()) {
      throw new InventoryConflictException("", moveScope.place() + openReason(moveScope, allMoves));
    }
    String otherRegions =
        evacuations.stream()
            .flatMap(evacuation -> evacuation.move().regions().stream())
            .filter(region -> !moveScope.regions().contains(region))
            .distinct()
            .collect(joining(", "));
    if (!moveScope.together() && !otherRegions.isEmpty()) {
      throw new InventoryConflictException(
          "",
          "%s was evacuated together with %s. Set failure_domain to fail back the whole failure domain."
              .formatted(moveScope.place(), otherRegions));
    }
    if (evacuations.stream().flatMap(it -> it.rows().stream()).anyMatch(Row::isMoving)) {
      throw new InventoryConflictException(
          "",
          "Clusters are leaving "
              + moveScope.place()
              + ". Pause that move and wait for its running switchovers.");
    }
    // After consecutive evacuations, the first one has the cluster's original region.
    Set<ClusterId> clusterIds = new HashSet<>();
    return evacuations.stream()
        .flatMap(evacuation ->
            evacuation.rows().stream()
                .filter(row ->
                    allMoves.stream()
                        .noneMatch(
                            failback -> hasFailedBack(failback, evacuation, row.home(), allMoves))))
        .filter(row -> clusterIds.add(row.home().cluster()))
        // One that hangs on its way, or is failed over, may leave yet.
        .filter(row -> !row.atHome() || row.busy() || row.member().state() == State.MOVING)
        .map(Row::home)
        .toList();
  }

  private static String openReason(MoveScope moveScope, List<Stored> allMoves) {
    return allMoves.stream()
        .filter(it -> it.move().kind() == Kind.RETURN)
        .filter(it -> !Collections.disjoint(it.move().regions(), moveScope.regions()))
        .findFirst()
        .filter(last ->
            last.move().endedAt() == null
                || last.rows().stream()
                    .anyMatch(row -> row.member().state() == State.NOT_MOVED && !row.atHome()))
        .map(Stored::move)
        .map(last ->
            last.endedAt() == null
                ? " is being failed back by move %s. Wait for it to finish.".formatted(last.id())
                : " was failed back by move %s, but some clusters did not move. Retry that move."
                    .formatted(last.id()))
        .orElse(" is not evacuated, so there is nothing to fail back.");
  }

  /** Returns whether a failback has since undone the move that brought the cluster here. */
  private static boolean hasFailedBack(
      Stored failback, Stored evacuation, Home home, List<Stored> allMoves) {
    return failback.move().kind() == Kind.RETURN
        && failback.rows().stream()
            .filter(row -> row.home().cluster().equals(home.cluster()))
            .anyMatch(row ->
                isFailingBack(failback.move(), row.member(), evacuation.move().requestedAt()))
        && allMoves.stream()
            .filter(it -> !it.isAutomatic())
            .map(Stored::move)
            .filter(move -> move.kind() == Kind.EVACUATE)
            .filter(move -> !Collections.disjoint(move.regions(), failback.move().regions()))
            .map(RegionMove::requestedAt)
            .filter(failback.move().requestedAt()::isAfter)
            .max(Comparator.naturalOrder())
            .filter(evacuation.move().requestedAt()::isAfter)
            .isPresent();
  }

  /** A failback may predate the evacuation, because it waits for its targets to recover. */
  private static boolean isFailingBack(RegionMove failback, Member member, Instant since) {
    return switch (member.state()) {
      case WAITING, MOVING -> true;
      case MOVED -> endsAfter(failback.endedAt(), since) && endsAfter(member.endedAt(), since);
      case NOT_MOVED, RECOVERED -> false;
    };
  }

  /**
   * @param end null if the move is running, or another operation moved the cluster
   */
  private static boolean endsAfter(@Nullable Instant end, Instant since) {
    return end == null || end.isAfter(since);
  }

  @Override
  public UUID begin(
      Request request, Actor actor, Set<String> responsibleUsers, @Nullable String idempotencyKey) {
    String reason = ReasonValidator.required(request.reason());
    OperationValidator.requireSwitchoverOverrides(request.overrides());
    String requestDigest =
        "%s%s%s %s %s %s"
            .formatted(
                request.overrides().isEmpty() ? "" : request.overrides(),
                request.drill() ? "DRILL " : "",
                request.kind(),
                request.region(),
                request.failureDomain(),
                reason);
    IdempotentRequest idempotency = new IdempotentRequest(actor, idempotencyKey, requestDigest);
    return store
        .findDuplicate(idempotency)
        .orElseGet(() -> {
          if (request.previewDigest() != null) {
            PreviewDigest.require(
                request.previewDigest(),
                request.digest(preview(request)),
                "Region " + request.region());
          }
          return beginMove(request, idempotency, responsibleUsers, null);
        });
  }

  /** Fails a drill back on behalf of its requester, unless a user has done so. */
  void failBack(Stored drill) {
    RegionMove move = drill.move();
    Request request =
        new Request(
            Kind.RETURN,
            move.regions().getFirst(),
            move.regions().size() > 1,
            Submission.reason("back after the drill", move.reason()),
            true);
    Submission.of(() ->
        beginMove(
            request,
            new IdempotentRequest(move.requestedBy(), null, ""),
            drill.responsible(),
            move.id()));
  }

  private UUID beginMove(
      Request request,
      IdempotentRequest idempotency,
      Set<String> responsibleUsers,
      @Nullable UUID parent) {
    String reason = ReasonValidator.required(request.reason());
    MoveScope moveScope = resolveScope(request);
    List<Home> homes = clustersToMove(request.kind(), moveScope);
    UUID id = emitter.newId();
    DomainEvent event =
        emitter.fleetEvent(
            request.kind() == Kind.EVACUATE ? "fleet.region_closed" : "fleet.region_opened",
            idempotency.by(),
            reason,
            Map.of(
                "move", id.toString(),
                "place", moveScope.place(),
                "regions", moveScope.regions(),
                "clusters", homes.size()));
    return store.record(
        new RegionMoveStore.Entry(
            id,
            request.kind(),
            request.drill(),
            moveScope.place(),
            moveScope.regions(),
            reason,
            idempotency,
            responsibleUsers,
            parent,
            homes,
            request.overrides()),
        event);
  }

  // ---- reading and pausing

  @Override
  public Optional<RegionMove> move(UUID id) {
    return store.read(RegionMoveStore.BY_ID_CLAUSE, id).stream().map(Stored::move).findFirst();
  }

  @Override
  public List<RegionMove> moves() {
    return store.read(RegionMoveStore.ALL_CLAUSE).stream().map(Stored::move).toList();
  }

  @Override
  public Set<String> closed() {
    return snapshotFactory.closed();
  }

  @Override
  public void setPaused(UUID id, boolean paused, Actor actor) {
    String action = paused ? "paused: no further switchovers will start" : "resumed";
    if (!store.setPaused(id, paused, changeEvent(id, actor, action))) {
      throw move(id).isEmpty() ? moveNotFound(id) : moveEndedError(id);
    }
  }

  @Override
  public void end(UUID id, Actor actor) {
    Stored move = requireMove(id);
    if (move.move().endedAt() != null) {
      throw moveEndedError(id);
    }
    if (!move.move().paused()) {
      throw new InventoryConflictException("", "Move " + id + " is running. Pause it first.");
    }
    DomainEvent event = changeEvent(id, actor, "ended: the remaining clusters were not moved");
    if (move.count(State.MOVING) > 0 || !store.end(move, List.of(event))) {
      throw new InventoryConflictException(
          "",
          "A cluster of move " + id + " is switching over. End the move when that has finished.");
    }
  }

  @Override
  public void retry(UUID id, Actor actor) {
    Stored move = requireMove(id);
    if (store.isObsolete(move)) {
      throw new InventoryConflictException(
          "",
          "Move %s cannot be retried, because the degradation has ended or %s was evacuated manually. See the region's page."
              .formatted(id, move.move().place()));
    }
    if (move.move().kind() == Kind.EVACUATE && !move.isAutomatic() && !move.move().closed()) {
      throw new InventoryConflictException(
          "", move.move().place() + " is open again. Start a new evacuation.");
    }
    boolean retried = false;
    for (Row row : move.rows()) {
      retried |= row.member().state() == State.NOT_MOVED && store.retry(move, row);
    }
    if (!retried && move.move().kind() == Kind.RETURN) {
      store.requireOpen(move.move().regions());
    }
    store.restart(
        id, changeEvent(id, actor, "retrying the clusters that did not move or have returned"));
  }

  private DomainEvent changeEvent(UUID id, Actor actor, String description) {
    return emitter.fleetEvent(
        "fleet.region_move_changed", actor, description, Map.of("move", id.toString()));
  }

  private Stored requireMove(UUID id) {
    return store.read(RegionMoveStore.BY_ID_CLAUSE, id).stream()
        .findFirst()
        .orElseThrow(() -> moveNotFound(id));
  }

  private static NotInInventoryException moveNotFound(UUID id) {
    return new NotInInventoryException("There is no move " + id + ".");
  }

  private static InventoryConflictException moveEndedError(UUID id) {
    return new InventoryConflictException("", "Move " + id + " has ended.");
  }
}
