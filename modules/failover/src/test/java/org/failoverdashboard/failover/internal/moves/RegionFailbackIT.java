package org.failoverdashboard.failover.internal.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.api.RegionMoveService.ClusterMovePreview;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests failback to an evacuated region. */
@Tag("slow")
final class RegionFailbackIT extends MovedClusters {
  @Test
  void failsBackOnceTheFormerPrimaryHasCaughtUp() throws SQLException {
    empty();
    silent.addAll(List.of(home(2), home(3)));
    lags.put(home(1), 17L << 20);
    UUID id = begin(Kind.RETURN);

    schedule.reconcile();
    assertThat(states(id)).containsOnly(State.WAITING);

    lags.clear();
    schedule.reconcile();
    assertThat(states(id)).containsExactly(State.MOVING, State.WAITING, State.WAITING);
  }

  @Test
  void unavailableServerDoesNotBlockOtherRetries() throws SQLException {
    empty();
    silent.addAll(List.of(home(2), home(3)));
    UUID id = begin(Kind.RETURN);
    schedule.reconcile();
    end(1, "REFUSED", away(1));
    assertThat(states(id)).containsExactly(State.LEFT, State.WAITING, State.WAITING);

    schedule.reconcile();
    schedule.reconcile();

    assertThat(states(id)).containsExactly(State.MOVING, State.WAITING, State.WAITING);
  }

  /** One whose home stays away keeps the move open for as long as it likes. */
  @Test
  void ignoresAClusterThatLeavesAgainAfterFailback() throws SQLException {
    empty();
    silent.add(home(3));
    UUID id = begin(Kind.RETURN);
    schedule.reconcile();
    end(1, "COMPLETED", home(1));
    schedule.reconcile();

    primary(1, away(1));
    schedule.reconcile();
    schedule.reconcile();

    assertThat(states(id)).containsExactly(State.MOVED, State.MOVING, State.WAITING);
    assertThat(move(id).rows()).extracting(Row::attempt).containsOnly(1);
  }

  /**
   * The region it had been moved to is lost, and the rules take another standby than the old one.
   */
  @Test
  void skipsAClusterAlreadyInItsRegion() throws SQLException {
    UUID second = new UUID(4, 1);
    neighbour(second);
    empty();
    UUID id = begin(Kind.RETURN);

    replaced(1, 2, away(1), second);
    schedule.reconcile();

    assertThat(states(id)).containsExactly(State.MOVED, State.MOVING, State.WAITING);
    assertThat(move(id).move().clusters().getFirst().operation()).isNull();
    replaced(1, 3, second, home(1));
    assertThat(move(id).move().clusters().getFirst().incident()).isEqualTo(new UUID(2, 1));
  }

  /** Its clients stand in the region that it left, not in the other one. */
  @Test
  void anotherRegionOfTheDomainDoesNotCountAsFailedBack() throws SQLException {
    execute("insert into region values ('ap', 'Ap', 0, 0, 'eu', 0)");
    UUID other = new UUID(4, 1);
    node(1, other, "ap");
    UUID id =
        moves.begin(
            new RegionMoveService.Request(Kind.EVACUATE, "eu", true, "new racks"),
            ANN,
            Set.of("ann"),
            null);
    primary(1, other);
    primary(2, away(2));
    moves.setPaused(id, true, ANN);
    moves.end(id, ANN);

    UUID back =
        moves.begin(
            new RegionMoveService.Request(Kind.RETURN, "eu", true, "all is well"),
            ANN,
            Set.of("ann"),
            null);

    assertThat(move(back).move().clusters())
        .extracting(Member::cluster, Member::state)
        .containsExactly(tuple("c1", State.WAITING), tuple("c2", State.WAITING));
  }

