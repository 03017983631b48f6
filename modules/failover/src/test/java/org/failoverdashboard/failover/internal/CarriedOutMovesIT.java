package org.failoverdashboard.failover.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.PatroniCluster;
import org.failoverdashboard.core.domain.StormBrake;
import org.failoverdashboard.core.supervise.FleetBrake;
import org.failoverdashboard.core.supervise.Journal;
import org.failoverdashboard.core.supervise.Patroni;
import org.failoverdashboard.core.supervise.Preflight;
import org.failoverdashboard.core.supervise.Situation;
import org.failoverdashboard.failover.api.MoveService;
import org.failoverdashboard.failover.api.MoveService.Foreseen;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.internal.MoveStore.Row;
import org.failoverdashboard.lab.fixture.FixedInventory;
import org.failoverdashboard.lab.fixture.ReadyDatabase;
import org.failoverdashboard.monitoring.api.ClusterObserved;
import org.failoverdashboard.monitoring.api.Diagnosis;
import org.failoverdashboard.monitoring.api.FailureKind;
import org.failoverdashboard.monitoring.api.NodeObservations;
import org.failoverdashboard.monitoring.api.Observation;
import org.failoverdashboard.monitoring.api.ProbeResult;
import org.failoverdashboard.monitoring.api.ServerState;
import org.failoverdashboard.regions.api.Cluster;
import org.failoverdashboard.regions.api.ClusterId;
import org.failoverdashboard.regions.api.HostPort;
import org.failoverdashboard.regions.api.Inventory;
import org.failoverdashboard.regions.api.InventoryConflictException;
import org.failoverdashboard.regions.api.Lsn;
import org.failoverdashboard.regions.api.Node;
import org.failoverdashboard.regions.api.NodeId;
import org.failoverdashboard.regions.api.Policy;
import org.failoverdashboard.regions.api.PolicyField;
import org.failoverdashboard.regions.api.Promotion;
import org.failoverdashboard.regions.api.Region;
import org.failoverdashboard.regions.api.SystemTime;
import org.failoverdashboard.regions.api.UuidV7;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the observer that leads orders of a move, and when it has ended. */
class CarriedOutMovesIT extends ThreeClusters {
  private static final Duration LONG_WATCHED = Duration.ofMinutes(10);
  private static final long WRITTEN = 1L << 30;
  private static final UUID THIRD = new UUID(4, 1);

  private static final Policy AUTOMATIC =
      Policy.DEFAULT
          .with(PolicyField.AUTOMATIC_FAILOVER, true)
          .with(PolicyField.MAX_LOSS_BYTES, WRITTEN);

  private final Map<ClusterId, UUID> primaries = new HashMap<>();
  private final Map<UUID, Long> lags = new HashMap<>();
  private final Set<UUID> silent = new HashSet<>();

  private final Set<ClusterId> atPatroni = new HashSet<>();

  /** Clusters whose policy allows drills. */
  private final Set<ClusterId> practising = new HashSet<>();

  /** Clusters whose old primary does not stream yet. */
  private final Set<ClusterId> degraded = new HashSet<>();

  /** All servers of a region stand on one host. */
  private boolean sharing;

  /** Where the home of the third cluster stands: ap may fail together with eu. */
  private String homeOfThird = "eu";

  /** The first cluster has a third server, in ap. */
  private boolean third;

  /** The code of a region that is not in the inventory any more. */
  private String deleted = "";

  private final PassingTime time = new PassingTime();
  private RegionMoves moves;
  private MoveSchedule schedule;

  @BeforeEach
  void allDoWell() {
    lags.clear();
    silent.clear();
    degraded.clear();
    atPatroni.clear();
    practising.clear();
    sharing = false;
    homeOfThird = "eu";
    third = false;
    deleted = "";
    time.passed = Duration.ZERO;
    assemble();
    time.passed = LONG_WATCHED;
  }

  @Override
  void primary(int number, UUID node) throws SQLException {
    super.primary(number, node);
    primaries.put(cluster(number), node);
  }

  @Test
  void aClusterComesHomeOnceItsOldPrimaryHasCaughtUp() throws SQLException {
    empty();
    silent.addAll(List.of(home(2), home(3)));
    lags.put(home(1), 17L << 20);
    UUID id = begin(Kind.RETURN);

    schedule.tend();
    assertThat(states(id)).containsOnly(State.WAITING);

    lags.clear();
    schedule.tend();
    assertThat(states(id)).containsExactly(State.MOVING, State.WAITING, State.WAITING);
  }

  @Test
  void aServerThatStaysAwayKeepsNobodyFromAnotherTry() throws SQLException {
    empty();
    silent.addAll(List.of(home(2), home(3)));
    UUID id = begin(Kind.RETURN);
    schedule.tend();
    end(1, "REFUSED", away(1));
    assertThat(states(id)).containsExactly(State.LEFT, State.WAITING, State.WAITING);

    schedule.tend();
    schedule.tend();

    assertThat(states(id)).containsExactly(State.MOVING, State.WAITING, State.WAITING);
  }

