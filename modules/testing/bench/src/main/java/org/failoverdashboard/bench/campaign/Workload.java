package org.failoverdashboard.bench.campaign;

import org.failoverdashboard.bench.campaign.Shape.Trait;
import org.failoverdashboard.common.postgres.Sql;

/** The load of a shape. Its results are not checked. */
record Workload(ClusterServers servers, Installation installation) {
  void start(Workers workers) {
    workers.repeatInSession(
        url(),
        200,
        connection ->
            Sql.execute(
                connection,
                "update accounts set balance = balance + 1 where id = any(array(select (random() * 1000)::int from generate_series(1, 20)))"));
    if (servers.shape().has(Trait.STANDBY_QUERIES)) {
      for (Host node : servers.nodes()) {
        workers.repeatInSession(
            Workers.url(node, 5432, "app", 15),
            3_000,
            connection ->
                Sql.execute(
                    connection,
                    "select count(*), pg_sleep(6) from accounts where id < 100 and pg_is_in_recovery()"));
      }
    }
    if (servers.shape().has(Trait.FEW_FREE_CONNECTIONS)) {
      for (int session = 0; session < 65; session++) {
        workers.repeatInSession(
            url(), 4_000 + 50L * session, connection -> Sql.execute(connection, "select"));
      }
    }
  }

  /** Brings the cluster into the state in which the first fault finds it. */
  void prepareRound() {
    Shape shape = servers.shape();
    if (shape.has(Trait.SLOW_REPLAY)) {
      servers.nodes().forEach(node -> node.run("slow-replay"));
    }
    if (shape.has(Trait.BURSTS) || shape.has(Trait.SLOW_REPLAY)) {
      execute("update accounts set balance = balance + 1 where id > 1000");
    }
    if (shape.has(Trait.FILLED_SEGMENTS)) {
      execute(
          "insert into documents select repeat('x', 1900) from generate_series(1, ((14 << 20) - (pg_current_wal_insert_lsn() - '0/0') % (16 << 20)) / 2000)");
    }
  }

  void endRound() {
    servers.nodes().forEach(node -> node.run("end slow-replay"));
  }

  private void execute(String statement) {
    installation.await(
        "the statement: " + statement,
        () -> Workers.inSession(url(), connection -> Sql.execute(connection, statement)));
  }

  private String url() {
    return Workers.url(
        installation.haproxy(), installation.haproxyPort(servers.shape().cluster()), "app", 60);
  }
}
