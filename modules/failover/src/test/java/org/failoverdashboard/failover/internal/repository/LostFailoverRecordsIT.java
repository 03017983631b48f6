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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The control database has lost a term or a failover, which is recorded again. */
@Tag("operations")
final class LostFailoverRecordsIT extends TwoInstancesFixture {
  /** It failed over without its last second, or was restored. */
  @Test
  void restoresAndReportsALostTerm() throws SQLException, FailoverLogException {
    Cluster knownCluster = cluster().withTerm(7, candidate.id());

    assertThat(repository(first).restoreTerm(knownCluster, first.token())).isTrue();
    assertThat(repository(first).restoreTerm(knownCluster, first.token()))
        .as("a second time")
        .isFalse();
    assertThat(
            repository(first).restoreTerm(knownCluster.withTerm(6, oldPrimary.id()), first.token()))
        .isFalse();

    assertThat(queryLong("select term from cluster")).isEqualTo(7);
    assertThat(
            queryLong("select count(*) from cluster where primary_node = '" + candidate.id() + "'"))
        .isEqualTo(1);
    assertThat(recoveredClusters).containsExactly(knownCluster);
  }

  /** Its standby took its place, and had not received the last second. */
  @Test
  void restoresALostTerm() throws FailoverLogException, SQLException {
    Cluster knownCluster = cluster().withTerm(3, candidate.id());
    second.renew();
    assertRefused(() -> repository(second).intendFence(knownCluster, oldPrimary, second.token()));
    assertThat(queryLong("select term from cluster")).isZero();

    repository(first).intendFence(knownCluster, oldPrimary, first.token());

    assertThat(queryLong("select term from cluster where primary_node = '" + candidate.id() + "'"))
        .isEqualTo(3);
    assertThat(queryLong("select term from stray_fence")).isEqualTo(3);
  }

  /** After a switchover to a standby cluster, the former main cluster has a term and no primary. */
  @Test
  void restoresLostTermWhenNoPrimaryIsKnown() throws FailoverLogException, SQLException {
    repository(first).adopt(cluster().withTerm(3, null), candidate.id(), first.token());

    assertThat(queryLong("select term from cluster where primary_node = '" + candidate.id() + "'"))
        .isEqualTo(4);
  }

  @Test
  void restoresALostFailoverRecord() throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository = repository(first);
    FailoverClaim claim = claim(repository, first);
    repository.recordDetachIntent(claim, Map.of(candidate, "host=old"));
    control.execute("delete from failover");
    control.execute("update cluster set term = 0");
    assertThatThrownBy(() ->
            repository.claim(claim.id(), claim.incident(), topology(), decision(), first.token()))
        .as("begun anew by the order that seems to wait again")
        .isInstanceOf(FailoverLogException.class);

    repository.running(first.token());