  /** One whose home stays away keeps the move open for as long as it likes. */
  @Test
  void whoeverCameHomeMayLeaveAgainThoughTheMoveGoesOn() throws SQLException {
    empty();
    silent.add(home(3));
    UUID id = begin(Kind.RETURN);
    schedule.tend();
    end(1, "COMPLETED", home(1));
    schedule.tend();

    primary(1, away(1));
    schedule.tend();
    schedule.tend();

    assertThat(states(id)).containsExactly(State.MOVED, State.MOVING, State.WAITING);
    assertThat(move(id).rows()).extracting(Row::attempt).containsOnly(1);
  }

  /**
   * The region it had been moved to is lost, and the rules take another standby than the old one.
   */
  @Test
  void whoeverIsAtHomeOnAnotherNodeIsNotSwitchedOverOnceMore() throws SQLException {
    UUID second = new UUID(4, 1);
    neighbour(second);
    empty();
    UUID id = begin(Kind.RETURN);

    replaced(1, 2, away(1), second);
    schedule.tend();

    assertThat(states(id)).containsExactly(State.MOVED, State.MOVING, State.WAITING);
    assertThat(move(id).move().clusters().getFirst().operation()).isNull();
    replaced(1, 3, second, home(1));
    assertThat(move(id).move().clusters().getFirst().incident()).isEqualTo(new UUID(2, 1));
  }

  /** Its clients stand in the region that it left, not in the other one. */
  @Test
  void whoeverIsInAnotherRegionOfTheFailureDomainIsNotAtHome() throws SQLException {
    execute("insert into region values ('ap', 'Ap', 0, 0, 'eu', 0)");
    UUID other = new UUID(4, 1);
    node(1, other, "ap");
    UUID id =
        moves.begin(
            new MoveService.Request(Kind.EVACUATE, "eu", true, "new racks"),
            ANN,
            Set.of("ann"),
            null);
    primary(1, other);
    primary(2, away(2));
    moves.hold(id, true, ANN);
    moves.end(id, ANN);

    UUID back =
        moves.begin(
            new MoveService.Request(Kind.RETURN, "eu", true, "all is well"),
            ANN,
            Set.of("ann"),
            null);

    assertThat(move(back).move().clusters())
        .extracting(Member::cluster, Member::state)
        .containsExactly(tuple("c1", State.WAITING), tuple("c2", State.WAITING));
  }

  /** Its own way home is told, however often its primary is lost afterwards. */
  @Test
  void whatBecomesOfAClusterAtHomeIsNoPartOfItsReturn() throws SQLException {
    empty();
    silent.add(home(3));
    UUID id = begin(Kind.RETURN);
    replaced(1, 2, away(1), home(1));
    replaced(1, 3, home(1), away(1));
    replaced(1, 4, away(1), home(1));

    Member home = move(id).move().clusters().getFirst();

    assertThat(home.state()).isEqualTo(State.MOVED);
    assertThat(home.incident()).isEqualTo(new UUID(2, 1));
    assertThat(home.incidents()).containsExactly(new UUID(2, 1));
  }

  @Test
  void whoeverIsPausedSaysWhyItDoesNotComeHome() throws SQLException {
    empty();
    UUID id = begin(Kind.RETURN);
    primary(1, home(1));
    execute("update cluster set paused = true");

    assertThat(move(id).move().clusters())
        .extracting(Member::said)
        .containsExactly(
            null, "the cluster is paused: resume it", "the cluster is paused: resume it");
  }

  @Test
  void aMoveThatIsHeldIsEndedThoughAServerNeverReturns() throws SQLException {
    empty();
    silent.add(home(3));
    UUID id = begin(Kind.RETURN);
    schedule.tend();
    assertThatThrownBy(() -> moves.end(id, ANN)).hasMessageContaining("goes on: hold it first");
    moves.hold(id, true, ANN);
    assertThatThrownBy(() -> moves.end(id, ANN)).hasMessageContaining("is on its way now");
    end(1, "COMPLETED", home(1));
    primary(2, home(2));

    moves.end(id, ANN);

    assertThat(move(id).move().state()).isEqualTo(Progress.LEFT_BEHIND);
    assertThat(states(id)).containsExactly(State.MOVED, State.MOVED, State.LEFT);
    assertThat(move(id).move().clusters().getLast().said())
        .isEqualTo("the move was ended before its turn");
    assertThatThrownBy(() -> moves.end(id, ANN)).hasMessageContaining("has ended");

    moves.tryAgain(id, ANN);
    schedule.tend();
    assertThat(states(id)).containsExactly(State.MOVED, State.MOVED, State.WAITING);
    silent.clear();
    schedule.tend();
    assertThat(states(id)).containsExactly(State.MOVED, State.MOVED, State.MOVING);
  }