  /** Its own way home is told, however often its primary is lost afterwards. */
  @Test
  void excludesIncidentsAfterTheFailback() throws SQLException {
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
  void explainsThatAClusterIsPaused() throws SQLException {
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
  void pausedMoveCanEndDespiteAnUnavailableServer() throws SQLException {
    empty();
    silent.add(home(3));
    UUID id = begin(Kind.RETURN);
    schedule.reconcile();
    assertThatThrownBy(() -> moves.end(id, ANN)).hasMessageContaining("is running. Pause it first");
    moves.setPaused(id, true, ANN);
    assertThatThrownBy(() -> moves.end(id, ANN)).hasMessageContaining("is switching over");
    end(1, "COMPLETED", home(1));
    primary(2, home(2));

    moves.end(id, ANN);

    assertThat(move(id).move().state()).isEqualTo(Progress.LEFT_BEHIND);
    assertThat(states(id)).containsExactly(State.MOVED, State.MOVED, State.LEFT);
    assertThat(move(id).move().clusters().getLast().said())
        .isEqualTo("the move was ended before its turn");
    assertThatThrownBy(() -> moves.end(id, ANN)).hasMessageContaining("has ended");

    moves.retry(id, ANN);
    schedule.reconcile();
    assertThat(states(id)).containsExactly(State.MOVED, State.MOVED, State.WAITING);
    silent.clear();
    schedule.reconcile();
    assertThat(states(id)).containsExactly(State.MOVED, State.MOVED, State.MOVING);
  }

  /** It left eu for ap, where it still stands. */
  @Test
  void pendingFailbackSurvivesAnotherEvacuation() throws SQLException {
    third();
    leaves("eu", THIRD);
    leaves("ap", THIRD);
    silent.add(home(1));
    RegionMoveService.Request all =
        new RegionMoveService.Request(Kind.RETURN, "eu", true, "all is well");
    UUID back = moves.begin(all, ANN, Set.of("ann"), null);

    leaves("ap", away(1));
    moves.begin(request(Kind.RETURN, "ap"), ANN, Set.of("ann"), null);
    silent.clear();
    schedule.reconcile();

    assertThat(move(back).move().clusters())
        .extracting(Member::home, Member::state)
        .containsExactly(tuple("eu1", State.MOVING));
  }

  @Test
  void evacuatesAndFailsBackAFailureDomain() throws SQLException {
    homeOfThird = "ap";
    execute("insert into region values ('ap', 'Ap', 0, 0, 'eu', 0)");
    execute("update node set region_code = 'ap' where id = '%s'".formatted(home(3)));
    RegionMoveService.Request all =
        new RegionMoveService.Request(Kind.EVACUATE, "eu", true, "new racks");
    assertThat(foresee(Kind.EVACUATE))
        .extracting(ClusterMovePreview::cluster)
        .containsExactly("c1", "c2");
    assertThat(moves.preview(all))
        .extracting(ClusterMovePreview::target)
        .containsExactly("us1", "us2", "us3");

    UUID id = moves.begin(all, ANN, Set.of("ann"), null);
    assertThat(store.closed()).containsExactlyInAnyOrder("eu", "ap");
    for (int number = 1; number <= 3; number++) {
      schedule.reconcile();
      end(number, "COMPLETED", away(number));
    }
    schedule.reconcile();
    assertThat(move(id).move().state()).isEqualTo(Progress.DONE);

    assertThatThrownBy(() -> begin(Kind.RETURN)).hasMessageContaining("evacuated together with ap");
    UUID back =
        moves.begin(
            new RegionMoveService.Request(Kind.RETURN, "ap", true, "all is well"),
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
  void failsBackADomainEvacuatedRegionByRegion() throws SQLException {
    third();
    leaves("eu", THIRD);
    leaves("ap", away(1));
    RegionMoveService.Request all =
        new RegionMoveService.Request(Kind.RETURN, "eu", true, "all is well");

    assertThat(moves.preview(all)).extracting(ClusterMovePreview::target).containsExactly("eu1");
    UUID back = moves.begin(all, ANN, Set.of("ann"), null);

    assertThat(move(back).move().clusters()).extracting(Member::home).containsExactly("eu1");
    assertThat(store.closed()).isEmpty();
  }

  /**
   * One completes its way out, one is undone, and the rules replace the lost primary of a third.
   */
  @Test
  void includesAClusterThatLeavesDuringTheFailback() throws SQLException {
    UUID there = begin(Kind.EVACUATE);
    for (int number = 1; number <= 2; number++) {
      schedule.reconcile();
      failOver(operation(there, number), number, away(number));
      execute("update failover set started_at = started_at - interval '31 s'");
    }
    UUID lost = new UUID(6, 3);
    failOver(lost, 3, null);

    UUID back = begin(Kind.RETURN);
    schedule.reconcile();
    assertThat(states(back)).containsExactly(State.WAITING, State.WAITING, State.WAITING);

    completed(operation(there, 1));
    end(1, "COMPLETED", away(1));
    execute("update failover set state = 'ABANDONED', ended_at = now() where state = 'RUNNING'");
    end(2, "ABANDONED", home(2));
    execute("update failover set state = 'COMPLETED' where id = '%s'".formatted(lost));
    primary(3, away(3));
    schedule.reconcile();
    assertThat(states(back)).containsExactly(State.MOVING, State.MOVED, State.WAITING);
  }

  /** Patroni takes its time, and there is no failover of it. */
  @Test
  void includesAClusterThatPatroniMovesDuringTheFailback() throws SQLException {
    UUID there = begin(Kind.EVACUATE);
    schedule.reconcile();
    execute("update operation set handed_over_at = clock_timestamp() - interval '31 s'");

    UUID back = begin(Kind.RETURN);
    schedule.reconcile();
    assertThat(states(back)).containsExactly(State.WAITING);

    end(1, "COMPLETED", away(1));
    schedule.reconcile();
    assertThat(states(back)).containsExactly(State.MOVING);
  }

  /** Its servers stand in a region with another code by now. */
  @Test
  void failsBackADeletedRegion() throws SQLException {
    empty();
    execute("insert into region values ('eu-new', 'Eu', 0, 0, 'eu', 0)");
    execute("update node set region_code = 'eu-new' where region_code = 'eu'");
    execute("delete from region where code = 'eu'");
    deleted = "eu";
    assertThatThrownBy(() -> moves.begin(request(Kind.RETURN, "uk"), ANN, Set.of("ann"), null))
        .hasMessage("There is no region uk.");
    assertThat(foresee(Kind.RETURN))
        .extracting(ClusterMovePreview::target)
        .containsExactly("eu1", "eu2", "eu3");

    UUID back = begin(Kind.RETURN);

    assertThat(store.closed()).isEmpty();
    schedule.reconcile();
    end(1, "COMPLETED", home(1));
    schedule.reconcile();
    assertThat(states(back)).containsExactly(State.MOVED, State.MOVING, State.WAITING);
    assertThatThrownBy(() -> begin(Kind.RETURN)).hasMessage("There is no region eu.");
  }

  /** Rolling maintenance: eu is brought home, and us emptied before the servers in eu caught up. */
  @Test
  void keepsAClusterThatAlreadyReturnedToItsOwnRegion() throws SQLException {
    empty();
    lags.putAll(Map.of(home(1), 17L << 20, home(2), 17L << 20, home(3), 17L << 20));
    UUID eu = begin(Kind.RETURN);
    schedule.reconcile();
    moves.begin(request(Kind.EVACUATE, "us"), ANN, Set.of("ann"), null);
    lags.clear();
    schedule.reconcile();
    end(1, "COMPLETED", home(1));
    end(2, "COMPLETED", home(2));
    assertThat(states(eu)).containsExactly(State.MOVED, State.MOVED, State.WAITING);

    UUID back = moves.begin(request(Kind.RETURN, "us"), ANN, Set.of("ann"), null);

    assertThat(states(back)).as("the third goes to eu yet").isEmpty();
    schedule.reconcile();
    assertThat(states(eu)).containsExactly(State.MOVED, State.MOVED, State.MOVING);
  }

  /**
   * It left eu for us, and that for ap; then us is brought home first, though its server is off.
   */
  @Test
  void onlyTheLatestFailbackMovesACluster() throws SQLException {
    third();
    leaves("eu", away(1));
    leaves("us", THIRD);
    silent.add(away(1));
    UUID older = moves.begin(request(Kind.RETURN, "us"), ANN, Set.of("ann"), null);
    schedule.reconcile();
    assertThat(states(older)).containsExactly(State.WAITING);

    UUID home = begin(Kind.RETURN);
    schedule.reconcile();
    end(1, "COMPLETED", home(1));
    silent.clear();
    schedule.reconcile();
    schedule.reconcile();

    assertThat(states(home)).containsExactly(State.MOVED);
    assertThat(states(older)).isEmpty();
    assertThat(move(older).move().state()).isEqualTo(Progress.DONE);
  }

  /** The observer that led died in between. */
  @Test
  void leaderFailsBackOnceAfterADrill() throws SQLException {
    practising.add(cluster(1));
    RegionMoveService.Request drill =
        new RegionMoveService.Request(Kind.EVACUATE, "eu", false, "x".repeat(2000), true);
    UUID there = moves.begin(drill, ANN, Set.of("ann"), null);
    schedule.reconcile();
    assertThat(kind(there, 1)).isEqualTo(Operation.Kind.DRILL);
    end(1, "COMPLETED", away(1));
    primary(2, away(2));
    moves.setPaused(there, true, ANN);
    moves.end(there, ANN);

    assemble();
    schedule.reconcile();
    schedule.reconcile();
    schedule.reconcile();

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
  void drillFailbackIncludesClustersThatForbidDrills() throws SQLException {
    practising.add(cluster(2));
    atPatroni.add(cluster(2));
    empty();
    begin(Kind.RETURN);
    RegionMoveService.Request drill =
        new RegionMoveService.Request(Kind.EVACUATE, "eu", false, "to see", true);
    moves.begin(drill, ANN, Set.of("ann"), null);
    schedule.reconcile();
    schedule.reconcile();

    UUID back = moves.moves().getFirst().id();
    assertThat(states(back)).containsExactly(State.MOVING, State.WAITING, State.WAITING);
    assertThat(kind(back, 1)).isEqualTo(Operation.Kind.SWITCHOVER);

    end(1, "COMPLETED", home(1));
    schedule.reconcile();
    assertThat(kind(back, 2)).as("Patroni knows no drills").isEqualTo(Operation.Kind.SWITCHOVER);
  }

  /** The region is emptied of the first cluster alone. */
  private void leaves(String region, UUID heir) throws SQLException {
    UUID id = moves.begin(request(Kind.EVACUATE, region), ANN, Set.of("ann"), null);
    primary(1, heir);
    moves.setPaused(id, true, ANN);
    moves.end(id, ANN);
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
}
