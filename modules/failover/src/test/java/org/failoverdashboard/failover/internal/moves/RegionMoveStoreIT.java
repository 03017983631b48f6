package org.failoverdashboard.failover.internal.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Entry;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Home;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Row;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Stored;
import org.failoverdashboard.failover.internal.repository.IdempotentRequest;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On a real control database: what becomes of a move is known from its rows alone. */
@Tag("regions")
class RegionMoveStoreIT extends ThreeClusters {
  @Test
  void derivesEachClustersStateFromItsOperation() throws SQLException {
    UUID id = record(entry(Kind.EVACUATE, null));
    assertThat(states(id)).containsExactly(State.WAITING, State.WAITING, State.WAITING);

    insertOperation(id, 1, "null");
    insertOperation(id, 2, "'REFUSED'");
    assertThat(states(id)).containsExactly(State.MOVING, State.NOT_MOVED, State.WAITING);
    assertThat(move(id).move().clusters().get(1).said()).isEqualTo("it is paused");

    execute("update operation set ended_at = clock_timestamp(), ended_as = 'COMPLETED'");
    primary(1, remoteNodeId(1));
    primary(3, remoteNodeId(3));
    assertThat(states(id))
        .as("the third was failed over meanwhile")
        .containsExactly(State.MOVED, State.NOT_MOVED, State.MOVED);
  }

  /** Patroni, or a failover, took the other standby of the same region. */
  @Test
  void primaryOnAnotherNodeInTheRegionHasNotMoved() throws SQLException {
    UUID other = new UUID(4, 1);
    addLocalStandby(other);
    UUID id = record(entry(Kind.EVACUATE, null));
    insertOperation(id, 1, "'COMPLETED'");
    primary(1, other);

    assertThat(states(id)).startsWith(State.NOT_MOVED);
    assertThat(move(id).rows())
        .extracting(Row::atHome)
        .as("it needs not come home")
        .first()
        .isEqualTo(true);

    primary(1, remoteNodeId(1));
    assertThat(states(id)).startsWith(State.MOVED);
  }

  @Test
  void keepsClusterMoveResultUntilItIsRetried() throws SQLException {
    UUID id = record(entry(Kind.EVACUATE, null));
    insertOperation(id, 1, "'REFUSED'");
    primary(2, remoteNodeId(2));
    primary(3, remoteNodeId(3));
    store.end(move(id), List.of());
    primary(1, remoteNodeId(1));
    primary(2, homeNodeId(2));

    assertThat(states(id)).containsExactly(State.NOT_MOVED, State.MOVED, State.MOVED);
    assertThat(move(id).move().state()).isEqualTo(Progress.LEFT_BEHIND);

    store.retry(move(id), move(id).rows().getFirst());
    assertThat(states(id)).containsExactly(State.MOVED, State.MOVED, State.MOVED);
  }

  /** The target failed during the first attempt, which had already interrupted writes. */
  @Test
  void listsTheIncidentOfEveryAttempt() throws SQLException {
    UUID id = record(entry(Kind.EVACUATE, null));
    insertOperation(id, 1, "'ABANDONED'");
    execute("update operation set incident_id = '%s'".formatted(new UUID(6, 1)));
    store.retry(move(id), move(id).rows().getFirst());
    insertOperation(id, 1, "'COMPLETED'");
    execute(
        "update operation set incident_id = '%s' where incident_id is null"
            .formatted(new UUID(6, 2)));

    Member member = move(id).move().clusters().getFirst();

    assertThat(member.incident()).isEqualTo(new UUID(6, 2));
    assertThat(member.incidents()).containsExactlyInAnyOrder(new UUID(6, 1), new UUID(6, 2));
  }

