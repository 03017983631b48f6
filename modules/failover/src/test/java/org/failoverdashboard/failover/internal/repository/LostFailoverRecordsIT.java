package org.failoverdashboard.failover.internal.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.supervise.rejoin.RejoinCandidate;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.PlaintextCipher;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;

/** The control database has lost a term or a failover, which is recorded again. */
final class LostFailoverRecordsIT extends TwoInstancesFixture {
  /** It failed over without its last second, or was restored. */
  @Test
  void restoresAndReportsALostTerm() throws SQLException, FailoverLogException {
    Cluster known = cluster().withTerm(7, heir.id());

    assertThat(repository(first).restoreTerm(known, first.token())).isTrue();
    assertThat(repository(first).restoreTerm(known, first.token())).as("a second time").isFalse();
    assertThat(repository(first).restoreTerm(known.withTerm(6, old.id()), first.token())).isFalse();

    assertThat(number("select term from cluster")).isEqualTo(7);
    assertThat(number("select count(*) from cluster where primary_node = '" + heir.id() + "'"))
        .isEqualTo(1);
    assertThat(recovered).containsExactly(known);
  }

  /** Its standby took its place, and had not received the last second. */
  @Test
  void restoresALostTerm() throws FailoverLogException, SQLException {
    Cluster known = cluster().withTerm(3, heir.id());
    second.renew();
    assertRefused(() -> repository(second).intendFence(known, old, second.token()));
    assertThat(number("select term from cluster")).isZero();

    repository(first).intendFence(known, old, first.token());

    assertThat(number("select term from cluster where primary_node = '" + heir.id() + "'"))
        .isEqualTo(3);
    assertThat(number("select term from stray_fence")).isEqualTo(3);
  }

  /** A cluster that was switched away from has a term and no primary. */
  @Test
  void restoresATermWithoutAPrimary() throws FailoverLogException, SQLException {
    repository(first).adopt(cluster().withTerm(3, null), heir.id(), first.token());

    assertThat(number("select term from cluster where primary_node = '" + heir.id() + "'"))
        .isEqualTo(4);
  }

  @Test
  void restoresALostFailover() throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository = repository(first);
    FailoverClaim claim = claim(repository, first);
    repository.recordDetachIntent(claim, Map.of(heir, "host=old"));
    control.execute("delete from failover");
    control.execute("update cluster set term = 0");
    assertThatThrownBy(() ->
            repository.claim(claim.id(), claim.incident(), electorate(), decision(), first.token()))
        .as("begun anew by the order that seems to wait again")
        .isInstanceOf(FailoverLogException.class);

    repository.running(first.token());

