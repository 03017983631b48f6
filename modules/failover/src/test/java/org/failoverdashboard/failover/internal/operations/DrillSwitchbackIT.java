package org.failoverdashboard.failover.internal.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.Operation.Kind;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.failover.internal.LeaderClusterFixture;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A drill goes there and back again. */
@Tag("operations")
class DrillSwitchbackIT extends LeaderClusterFixture {
  @Test
  void switchesBackOnceWhenTheFormerPrimaryStreams() throws SQLException, FailoverLogException {
    UUID drillId = runDrill();
    drillSwitchback().submitDue(Set.of());
    assertThat(repository().pendingOperations()).isEmpty();

    control.execute("update failover set rejoined_at = clock_timestamp()");
    lease.renew();
    drillSwitchback().submitDue(Set.of(oldPrimary.id()));
    assertThat(repository().pendingOperations()).as("while its slots are copied").isEmpty();
    drillSwitchback().submitDue(Set.of());
    drillSwitchback().submitDue(Set.of());

    PendingOperation switchback = repository().pendingOperations().getFirst();
    assertThat(switchback.kind()).isEqualTo(PendingOperation.Kind.DRILL);
    assertThat(switchback.target()).isEqualTo(oldPrimary.id());
    assertThat(switchback.overrides()).containsExactly("logical-slot-loss");
    assertThat(switchback.by()).isEqualTo(ADMIN);
    assertThat(switchback.reason()).isEqualTo("back after the drill: to see it");
    assertThat(operationService().page(null, 10))
        .extracting(Operation::id)
        .containsExactly(switchback.id(), drillId);

    control.execute(
        "update failover set id = '%s', rejoined_at = clock_timestamp() where id = '%s'"
            .formatted(switchback.id(), drillId));
    drillSwitchback().submitDue(Set.of());
    assertThat(operationService().page(null, 10)).hasSize(2);
  }

  @Test
  void skipsSwitchbackWhenOverdueOrSupersededOrNotLeader()
      throws SQLException, FailoverLogException {
    runDrill();
    control.execute(
        "update failover set rejoined_at = clock_timestamp(), ended_at = ended_at - interval '11"
            + " min'");
    drillSwitchback().submitDue(Set.of());
    assertThat(repository().pendingOperations()).isEmpty();

    control.execute("update failover set ended_at = clock_timestamp()");
    control.execute("update lease set token = token + 1");
    drillSwitchback().submitDue(Set.of());
    assertThat(repository().pendingOperations()).isEmpty();

    control.execute("update lease set token = token - 1");
    UUID other = operationService().submit(switchoverRequest("heir", "another"), ADMIN, null);
    control.execute(
        "update operation set ended_at = clock_timestamp(), ended_as = 'REFUSED' where id = '"
            + other
            + "'");
    drillSwitchback().submitDue(Set.of());
    assertThat(repository().pendingOperations()).isEmpty();
  }

  @Test
  void switchbackWaitsForARollingRestart() throws SQLException, FailoverLogException {
    runDrill();
    control.execute("update failover set rejoined_at = clock_timestamp()");
    insertRollingRestart();

    drillSwitchback().submitDue(Set.of());
    assertThat(repository().pendingOperations()).isEmpty();

    control.execute("update maintenance_job set state = 'COMPLETED', ended_at = clock_timestamp()");
    drillSwitchback().submitDue(Set.of());
    assertThat(repository().pendingOperations()).hasSize(1);
  }

  @Test
  void clientIdempotencyKeyDoesNotSuppressTheSwitchback()
      throws SQLException, FailoverLogException {
    runDrill("move " + insertRegionDrill() + " " + CLUSTER + " 1");
    control.execute("update failover set rejoined_at = clock_timestamp()");

    drillSwitchback().submitDue(Set.of());

    assertThat(repository().pendingOperations()).hasSize(1);
  }

  @Test
  void skipsSwitchbackForClustersInARegionDrill() throws SQLException, FailoverLogException {
    OperationParent move = new OperationParent(OperationParent.Type.MOVE, insertRegionDrill(), 1);
    Request request = new Request("orders", Kind.DRILL, "heir", List.of(), "to see it");
    complete(
        claim(
            Objects.requireNonNull(
                operationService().submitFor(move, request, ADMIN, Set.of()).id())));
    control.execute("update failover set rejoined_at = clock_timestamp()");

    drillSwitchback().submitDue(Set.of());
    assertThat(repository().pendingOperations()).isEmpty();

    control.execute("update operation set parent_type = null, parent_id = null, attempt = null");
    drillSwitchback().submitDue(Set.of());
    assertThat(repository().pendingOperations()).as("without its parent").hasSize(1);
  }

  private UUID insertRegionDrill() throws SQLException {
    UUID moveId = UUID.randomUUID();
    Sql.update(
        database,
        """
        insert into region_move (id, kind, drill, place, regions, reason, ordered_kind, ordered_by, request_digest)
        values (?, 'EVACUATE', true, 'eu', '{eu}', 'to see it', 'person', 'admin', 'd')
        """,
        moveId);
    return moveId;
  }

  private UUID runDrill() throws FailoverLogException {
    return runDrill(null);
  }

  /** A drill whose way there is completed. */
  private UUID runDrill(@Nullable String key) throws FailoverLogException {
    Request request =
        new Request("orders", Kind.DRILL, "heir", List.of("logical-slot-loss"), "to see it");
    UUID id = operationService().submit(request, ADMIN, key);
    complete(claim(id));
    return id;
  }

  private DrillSwitchback drillSwitchback() {
    Cluster afterDrill = cluster().withTerm(1, candidate.id());
    return new DrillSwitchback(auditedDatabase(), operationService(afterDrill), lease);
  }
}
