package org.failoverdashboard.failover.internal.moves;

import static java.util.stream.Collectors.toCollection;

import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.core.domain.SwitchoverTargets;
import org.failoverdashboard.core.readiness.RejoinChecks;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Home;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Row;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Stored;
import org.failoverdashboard.failover.internal.operations.DefaultOperationService;
import org.failoverdashboard.failover.internal.operations.OperationParent;
import org.failoverdashboard.failover.internal.operations.OperationPreview;
import org.failoverdashboard.failover.internal.operations.Submission;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Executes evacuations and failbacks, with one switchover per cluster and a few at a time.
 *
 * <p>Invariant: any leader instance can continue from the control database alone. Each attempt is
 * submitted only once; see {@link OperationParent}.
 */
@SingletonBean
public record RegionMoveExecutor(
    DefaultRegionMoveService moves,
    RegionMoveStore store,
    DefaultOperationService operationService,
    OperationPreview preview,
    Inventory inventory,
    MonitoringService monitoring,
    SnapshotFactory snapshotFactory,
    PreflightChecks preflightChecks,
    SlotCopies slotCopies,
    AutomaticEvacuation policy,
    Leadership leadership) {

  /** Each switchover interrupts writes, and clusters may share hosts. */
  private static final int MAX_CONCURRENCY = 8;

  /**
   * The switchovers of an automatic evacuation share the degraded links, even if they are overdue.
   */
  private static final int MAX_DEGRADED_CONCURRENCY = 4;

  /**
   * Between near regions an undisturbed switchover has ended before
   * (docs/reference/performance.md).
   */
  private static final Duration FAST_SWITCHOVER_LIMIT = Duration.ofMillis(200);

  /** How long a rejoin delays other clusters on the same hosts. */
  private static final Duration REJOIN_WINDOW = Duration.ofMinutes(1);

  /** The number of automatic attempts per cluster. */
  private static final int MAX_ATTEMPTS = 3;

  /** Reports the nodes whose logical slots are still being copied. */
  @FunctionalInterface
  public interface SlotCopies {
    Set<NodeId> preparing();
  }

  @Inject
  public RegionMoveExecutor {}

  /**
   * Refreshes the closed regions and, on the leader instance, submits the next switchovers. Called
   * every second.
   */
  public void reconcile() {
    snapshotFactory.closed(store.closedRegions());
    if (leadership.leading()) {
      store.addArrivedPrimaries();
      List<Stored> recentMoves = store.read(RegionMoveStore.RECENT_CLAUSE);
      Set<String> busyHosts = busyHosts(recentMoves);
      for (Stored move : recentMoves.stream().filter(it -> it.move().endedAt() == null).toList()) {
        if (move.move().kind() == Kind.RETURN || move.isAutomatic()) {
          store.markArrived(move);
        }
        boolean allMoved = move.count(State.MOVED) == move.rows().size();
        if (allMoved || !advanceMove(move, busyHosts)) {
          store.end(move, List.of());
        }
      }
      for (Stored evacuation : store.read(RegionMoveStore.ACTIVE_EVACUATIONS_CLAUSE)) {
        if (evacuation.move().drill() && evacuation.move().endedAt() != null) {
          // There is no time limit, because the previous leader instance may have failed.
          moves.failBack(evacuation);
        }
      }
    }
  }

  /** Submits the next switchovers. Returns false if no work is left. */
  private boolean advanceMove(Stored move, Set<String> busyHosts) {
    if (store.isObsolete(move)) {
      return move.count(State.MOVING) > 0;
    }
    if (move.move().paused()) {
      return true;
    }
    // A waiting cluster must not block the retries of others.
    return submitNextSwitchovers(move, busyHosts) > 0
        || retryFailedClusters(move)
        || move.count(State.MOVING) + move.count(State.WAITING) > 0;
  }

  /**
   * Returns the hosts with a running switchover or rejoin. More load there would lengthen the
   * outage.
   */
  private Set<String> busyHosts(List<Stored> recentMoves) {
    Set<NodeId> rejoiningNodes = snapshotFactory.rejoiningSince(REJOIN_WINDOW);
    return Stream.concat(
            recentMoves.stream()
                .flatMap(move -> move.rows().stream())
                .filter(row -> row.isMoving() || isRecovering(row))
                .flatMap(this::clusterHosts),
            monitoring.all().stream()
                .map(observed -> observed.observations().cluster())
                .filter(cluster ->
                    cluster.nodes().stream().map(Node::id).anyMatch(rejoiningNodes::contains))
                .flatMap(RegionMoveExecutor::clusterHosts))
        .collect(toCollection(HashSet::new));
  }

  /**
   * Submits switchovers and returns how many are running.
   *
   * @param busyHosts the hosts to skip; updated by this method
   */
  private long submitNextSwitchovers(Stored move, Set<String> busyHosts) {
    long runningCount = move.rows().stream().filter(Row::isMoving).count();
    int maxConcurrent = concurrencyLimit(move.move().clusters());
    if (move.isAutomatic()) {
      long overdueCount = move.count(State.MOVING) - runningCount;
      maxConcurrent = (int) Math.min(maxConcurrent, MAX_DEGRADED_CONCURRENCY - overdueCount);
    }
    for (Row row : move.rows()) {
      boolean canStart =
          runningCount < maxConcurrent
              && row.member().state() == State.WAITING
              && !row.busy()
              && clusterHosts(row).noneMatch(busyHosts::contains)
              && (move.move().kind() == Kind.EVACUATE || hasCaughtUp(row.home()));
      if (canStart && submitSwitchover(move, row)) {
        runningCount++;
        clusterHosts(row).forEach(busyHosts::add);
      }
    }
    return runningCount;
  }

  private Stream<String> clusterHosts(Row row) {
    return monitoring.cluster(row.home().cluster()).stream()
        .flatMap(observed -> clusterHosts(observed.observations().cluster()));
  }

  private static Stream<String> clusterHosts(Cluster cluster) {
    return cluster.nodes().stream().map(node -> node.replicationAddress().host());
  }

  /** Whether it moved a moment ago, and its old primary is about to be made a standby. */
  private boolean isRecovering(Row row) {
    ClusterId cluster = row.home().cluster();
    return row.member().state() == State.MOVED
        && row.lately()
        && !preflightChecks.cached(cluster).has(RejoinChecks.NO_REJOIN_COMMAND)
        && monitoring
            .cluster(cluster)
            .filter(observed -> observed.diagnosis().kind() != Diagnosis.Kind.HEALTHY)
            .isPresent();
  }

  /**
   * Returns the concurrency limit: one, plus one for every two consecutive fast switchovers. Fast
   * means at most twice the duration of this move's fastest, which allows for distant regions.
   */
  static int concurrencyLimit(List<Member> clusters) {
    List<Course> courses = clusters.stream().flatMap(RegionMoveExecutor::switchoverTiming).toList();
    Duration durationLimit =
        courses.stream()
            .filter(Course::moved)
            .map(course -> course.took().multipliedBy(2))
            .min(Comparator.naturalOrder())
            .filter(doubledDuration -> doubledDuration.compareTo(FAST_SWITCHOVER_LIMIT) > 0)
            .orElse(FAST_SWITCHOVER_LIMIT);
    long fastCount =
        courses.stream()
            .sorted(Comparator.comparing(Course::endedAt).reversed())
            .takeWhile(course -> course.moved() && course.took().compareTo(durationLimit) <= 0)
            .count();
    return (int) Math.min(MAX_CONCURRENCY, 1 + fastCount / 2);
  }

  private record Course(Instant endedAt, Duration took, boolean moved) {}

  private static Stream<Course> switchoverTiming(Member member) {
    Instant startedAt = member.begunAt();
    Instant endedAt = member.endedAt();
    return startedAt == null || endedAt == null
        ? Stream.empty()
        : Stream.of(
            new Course(
                endedAt, Duration.between(startedAt, endedAt), member.state() == State.MOVED));
  }

  /** Retries failed clusters, and returns whether a retry has started or may start soon. */
  private boolean retryFailedClusters(Stored move) {
    boolean retryPending = false;
    for (Row row : move.rows()) {
      if (row.member().state() == State.NOT_MOVED && move.isAutomatic()) {
        retryPending |= policy.retry(move, row);
      } else if (row.member().state() == State.NOT_MOVED && row.attempt() % MAX_ATTEMPTS != 0) {
        boolean movable = canMove(move.move(), row.home(), move.overrides());
        if (movable) {
          store.retry(move, row);
        }
        retryPending |= movable || row.lately();
      }
    }
    return retryPending;
  }

  private boolean canMove(RegionMove move, Home home, List<String> overrides) {
    return monitoring
        .cluster(home.cluster())
        .filter(observed ->
            preview
                .obstacle(
                    observed,
                    moves.operationKind(
                        move.kind(), move.drill(), observed.observations().cluster()),
                    home.target(move.kind()),
                    overrides)
                .isEmpty())
        .isPresent();
  }

  /** Returns whether the original primary has caught up, which the switchover requires. */
  private boolean hasCaughtUp(Home home) {
    return monitoring
        .cluster(home.cluster())
        .map(snapshotFactory::snapshot)
        .filter(snapshot ->
            SwitchoverTargets.isCaughtUp(snapshot, home.node())
                && !slotCopies.preparing().contains(home.node()))
        .isPresent();
  }

  /** Submits the switchover. Returns false if it was rejected. */
  private boolean submitSwitchover(Stored stored, Row row) {
    if (stored.isAutomatic()) {
      return policy.submit(stored, row, request -> submit(stored, row, request));
    }
    RegionMove move = stored.move();
    boolean isFailback = move.kind() == Kind.RETURN;
    return inventory
        .cluster(row.home().cluster())
        .map(cluster ->
            new OperationService.Request(
                cluster.name(),
                moves.operationKind(move.kind(), move.drill(), cluster),
                isFailback ? row.member().home() : null,
                stored.overrides(),
                Submission.reason(
                    (isFailback ? "failing back " : "evacuating ") + move.place(), move.reason())))
        .map(request -> submit(stored, row, request).id())
        .isPresent();
  }

  private Submission submit(Stored stored, Row row, OperationService.Request request) {
    return operationService.submitFor(
        new OperationParent(OperationParent.Type.MOVE, stored.move().id(), row.attempt()),
        request,
        stored.move().requestedBy(),
        stored.responsible());
  }
}
