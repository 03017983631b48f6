package org.failoverdashboard.faults;

import static org.failoverdashboard.fixtures.NodeFixtures.id;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.faults.FailoverBreakpoint.Moment;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.failoverdashboard.fixtures.PollingConnection;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.jspecify.annotations.Nullable;

/** Gives tests direct access to the real control database, bypassing the proxies. */
final class LabControlDatabase implements AutoCloseable {
  /** What takes each record of a failover back; given the term and the primary before it. */
  private static final Map<Moment, String> UNDO_SQL_BY_STEP =
      Map.of(
          Moment.CLAIM,
          "delete from failover where term > %1$d; update cluster set term = %1$d",
          Moment.DETACH,
          "delete from failover_step using failover where id = failover_id and term > %1$d",
          Moment.PROMOTE,
          """
          delete from failover_step using failover
          where id = failover_id and term > %1$d and step in ('PROMOTE', 'REPOINT', 'PROVE')
          """,
          Moment.PUBLISH,
          """
          update failover set new_primary = null, nothing_lost = false where term > %1$d;
          update cluster set primary_node = '%2$s'
          """,
          Moment.COMPLETE,
          "update failover set state = 'RUNNING', ended_at = null where term > %1$d");

  private final ControlPostgres control;
  private final PollingConnection polling = new PollingConnection(this::connect);

  LabControlDatabase(Path directory) {
    control = new ControlPostgres(directory);
  }

  PostgresServer server() {
    return control.server();
  }

  /** Puts the cluster into the inventory, its first node published as the primary of term 1. */
  void declareCluster(String cluster, List<LabNode> nodes, Policy policy) {
    for (LabNode node : nodes) {
      execute(
          "insert into region values (?, ?, 0, 0, ?) on conflict do nothing",
          node.region(),
          node.region(),
          node.region());
    }
    execute(
        "insert into cluster (id, name, policy, term) values (?, ?, ?::jsonb, 1)",
        id(cluster),
        cluster,
        toJson(policy));
    int priority = nodes.size();
    for (LabNode node : nodes) {
      declareCluster(cluster, node, priority--);
    }
    publish(cluster, nodes.getFirst().name());
  }

  /**
   * Deletes the failover's records from this step on, as a failover of an asynchronously replicated
   * control database would. A standby lacks only the end of the WAL, so all are deleted in one
   * transaction. Locking the lease keeps instances from writing in the meantime.
   */
  void deleteRecordsFrom(Moment firstLostStep, FailoverAssertions before) {
    List<String> undoStatements =
        UNDO_SQL_BY_STEP.entrySet().stream()
            .filter(entry -> entry.getKey().compareTo(firstLostStep) >= 0)
            .map(entry -> entry.getValue().formatted(before.term(), id(before.primary().name())))
            .toList();
    new SqlClient(this::connect)
        .execute(
            "begin", "select from lease for update", String.join(";", undoStatements), "commit");
  }

  private void declareCluster(String cluster, LabNode node, int priority) {
    execute(
        """
        insert into node (id, cluster_id, name, region_code, host, port, replication_host,
                          replication_port, promotion, priority, db_user, db_name, password_reference)
        values (?, ?, ?, ?, ?, ?, ?, ?, 'ALLOWED', ?, 'failover', 'postgres', 'env:UNUSED')
        """,
        id(node.name()),
        id(cluster),
        node.name(),
        node.region(),
        node.address().host(),
        node.address().port(),
        node.replicationAddress().host(),
        node.replicationAddress().port(),
        priority);
  }

  /** As after a failover that ended long ago. */
  private void publish(String cluster, String node) {
    execute("update cluster set primary_node = ? where name = ?", id(node), cluster);
  }

  void setPolicy(String cluster, Policy policy) {
    execute(
        "update cluster set policy = ?::jsonb, version = version + 1 where name = ?",
        toJson(policy),
        cluster);
  }

  long term(String cluster) {
    return Long.parseLong(queryText("select term::text from cluster where name = ?", cluster));
  }

  /** Name of the published primary. */
  String publishedPrimary(String cluster) {
    return queryText(
        "select node.name from cluster join node on node.id = primary_node where cluster.name = ?",
        cluster);
  }

  /** How many failovers of the cluster are in that state. */
  long countFailovers(String cluster, String state) {
    return Long.parseLong(
        queryText(
            "select count(*)::text from failover join cluster on cluster.id = cluster_id"
                + " where name = ? and state = ?",
            cluster,
            state));
  }

  /** Whether the newest failover has that step. */
  boolean isStepRecorded(Moment step) {
    return !queryTexts(
            "select 'so' from failover_step where step = ?"
                + " and failover_id = (select id from failover order by term desc limit 1)",
            step.name())
        .isEmpty();
  }

  /** The lease runs out now, as if its time had passed. */
  void expireLease() {
    execute("update lease set expires_at = clock_timestamp() - interval '1 ms'");
  }

  /**
   * Returns the name of the instance that holds the lease, or an empty string if it has expired.
   */
  String leader() {
    List<String> holders =
        queryTexts(
            "select split_part(holder, '/', 1) from lease where expires_at > clock_timestamp()");
    return holders.isEmpty() ? "" : holders.getFirst();
  }

  void execute(String sql, @Nullable Object... parameters) {
    try (Connection connection = connect()) {
      Sql.call(connection, sql, parameters);
    } catch (SQLException failure) {
      throw new IllegalStateException(failure);
    }
  }

  /** Rejects all writes, as when the control database's address points to a standby. */
  void setReadOnly(boolean readOnly) {
    execute("alter system set default_transaction_read_only = " + (readOnly ? "on" : "off"));
    execute("select pg_reload_conf()");
  }

  void executeScript(String sql) {
    new SqlClient(this::connect).execute(sql);
  }

  String queryText(String sql, @Nullable Object... parameters) {
    return queryTexts(sql, parameters).getFirst();
  }

  /** The first column of every row. */
  List<String> queryTexts(String sql, @Nullable Object... parameters) {
    return polling.texts(sql, parameters);
  }

  /** A connection of the superuser; close it. */
  Connection connect() throws SQLException {
    return server().connect("postgres");
  }

  private static String toJson(Policy policy) {
    try {
      return new JsonMapper().writeValueAsString(PolicyForm.of(policy));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    polling.close();
    control.close();
  }
}
