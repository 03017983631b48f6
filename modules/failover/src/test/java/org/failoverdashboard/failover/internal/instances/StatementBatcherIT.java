package org.failoverdashboard.failover.internal.instances;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.failover.internal.Batchers;
import org.failoverdashboard.failover.internal.OneCluster;
import org.failoverdashboard.failover.internal.repository.LeaseGuardedStatements;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test first occupies the connections for ordinary statements, so that requests queue up. */
@Tag("core")
class StatementBatcherIT extends OneCluster {
  private record Insert(String table, boolean urgent)
      implements StatementBatcher.Statement<Object> {
    @Override
    public List<Object> execute(Connection connection, List<@Nullable Object[]> rows)
        throws SQLException {
      Sql.updateAll(connection, "insert into " + table + " values (?)", rows);
      return rows.stream().map(row -> row[0]).toList();
    }
  }

  private static final Insert ITEM = new Insert("item", false);

  private StatementBatcher batcher;
  private Connection lock;

  @BeforeEach
  void occupyConnections() throws SQLException {
    control.execute(
        "drop table if exists item, other, locked",
        "create table item (n int check (n >= 0)); create table other (n int); create table locked (n int)");
    batcher = Batchers.on(database);
    lock = database.getConnection();
    lock.setAutoCommit(false);
    Sql.execute(lock, "lock table locked");
    for (int count : IntStream.range(1, StatementBatcher.CONNECTIONS).toArray()) {
      var _ = submit(new Insert("locked", false), count);
      Eventually.holds(
          "a blocked connection",
          () -> number("select count(*) from pg_locks where not granted") == count);
    }
  }

  @AfterEach
  void unlock() throws SQLException {
    lock.close();
  }

  @Test
  void sendsAFullBatchInOneTransactionAndKeepsKindsApart() throws Exception {
    Future<Object> other = submit(new Insert("other", false), 7);
    List<Future<Object>> results =
        IntStream.range(0, 2 * StatementBatcher.MAX_ROWS).mapToObj(n -> submit(ITEM, n)).toList();

    unlock();

    for (int n = 0; n < results.size(); n++) {
      assertThat(results.get(n).get()).isEqualTo(n);
    }
    assertThat(other.get()).isEqualTo(7);
    assertThat(number("select count(distinct xmin::text) from item")).isEqualTo(2);
    assertThat(number("select count(*) from item join other on item.xmin = other.xmin")).isZero();
  }

  @Test
  void failsOnlyTheRejectedRequest() throws Exception {
    List<Future<Object>> results = Stream.of(1, -1, 2).map(n -> submit(ITEM, n)).toList();

    unlock();

    assertThatThrownBy(results.get(1)::get).hasMessageContaining("item_n_check");
    assertThat(List.of(results.get(0).get(), results.get(2).get())).containsExactly(1, 2);
    assertThat(number("select count(*) from item")).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"vote", "leased update"})
  void lockedRowHoldsUpOnlyItsOwnRequest(String kind) throws Exception {
    control.execute(
        "insert into cluster (id, name, policy) select gen_random_uuid(), 'c' || n, '{}' from generate_series(1, 40) n");
    List<UUID> others =
        Sql.list(
            database,
            "select id from cluster where id <> ?",
            row -> row.getObject(1, UUID.class),
            CLUSTER);
    Function<UUID, Callable<Object>> request = kind.equals("vote") ? vote() : leasedUpdate();
    try (Connection rowLock = database.getConnection()) {
      rowLock.setAutoCommit(false);
      Sql.execute(rowLock, "select from cluster where name = 'orders' for update");
      Future<Object> blocked = submit(request.apply(CLUSTER));
      List<Future<Object>> results = others.stream().map(request).map(this::submit).toList();

      unlock();

      for (Future<Object> result : results) {
        assertThat(result.get()).isNotNull();
      }
      assertThat(blocked).isNotDone();
      rowLock.rollback();
      assertThat(blocked.get()).isNotNull();
    }
  }

  private Function<UUID, Callable<Object>> vote() {
    JdbcVoteStore votes = new JdbcVoteStore(database, batcher, "here");
    Diagnosis diagnosis = new Diagnosis(Diagnosis.Kind.PRIMARY_DEAD, oldPrimary.id(), "refused");
    return id -> () -> votes.castAndRead(new ClusterId(id), oldPrimary.id(), diagnosis);
  }

  private Function<UUID, Callable<Object>> leasedUpdate() throws SQLException {
    control.execute(
        "insert into lease (name, holder, token, expires_at) values ('%s', 'here', 1, 'infinity')"
            .formatted(LeaderLease.NAME));
    LeaseGuardedStatements statements = new LeaseGuardedStatements(database, batcher, "here");
    String sql =
        LeaseGuardedStatements.LEASE_HELD_CTE
            + "update cluster set term = term + 1 where id = ? and exists (select from held)";
    return id -> () -> statements.update(sql, 1, id);
  }

  @Test
  void urgentStatementPassesBlockedOnes() throws SQLException {
    Future<Object> waiting = submit(new Insert("locked", false), 9);

    assertThat(batcher.execute(new Insert("item", true), 1)).isEqualTo(1);
    assertThat(waiting).isNotDone();
  }

  @Test
  void doesNotSendARequestThatTimedOutInTheQueue() throws SQLException {
    assertThatThrownBy(() ->
            batcher.executeAll(
                ITEM, Collections.singletonList(new Object[] {1}), Duration.ofMillis(20)))
        .hasMessageContaining("within 20 ms");
    unlock();

    batcher.execute(ITEM, 2);

    assertThat(number("select sum(n) from item")).isEqualTo(2);
  }

  private Future<Object> submit(Insert statement, int value) {
    return submit(() ->
        batcher
            .executeAll(
                statement, Collections.singletonList(new Object[] {value}), Duration.ofMinutes(1))
            .getFirst());
  }

  private Future<Object> submit(Callable<Object> request) {
    FutureTask<Object> task = new FutureTask<>(request);
    Thread caller = Thread.ofVirtual().start(task);
    while (caller.isAlive() && caller.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    return task;
  }

  private long number(String sql) {
    return SqlClient.on(database).number(sql);
  }
}
