package org.failoverdashboard.failover.internal.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.rejoin.RejoinCandidate;
import org.failoverdashboard.fixtures.Eventually;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the rows that the queries of every second read, as past failovers accumulate. */
@Tag("core")
final class FailoverHistoryCostIT extends TwoInstancesFixture {
  private static final String HISTORY_SQL =
      """
      with past as (
        insert into failover (id, incident_id, cluster_id, term, state, rule, reason, old_primary, old_position,
                              old_timeline, synchronous_standby_names, new_primary, ended_at, rejoined_at, target)
        select gen_random_uuid(), gen_random_uuid(), '%1$s', -age, 'COMPLETED', '', '', '%2$s', '', 1, '', '%3$s',
               now() - age * interval '1 hour', now(), case when age %% 2 = 1 then '%3$s'::uuid end
        from generate_series(1, 10000) age
        returning id, new_primary)
      insert into failover_step (failover_id, step, node_id, observer, token)
      select id, 'PROMOTE', new_primary, '', 0 from past
      """;

  @Test
  void readsOfEverySecondSkipFinishedFailovers() throws SQLException, FailoverLogException {
    control.execute(HISTORY_SQL.formatted(CLUSTER, oldPrimary.id(), candidate.id()));
    JdbcFailoverRepository repository = repository(first);
    repository.untrackFinished();
    control.execute("vacuum analyze failover, failover_step");
    long before = rowsRead();

    assertThat(repository.timeSinceLastFailover().get(cluster().id()))
        .isBetween(Duration.ofHours(2), Duration.ofHours(3));
    assertThat(repository.rejoinCandidates()).isEmpty();
    assertThat(repository.running(first.token())).isEmpty();
    assertThat(repository.promoting()).isEmpty();

    assertThat(rowsRead() - before).isBetween(1L, 20L);
  }

  @Test
  void switchoverStaysTrackedUntilAllItsNodesHaveRejoined()
      throws SQLException, FailoverLogException {
    JdbcFailoverRepository repository = repository(first);
    FailoverClaim claim = claim(first);
    repository.recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(spareStandby, candidate)));
    repository.untrackFinished();
    repository.publish(claim, candidate, true);
    repository.completed(claim);
    control.execute("update failover set target = new_primary");

    for (int remaining = 2; remaining > 0; remaining--) {
      repository.untrackFinished();
      List<RejoinCandidate> candidates = repository.rejoinCandidates();
      assertThat(candidates).hasSize(remaining);
      repository.markRejoined(candidates.getFirst());
    }

    repository.untrackFinished();
    assertThat(queryLong("select count(*) from failover where tracked")).isZero();
  }

  /** A session reports its statistics when it ends. */
  private long rowsRead() {
    Eventually.holds(
        "the other sessions have ended",
        () ->
            queryLong("select count(*) from pg_stat_activity where backend_type = 'client backend'")
                == 1);
    return queryLong(
        "select sum(seq_tup_read + idx_tup_fetch) from pg_stat_user_tables where relname in ('failover', 'failover_step')");
  }
}
