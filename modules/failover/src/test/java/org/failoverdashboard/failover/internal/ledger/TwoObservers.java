package org.failoverdashboard.failover.internal.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.core.api.CommitWait;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.plan.LedgerException.Kind;
import org.failoverdashboard.failover.internal.OneCluster;
import org.failoverdashboard.failover.internal.observers.Lease;
import org.failoverdashboard.lab.fixture.FixedInventory;
import org.failoverdashboard.lab.fixture.PlainSealer;
import org.failoverdashboard.lab.fixture.SqlClient;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.failoverdashboard.regions.api.time.SystemTime;
import org.junit.jupiter.api.BeforeEach;

/** Two test instances that compete for the lease of one control database. */
abstract class TwoObservers extends OneCluster {
  final Node spare = node("spare", 3);
  final List<Cluster> recovered = new ArrayList<>();
  Lease first;
  Lease second;

  @BeforeEach
  void noLeader() throws SQLException {
    recovered.clear();
    first = new Lease(database, "first", new SystemTime());
    second = new Lease(database, "second", new SystemTime());
    first.renew();
  }

  interface Attempt {
    void run() throws LedgerException;
  }

  static void assertRefused(Attempt attempt) {
    assertThatThrownBy(attempt::run)
        .isInstanceOfSatisfying(
            LedgerException.class,
            refused -> assertThat(refused.kind()).isEqualTo(Kind.NOT_LEADING));
  }

  Claim claim(Lease lease) throws LedgerException {
    return claim(ledger(lease), lease);
  }

  Claim claim(JdbcLedger ledger, Lease lease) throws LedgerException {
    return ledger.claim(
        UUID.randomUUID(), UUID.randomUUID(), electorate(), decision(), lease.token());
  }

  JdbcLedger ledger(Lease lease) {
    return ledger(lease, new FixedInventory());
  }

  JdbcLedger ledger(Lease lease, FixedInventory inventory) {
    return new JdbcLedger(
        database,
        lease.holder(),
        new PlainSealer(),
        inventory,
        lease.holder(),
        recovered::add,
        Thread.ofVirtual().factory());
  }

  Cluster cluster() {
    return electorate().cluster();
  }

  Electorate electorate() {
    return electorate(0);
  }

  Electorate electorate(long term) {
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
    return new Electorate(
        cluster, old.id(), new Lsn(1000), 1, new CommitWait("", "on", List.of()), false, null);
  }

  static Decision decision() {
    return new Decision(
        "primary-dead",
        Outcome.FAIL_OVER,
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