  /** A copy of the last one's old primary would hold up its writers. */
  @Test
  void clustersThatShareAHostMoveOneAfterTheOther() throws SQLException {
    sharing = true;
    UUID id = begin(Kind.EVACUATE);
    schedule.tend();
    end(1, "COMPLETED", away(1));
    degraded.add(cluster(1));

    schedule.tend();
    assertThat(states(id)).containsExactly(State.MOVED, State.WAITING, State.WAITING);

    degraded.clear();
    schedule.tend();
    assertThat(states(id)).containsExactly(State.MOVED, State.MOVING, State.WAITING);
  }

  /** Each region is emptied by an order of its own. */
  @Test
  void clustersOfTwoMovesThatShareAHostMoveOneAfterTheOther() throws SQLException {
    sharing = true;
    primary(3, away(3));
    UUID eu = begin(Kind.EVACUATE);
    UUID us = moves.begin(request(Kind.EVACUATE, "us"), ANN, Set.of("ann"), null);

    schedule.tend();
    schedule.tend();
    assertThat(states(eu)).containsExactly(State.MOVING, State.WAITING);
    assertThat(states(us)).containsExactly(State.WAITING);
  }

  @Test
  void clustersWithHostsOfTheirOwnDoNotWaitForOneAnother() throws SQLException {
    UUID id = begin(Kind.EVACUATE);
    schedule.tend();
    end(1, "COMPLETED", away(1));
    degraded.add(cluster(1));

    schedule.tend();

    assertThat(states(id)).containsExactly(State.MOVED, State.MOVING, State.WAITING);
  }

  /** Its failover takes it out of the region, or leaves it to the next turn. */
  @Test
  void whoeverIsFailedOverIsNotSwitchedOverAsWell() throws SQLException {
    UUID id = begin(Kind.EVACUATE);
    UUID failover = new UUID(6, 1);
    failOver(failover, 1, null);

    schedule.tend();

    assertThat(states(id)).containsExactly(State.WAITING, State.MOVING, State.WAITING);
    assertThat(move(id).move().clusters().getFirst().said())
        .isEqualTo("its primary is being replaced");

    completed(failover);
    primary(1, away(1));
    schedule.tend();
    assertThat(states(id)).startsWith(State.MOVED);
  }

  /** The first cluster leaves eu for us, which is to be emptied by then. */
  @Test
  void aRegionIsEmptyOnceWhoeverArrivedThereHasLeftAsWell() throws SQLException {
    UUID eu = begin(Kind.EVACUATE);
    schedule.tend();
    UUID there = operation(eu, 1);
    failOver(there, 1, away(1));
    UUID us = moves.begin(request(Kind.EVACUATE, "us"), ANN, Set.of("ann"), null);

    schedule.tend();
    assertThat(move(us).move().state()).isEqualTo(Progress.MOVING);
    assertThat(states(us)).isEmpty();

    completed(there);
    primary(1, away(1));
    schedule.tend();
    assertThat(states(us)).containsExactly(State.MOVING);
    assertThat(move(us).move().clusters().getFirst().home()).isEqualTo("us1");

    execute("insert into region values ('ap', 'Ap', 0, 0, 'ap', 0)");
    node(1, new UUID(4, 1), "ap");
    end(1, "COMPLETED", new UUID(4, 1));
    schedule.tend();
    assertThat(move(us).move().state()).isEqualTo(Progress.DONE);
  }

  /** It was told to have left, and was brought back by a failover before the others had. */
  @Test
  void whoeverIsBackInTheRegionLeavesItAgain() throws SQLException {
    UUID id = begin(Kind.EVACUATE);
    primary(1, away(1));
    moves.hold(id, true, ANN);
    moves.end(id, ANN);
    primary(1, home(1));
    moves.tryAgain(id, ANN);
    assertThat(states(id)).startsWith(State.MOVED);

    schedule.tend();

    assertThat(states(id)).containsExactly(State.MOVING, State.WAITING, State.WAITING);
  }

  @Test
  void aMoveThatIsHeldEndsOnceAllHaveMoved() throws SQLException {
    UUID id = begin(Kind.EVACUATE);
    schedule.tend();
    moves.hold(id, true, ANN);
    end(1, "COMPLETED", away(1));
    schedule.tend();
    assertThat(states(id)).containsExactly(State.MOVED, State.WAITING, State.WAITING);
    assertThat(move(id).move().state()).isEqualTo(Progress.HELD);

    primary(2, away(2));
    primary(3, away(3));
    schedule.tend();

    assertThat(move(id).move().state()).isEqualTo(Progress.DONE);
  }

