package org.failoverdashboard.failover.internal.losttransactions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.failover.api.LostRowsSql;
import org.failoverdashboard.failover.api.LostTransactionReport;
import org.failoverdashboard.failover.internal.Clusters;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.standalone.SecretTools;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("operations")
class LostTransactionStoreIT {
  private static final UUID ID = new UUID(0, 1);
  private static final String TABLE_ID = "old-1663-5-9";
  private static final Actor ADMIN = Actor.user("admin");
  private static final String LOSSLESS_FAILOVER_SQL =
      """
      insert into failover (id, incident_id, cluster_id, term, state, rule, reason, old_primary,
                            old_position, old_timeline, synchronous_standby_names, nothing_lost)
      select id, id, id, 2, 'COMPLETED', '', '', id, '0/8', 1, '*', true from cluster
      """;
  private static final String REPORT =
      """
      {"type":"begin","timeline":1,"diverged_at":"0/8","directory":"/saved","bytes":9,"days":30}
      {"type":"totals","transactions":2,"changes":[{"file":"1663/5/9","inserts":2}]}
      {"type":"table","file":"1663/5/9","database":"d","schema":"s","name":"t","columns":["c"]}
      {"type":"row","file":"1663/5/9","xid":7,"values":["confidential"]}
      """;

  @Test
  void lostRowsAreEncryptedAuditedAndEventuallyExpire(@TempDir Path directory) throws SQLException {
    try (ControlPostgres control = new ControlPostgres(directory)) {
      DataSource database = control.dataSource();
      Sql.update(database, "insert into cluster (id, name, policy) values (?, 'orders', '{}')", ID);
      List<DomainEvent> auditEvents = new ArrayList<>();
      LostTransactionStore store = store(database, auditEvents, new ArrayList<>());

      store.save(rejoinRequest(), REPORT);
      store.save(
          rejoinRequest(), REPORT.lines().findFirst().orElseThrow()); // a retry that found less
      store.expireRows();

      assertThat(store.reports(ID).getFirst().tables())
          .containsExactly(new LostTransactionReport.LostTable(TABLE_ID, "d.s.t", 2, 0, 0, 1));
      String storedText =
          Sql.one(
              database,
              "select report || encode(sealed_rows, 'escape') from lost_transaction_report",
              row -> row.getString(1));
      assertThat(storedText).doesNotContain("confidential");
      assertThat(store.download(ID, "other", ADMIN)).isEmpty();
      assertThat(store.download(ID, TABLE_ID, ADMIN).orElseThrow().rows())
          .map(row -> row.values().toString())
          .containsExactly("[confidential]");
      assertThat(auditEvents).map(DomainEvent::actor).containsExactly(ADMIN);

      Sql.update(
          database, "update lost_transaction_report set created_at = now() - interval '31 days'");
      store.expireRows();

      assertThat(store.download(ID, TABLE_ID, ADMIN)).isEmpty();
      assertThat(store.reports(ID).getFirst().limitations()).anyMatch(it -> it.contains("expired"));
    }
  }

  @Test
  void eventAndFileMentionGapsAndUnacknowledgedCommits(@TempDir Path directory)
      throws SQLException {
    try (ControlPostgres control = new ControlPostgres(directory)) {
      DataSource database = control.dataSource();
      Sql.update(database, "insert into cluster (id, name, policy) values (?, 'orders', '{}')", ID);
      Sql.update(database, LOSSLESS_FAILOVER_SQL);
      List<DomainEvent> emittedEvents = new ArrayList<>();
      LostTransactionStore store = store(database, new ArrayList<>(), emittedEvents);

      store.save(rejoinRequest(), REPORT + "{\"type\":\"gap\",\"reason\":\"wal\"}");

      assertThat(emittedEvents.getFirst().reason())
          .startsWith("At least 2 unacknowledged transactions")
          .doesNotContain("lost");
      assertThat(LostRowsSql.script(store.download(ID, TABLE_ID, ADMIN).orElseThrow()))
          .startsWith("-- Unacknowledged transactions wrote at least 1 row ");

      Sql.update(database, "update failover set nothing_lost = false");

      assertThat(store.reports(ID).getFirst().summary())
          .isEqualTo("At least 2 lost transactions (incomplete report)");

      Sql.update(
          database, "update failover set nothing_lost = true, synchronous_standby_names = ''");

      assertThat(store.reports(ID).getFirst().lossExcluded()).isFalse();
    }
  }

