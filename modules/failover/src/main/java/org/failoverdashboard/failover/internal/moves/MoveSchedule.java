package org.failoverdashboard.failover.internal.moves;

import static java.util.stream.Collectors.toCollection;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.domain.SwitchoverTargets;
import org.failoverdashboard.core.supervise.Preflight;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.failover.api.MoveService.Request;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OrderService;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.internal.moves.MoveStore.Home;
import org.failoverdashboard.failover.internal.moves.MoveStore.Row;
import org.failoverdashboard.failover.internal.moves.MoveStore.Stored;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.ControlDatabaseException;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.text.Reasons;

/**
 * Executes evacuations and failbacks, with one switchover per cluster and a few at a time.
 *
 * <p>Invariant: any leader instance can continue from the control database alone. Each switchover
 * has an idempotency key, so it is submitted only once.
 */
public final class MoveSchedule {
  private static final Logger LOG = System.getLogger(MoveSchedule.class.getName());

  /** Each switchover interrupts writes, and clusters may share hosts. */
  private static final int MOST_AT_ONCE = 8;

  /** Between near regions an undisturbed switchover has ended before (docs/benchmarks.md). */
  private static final Duration QUICK = Duration.ofMillis(200);

  /** How long a rejoin delays other clusters on the same hosts. */
  private static final Duration COPY = Duration.ofMinutes(1);

  /** The number of automatic attempts per cluster. */
  private static final int ATTEMPTS = 3;

  private final RegionMoves moves;
  private final MoveStore store;
  private final OrderService orderService;
  private final Inventory inventory;
  private final ClusterWatches watches;
  private final Situation situation;
  private final Preflight preflight;
  private final Leadership leadership;

  public MoveSchedule(
      RegionMoves moves,
      MoveStore store,
      OrderService orderService,
      Inventory inventory,
      ClusterWatches watches,
      Situation situation,
      Preflight preflight,
      Leadership leadership) {
    this.moves = moves;
    this.store = store;
    this.orderService = orderService;
    this.inventory = inventory;
    this.watches = watches;
    this.situation = situation;
    this.preflight = preflight;
    this.leadership = leadership;
  }

  /**
   * Refreshes the closed regions and, on the leader instance, submits the next switchovers. Called
   * every second.
   */
  public void tend() throws SQLException {
    situation.closed(store.closed());
    if (leadership.leading()) {
      store.listNewcomers();
      List<Stored> latest = store.read(MoveStore.LATEST);
      Set<String> busy = busyHosts(latest);
      for (Stored move : latest.stream().filter(it -> it.move().endedAt() == null).toList()) {
        if (move.move().kind() == Kind.RETURN) {
          store.keepArrived(move);
        }
        boolean arrived = move.count(State.MOVED) == move.rows().size();
        if (arrived || (!move.move().held() && !goesOn(move, busy))) {
          store.end(move, List.of());
        }
      }
      for (Stored closing : store.read(MoveStore.CLOSING)) {
        if (closing.move().drill() && closing.move().endedAt() != null) {
          sendBack(closing);
        }
      }
    }
  }

  /**
   * Starts a drill's failback on behalf of its requester. There is no time limit, because the
   * previous leader instance may have failed.
   */
  private void sendBack(Stored there) throws SQLException {
    RegionMove move = there.move();
    List<String> regions = move.regions();
    Request back =
        new Request(
            Kind.RETURN,
            regions.getFirst(),
            regions.size() > 1,
            cut("back after the drill: " + move.reason()),
            true);
    try {
      moves.begin(back, move.orderedBy(), there.responsible(), "back-of-" + move.id());
    } catch (InventoryConflictException | NotInInventoryException gone) {
      // A user has just failed back or deleted the region.
      LOG.log(Level.DEBUG, gone.getMessage());
    } catch (ControlDatabaseException away) {
      throw new SQLException(away.getMessage(), away);
    }
  }

  private static String cut(String reason) {
    return reason.substring(0, Math.min(reason.length(), Reasons.LONGEST));
  }

  /** Submits the next switchovers. Returns false if no work is left. */
  private boolean goesOn(Stored move, Set<String> busy) throws SQLException {
    // A waiting cluster must not block the retries of others.
    return orderNext(move, busy) > 0
        || triedAgain(move)
        || move.count(State.MOVING) + move.count(State.WAITING) > 0;
  }

  /**
   * Returns the hosts with a running switchover or rejoin. More load there would lengthen the
   * outage.
   */
  private Set<String> busyHosts(List<Stored> latest) {
    Set<NodeId> copied = situation.workedOnSince(COPY);
    return Stream.concat(
            latest.stream()
                .flatMap(move -> move.rows().stream())
                .filter(row -> row.moves() || recovers(row))
                .flatMap(this::hosts),
            watches.all().stream()
                .map(seen -> seen.observations().cluster())
                .filter(
                    cluster -> cluster.nodes().stream().map(Node::id).anyMatch(copied::contains))
                .flatMap(MoveSchedule::hosts))
        .collect(toCollection(HashSet::new));
  }