  /** It would arrive after the region was told to be empty. */
  @Test
  void aRegionIsNotEmptiedWhileAClusterIsOnItsWayThere() throws SQLException {
    empty();
    UUID back = begin(Kind.RETURN);
    schedule.tend();

    assertThatThrownBy(() -> begin(Kind.EVACUATE))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("coming home to eu now");
    assertThatThrownBy(() -> foresee(Kind.EVACUATE)).hasMessageContaining("coming home to eu now");

    end(1, "COMPLETED", home(1));
    UUID again = begin(Kind.EVACUATE);
    assertThat(states(again))
        .as("the others have not come back yet")
        .containsExactly(State.WAITING, State.MOVED, State.MOVED);
    assertThatThrownBy(() -> moves.tryAgain(back, ANN))
        .hasMessageContaining("eu is closed already, by move " + again);
  }

  /** Its old primary was still away when the other region was emptied again. */
  @Test
  void whoseHomeStaysOpenComesThereThoughAnotherRegionOfTheDomainIsEmptiedAgain()
      throws SQLException {
    homeOfThird = "ap";
    execute("insert into region values ('ap', 'Ap', 0, 0, 'eu', 0)");
    execute("update node set region_code = 'ap', name = 'ap3' where id = '%s'".formatted(home(3)));
    moves.begin(domain(Kind.EVACUATE), ANN, Set.of("ann"), null);
    for (int number = 1; number <= 3; number++) {
      primary(number, away(number));
    }
    silent.addAll(List.of(home(2), home(3)));
    UUID back = moves.begin(domain(Kind.RETURN), ANN, Set.of("ann"), null);
    schedule.tend();
    end(1, "COMPLETED", home(1));

    UUID again = begin(Kind.EVACUATE);

    assertThat(states(back)).containsExactly(State.MOVED, State.LEFT, State.WAITING);
    assertThat(states(again)).containsExactly(State.WAITING, State.MOVED);
    assertThatThrownBy(() -> foresee(Kind.RETURN, "ap"))
        .hasMessage("ap is being brought home, by move %s: wait for its end.".formatted(back));

    moves.hold(back, true, ANN);
    moves.end(back, ANN);
    assertThatThrownBy(() -> foresee(Kind.RETURN, "ap"))
        .hasMessageContaining("by move %s, and clusters were left behind".formatted(back));
    moves.tryAgain(back, ANN);
    silent.clear();
    schedule.tend();
    assertThat(states(back)).containsExactly(State.MOVED, State.LEFT, State.MOVING);
    end(3, "COMPLETED", home(3));
    end(1, "COMPLETED", away(1));
    schedule.tend();

    assertThatThrownBy(() -> moves.tryAgain(back, ANN))
        .hasMessageContaining("eu is closed already, by move " + again);
    assertThat(states(begin(Kind.RETURN))).containsExactly(State.WAITING, State.WAITING);
  }

  /** Their old primaries were still being copied. */
  @Test
  void whoeverWasNotHomeWhenTheRegionIsEmptiedAgainComesHomeWithTheNextReturn()
      throws SQLException {
    empty();
    silent.addAll(List.of(home(2), home(3)));
    begin(Kind.RETURN);
    schedule.tend();
    end(1, "COMPLETED", home(1));
    UUID again = begin(Kind.EVACUATE);
    schedule.tend();
    end(1, "COMPLETED", away(1));
    schedule.tend();
    assertThat(move(again).move().state()).isEqualTo(Progress.DONE);

    UUID back = begin(Kind.RETURN);

    assertThat(move(back).move().clusters())
        .extracting(Member::home, Member::state)
        .containsExactly(
            tuple("eu1", State.WAITING), tuple("eu2", State.WAITING), tuple("eu3", State.WAITING));
  }

  /** It left eu for ap, where it still stands. */
  @Test
  void whoeverWaitsForItsHomeInTheNextRegionToBeEmptiedDoesNotForgetIt() throws SQLException {
    third();
    leaves("eu", THIRD);
    leaves("ap", THIRD);
    silent.add(home(1));
    MoveService.Request all = new MoveService.Request(Kind.RETURN, "eu", true, "all is well");
    UUID back = moves.begin(all, ANN, Set.of("ann"), null);

    leaves("ap", away(1));
    moves.begin(request(Kind.RETURN, "ap"), ANN, Set.of("ann"), null);
    silent.clear();
    schedule.tend();

    assertThat(move(back).move().clusters())
        .extracting(Member::home, Member::state)
        .containsExactly(tuple("eu1", State.MOVING));
  }

  @Test
  void whatWouldBeRefusedIsForeseenToBe() throws SQLException {
    assertThat(foresee(Kind.EVACUATE)).extracting(Foreseen::target).contains("us1", "us2", "us3");

    UUID id = begin(Kind.EVACUATE);

    assertThatThrownBy(() -> foresee(Kind.EVACUATE))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("eu is closed already, by move " + id);
  }