  @Test
  void unplannedFailoverCountsAsMoved() throws SQLException {
    UUID id = record(entry(Kind.EVACUATE, null));
    insertOperation(id, 2, "'REFUSED'");
    failOverPrimary(1);
    failOverPrimary(2);
    primary(1, remoteNodeId(1));

    List<Member> members = move(id).move().clusters();

    assertThat(members).extracting(Member::state).startsWith(State.MOVED, State.NOT_MOVED);
    assertThat(members).extracting(Member::replaced).containsExactly(true, true, false);
    assertThat(members.getFirst().said())
        .isEqualTo("its primary failed and was replaced: it is dead");
    assertThat(members.getFirst().incident()).isEqualTo(new UUID(5, 1));
  }

  @Test
  void explainsWhyAClusterHasNotMoved() throws SQLException {
    UUID id = record(entry(Kind.RETURN, null));
    primary(1, remoteNodeId(1));
    primary(2, remoteNodeId(2));
    primary(3, remoteNodeId(3));
    execute("delete from node where id = '%s'".formatted(homeNodeId(1)));
    insertOperation(id, 2, "null");
    execute("update operation set outcome = null, expires_at = clock_timestamp()");
    execute(
        "insert into operation (id, cluster_id, kind, reason, ordered_kind, ordered_by, expires_at,"
            + " request_digest) values ('%s', '%s', 'SWITCHOVER', 'r', 'person', 'bob',"
                .formatted(UUID.randomUUID(), clusterId(3).value())
            + " clock_timestamp() + interval '1 min', 'd')");

    assertThat(states(id)).containsExactly(State.NOT_MOVED, State.NOT_MOVED, State.WAITING);
    assertThat(move(id).move().clusters())
        .extracting(Member::said)
        .satisfiesExactly(
            reason -> assertThat(reason).contains("no longer in the inventory"),
            reason -> assertThat(reason).contains("no leader instance"),
            reason -> assertThat(reason).contains("another operation"));
  }

  @Test
  void regionStaysClosedUntilFailback() throws SQLException {
    UUID id = record(entry(Kind.EVACUATE, null));

    assertThat(store.closedRegions()).containsExactly("eu");
    assertThatThrownBy(() -> record(entry(Kind.EVACUATE, null)))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("eu is already closed by evacuation " + id);
    assertThatThrownBy(() -> store.requireOpen(List.of("us", "eu")))
        .as("of a failure domain only one is")
        .hasMessageStartingWith("eu is already closed by evacuation " + id + ". ");
    store.requireOpen(List.of("us"));

    record(entry(Kind.RETURN, null));

    assertThat(store.closedRegions()).isEmpty();
    assertThat(move(id).move().endedAt()).as("it begins nothing any more").isNotNull();
  }

  /** It was held, and brought home before it had ended. */
  @Test
  void evacuationKeepsItsResultsAfterFailback() throws SQLException {
    UUID id = record(entry(Kind.EVACUATE, null));
    primary(1, remoteNodeId(1));

    UUID failbackId = record(entry(Kind.RETURN, null));
    primary(1, homeNodeId(1));

    assertThat(states(id)).containsExactly(State.MOVED, State.NOT_MOVED, State.NOT_MOVED);
    assertThat(move(id).move().clusters())
        .extracting(Member::said)
        .satisfiesExactly(
            reason -> assertThat(reason).isNull(),
            reason -> assertThat(reason).contains("ended before its turn"),
            reason -> assertThat(reason).contains("ended before its turn"));
    record(entry(Kind.EVACUATE, null));
    primary(1, remoteNodeId(1));
    assertThat(states(failbackId)).containsExactly(State.MOVED, State.MOVED, State.MOVED);
  }

  @Test
  void marksAnOverdueSwitchoverAsHung() throws SQLException {
    UUID id = record(entry(Kind.EVACUATE, null));
    insertOperation(id, 1, "null");
    execute(
        "insert into failover (id, incident_id, cluster_id, term, state, rule, reason, old_primary,"
            + " old_position, old_timeline, synchronous_standby_names) select id, id, cluster_id, 2,"
            + " 'RUNNING', 'switchover-ordered', 'it is ordered', '%s', '0/0', 1, '' from operation"
                .formatted(homeNodeId(1)));
    assertThat(move(id).rows().getFirst().hangs()).isFalse();

    execute("update failover set started_at = started_at - interval '31 s'");

    assertThat(move(id).rows()).extracting(Row::hangs).containsExactly(true, false, false);
  }