    assertThat(number("select count(*) from failover where state = 'RUNNING'")).isEqualTo(1);
    assertThat(number("select term from cluster")).isEqualTo(1);
    assertThat(repository.progress(claim).upstreams()).containsEntry(heir.id(), "host=old");
  }

  @Test
  void upstreamSurvivesALostFailover() throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository = repository(first);
    FailoverClaim claim = claim(repository, first);
    assertThat(repository.lastUpstream(heir)).isEmpty();
    repository.recordDetachIntent(claim, Map.of(heir, "host=before"));
    assertThat(repository.lastUpstream(heir)).isEqualTo("host=before");

    new StandbyUpstreamStore(database, new PlaintextCipher()).save(heir.id(), "host=since");
    assertThat(repository.lastUpstream(heir)).isEqualTo("host=since");

    control.execute("delete from failover");
    assertThat(repository.lastUpstream(heir)).isEqualTo("host=since");
  }

  @Test
  void restoresAnEndedFailoverAsEnded() throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository = repository(first);
    FailoverClaim claim = claim(repository, first);
    repository.publish(claim, heir, true);
    repository.completed(claim);
    control.execute("delete from failover");
    control.execute("update cluster set term = 0, primary_node = '" + old.id() + "'");

    repository.running(first.token());

    assertThat(repository.rejoinCandidates())
        .extracting(RejoinCandidate::node)
        .containsExactly(old.id());
    assertThat(number("select term from cluster where primary_node = '" + heir.id() + "'"))
        .isEqualTo(1);
  }

  /** The inventory has read meanwhile that the old primary is published in that term. */
  @Test
  void restoresALostEndRecord() throws FailoverLogException, SQLException {
    List<NodeId> published = new ArrayList<>();
    JdbcFailoverRepository repository =
        repository(
            first,
            new FixedInventory(cluster().withTerm(1, old.id())) {
              @Override
              public void published(ClusterId cluster, long term, NodeId primary) {
                published.add(primary);
              }
            });
    FailoverClaim claim = claim(repository, first);
    repository.publish(claim, heir, true);
    repository.completed(claim);
    loseAllButTheClaim();
    published.clear();

    assertThat(repository.running(first.token())).isEmpty();

    assertThat(repository.rejoinCandidates())
        .extracting(RejoinCandidate::node)
        .containsExactly(old.id());
    assertThat(published).containsExactly(heir.id());
    assertThat(recovered).hasSize(1);
  }

  @Test
  void restoresLostStepsBeforeResuming() throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository =
        repository(first, new FixedInventory(cluster().withTerm(1, old.id())));
    FailoverClaim claim = claim(repository, first);
    repository.recordDetachIntent(claim, Map.of(heir, "host=old"));
    repository.recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(spare)));
    repository.recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(heir)));
    repository.recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(heir)));
    FailoverProgress before = repository.progress(claim);
    assertThat(recovered).as("while nothing is lost").isEmpty();
    loseAllButTheClaim();

    assertThat(repository.progress(claim)).isEqualTo(before);
    assertThat(before.promoting()).isEqualTo(heir.id());
  }

  /** Else the old primary would stay published in its term. */
  @Test
  void doesNotCompleteWhenThePublicationIsLost() throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository = repository(first, new FixedInventory(cluster()));
    FailoverClaim claim = claim(repository, first);
    repository.publish(claim, heir, true);
    loseAllButTheClaim();

    assertRefused(() -> repository.completed(claim));

    assertThat(repository.running(first.token())).hasSize(1);
  }

  /** That one may have promoted another node. */
  @Test
  void doesNotRestoreAFailoverResumedElsewhere() throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository = repository(first, new FixedInventory(cluster()));
    FailoverClaim claim = claim(repository, first);
    repository.publish(claim, heir, true);
    repository.completed(claim);
    loseAllButTheClaim();
    first.release();
    second.renew();
    JdbcFailoverRepository other = repository(second, new FixedInventory(cluster()));
    other.recordIntent(
        other.running(second.token()).getFirst(), Map.of(FailoverStep.PROMOTE, List.of(spare)));
    second.release();
    first.renew();

    FailoverClaim running = repository.running(first.token()).getFirst();

    assertThat(repository.progress(running).promoting()).isEqualTo(spare.id());
    assertThat(number("select count(new_primary) from failover")).isZero();
  }

  @Test
  void restoresAfterRenewingALostLease() throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository = repository(first);
    claim(repository, first);
    control.execute(
        "delete from failover",
        "update cluster set term = 0",
        "update lease set expires_at = clock_timestamp()");
    repository.running(first.token());
    assertThat(number("select count(*) from failover")).isZero();

    first.renew();
    repository.running(first.token());

    assertThat(number("select count(*) from failover")).isEqualTo(1);
  }

  /** People read it on the page of the incident. */
  @Test
  void stepErrorOmitsTheSqlStatement() throws FailoverLogException {
    JdbcFailoverRepository repository = repository(first);
    FailoverClaim claim = claim(repository, first);
    database.setOptions("-c default_transaction_read_only=on");

    assertThatThrownBy(() -> repository.recordDetachIntent(claim, Map.of(heir, "host=old")))
        .hasMessage(
            "control database error: ERROR: cannot execute INSERT in a read-only transaction");
  }

  private void loseAllButTheClaim() throws SQLException {
    control.execute(
        "delete from failover_step",
        "update failover set state = 'RUNNING', ended_at = null, new_primary = null",
        "update cluster set primary_node = '" + old.id() + "'");
  }

  @Test
  void doesNotRestoreASupersededFailover() throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository = repository(first);
    claim(repository, first);
    control.execute("delete from failover");
    control.execute("update cluster set term = 2");

    repository.running(first.token());

    assertThat(number("select count(*) from failover")).isZero();
    assertThat(number("select term from cluster")).isEqualTo(2);
  }
}