  @Test
  void aFailureDomainIsEmptiedAndBroughtHomeAsOne() throws SQLException {
    homeOfThird = "ap";
    execute("insert into region values ('ap', 'Ap', 0, 0, 'eu', 0)");
    execute("update node set region_code = 'ap' where id = '%s'".formatted(home(3)));
    MoveService.Request all = new MoveService.Request(Kind.EVACUATE, "eu", true, "new racks");
    assertThat(foresee(Kind.EVACUATE)).extracting(Foreseen::cluster).containsExactly("c1", "c2");
    assertThat(moves.foresee(all))
        .extracting(Foreseen::target)
        .containsExactly("us1", "us2", "us3");

    UUID id = moves.begin(all, ANN, Set.of("ann"), null);
    assertThat(store.closed()).containsExactlyInAnyOrder("eu", "ap");
    for (int number = 1; number <= 3; number++) {
      schedule.tend();
      end(number, "COMPLETED", away(number));
    }
    schedule.tend();
    assertThat(move(id).move().state()).isEqualTo(Progress.DONE);

    assertThatThrownBy(() -> begin(Kind.RETURN)).hasMessageContaining("emptied together with ap");
    UUID back =
        moves.begin(
            new MoveService.Request(Kind.RETURN, "ap", true, "all is well"),
            ANN,
            Set.of("ann"),
            null);
    assertThat(store.closed()).isEmpty();
    assertThat(move(back).move().clusters())
        .extracting(Member::home)
        .containsExactly("eu1", "eu2", "eu3");
  }

  /** On its way the first cluster stood in ap. */
  @Test
  void aFailureDomainThatWasEmptiedRegionByRegionIsBroughtHomeAsOne() throws SQLException {
    third();
    leaves("eu", THIRD);
    leaves("ap", away(1));
    MoveService.Request all = new MoveService.Request(Kind.RETURN, "eu", true, "all is well");

    assertThat(moves.foresee(all)).extracting(Foreseen::target).containsExactly("eu1");
    UUID back = moves.begin(all, ANN, Set.of("ann"), null);

    assertThat(move(back).move().clusters()).extracting(Member::home).containsExactly("eu1");
    assertThat(store.closed()).isEmpty();
  }

  /**
   * One completes its way out, one is undone, and the rules replace the lost primary of a third.
   */
  @Test
  void whoeverLeavesWhileTheRegionIsBroughtHomeComesBack() throws SQLException {
    UUID there = begin(Kind.EVACUATE);
    for (int number = 1; number <= 2; number++) {
      schedule.tend();
      failOver(operation(there, number), number, away(number));
      execute("update failover set started_at = started_at - interval '31 s'");
    }
    UUID lost = new UUID(6, 3);
    failOver(lost, 3, null);

    UUID back = begin(Kind.RETURN);
    schedule.tend();
    assertThat(states(back)).containsExactly(State.WAITING, State.WAITING, State.WAITING);

    completed(operation(there, 1));
    end(1, "COMPLETED", away(1));
    execute("update failover set state = 'ABANDONED', ended_at = now() where state = 'RUNNING'");
    end(2, "ABANDONED", home(2));
    execute("update failover set state = 'COMPLETED' where id = '%s'".formatted(lost));
    primary(3, away(3));
    schedule.tend();
    assertThat(states(back)).containsExactly(State.MOVING, State.MOVED, State.WAITING);
  }

  /** Patroni takes its time, and there is no failover of it. */
  @Test
  void whomPatroniMovesWhileTheRegionIsBroughtHomeComesBack() throws SQLException {
    UUID there = begin(Kind.EVACUATE);
    schedule.tend();
    execute("update operation set handed_over_at = clock_timestamp() - interval '31 s'");

    UUID back = begin(Kind.RETURN);
    schedule.tend();
    assertThat(states(back)).containsExactly(State.WAITING);

    end(1, "COMPLETED", away(1));
    schedule.tend();
    assertThat(states(back)).containsExactly(State.MOVING);
  }

  /** Its servers stand in a region with another code by now. */
  @Test
  void aRegionThatWasDeletedWhileItWasClosedIsBroughtHome() throws SQLException {
    empty();
    execute("insert into region values ('eu-new', 'Eu', 0, 0, 'eu', 0)");
    execute("update node set region_code = 'eu-new' where region_code = 'eu'");
    execute("delete from region where code = 'eu'");
    deleted = "eu";
    assertThatThrownBy(() -> moves.begin(request(Kind.RETURN, "uk"), ANN, Set.of("ann"), null))
        .hasMessage("There is no region uk.");
    assertThat(foresee(Kind.RETURN))
        .extracting(Foreseen::target)
        .containsExactly("eu1", "eu2", "eu3");

    UUID back = begin(Kind.RETURN);

    assertThat(store.closed()).isEmpty();
    schedule.tend();
    end(1, "COMPLETED", home(1));
    schedule.tend();
    assertThat(states(back)).containsExactly(State.MOVED, State.MOVING, State.WAITING);
    assertThatThrownBy(() -> begin(Kind.RETURN)).hasMessage("There is no region eu.");
  }