  @Test
  void commitsOfAPrimaryThatKeptRunningAreLostAndKeptUntilTheirReview(@TempDir Path directory)
      throws SQLException {
    try (ControlPostgres control = new ControlPostgres(directory)) {
      DataSource database = control.dataSource();
      Sql.update(database, "insert into cluster (id, name, policy) values (?, 'orders', '{}')", ID);
      Sql.update(database, LOSSLESS_FAILOVER_SQL);
      storeEvent(database, "incident.promoted", "{\"loss_unverified\": true}", 40);
      List<DomainEvent> emittedEvents = new ArrayList<>();
      LostTransactionStore store = store(database, new ArrayList<>(), emittedEvents);

      store.save(rejoinRequest(), REPORT);

      assertThat(store.reports(ID).getFirst().summary()).isEqualTo("2 lost transactions");
      assertThat(emittedEvents.getFirst().payload()).containsEntry("loss_unreviewed", true);

      Sql.update(
          database, "update lost_transaction_report set created_at = now() - interval '35 days'");
      storeEvent(database, "cluster.loss_reviewed", "{}", 39);
      storeEvent(database, "node.diverged_wal_saved", "{\"loss_unreviewed\": true}", 35);
      store.expireRows();
      assertThat(store.download(ID, TABLE_ID, ADMIN)).as("unreviewed").isPresent();

      storeEvent(database, "cluster.loss_reviewed", "{}", 29);
      store.expireRows();
      assertThat(store.download(ID, TABLE_ID, ADMIN)).as("reviewed recently").isPresent();
    }
  }

  @Test
  void reportOfAStandbyBelongsToTheFailoverThatLostItsTransactions(@TempDir Path directory)
      throws SQLException {
    try (ControlPostgres control = new ControlPostgres(directory)) {
      DataSource database = control.dataSource();
      Sql.update(database, "insert into cluster (id, name, policy) values (?, 'orders', '{}')", ID);
      Sql.update(database, LOSSLESS_FAILOVER_SQL);
      List<DomainEvent> emittedEvents = new ArrayList<>();
      LostTransactionStore store = store(database, new ArrayList<>(), emittedEvents);
      Node node = rejoinRequest().node();
      var rejoin =
          new RejoinAction.Request(rejoinRequest().cluster(), node, node, "old", null, true);
      String report = REPORT.replace("\"days\":30", "\"days\":30,\"standby\":true");

      store.save(rejoin, report);
      Sql.update(database, "update failover set nothing_lost = false");
      store.save(rejoin, REPORT);
      store.save(rejoin, report.replace("\"timeline\":1", "\"timeline\":2"));
      store.save(rejoin, report.replace("\"transactions\":2", "\"transactions\":0"));
      assertThat(store.reports(ID)).isEmpty();

      store.save(rejoin, report);
      assertThat(store.download(ID, TABLE_ID, ADMIN)).isPresent();
      assertThat(emittedEvents.getFirst().payload()).containsEntry("standby", true);
    }
  }

  private static void storeEvent(DataSource database, String type, String payload, int ageDays)
      throws SQLException {
    Sql.update(
        database,
        """
        insert into event (id, stream, version, schema_version, actor_kind, actor_name, reason, hash,
                           type, at, incident, payload)
        select gen_random_uuid(), 'cluster:orders', count(*) + 1, 1, 'observer', 'one', '', sha256(''),
               ?, now() - ? * interval '1 day', ?, ?::jsonb
        from event
        """,
        type,
        ageDays,
        ID,
        payload);
  }

  private static LostTransactionStore store(
      DataSource database, List<DomainEvent> auditEvents, List<DomainEvent> emittedEvents) {
    String key =
        Base64.getEncoder().encodeToString("0123456789abcdefghijklmnopqrstuv".getBytes(UTF_8));
    EventEmitter emitter = new EventEmitter(emittedEvents::add, UUID::randomUUID, new SystemTime());
    return new LostTransactionStore(
        database,
        SecretTools.cipher(key, null),
        new AuditedDatabase(database, (_, events) -> auditEvents.addAll(events), emitter),
        emitter,
        "one");
  }

  private static RejoinAction.Request rejoinRequest() {
    Node node = NodeFixtures.node(ID, "old", "here", new HostPort("old.example", 5432));
    Cluster cluster = Clusters.orders(ID, List.of(node));
    return new RejoinAction.Request(cluster, node, node, "old", ID, true);
  }
}