  /**
   * Submits switchovers and returns how many are running.
   *
   * @param busy the hosts to skip; updated by this method
   */
  private long orderNext(Stored move, Set<String> busy) throws SQLException {
    long moveService = move.rows().stream().filter(Row::moves).count();
    int atOnce = atOnce(move.move().clusters());
    for (Row row : move.rows()) {
      boolean next =
          moveService < atOnce
              && row.member().state() == State.WAITING
              && !row.busy()
              && hosts(row).noneMatch(busy::contains)
              && (move.move().kind() == Kind.EVACUATE || isWell(row.home()));
      if (next && order(move, row)) {
        moveService++;
        hosts(row).forEach(busy::add);
      }
    }
    return moveService;
  }

  private Stream<String> hosts(Row row) {
    return watches.cluster(row.home().cluster()).stream()
        .flatMap(seen -> hosts(seen.observations().cluster()));
  }

  private static Stream<String> hosts(Cluster cluster) {
    return cluster.nodes().stream().map(node -> node.replicationAddress().host());
  }

  /** Whether it moved a moment ago, and its old primary is about to be made a standby. */
  private boolean recovers(Row row) {
    ClusterId cluster = row.home().cluster();
    return row.member().state() == State.MOVED
        && row.lately()
        && preflight.lately(cluster).findings().stream()
            .noneMatch(found -> found.check().equals("no-rejoin-command"))
        && watches
            .cluster(cluster)
            .filter(seen -> seen.diagnosis().kind() != Diagnosis.Kind.HEALTHY)
            .isPresent();
  }

  /**
   * Returns the concurrency limit: one, plus one for every two consecutive fast switchovers. Fast
   * means at most twice the duration of this move's fastest, which allows for distant regions.
   */
  static int atOnce(List<Member> clusters) {
    List<Course> courses = clusters.stream().flatMap(MoveSchedule::course).toList();
    Duration limit =
        courses.stream()
            .filter(Course::moved)
            .map(course -> course.took().multipliedBy(2))
            .min(Comparator.naturalOrder())
            .filter(twice -> twice.compareTo(QUICK) > 0)
            .orElse(QUICK);
    long quick =
        courses.stream()
            .sorted(Comparator.comparing(Course::endedAt).reversed())
            .takeWhile(course -> course.moved() && course.took().compareTo(limit) <= 0)
            .count();
    return (int) Math.min(MOST_AT_ONCE, 1 + quick / 2);
  }

  private record Course(Instant endedAt, Duration took, boolean moved) {}

  private static Stream<Course> course(Member member) {
    Instant begun = member.begunAt();
    Instant ended = member.endedAt();
    return begun == null || ended == null
        ? Stream.empty()
        : Stream.of(
            new Course(ended, Duration.between(begun, ended), member.state() == State.MOVED));
  }

  /** Retries failed clusters, and returns whether a retry has started or may start soon. */
  private boolean triedAgain(Stored move) throws SQLException {
    boolean open = false;
    for (Row row : move.rows()) {
      if (row.member().state() == State.LEFT && row.attempt() % ATTEMPTS != 0) {
        boolean could = couldMove(move.move(), row.home());
        if (could) {
          store.again(move, row);
        }
        open |= could || row.lately();
      }
    }
    return open;
  }

  private boolean couldMove(RegionMove move, Home home) {
    return watches
        .cluster(home.cluster())
        .map(seen -> moves.switchOver(move.kind(), move.drill(), home, seen, situation.closed()))
        .filter(decision -> decision.outcome() == Outcome.SWITCH_OVER)
        .isPresent();
  }

  /** Returns whether the original primary has caught up, which the switchover requires. */
  private boolean isWell(Home home) {
    return watches
        .cluster(home.cluster())
        .map(situation::snapshot)
        .filter(seen -> SwitchoverTargets.keepsUp(seen, home.node()))
        .isPresent();
  }

  /** Submits the switchover. Returns false if the cluster is busy. */
  private boolean order(Stored move, Row row) throws SQLException {
    boolean back = move.move().kind() == Kind.RETURN;
    String reason =
        (back ? "failing back " : "evacuating ")
            + move.move().place()
            + ": "
            + move.move().reason();
    boolean practises =
        inventory
            .cluster(row.home().cluster())
            .filter(cluster -> moves.practises(move.move().kind(), move.move().drill(), cluster))
            .isPresent();
    OrderService.Request order =
        new OrderService.Request(
            row.member().cluster(),
            practises ? Operation.Kind.DRILL : Operation.Kind.SWITCHOVER,
            back ? row.member().home() : null,
            List.of(),
            cut(reason));
    try {
      orderService.place(order, move.move().orderedBy(), move.responsible(), move.key(row));
      return true;
    } catch (InventoryConflictException | InvalidInputException | NotInInventoryException later) {
      // Another operation is running, or the inventory has just changed.
      LOG.log(Level.DEBUG, later.getMessage());
      return false;
    } catch (ControlDatabaseException away) {
      throw new SQLException(away.getMessage(), away);
    }
  }
}