  /** Rolling maintenance: eu is brought home, and us emptied before the servers in eu caught up. */
  @Test
  void whoeverCameHomeSinceTheNextRegionWasEmptiedStaysThere() throws SQLException {
    empty();
    lags.putAll(Map.of(home(1), 17L << 20, home(2), 17L << 20, home(3), 17L << 20));
    UUID eu = begin(Kind.RETURN);
    schedule.tend();
    moves.begin(request(Kind.EVACUATE, "us"), ANN, Set.of("ann"), null);
    lags.clear();
    schedule.tend();
    end(1, "COMPLETED", home(1));
    end(2, "COMPLETED", home(2));
    assertThat(states(eu)).containsExactly(State.MOVED, State.MOVED, State.WAITING);

    UUID back = moves.begin(request(Kind.RETURN, "us"), ANN, Set.of("ann"), null);

    assertThat(states(back)).as("the third goes to eu yet").isEmpty();
    schedule.tend();
    assertThat(states(eu)).containsExactly(State.MOVED, State.MOVED, State.MOVING);
  }

  /**
   * It left eu for us, and that for ap; then us is brought home first, though its server is off.
   */
  @Test
  void theLastReturnBringsAClusterHomeAndNoOlderOneMovesItAgain() throws SQLException {
    third();
    leaves("eu", away(1));
    leaves("us", THIRD);
    silent.add(away(1));
    UUID older = moves.begin(request(Kind.RETURN, "us"), ANN, Set.of("ann"), null);
    schedule.tend();
    assertThat(states(older)).containsExactly(State.WAITING);

    UUID home = begin(Kind.RETURN);
    schedule.tend();
    end(1, "COMPLETED", home(1));
    silent.clear();
    schedule.tend();
    schedule.tend();

    assertThat(states(home)).containsExactly(State.MOVED);
    assertThat(states(older)).isEmpty();
    assertThat(move(older).move().state()).isEqualTo(Progress.DONE);
  }

  @Test
  void whatPatroniWouldRefuseIsForeseenToBe() {
    atPatroni.add(cluster(2));

    assertThat(foresee(Kind.EVACUATE))
        .extracting(Foreseen::target, Foreseen::blockedBy)
        .containsExactly(
            tuple("us1", null),
            tuple(null, "Patroni decides about this cluster, and does not answer: it is away"),
            tuple("us3", null));
  }

  /** The observer that led died in between. */
  @Test
  void whoeverLeadsAfterADrillBringsTheRegionHomeOnce() throws SQLException {
    practising.add(cluster(1));
    MoveService.Request drill =
        new MoveService.Request(Kind.EVACUATE, "eu", false, "x".repeat(2000), true);
    UUID there = moves.begin(drill, ANN, Set.of("ann"), null);
    schedule.tend();
    assertThat(kind(there, 1)).isEqualTo(Operation.Kind.DRILL);
    end(1, "COMPLETED", away(1));
    primary(2, away(2));
    moves.hold(there, true, ANN);
    moves.end(there, ANN);

    assemble();
    schedule.tend();
    schedule.tend();
    schedule.tend();

    RegionMove back = moves.moves().getFirst();
    assertThat(moves.moves()).extracting(RegionMove::id).containsExactly(back.id(), there);
    assertThat(back.kind()).isEqualTo(Kind.RETURN);
    assertThat(back.drill()).isTrue();
    assertThat(back.orderedBy()).isEqualTo(ANN);
    assertThat(back.reason()).startsWith("back after the drill: xx").hasSize(2000);
    assertThat(states(back.id())).containsExactly(State.MOVING, State.WAITING);
    assertThat(kind(back.id(), 1)).isEqualTo(Operation.Kind.DRILL);
    assertThat(store.closed()).isEmpty();
  }

  /** Their old primaries were still being copied when the region was emptied to practise it. */
  @Test
  void whoeverMayNotPractiseComesHomeAfterADrillAllTheSame() throws SQLException {
    practising.add(cluster(2));
    atPatroni.add(cluster(2));
    empty();
    begin(Kind.RETURN);
    MoveService.Request drill = new MoveService.Request(Kind.EVACUATE, "eu", false, "to see", true);
    moves.begin(drill, ANN, Set.of("ann"), null);
    schedule.tend();
    schedule.tend();

    UUID back = moves.moves().getFirst().id();
    assertThat(states(back)).containsExactly(State.MOVING, State.WAITING, State.WAITING);
    assertThat(kind(back, 1)).isEqualTo(Operation.Kind.SWITCHOVER);

    end(1, "COMPLETED", home(1));
    schedule.tend();
    assertThat(kind(back, 2)).as("Patroni knows no drills").isEqualTo(Operation.Kind.SWITCHOVER);
  }