  /** There is no failover of it. */
  @Test
  void tracksAPatroniSwitchover() throws SQLException {
    UUID id = record(entry(Kind.EVACUATE, null));
    insertOperation(id, 1, "null");
    UUID incident = new UUID(5, 1);
    execute(
        "update operation set handed_over_at = clock_timestamp(), incident_id = '%s'"
            .formatted(incident));

    Member member = move(id).move().clusters().getFirst();

    assertThat(member.incident()).isEqualTo(incident);
    assertThat(member.begunAt()).isNotNull();
    assertThat(move(id).rows().getFirst().hangs()).isFalse();

    execute("update operation set handed_over_at = handed_over_at - interval '31 s'");
    assertThat(states(id)).startsWith(State.MOVING);
    assertThat(move(id).rows()).extracting(Row::hangs).containsExactly(true, false, false);
    execute("update operation set ended_at = clock_timestamp(), ended_as = 'ABANDONED'");
    assertThat(move(id).rows().getFirst().hangs()).isFalse();
  }

  @Test
  void sameIdempotencyKeyReturnsTheSameMove() throws SQLException {
    UUID id = record(entry(Kind.EVACUATE, "key"));

    assertThat(record(entry(Kind.EVACUATE, "key"))).isEqualTo(id);
    assertThat(store.findDuplicate(new IdempotentRequest(ANN, "key", "EVACUATE"))).contains(id);
    assertThatThrownBy(() -> store.findDuplicate(new IdempotentRequest(ANN, "key", "another")))
        .isInstanceOf(InventoryConflictException.class);
  }

  private UUID record(Entry entry) throws SQLException {
    DomainEvent event =
        new DomainEvent(
            entry.id(), "system", "fleet.told", Instant.EPOCH, ANN, null, "a test", Map.of());
    return store.record(entry, event);
  }

  private static Entry entry(Kind kind, @Nullable String key) {
    List<Home> homes =
        List.of(1, 2, 3).stream()
            .map(n -> new Home(clusterId(n), new NodeId(homeNodeId(n))))
            .toList();
    return new Entry(
        UUID.randomUUID(),
        kind,
        false,
        "eu",
        List.of("eu"),
        "new racks",
        new IdempotentRequest(ANN, key, kind.name()),
        Set.of("ann"),
        null,
        homes,
        List.of());
  }

  /** Stores the switchover of the cluster's current attempt. */
  private void insertOperation(UUID moveId, int number, String endState) throws SQLException {
    Stored stored = move(moveId);
    execute(
        "insert into operation (id, cluster_id, kind, reason, ordered_kind, ordered_by, expires_at,"
            + " request_digest, parent_type, parent_id, attempt, needs_link, ended_as, ended_at, outcome) values ("
            + "'%s', '%s', 'SWITCHOVER', 'r', 'person', 'ann', clock_timestamp() + interval '1 min',"
                .formatted(UUID.randomUUID(), clusterId(number).value())
            + " 'd', 'MOVE', '%s', %d, false, %s, case when %s is null then null else clock_timestamp() end,"
                .formatted(moveId, stored.rows().get(number - 1).attempt(), endState, endState)
            + " 'it is paused')");
  }

  /** The rules replace its primary. */
  private void failOverPrimary(int number) throws SQLException {
    execute(
        "insert into failover (id, incident_id, cluster_id, term, state, rule, reason, old_primary,"
            + " old_position, old_timeline, synchronous_standby_names, ended_at) values ('%s', '%s',"
                .formatted(UUID.randomUUID(), new UUID(5, number))
            + " '%s', 2, 'COMPLETED', 'primary-dead', 'it is dead', '%s', '0/0', 1, '',"
                .formatted(clusterId(number).value(), homeNodeId(number))
            + " clock_timestamp())");
  }
}
