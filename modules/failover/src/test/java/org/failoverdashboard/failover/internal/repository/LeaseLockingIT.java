package org.failoverdashboard.failover.internal.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.failover.internal.instances.LeaderLease;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.SqlClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holds commits back, as a distant synchronous standby does, and checks which statements wait. */
@Tag("operations")
final class LeaseLockingIT extends TwoInstancesFixture {
  @Test
  void leaseClaimDoesNotWaitForStandbyOrOtherRenewals() throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      requireStandby("absent");
      try {
        for (LeaderLease lease : List.of(first, second)) {
          var _ =
              threads.submit(() -> {
                // The setting takes effect a moment after the reload.
                while (SqlClient.on(database)
                    .holds("select current_setting('synchronous_standby_names') <> ''")) {
                  lease.renew();
                }
                return lease;
              });
        }
        awaitSessions(2, "wait_event = 'SyncRep'");

        assertThat(threads.submit(() -> claim(first))).succeedsWithin(Eventually.TIMEOUT);
      } finally {
        requireStandby("");
      }
    }
  }

  @Test
  void newLeaderWaitsForAGuardedWriteInProgress() throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        Connection writeConnection = database.getConnection()) {
      writeConnection.setAutoCommit(false);
      Sql.call(
          writeConnection,
          LeaseGuardedStatements.LEASE_HELD_CTE + "select token from held",
          LeaderLease.NAME,
          "first",
          first.token());
      first.release();

      Future<Boolean> becomesLeader =
          threads.submit(() -> {
            second.renew();
            return second.leading();
          });

      awaitSessions(1, "wait_event_type = 'Lock'");
      writeConnection.commit();
      assertThat(becomesLeader.get()).isTrue();
    }
  }

  private void requireStandby(String name) throws SQLException {
    control.execute(
        "alter system set synchronous_standby_names = '" + name + "'", "select pg_reload_conf()");
    Eventually.holds(
        "the reload",
        () -> SqlClient.on(database).text("show synchronous_standby_names").equals(name));
  }

  private void awaitSessions(int count, String condition) {
    Eventually.holds(
        condition,
        () ->
            SqlClient.on(database)
                    .number("select count(*) from pg_stat_activity where " + condition)
                >= count);
  }
}