  @Test
  void whoeverAllowsNoDrillIsForeseenToStay() {
    MoveService.Request drill = new MoveService.Request(Kind.EVACUATE, "eu", false, "to see", true);

    assertThat(moves.foresee(drill))
        .extracting(Foreseen::blockedBy)
        .containsOnly("the policy allows no drills");
  }

  /**
   * @param turn of the cluster, from 1 on
   */
  private Operation.Kind kind(UUID move, int turn) throws SQLException {
    return new OperationReader(database).operation(operation(move, turn)).orElseThrow().kind();
  }

  private UUID operation(UUID move, int turn) throws SQLException {
    return Objects.requireNonNull(move(move).move().clusters().get(turn - 1).operation());
  }

  /** The region to which all had been moved is lost: the way out is the one that was emptied. */
  @Test
  void whoeverWouldBeFailedOverOnceTheRegionIsOpenIsForeseenToMove() throws SQLException {
    empty();
    silent.add(away(1));

    assertThat(foresee(Kind.RETURN))
        .extracting(Foreseen::cluster, Foreseen::target, Foreseen::blockedBy, Foreseen::lost)
        .containsExactly(
            tuple("c1", "eu1", null, true),
            tuple("c2", "eu2", null, false),
            tuple("c3", "eu3", null, false));
  }

  private void empty() throws SQLException {
    UUID id = begin(Kind.EVACUATE);
    for (int number = 1; number <= 3; number++) {
      primary(number, away(number));
    }
    schedule.tend();
    assertThat(move(id).move().state()).isEqualTo(Progress.DONE);
  }

  private void third() throws SQLException {
    execute("insert into region values ('ap', 'Ap', 0, 0, 'eu', 0)");
    node(1, THIRD, "ap");
    third = true;
  }

  /** The region is emptied of the first cluster alone. */
  private void leaves(String region, UUID heir) throws SQLException {
    UUID id = moves.begin(request(Kind.EVACUATE, region), ANN, Set.of("ann"), null);
    primary(1, heir);
    moves.hold(id, true, ANN);
    moves.end(id, ANN);
  }

  private UUID begin(Kind kind) {
    return moves.begin(request(kind), ANN, Set.of("ann"), null);
  }

  private List<Foreseen> foresee(Kind kind) {
    return moves.foresee(request(kind));
  }

  private List<Foreseen> foresee(Kind kind, String region) {
    return moves.foresee(request(kind, region));
  }

  private static MoveService.Request request(Kind kind) {
    return request(kind, "eu");
  }

  /** Of eu and ap. */
  private static MoveService.Request domain(Kind kind) {
    return new MoveService.Request(kind, "eu", true, "new racks");
  }

  private static MoveService.Request request(Kind kind, String region) {
    return new MoveService.Request(kind, region, false, "new racks");
  }

  /**
   * A failover has begun, or a switchover.
   *
   * @param id also of its order, where there is one
   * @param target null where the best standby is still to be found
   */
  private void failOver(UUID id, int number, @Nullable UUID target) throws SQLException {
    execute(
        "insert into failover (id, incident_id, cluster_id, term, state, rule, reason, old_primary,"
            + " old_position, old_timeline, synchronous_standby_names, target) values ('%s', '%s',"
                .formatted(id, id)
            + " '%s', 2, 'RUNNING', 'a-rule', 'because', '%s', '0/0', 1, '', %s)"
                .formatted(
                    cluster(number).value(),
                    home(number),
                    target == null ? "null" : "'" + target + "'"));
  }

  /**
   * The rules replace a primary that was lost.
   *
   * @param term also names its incident
   */
  private void replaced(int number, int term, UUID old, UUID heir) throws SQLException {
    execute(
        "insert into failover (id, incident_id, cluster_id, term, state, rule, reason, old_primary,"
            + " old_position, old_timeline, synchronous_standby_names, new_primary, ended_at) values"
            + " ('%1$s', '%1$s', '%2$s', %3$d, 'COMPLETED', 'a-rule', 'because', '%4$s', '0/0', 1,"
                .formatted(new UUID(term, number), cluster(number).value(), term, old)
            + " '', '%s', clock_timestamp())".formatted(heir));
    primary(number, heir);
  }

  private void completed(UUID failover) throws SQLException {
    execute(
        "update failover set state = 'COMPLETED', ended_at = clock_timestamp() where id = '%s'"
            .formatted(failover));
  }

