package org.failoverdashboard.failover.internal.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverLogException.Kind;
import org.failoverdashboard.failover.internal.Batchers;
import org.failoverdashboard.failover.internal.OneCluster;
import org.failoverdashboard.failover.internal.instances.LeaderLease;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.PlaintextCipher;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.BeforeEach;

/** Two test instances that compete for the lease of one control database. */
abstract class TwoInstancesFixture extends OneCluster {
  final Node spareStandby = node("spare", 3);
  final List<Cluster> recoveredClusters = new ArrayList<>();
  LeaderLease first;
  LeaderLease second;

  @BeforeEach
  void resetLeases() throws SQLException {
    recoveredClusters.clear();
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
            failure -> assertThat(failure.kind()).isEqualTo(Kind.NOT_LEADING));
  }

  FailoverClaim claim(LeaderLease lease) throws FailoverLogException {
    return claim(repository(lease), lease);
  }

  FailoverClaim claim(JdbcFailoverRepository repository, LeaderLease lease)
      throws FailoverLogException {
    return repository.claim(
        UUID.randomUUID(), UUID.randomUUID(), topology(), decision(), lease.token());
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
        recoveredClusters::add,
        Batchers.on(database));
  }

  PreFailoverTopology topology() {
    return topology(0);
  }

  static Decision decision() {
    return decision("primary-dead", DecisionOutcome.FAIL_OVER, "it is dead", null, null);
  }

  long queryLong(String sql) {
    return SqlClient.on(database).number(sql);
  }
}
