package org.failoverdashboard.failover.internal.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.SynchronousCommitConfig;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverLogException.Kind;
import org.failoverdashboard.failover.internal.OneCluster;
import org.failoverdashboard.failover.internal.observers.LeaderLease;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.PlaintextCipher;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.BeforeEach;

/** Two test instances that compete for the lease of one control database. */
abstract class TwoInstancesFixture extends OneCluster {
  final Node spare = node("spare", 3);
  final List<Cluster> recovered = new ArrayList<>();
  LeaderLease first;
  LeaderLease second;

  @BeforeEach
  void noLeader() throws SQLException {
    recovered.clear();
    first = new LeaderLease(database, "first", new SystemTime(), Duration.ofMinutes(5));
    second = new LeaderLease(database, "second", new SystemTime(), Duration.ofMinutes(5));
    first.renew();
  }

  interface Attempt {
    void run() throws FailoverLogException;
  }

  static void assertRefused(Attempt attempt) {
    assertThatThrownBy(attempt::run)
        .isInstanceOfSatisfying(
            FailoverLogException.class,
            refused -> assertThat(refused.kind()).isEqualTo(Kind.NOT_LEADING));
  }

  FailoverClaim claim(LeaderLease lease) throws FailoverLogException {
    return claim(repository(lease), lease);
  }

  FailoverClaim claim(JdbcFailoverRepository repository, LeaderLease lease)
      throws FailoverLogException {
    return repository.claim(
        UUID.randomUUID(), UUID.randomUUID(), electorate(), decision(), lease.token());
  }

  JdbcFailoverRepository repository(LeaderLease lease) {
    return repository(lease, new FixedInventory());
  }

  JdbcFailoverRepository repository(LeaderLease lease, FixedInventory inventory) {
    return new JdbcFailoverRepository(
        database,
        lease.holder(),
        new PlaintextCipher(),
        inventory,
        lease.holder(),
        recovered::add,
        Thread.ofVirtual().factory());
  }

  Cluster cluster() {
    return electorate().cluster();
  }

  PreFailoverTopology electorate() {
    return electorate(0);
  }

  PreFailoverTopology electorate(long term) {
    Cluster cluster =
        new Cluster(
            new ClusterId(CLUSTER),
            "orders",
            Policy.FASTEST,
            List.of(old, heir),
            term,
            old.id(),
            false,
            0);
    return new PreFailoverTopology(
        cluster,
        old.id(),
        new Lsn(1000),
        1,
        new SynchronousCommitConfig("", "on", List.of()),
        false,
        null);
  }

  static Decision decision() {
    return new Decision(
        "primary-dead",
        DecisionOutcome.FAIL_OVER,
        "it is dead",
        null,
        List.of(),
        null,
        List.of(),
        List.of(),
        List.of());
  }

  long number(String sql) {
    return SqlClient.on(database).number(sql);
  }
}