  /** What was ordered of the cluster has ended, and that node is its primary. */
  private void end(int number, String as, UUID primary) throws SQLException {
    execute(
        "update operation set ended_at = clock_timestamp(), ended_as = '%s', outcome = 'because'"
                .formatted(as)
            + " where ended_at is null and cluster_id = '%s'".formatted(cluster(number).value()));
    primary(number, primary);
  }

  private void assemble() {
    UuidV7 ids = new UuidV7(new SystemTime(), new SecureRandom());
    Journal journal = new Journal(event -> {}, ids, new SystemTime());
    Inventory inventory = new Known();
    Lookout watching = () -> IntStream.rangeClosed(1, 3).mapToObj(this::seen).toList();
    StormBrake brake = new StormBrake(StormBrake.Limits.DEFAULT);
    Situation situation =
        new Situation(
            watching,
            new ReadyDatabase(),
            watching,
            new Votes(database, "here"),
            new FleetBrake(brake, inventory::regions, watching, journal, ANN, time),
            time);
    RecordedOrders orders =
        new RecordedOrders(
            inventory,
            new OrderCheck(Set.of()),
            (_, _, _, _) -> {
              throw new AssertionError("no second person has to agree");
            },
            new OperationStore(database, (_, _) -> {}),
            new OperationReader(database),
            journal,
            ids,
            () -> {});
    moves =
        new RegionMoves(
            inventory, watching, situation, Preflight.NONE, new Away(), store, journal, ids);
    schedule =
        new MoveSchedule(
            moves, store, orders, inventory, watching, situation, Preflight.NONE, watching);
  }

  private ClusterObserved seen(int number) {
    NodeId primary = new NodeId(Objects.requireNonNull(primaries.get(cluster(number))));
    Cluster cluster =
        new Cluster(
            cluster(number),
            "c" + number,
            AUTOMATIC.with(PolicyField.DRILLS_ALLOWED, practising.contains(cluster(number))),
            Stream.of(
                    declared(number == 3 ? homeOfThird : "eu", number, home(number)),
                    declared("us", number, away(number)),
                    declared("ap", number, THIRD))
                .limit(third && number == 1 ? 3 : 2)
                .toList(),
            1,
            primary,
            false,
            1);
    boolean lost = silent.contains(primary.value());
    Diagnosis.Kind kind =
        degraded.contains(cluster.id()) ? Diagnosis.Kind.DEGRADED : Diagnosis.Kind.HEALTHY;
    return Lookout.seen(
        cluster,
        lost ? Diagnosis.Kind.PRIMARY_DEAD : kind,
        node -> seen(node, node.id().equals(primary), lost));
  }

  private Node declared(String region, int number, UUID id) {
    HostPort address = new HostPort(sharing ? region : region + number, 5432);
    return new Node(
        new NodeId(id), region + number, region, address, address, Promotion.ALLOWED, 0, false);
  }

  private NodeObservations seen(Node node, boolean primary, boolean lost) {
    Lsn position = new Lsn(WRITTEN - lags.getOrDefault(node.id().value(), 0L));
    ServerState state =
        Lookout.state(
            !primary,
            1,
            position,
            primary || lost
                ? null
                : new ServerState.Receiver("streaming", "primary", 5432, 1, Duration.ZERO, null),
            false);
    NodeObservations answered =
        NodeObservations.none(node).after(look(node, new ProbeResult.Answered(state)));
    return silent.contains(node.id().value())
        ? answered.after(look(node, new ProbeResult.Failed(FailureKind.REFUSED, "refused")))
        : answered;
  }

  private Observation look(Node node, ProbeResult result) {
    return new Observation(
        node.id(), "here", Instant.EPOCH, time.passed.minusMillis(10).toNanos(), result);
  }

  /** It decides about some clusters, and does not answer. */
  private final class Away implements Patroni {
    @Override
    public boolean decides(ClusterId cluster) {
      return atPatroni.contains(cluster);
    }

    @Override
    public PatroniCluster look(Cluster cluster) {
      return PatroniCluster.silent("it is away");
    }

    @Override
    public Answer order(
        Cluster cluster, Outcome wanted, PatroniCluster known, @Nullable Node target) {
      throw new AssertionError("nothing is carried out here");
    }
  }

  private final class Known extends FixedInventory {
    @Override
    public List<Region> regions() {
      return Stream.of(
              new Region("eu", "Eu", 0, 0, "eu", List.of(), 1),
              new Region("ap", "Ap", 0, 0, "eu", List.of(), 1),
              new Region("us", "Us", 0, 0, "us", List.of(), 1))
          .filter(region -> !region.code().equals(deleted))
          .toList();
    }

    @Override
    public List<Cluster> clusters() {
      return IntStream.rangeClosed(1, 3)
          .mapToObj(number -> seen(number).observations().cluster())
          .toList();
    }
  }
}
