package org.failoverdashboard.failover.internal.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.api.RegionMoveService.ClusterMovePreview;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.junit.jupiter.api.Test;

/** Tests region evacuation. */
final class RegionEvacuationIT extends MovedClusters {
  /** A copy of the last one's old primary would hold up its writers. */
  @Test
  void movesClustersOnASharedHostSequentially() throws SQLException {
    sharing = true;
    UUID id = begin(Kind.EVACUATE);
    schedule.reconcile();
    end(1, "COMPLETED", away(1));
    degraded.add(cluster(1));

    schedule.reconcile();
    assertThat(states(id)).containsExactly(State.MOVED, State.WAITING, State.WAITING);

    degraded.clear();
    schedule.reconcile();
    assertThat(states(id)).containsExactly(State.MOVED, State.MOVING, State.WAITING);
  }

  /** Each region is emptied by an order of its own. */
  @Test
  void serializesASharedHostAcrossMoves() throws SQLException {
    sharing = true;
    primary(3, away(3));
    UUID eu = begin(Kind.EVACUATE);
    UUID us = moves.begin(request(Kind.EVACUATE, "us"), ANN, Set.of("ann"), null);

    schedule.reconcile();
    schedule.reconcile();
    assertThat(states(eu)).containsExactly(State.MOVING, State.WAITING);
    assertThat(states(us)).containsExactly(State.WAITING);
  }

  @Test
  void movesClustersOnSeparateHostsConcurrently() throws SQLException {
    UUID id = begin(Kind.EVACUATE);
    schedule.reconcile();
    end(1, "COMPLETED", away(1));
    degraded.add(cluster(1));

    schedule.reconcile();

    assertThat(states(id)).containsExactly(State.MOVED, State.MOVING, State.WAITING);
  }

  /** Its failover takes it out of the region, or leaves it to the next turn. */
  @Test
  void skipsAClusterThatIsFailingOver() throws SQLException {
    UUID id = begin(Kind.EVACUATE);
    UUID failover = new UUID(6, 1);
    failOver(failover, 1, null);

    schedule.reconcile();

    assertThat(states(id)).containsExactly(State.WAITING, State.MOVING, State.WAITING);
    assertThat(move(id).move().clusters().getFirst().said())
        .isEqualTo("its primary is being replaced");

    completed(failover);
    primary(1, away(1));
    schedule.reconcile();
    assertThat(states(id)).startsWith(State.MOVED);
  }

  /** The first cluster leaves eu for us, which is to be emptied by then. */
  @Test
  void includesPrimariesThatArriveDuringTheEvacuation() throws SQLException {
    UUID eu = begin(Kind.EVACUATE);
    schedule.reconcile();
    UUID there = operation(eu, 1);
    failOver(there, 1, away(1));
    UUID us = moves.begin(request(Kind.EVACUATE, "us"), ANN, Set.of("ann"), null);

    schedule.reconcile();
    assertThat(move(us).move().state()).isEqualTo(Progress.MOVING);
    assertThat(states(us)).isEmpty();

    completed(there);
    primary(1, away(1));
    schedule.reconcile();
    assertThat(states(us)).containsExactly(State.MOVING);
    assertThat(move(us).move().clusters().getFirst().home()).isEqualTo("us1");

    execute("insert into region values ('ap', 'Ap', 0, 0, 'ap', 0)");
    node(1, new UUID(4, 1), "ap");
    end(1, "COMPLETED", new UUID(4, 1));
    schedule.reconcile();
    assertThat(move(us).move().state()).isEqualTo(Progress.DONE);
  }

  /** It was told to have left, and was brought back by a failover before the others had. */
  @Test
  void movesAReturningPrimaryAgain() throws SQLException {
    UUID id = begin(Kind.EVACUATE);
    primary(1, away(1));
    moves.setPaused(id, true, ANN);
    moves.end(id, ANN);
    primary(1, home(1));
    moves.retry(id, ANN);
    assertThat(states(id)).startsWith(State.MOVED);

    schedule.reconcile();

    assertThat(states(id)).containsExactly(State.MOVING, State.WAITING, State.WAITING);
  }

  @Test
  void pausedMoveEndsWhenAllClustersHaveMoved() throws SQLException {
    UUID id = begin(Kind.EVACUATE);
    schedule.reconcile();
    moves.setPaused(id, true, ANN);
    end(1, "COMPLETED", away(1));
    schedule.reconcile();
    assertThat(states(id)).containsExactly(State.MOVED, State.WAITING, State.WAITING);
    assertThat(move(id).move().state()).isEqualTo(Progress.HELD);

    primary(2, away(2));
    primary(3, away(3));
    schedule.reconcile();

    assertThat(move(id).move().state()).isEqualTo(Progress.DONE);
  }

