package org.failoverdashboard.failover.internal.orders;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.Operation.Kind;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.failover.internal.LeaderClusterFixture;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A drill goes there and back again. */
class DrillSwitchbackIT extends LeaderClusterFixture {
  @Test
  void switchesBackOnceWhenTheFormerPrimaryStreams() throws SQLException, FailoverLogException {
    UUID there = drill();
    drills().submitDue(Set.of());
    assertThat(repository().pendingOperations()).isEmpty();

    control.execute("update failover set rejoined_at = clock_timestamp()");
    lease.renew();
    drills().submitDue(Set.of(old.id()));
    assertThat(repository().pendingOperations()).as("while its slots are copied").isEmpty();
    drills().submitDue(Set.of());
    drills().submitDue(Set.of());

    PendingOperation back = repository().pendingOperations().getFirst();
    assertThat(back.kind()).isEqualTo(PendingOperation.Kind.DRILL);
    assertThat(back.target()).isEqualTo(old.id());
    assertThat(back.lifts()).containsExactly("logical-slot-loss");
    assertThat(back.by()).isEqualTo(ADMIN);
    assertThat(back.reason()).isEqualTo("back after the drill: to see it");
    assertThat(orders().page(null, 10)).extracting(Operation::id).containsExactly(back.id(), there);

    control.execute(
        "update failover set id = '%s', rejoined_at = clock_timestamp() where id = '%s'"
            .formatted(back.id(), there));
    drills().submitDue(Set.of());
    assertThat(orders().page(null, 10)).hasSize(2);
  }

  @Test
  void doesNotSwitchBackWhenLateSupersededOrNotLeader() throws SQLException, FailoverLogException {
    drill();
    control.execute(
        "update failover set rejoined_at = clock_timestamp(), ended_at = ended_at - interval '11"
            + " min'");
    drills().submitDue(Set.of());
    assertThat(repository().pendingOperations()).isEmpty();

    control.execute("update failover set ended_at = clock_timestamp()");
    control.execute("update lease set token = token + 1");
    drills().submitDue(Set.of());
    assertThat(repository().pendingOperations()).isEmpty();

    control.execute("update lease set token = token - 1");
    UUID other = orders().submit(switchover("heir", "another"), ADMIN, null);
    control.execute(
        "update operation set ended_at = clock_timestamp(), ended_as = 'REFUSED' where id = '"
            + other
            + "'");
    drills().submitDue(Set.of());
    assertThat(repository().pendingOperations()).isEmpty();
  }

  @Test
  void waitsForARollingRestart() throws SQLException, FailoverLogException {
    drill();
    control.execute("update failover set rejoined_at = clock_timestamp()");
    rollingRestart();

    drills().submitDue(Set.of());
    assertThat(repository().pendingOperations()).isEmpty();

    control.execute("update maintenance_job set state = 'COMPLETED', ended_at = clock_timestamp()");
    drills().submitDue(Set.of());
    assertThat(repository().pendingOperations()).hasSize(1);
  }

  @Test
  void clientKeyDoesNotSuppressTheSwitchback() throws SQLException, FailoverLogException {
    drill("move " + regionDrill() + " " + CLUSTER + " 1");
    control.execute("update failover set rejoined_at = clock_timestamp()");

    drills().submitDue(Set.of());

    assertThat(repository().pendingOperations()).hasSize(1);
  }

  @Test
  void skipsClustersOfARegionDrill() throws SQLException, FailoverLogException {
    OperationParent move = new OperationParent(OperationParent.Type.MOVE, regionDrill(), 1);
    Request request = new Request("orders", Kind.DRILL, "heir", List.of(), "to see it");
    complete(
        claim(Objects.requireNonNull(orders().submitFor(move, request, ADMIN, Set.of()).id())));
    control.execute("update failover set rejoined_at = clock_timestamp()");

    drills().submitDue(Set.of());
    assertThat(repository().pendingOperations()).isEmpty();

    control.execute("update operation set parent_type = null, parent_id = null, attempt = null");
    drills().submitDue(Set.of());
    assertThat(repository().pendingOperations()).as("without its parent").hasSize(1);
  }

  private UUID regionDrill() throws SQLException {
    UUID move = UUID.randomUUID();
    Sql.update(
        database,
        """
        insert into region_move (id, kind, drill, place, regions, reason, ordered_kind, ordered_by, request_digest)
        values (?, 'EVACUATE', true, 'eu', '{eu}', 'to see it', 'person', 'admin', 'd')
        """,
        move);
    return move;
  }

  private UUID drill() throws FailoverLogException {
    return drill(null);
  }

  /** A drill whose way there is completed. */
  private UUID drill(@Nullable String key) throws FailoverLogException {
    Request request =
        new Request("orders", Kind.DRILL, "heir", List.of("logical-slot-loss"), "to see it");
    UUID id = orders().submit(request, ADMIN, key);
    complete(claim(id));
    return id;
  }

  private DrillSwitchback drills() {
    Cluster afterDrill =
        new Cluster(
            new ClusterId(CLUSTER),
            "orders",
            Policy.FASTEST,
            List.of(old, heir),
            1,
            heir.id(),
            false,
            0);
    return new DrillSwitchback(audited(), orders(afterDrill), lease);
  }
}
