package org.failoverdashboard.failover.internal.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.util.Map;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.supervise.rejoin.Leftover;
import org.failoverdashboard.lab.fixture.PlainSealer;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.junit.jupiter.api.Test;

/** The control database has lost a term or a failover, which is recorded again. */
final class LostLedgerIT extends TwoObservers {
  /** It failed over without its last second, or was restored. */
  @Test
  void aTermThatTheControlDatabaseLostIsRecordedAgainAndTold()
      throws SQLException, LedgerException {
    Cluster known = cluster().in(7, heir.id());

    assertThat(ledger(first).remember(known, first.token())).isTrue();
    assertThat(ledger(first).remember(known, first.token())).as("a second time").isFalse();
    assertThat(ledger(first).remember(known.in(6, old.id()), first.token())).isFalse();

    assertThat(number("select term from cluster")).isEqualTo(7);
    assertThat(number("select count(*) from cluster where primary_node = '" + heir.id() + "'"))
        .isEqualTo(1);
    assertThat(recovered).containsExactly(known);
  }

  /** Its standby took its place, and had not received the last second. */
  @Test
  void aTermThatTheControlDatabaseLostIsRecordedAgain() throws LedgerException, SQLException {
    Cluster known = cluster().in(3, heir.id());
    second.renew();
    assertRefused(() -> ledger(second).intendFence(known, old, second.token()));
    assertThat(number("select term from cluster")).isZero();

    ledger(first).intendFence(known, old, first.token());

    assertThat(number("select term from cluster where primary_node = '" + heir.id() + "'"))
        .isEqualTo(3);
    assertThat(number("select term from stray_fence")).isEqualTo(3);
  }

  /** A cluster that was switched away from has a term and no primary. */
  @Test
  void aTermWithoutAPrimaryIsRecordedAgainToo() throws LedgerException, SQLException {
    ledger(first).adopt(cluster().in(3, null), heir.id(), first.token());

    assertThat(number("select term from cluster where primary_node = '" + heir.id() + "'"))
        .isEqualTo(4);
  }

  @Test
  void aFailoverThatTheControlDatabaseLostIsRecordedAgain() throws LedgerException, SQLException {
    JdbcLedger ledger = ledger(first);
    Claim claim = claim(ledger, first);
    ledger.intendCut(claim, Map.of(heir, "host=old"));
    control.execute("delete from failover");
    control.execute("update cluster set term = 0");
    assertThatThrownBy(() ->
            ledger.claim(claim.id(), claim.incident(), electorate(), decision(), first.token()))
        .as("begun anew by the order that seems to wait again")
        .isInstanceOf(LedgerException.class);

    ledger.running(first.token());

    assertThat(number("select count(*) from failover where state = 'RUNNING'")).isEqualTo(1);
    assertThat(number("select term from cluster")).isEqualTo(1);
    assertThat(ledger.progress(claim).upstreams()).containsEntry(heir.id(), "host=old");
  }

  @Test
  void whatAStandbyStreamedFromIsKnownWithoutTheFailoverThatCutIt()
      throws LedgerException, SQLException {
    JdbcLedger ledger = ledger(first);
    Claim claim = claim(ledger, first);
    assertThat(ledger.lastUpstream(heir)).isEmpty();
    ledger.intendCut(claim, Map.of(heir, "host=before"));
    assertThat(ledger.lastUpstream(heir)).isEqualTo("host=before");

    new UpstreamRows(database, new PlainSealer()).note(heir.id(), "host=since");
    assertThat(ledger.lastUpstream(heir)).isEqualTo("host=since");

    control.execute("delete from failover");
    assertThat(ledger.lastUpstream(heir)).isEqualTo("host=since");
  }

  @Test
  void whatEndedIsRecordedAgainAsEnded() throws LedgerException, SQLException {
    JdbcLedger ledger = ledger(first);
    Claim claim = claim(ledger, first);
    ledger.publish(claim, heir, true);
    ledger.completed(claim);
    control.execute("delete from failover");
    control.execute("update cluster set term = 0, primary_node = '" + old.id() + "'");

    ledger.running(first.token());

    assertThat(ledger.leftovers()).extracting(Leftover::node).containsExactly(old.id());
    assertThat(number("select term from cluster where primary_node = '" + heir.id() + "'"))
        .isEqualTo(1);
  }

  @Test
  void whatTheClusterWentOnWithoutStaysLost() throws LedgerException, SQLException {
    JdbcLedger ledger = ledger(first);
    claim(ledger, first);
    control.execute("delete from failover");
    control.execute("update cluster set term = 2");

    ledger.running(first.token());

    assertThat(number("select count(*) from failover")).isZero();
    assertThat(number("select term from cluster")).isEqualTo(2);
  }
}