  /** It would arrive after the region was told to be empty. */
  @Test
  void refusesWhileAClusterIsFailingBack() throws SQLException {
    empty();
    UUID back = begin(Kind.RETURN);
    schedule.reconcile();

    assertThatThrownBy(() -> begin(Kind.EVACUATE))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("failing back to eu");
    assertThatThrownBy(() -> foresee(Kind.EVACUATE)).hasMessageContaining("failing back to eu");

    end(1, "COMPLETED", home(1));
    UUID again = begin(Kind.EVACUATE);
    assertThat(states(again))
        .as("the others have not come back yet")
        .containsExactly(State.WAITING, State.MOVED, State.MOVED);
    assertThatThrownBy(() -> moves.retry(back, ANN))
        .hasMessageContaining("eu is already closed by evacuation " + again);
  }

  /** Its old primary was still away when the other region was emptied again. */
  @Test
  void failbackToAnOpenRegionContinues() throws SQLException {
    homeOfThird = "ap";
    execute("insert into region values ('ap', 'Ap', 0, 0, 'eu', 0)");
    execute("update node set region_code = 'ap', name = 'ap3' where id = '%s'".formatted(home(3)));
    moves.begin(domain(Kind.EVACUATE), ANN, Set.of("ann"), null);
    for (int number = 1; number <= 3; number++) {
      primary(number, away(number));
    }
    silent.addAll(List.of(home(2), home(3)));
    UUID back = moves.begin(domain(Kind.RETURN), ANN, Set.of("ann"), null);
    schedule.reconcile();
    end(1, "COMPLETED", home(1));

    UUID again = begin(Kind.EVACUATE);

    assertThat(states(back)).containsExactly(State.MOVED, State.LEFT, State.WAITING);
    assertThat(states(again)).containsExactly(State.WAITING, State.MOVED);
    assertThatThrownBy(() -> foresee(Kind.RETURN, "ap"))
        .hasMessage("ap is being failed back by move %s. Wait for it to finish.".formatted(back));

    moves.setPaused(back, true, ANN);
    moves.end(back, ANN);
    assertThatThrownBy(() -> foresee(Kind.RETURN, "ap"))
        .hasMessageContaining("by move %s, but some clusters did not move".formatted(back));
    moves.retry(back, ANN);
    silent.clear();
    schedule.reconcile();
    assertThat(states(back)).containsExactly(State.MOVED, State.LEFT, State.MOVING);
    end(3, "COMPLETED", home(3));
    end(1, "COMPLETED", away(1));
    schedule.reconcile();

    assertThatThrownBy(() -> moves.retry(back, ANN))
        .hasMessageContaining("eu is already closed by evacuation " + again);
    assertThat(states(begin(Kind.RETURN))).containsExactly(State.WAITING, State.WAITING);
  }

  /** Their old primaries were still being copied. */
  @Test
  void unfinishedFailbackCarriesOverToTheNext() throws SQLException {
    empty();
    silent.addAll(List.of(home(2), home(3)));
    begin(Kind.RETURN);
    schedule.reconcile();
    end(1, "COMPLETED", home(1));
    UUID again = begin(Kind.EVACUATE);
    schedule.reconcile();
    end(1, "COMPLETED", away(1));
    schedule.reconcile();
    assertThat(move(again).move().state()).isEqualTo(Progress.DONE);

    UUID back = begin(Kind.RETURN);

    assertThat(move(back).move().clusters())
        .extracting(Member::home, Member::state)
        .containsExactly(
            tuple("eu1", State.WAITING), tuple("eu2", State.WAITING), tuple("eu3", State.WAITING));
  }

  @Test
  void previewShowsARefusal() throws SQLException {
    assertThat(foresee(Kind.EVACUATE))
        .extracting(ClusterMovePreview::target)
        .contains("us1", "us2", "us3");

    UUID id = begin(Kind.EVACUATE);

    assertThatThrownBy(() -> foresee(Kind.EVACUATE))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("eu is already closed by evacuation " + id);
  }

  @Test
  void previewShowsAPatroniRefusal() {
    atPatroni.add(cluster(2));

    assertThat(foresee(Kind.EVACUATE))
        .extracting(ClusterMovePreview::target, ClusterMovePreview::blockedBy)
        .containsExactly(
            tuple("us1", null),
            tuple(null, "Patroni manages this cluster, but its API is not responding: it is away"),
            tuple("us3", null));
  }

  @Test
  void previewShowsClustersThatForbidDrills() {
    RegionMoveService.Request drill =
        new RegionMoveService.Request(Kind.EVACUATE, "eu", false, "to see", true);

    assertThat(moves.preview(drill))
        .extracting(ClusterMovePreview::blockedBy)
        .containsOnly("the policy does not allow drills");
  }

  /** The region to which all had been moved is lost: the way out is the one that was emptied. */
  @Test
  void previewShowsAFailoverIntoTheReopenedRegion() throws SQLException {
    empty();
    silent.add(away(1));

    assertThat(foresee(Kind.RETURN))
        .extracting(
            ClusterMovePreview::cluster,
            ClusterMovePreview::target,
            ClusterMovePreview::blockedBy,
            ClusterMovePreview::lost)
        .containsExactly(
            tuple("c1", "eu1", null, true),
            tuple("c2", "eu2", null, false),
            tuple("c3", "eu3", null, false));
  }

  /** Of eu and ap. */
  private static RegionMoveService.Request domain(Kind kind) {
    return new RegionMoveService.Request(kind, "eu", true, "new racks");
  }
}
