package org.failoverdashboard.bench.failover;

import java.util.List;
import org.failoverdashboard.embedded.Signal;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.launcher.CliConsole;

/** Gives all standbys WAL that they have received, but not replayed. */
final class ReplayBacklog {
  private static final String TABLE_SQL =
      """
      drop table if exists account;
      create table account as select id, 0 as balance, repeat('x', 80) as note from generate_series(1, 100000) id;
      alter table account add primary key (id)
      """;

  /** Updates 100,000 rows in 1,000 transactions. */
  private static final String UPDATES_SQL =
      """
      do $$ begin for n in 0..999 loop
        set local synchronous_commit = off;
        update account set balance = balance + 1 where id between n * 100 + 1 and n * 100 + 100;
        commit;
      end loop; end $$
      """;

  private static final int PASSES = 20;

  private ReplayBacklog() {}

  /** Returns as replay resumes. */
  static void create(LabCluster cluster, CliConsole console) {
    SqlClient primary = SqlClient.on(cluster.primary().orElseThrow());
    primary.execute(TABLE_SQL);
    List<SqlClient> standbys =
        cluster.nodes().stream().filter(LabNode::isStandby).map(SqlClient::on).toList();
    List<ProcessHandle> replay = standbys.stream().map(ReplayBacklog::startupProcess).toList();
    replay.forEach(Signal.STOP::sendTo);
    try {
      for (int pass = 0; pass < PASSES; pass++) {
        primary.execute(UPDATES_SQL);
      }
      String received =
          "select pg_last_wal_receive_lsn() >= '%s'"
              .formatted(primary.text("select pg_current_wal_flush_lsn()"));
      cluster.await(() -> standbys.stream().allMatch(standby -> standby.holds(received)));
      console.print(
          standbys
              .getFirst()
              .text(
                  "select 'Backlog: ' || pg_size_pretty(pg_last_wal_receive_lsn() - pg_last_wal_replay_lsn())"));
    } finally {
      replay.forEach(Signal.CONT::sendTo);
    }
  }

  private static ProcessHandle startupProcess(SqlClient standby) {
    return ProcessHandle.of(
            standby.number("select pid from pg_stat_activity where backend_type = 'startup'"))
        .orElseThrow();
  }
}
