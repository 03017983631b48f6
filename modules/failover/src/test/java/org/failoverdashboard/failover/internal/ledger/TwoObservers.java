package org.failoverdashboard.failover.internal.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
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
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.failoverdashboard.regions.api.secrets.Sealer;
import org.failoverdashboard.regions.api.time.SystemTime;
import org.junit.jupiter.api.BeforeEach;

/** Two observers that ask for the lease of one control database, and their ledgers. */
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
    return new JdbcLedger(
        database,
        lease.holder(),
        new PlainSealing(),
        new FixedInventory(),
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
            Policy.DEFAULT,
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
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getLong(1);
    } catch (SQLException failure) {
      throw new AssertionError(failure);
    }
  }

  static final class PlainSealing implements Sealer {
    @Override
    public byte[] seal(UUID context, String secret) {
      return secret.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String open(UUID context, byte[] sealed) {
      return new String(sealed, StandardCharsets.UTF_8);
    }
  }
}