    assertThat(queryLong("select count(*) from failover where state = 'RUNNING'")).isEqualTo(1);
    assertThat(queryLong("select term from cluster")).isEqualTo(1);
    assertThat(repository.progress(claim).upstreams()).containsEntry(candidate.id(), "host=old");
  }

  @Test
  void storedUpstreamSurvivesLossOfFailoverRecord() throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository = repository(first);
    FailoverClaim claim = claim(repository, first);
    assertThat(repository.lastUpstream(candidate)).isEmpty();
    repository.recordDetachIntent(claim, Map.of(candidate, "host=before"));
    assertThat(repository.lastUpstream(candidate)).isEqualTo("host=before");

    new StandbyUpstreamStore(database, new PlaintextCipher()).save(candidate.id(), "host=since");
    assertThat(repository.lastUpstream(candidate)).isEqualTo("host=since");

    control.execute("delete from failover");
    assertThat(repository.lastUpstream(candidate)).isEqualTo("host=since");
  }

  @Test
  void restoresAnEndedFailoverAsEnded() throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository = repository(first);
    FailoverClaim claim = claim(repository, first);
    repository.publish(claim, candidate, true);
    repository.completed(claim);
    control.execute("delete from failover");
    control.execute("update cluster set term = 0, primary_node = '" + oldPrimary.id() + "'");

    repository.running(first.token());

    assertThat(repository.rejoinCandidates())
        .extracting(RejoinCandidate::node)
        .containsExactly(oldPrimary.id());
    assertThat(queryLong("select term from cluster where primary_node = '" + candidate.id() + "'"))
        .isEqualTo(1);
  }

  /** The inventory has read meanwhile that the old primary is published in that term. */
  @Test
  void restoresLostRecordOfFailoverCompletion() throws FailoverLogException, SQLException {
    List<NodeId> publishedNodes = new ArrayList<>();
    JdbcFailoverRepository repository =
        repository(
            first,
            new FixedInventory(cluster().withTerm(1, oldPrimary.id())) {
              @Override
              public void published(ClusterId cluster, long term, NodeId primary) {
                publishedNodes.add(primary);
              }
            });
    FailoverClaim claim = claim(repository, first);
    repository.publish(claim, candidate, true);
    repository.completed(claim);
    deleteRecordsExceptClaim();
    publishedNodes.clear();

    assertThat(repository.running(first.token())).isEmpty();

    assertThat(repository.rejoinCandidates())
        .extracting(RejoinCandidate::node)
        .containsExactly(oldPrimary.id());
    assertThat(publishedNodes).containsExactly(candidate.id());
    assertThat(recoveredClusters).hasSize(1);
  }

  @Test
  void restoresLostStepsBeforeResuming() throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository =
        repository(first, new FixedInventory(cluster().withTerm(1, oldPrimary.id())));
    FailoverClaim claim = claim(repository, first);
    repository.recordDetachIntent(claim, Map.of(candidate, "host=old"));
    repository.recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(spareStandby)));
    repository.recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(candidate)));
    repository.recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(candidate)));
    FailoverProgress before = repository.progress(claim);
    assertThat(recoveredClusters).as("while nothing is lost").isEmpty();
    deleteRecordsExceptClaim();

    assertThat(repository.progress(claim)).isEqualTo(before);
    assertThat(before.promoting()).isEqualTo(candidate.id());
  }

  /** Else the old primary would stay published in its term. */
  @Test
  void failoverDoesNotCompleteWhenItsPublicationRecordIsLost()
      throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository = repository(first, new FixedInventory(cluster()));
    FailoverClaim claim = claim(repository, first);
    repository.publish(claim, candidate, true);
    deleteRecordsExceptClaim();

    assertRefused(() -> repository.completed(claim));

    assertThat(repository.running(first.token())).hasSize(1);
  }

  /** That one may have promoted another node. */
  @Test
  void doesNotRestoreAFailoverResumedElsewhere() throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository = repository(first, new FixedInventory(cluster()));
    FailoverClaim claim = claim(repository, first);
    repository.publish(claim, candidate, true);
    repository.completed(claim);
    deleteRecordsExceptClaim();
    first.release();
    second.renew();
    JdbcFailoverRepository other = repository(second, new FixedInventory(cluster()));
    other.recordIntent(
        other.running(second.token()).getFirst(),
        Map.of(FailoverStep.PROMOTE, List.of(spareStandby)));
    second.release();
    first.renew();

    FailoverClaim runningClaim = repository.running(first.token()).getFirst();

    assertThat(repository.progress(runningClaim).promoting()).isEqualTo(spareStandby.id());
    assertThat(queryLong("select count(new_primary) from failover")).isZero();
  }

  @Test
  void restoresFailoverRecordAfterRenewingALostLease() throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository = repository(first);
    claim(repository, first);
    control.execute(
        "delete from failover",
        "update cluster set term = 0",
        "update lease set expires_at = clock_timestamp()");
    repository.running(first.token());
    assertThat(queryLong("select count(*) from failover")).isZero();

    first.renew();
    repository.running(first.token());

    assertThat(queryLong("select count(*) from failover")).isEqualTo(1);
  }

  /** Users see this error on the incident page. */
  @Test
  void stepErrorOmitsTheSqlStatement() throws FailoverLogException {
    JdbcFailoverRepository repository = repository(first);
    FailoverClaim claim = claim(repository, first);
    database.setOptions("-c default_transaction_read_only=on");

    assertThatThrownBy(() -> repository.recordDetachIntent(claim, Map.of(candidate, "host=old")))
        .hasMessageContainingAll("control database error", "INSERT", "read-only transaction");
  }

  private void deleteRecordsExceptClaim() throws SQLException {
    control.execute(
        "delete from failover_step",
        "update failover set state = 'RUNNING', ended_at = null, new_primary = null",
        "update cluster set primary_node = '" + oldPrimary.id() + "'");
  }

  @Test
  void doesNotRestoreASupersededFailover() throws FailoverLogException, SQLException {
    JdbcFailoverRepository repository = repository(first);
    claim(repository, first);
    control.execute("delete from failover");
    control.execute("update cluster set term = 2");

    repository.running(first.token());

    assertThat(queryLong("select count(*) from failover")).isZero();
    assertThat(queryLong("select term from cluster")).isEqualTo(2);
  }
}
